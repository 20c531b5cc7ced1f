# Tests every change on Linux, macOS and Windows.
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A newer push to a pull request makes the run before it pointless; on main each has its turn.
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  linux:
    name: Test on Linux
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    env:
      CARGO_INCREMENTAL: 0
      CARGO_TERM_COLOR: always
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false

      - uses: ./.github/actions/rust

      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: |
            ~/.cargo/git/db
            ~/.cargo/registry/cache
            ~/.cargo/registry/index
            target
            !target/browser-failures
            !target/sim
          key: cargo-${{ runner.os }}-${{ env.RUST_VERSION }}-${{ hashFiles('Cargo.lock') }}
          restore-keys: cargo-${{ runner.os }}-${{ env.RUST_VERSION }}-

      - uses: ./.github/actions/browsers

      - name: Test
        run: make test-ci

      - name: Keep what tells why it failed
        if: failure()
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: failures
          path: |
            target/browser-failures
            target/sim
          if-no-files-found: ignore
          retention-days: 14

  # As the README says: with make.
  macos:
    name: Test on macOS
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, macos-15-intel]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
      # For the manual's function in Go.
      - uses: actions/setup-go@4a3601121dd01d1626a1e23e37211e3254c1c06c # v6.4.0
        with:
          go-version: "1.24.13"
          cache: false
      - run: make test

  # As the README says: with Cargo and Trunk alone. Each command is a step, because PowerShell would go on after a failure.
  windows:
    name: Test on Windows
    runs-on: windows-2025
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
      - run: cargo install --locked trunk@0.21.14
      - run: cargo install --locked --path web/program
      - run: trunk build
      - run: cargo test
      - name: Write a key and crash the leader in Chrome
        run: |
          $env:CHROMEDRIVER = "$env:CHROMEWEBDRIVER\chromedriver.exe"
          cargo test --test browser -- chromium/open_write_read chromium/crash_leader_worker
