# Tests every change on Linux, macOS and Windows, and builds the page; publishes it from main.
#
# The repository's settings must name GitHub Actions as the source of its Pages. The build has
# relative URLs (Trunk.toml), so it works under whatever path Pages gives it.
name: pages

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A newer push to a pull request makes the run before it pointless; on main each has its turn.
concurrency:
  group: pages-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  build:
    name: Test and build
    runs-on: ubuntu-latest
    timeout-minutes: 120
    env:
      CARGO_INCREMENTAL: 0
      CARGO_TERM_COLOR: always
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false

      - uses: ./.github/actions/rust

      # web/setup.sh gets geckodriver with it.
      - uses: mamba-org/setup-micromamba@v2

      # The machine has several Chromiums; its driver fits this one.
      - name: Name the browser
        run: |
          echo "CHROMIUM=$(command -v google-chrome)" >> "$GITHUB_ENV"
          echo "CHROMEDRIVER=$(command -v "${CHROMEWEBDRIVER:+$CHROMEWEBDRIVER/}chromedriver")" >> "$GITHUB_ENV"

      # What was built, and the tools that web/setup.sh builds.
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cargo/.crates.toml
            ~/.cargo/.crates2.json
            ~/.cargo/bin/geckodriver
            ~/.cargo/bin/trunk
            ~/.cargo/bin/wasm*
            ~/.cargo/git/db
            ~/.cargo/registry/cache
            ~/.cargo/registry/index
            ~/.local/share/tabraft
            target
            !target/browser-failures
            !target/sim
          key: cargo-${{ runner.os }}-${{ env.RUST_VERSION }}-${{ hashFiles('Cargo.lock', 'web/setup.sh') }}
          restore-keys: cargo-${{ runner.os }}-${{ env.RUST_VERSION }}-

      - name: Test
        run: make test-all

      - name: Build the page
        run: make build

      - name: Keep what tells why it failed
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: failures
          path: |
            target/browser-failures
            target/sim
          if-no-files-found: ignore
          retention-days: 14

      - name: Keep the page
        uses: actions/upload-pages-artifact@v5
        with:
          path: dist

  # As the README says: with make.
  macos:
    name: Test on macOS
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, macos-15-intel]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
      # For the manual's function in Go.
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - run: make test

  # As the README says: with Cargo and Trunk alone. Each command is a step, because PowerShell would go on after a failure.
  windows:
    name: Test on Windows
    runs-on: windows-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
      - run: cargo install --locked trunk
      - run: cargo install --locked --path web/program
      - run: trunk build
      - run: cargo test
      - name: Write a key and crash the leader in Chrome
        run: |
          $env:CHROMEDRIVER = "$env:CHROMEWEBDRIVER\chromedriver.exe"
          cargo test --test browser -- chromium/open_write_read chromium/crash_leader_worker

  deploy:
    name: Publish
    needs: [build, macos, windows]
    if: github.event_name == 'push' && github.ref == 'refs/heads/main'
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    concurrency:
      group: deploy-pages
      cancel-in-progress: false
    steps:
      - uses: actions/configure-pages@v6
      - name: Deploy
        id: deployment
        uses: actions/deploy-pages@v5
