name: Rust
description: Installs the Rust that Cargo.toml names, with all that web/setup.sh would add

runs:
  using: composite
  steps:
    - shell: bash
      run: |
        version=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
        rustup toolchain install "$version" --profile minimal --no-self-update \
          --component clippy,rustfmt --target wasm32-unknown-unknown
        rustup default "$version"
        echo "RUST_VERSION=$(rustc --version | cut -d' ' -f2)" >> "$GITHUB_ENV"
