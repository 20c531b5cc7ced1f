# Tests everything each night, including the slow cases and the installation, which test.yml leaves out.
name: test-all

on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  linux:
    name: Test everything on Linux
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    env:
      CARGO_INCREMENTAL: 0
      CARGO_TERM_COLOR: always
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false

      - uses: ./.github/actions/rust

      - uses: ./.github/actions/browsers

      - name: Test
        run: make test-all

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
