# Publishes a version when its tag is pushed, such as v0.1.0: the program for each system, its package, and the built
# page. The page is built once, so all of them contain the same.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

env:
  # The page links to the manual and the source.
  TABRAFT_REPOSITORY: ${{ github.server_url }}/${{ github.repository }}

jobs:
  page:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false

      - uses: ./.github/actions/rust

      - uses: ./.github/actions/browsers

      - name: Check that the tag is the version
        run: grep -qx "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml

      # This also installs the package and opens its page.
      - name: Test
        run: make test-all

      - name: Pack the page
        run: tar -czf "target/package/tabraft-page-${GITHUB_REF_NAME#v}.tar.gz" -C dist .

      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: page
          path: dist
          if-no-files-found: error

      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: release-package
          path: target/package/*.tar.gz
          if-no-files-found: error

  # Each is linked statically as far as its system allows, so that it needs nothing else.
  program:
    needs: page
    strategy:
      fail-fast: false
      matrix:
        include:
          - { system: linux-x86_64, os: ubuntu-24.04, target: x86_64-unknown-linux-musl }
          - { system: macos-apple-silicon, os: macos-15, target: aarch64-apple-darwin }
          - { system: macos-intel, os: macos-15-intel, target: x86_64-apple-darwin }
          - { system: windows, os: windows-2025, target: x86_64-pc-windows-msvc }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    defaults:
      run:
        shell: bash
    env:
      SYSTEM: ${{ matrix.system }}
      TRIPLE: ${{ matrix.target }}
      CARGO_TARGET_X86_64_PC_WINDOWS_MSVC_RUSTFLAGS: -C target-feature=+crt-static
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false

      - uses: ./.github/actions/rust

      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          name: page
          path: dist

      - name: Build the program with the page inside
        run: |
          rustup target add "$TRIPLE"
          cargo install --locked --path web/program --target "$TRIPLE" --root target/installed

      - name: Check that it serves this page
        run: |
          target/installed/bin/tabraft --port 8080 &
          trap 'kill $!' EXIT
          curl --fail --retry 10 --retry-connrefused --retry-delay 1 --output target/served.html http://127.0.0.1:8080/
          cmp target/served.html dist/index.html

      - name: Pack it
        run: |
          mkdir target/published
          cp LICENSE-* target/installed/bin
          cd target/installed/bin
          if [ "$SYSTEM" = windows ]; then
            7z a "../../published/tabraft-$SYSTEM.zip" ./*
          else
            tar -czf "../../published/tabraft-$SYSTEM.tar.gz" ./*
          fi

      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: release-${{ matrix.system }}
          path: target/published
          if-no-files-found: error

  publish:
    needs: program
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          pattern: release-*
          merge-multiple: true

      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: gh release create "$GITHUB_REF_NAME" ./* --title "$GITHUB_REF_NAME" --generate-notes
