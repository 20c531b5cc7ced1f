name: Rust
description: Installs Rust with all that web/setup.sh would add

runs:
  using: composite
  steps:
    - shell: bash
      run: |
        rustup toolchain install stable --profile minimal --no-self-update \
          --component clippy,rustfmt --target wasm32-unknown-unknown
        rustup default stable
        echo "RUST_VERSION=$(rustc --version | cut -d' ' -f2)" >> "$GITHUB_ENV"
