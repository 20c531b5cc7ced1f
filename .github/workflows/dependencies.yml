# Checks the dependencies' advisories, licences and sources. .cargo/deny.toml has the exceptions, with their reasons.
name: dependencies

on:
  push:
    branches: [main]
    paths: [Cargo.lock, .cargo/deny.toml]
  pull_request:
    paths: [Cargo.lock, .cargo/deny.toml]
  schedule:
    - cron: "41 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  deny:
    name: Check advisories and licences
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: ./.github/actions/rust
      - run: cargo install --locked cargo-deny@0.22.3
      - run: cargo deny --workspace --locked check advisories licenses sources
