# Publishes the page from main, once it works in Chrome. It doesn't wait for test.yml.
#
# The repository's settings must name GitHub Actions as the source of its Pages. The build has
# relative URLs (Trunk.toml), so it works under whatever path Pages gives it.
name: pages

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency: pages

env:
  # The page links to the manual and the source.
  TABRAFT_REPOSITORY: ${{ github.server_url }}/${{ github.repository }}

jobs:
  build:
    name: Build
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      CARGO_INCREMENTAL: 0
      CARGO_TERM_COLOR: always
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false

      - uses: ./.github/actions/rust

      - uses: ./.github/actions/browsers

      - name: Build the page
        run: make build

      - name: Write a key and crash the leader in Chrome
        run: cargo test --test browser -- chromium/open_write_read chromium/crash_leader_worker

      - name: Keep the page
        uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
        with:
          path: dist

  deploy:
    name: Publish
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - name: Deploy
        id: deployment
        uses: actions/deploy-pages@368f82528645a54fb793d4d04e342629a3f51346 # v5.0.1
      # A workflow's token may not switch Pages on.
      - if: failure()
        run: echo "::error::Check that the source under Settings > Pages is GitHub Actions, then run this workflow again."
