#!/usr/bin/env bash
#
# Installs the tools that tabraft needs and skips those that are there. `make` calls it. You can interrupt it and run it
# again at any time.
#
#   web/setup.sh rust      Rust with the target wasm32, clippy and rustfmt
#   web/setup.sh lint      also ESLint and TypeScript
#   web/setup.sh serve     Rust, Trunk and wasm-bindgen, for `make serve` and `trunk serve`
#   web/setup.sh build     also what makes a release build smaller: wasm-opt, wasm-split, and the browsers that split it
#   web/setup.sh test      what `make test` needs: as for `serve`, and Chromium with its driver
#   web/setup.sh test-all  everything: also axe-core and etcd
#   web/setup.sh bench     also Dexie, which the benchmark compares with tabraft
#
# `--no-wasm-bindgen` after the part leaves out the only tool that may take minutes.
#
# Programs go where `cargo install` puts them, so `trunk serve` and `cargo test` then work without make.
#
# This must run on macOS, which has bash 3.2 and BSD's tools.

set -euo pipefail
cd "$(dirname "$0")/.."

TARGET=wasm32-unknown-unknown
TRUNK=0.21.14
WASM_SPLIT=118 # npm's Binaryen has none, and conda-forge's is older than wasm-opt must be
GECKODRIVER=0.37.1
AXE=4.14.1
ESLINT=9.39.5 # later ones need a newer Node.js than Debian and Ubuntu have
TYPESCRIPT=7.1.2
DEXIE=4.4.7
# The tool and the crate must have the same version.
WASM_BINDGEN=$(awk '$0 == "name = \"wasm-bindgen\"" { getline; gsub(/[^0-9.]/, ""); print }' Cargo.lock)
WASM_OPT=$(sed -n 's/^wasm_opt = "version_\(.*\)"/\1/p' Trunk.toml)
RUST=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)

option=${2:-}
bin=${CARGO_HOME:-$HOME/.cargo}/bin
share=${XDG_DATA_HOME:-$HOME/.local/share}/tabraft
export PATH="$bin:$PATH"
mkdir -p "$bin" "$share"

say() { printf 'setup: %s\n' "$*"; }
die() { say "$*" >&2; exit 1; }
have() { command -v "$1" >/dev/null 2>&1; }
version() { "$@" --version 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)*' | head -n 1 || true; }
# at_least WANTED FOUND
at_least() { [ -n "$2" ] && [ "$(printf '%s\n' "$@" | sort -t . -k 1,1n -k 2,2n -k 3,3n | head -n 1)" = "$1" ]; }

# --- where programs come from -------------------------------------------------

# The names of this machine in the releases of Rust programs, of Binaryen and of Chrome.
case $(uname -sm) in
  "Linux x86_64") triple=x86_64-unknown-linux-musl binaryen=x86_64-linux chrome=linux64 ;;
  "Linux aarch64") triple=aarch64-unknown-linux-musl binaryen=aarch64-linux chrome= ;;
  "Darwin x86_64") triple=x86_64-apple-darwin binaryen=x86_64-macos chrome=mac-x64 ;;
  "Darwin arm64") triple=aarch64-apple-darwin binaryen=arm64-macos chrome=mac-arm64 ;;
  *) die "make needs Linux or macOS. Elsewhere, run 'trunk serve' and 'cargo test', as the README says." ;;
esac

# Gives up if the server can't be reached, or stops sending.
download() { curl -fsL --connect-timeout 5 --speed-limit 1000 --speed-time 30 "$@"; }

# from_github ADDRESS PROGRAM...: takes programs from a release, if GitHub can be reached. They may need its other files.
from_github() {
  local address=$1 folder found program
  shift
  folder=$share/$(basename "$address" .tar.gz)
  mkdir -p "$folder"
  download "https://github.com/$address" | tar -xzf - -C "$folder" 2>/dev/null || { rm -rf "$folder"; return 1; }
  for program in "$@"; do
    found=$(find "$folder" -name "$program" -type f)
    "$found" --version >/dev/null 2>&1 || return 1
    ln -sfn "$found" "$bin/$program"
  done
}

# from_binaryen VERSION PROGRAM
from_binaryen() { from_github "WebAssembly/binaryen/releases/download/version_$1/binaryen-version_$1-$binaryen.tar.gz" "$2"; }

# Takes Chrome for Testing and its driver from Google. The tests and the driver look for the browser beside the driver.
from_google() {
  local folder=$share/chrome newest part
  [ -n "$chrome" ] && newest=$(download https://googlechromelabs.github.io/chrome-for-testing/LATEST_RELEASE_STABLE) || return 1
  say "Chrome for Testing $newest"
  rm -rf "$folder"
  mkdir -p "$folder"
  for part in chrome chromedriver; do
    download -o "$folder/$part.zip" "https://storage.googleapis.com/chrome-for-testing-public/$newest/$chrome/$part-$chrome.zip" &&
      unzip -q "$folder/$part.zip" -d "$folder" && rm "$folder/$part.zip" || return 1
  done
  mv "$folder/chromedriver-$chrome/chromedriver" "$folder/chrome-$chrome/" &&
    ln -sfn "$folder/chrome-$chrome/chromedriver" "$bin/chromedriver"
}

# from_conda PACKAGE VERSION PROGRAM: takes a program from conda-forge, if this machine has micromamba.
from_conda() {
  have micromamba || return 1
  micromamba create --yes --quiet --prefix "$share/$1-$2" --override-channels --channel conda-forge "$1=$2" >/dev/null &&
    "$share/$1-$2/bin/$3" --version >/dev/null && ln -sfn "$share/$1-$2/bin/$3" "$bin/$3"
}

# from_crate CRATE VERSION [FLAGS...]: builds a tool. Optimizing all of it would take longer than it ever runs.
from_crate() {
  local crate=$1@$2
  shift 2
  say "building $crate, which takes some minutes"
  local install=(env CARGO_PROFILE_RELEASE_OPT_LEVEL=0 CARGO_PROFILE_RELEASE_LTO=off CARGO_PROFILE_RELEASE_CODEGEN_UNITS=16
    cargo install --quiet --force "$crate" "$@")
  # Some registries lack the newest versions that the crate's own lock file names.
  "${install[@]}" --locked 2>/dev/null || "${install[@]}"
}

# from_npm PACKAGE VERSION: installs it in $share.
from_npm() {
  local folder=$share/$1
  if grep -qs "\"version\": \"$2\"" "$folder/node_modules/$1/package.json"; then return; fi
  have npm || from_apt nodejs npm || { say "$1 comes from npm: install Node.js to have it"; return 1; }
  mkdir -p "$folder"
  npm install --prefix "$folder" --no-audit --no-fund --loglevel=error "$1@$2" >/dev/null
}

as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }

apt_get() { as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=600 "$@"; }

# from_apt PACKAGE...: installs Debian's or Ubuntu's packages.
from_apt() {
  have apt-get || return 1
  say "installing $*"
  apt_get update || true
  apt_get install -y --no-install-recommends "$@" >/dev/null
}

# from_deb PACKAGE PROGRAM: takes a program out of such a package. Installing it would start a service, or restart somebody's own.
from_deb() {
  have apt-get || return 1
  say "unpacking $1"
  local folder=$share/$1
  rm -rf "$folder"
  mkdir -p "$folder"
  apt_get update || true
  (cd "$folder" && apt-get -qq download "$1" 2>/dev/null && dpkg -x ./*.deb . && rm ./*.deb) && ln -sfn "$folder/usr/bin/$2" "$bin/$2"
}

# --- tools ----------------------------------------------------------------------

from_rustup() {
  say "rustup $*"
  rustup "$@" >/dev/null 2>&1 || die "'rustup $*' failed: run it to see why."
}

get_rust() {
  have cargo || die "install Rust from https://rustup.rs, then start again."
  at_least "$RUST" "$(version rustc)" || die "tabraft needs Rust $RUST: run 'rustup update stable', then start again."
  [ -d "$(rustc --print sysroot)/lib/rustlib/$TARGET" ] || from_rustup target add "$TARGET"
  cargo clippy --version >/dev/null 2>&1 || from_rustup component add clippy
  cargo fmt --version >/dev/null 2>&1 || from_rustup component add rustfmt
}

get_wasm_bindgen() {
  [ "$option" != --no-wasm-bindgen ] || return 0
  [ "$(version wasm-bindgen)" != "$WASM_BINDGEN" ] || [ "$(version wasm-bindgen-test-runner)" != "$WASM_BINDGEN" ] || return 0
  say "wasm-bindgen $WASM_BINDGEN"
  local name crate optimized=()
  # These read and write the page's program after each change. At level 1, they would use unoptimized hash maps.
  for crate in wasm-bindgen-cli-support walrus wasmparser wasm-encoder rustc-demangle leb128fmt; do
    optimized+=(--config "profile.release.package.$crate.opt-level=2")
  done
  name=wasm-bindgen-$WASM_BINDGEN-$triple.tar.gz
  from_github "wasm-bindgen/wasm-bindgen/releases/download/$WASM_BINDGEN/$name" wasm-bindgen wasm-bindgen-test-runner ||
    from_crate wasm-bindgen-cli "$WASM_BINDGEN" --no-default-features --bin wasm-bindgen --bin wasm-bindgen-test-runner "${optimized[@]}"
}

get_trunk() {
  ! at_least 0.21 "$(version trunk)" || return 0
  say "trunk $TRUNK"
  from_github "trunk-rs/trunk/releases/download/v$TRUNK/trunk-${triple/musl/gnu}.tar.gz" trunk ||
    from_conda trunk "$TRUNK" trunk || from_crate trunk "$TRUNK" --no-default-features --features rustls
}

get_wasm_opt() {
  [ "$(version wasm-opt)" != "$WASM_OPT" ] || return 0
  say "wasm-opt $WASM_OPT"
  from_binaryen "$WASM_OPT" wasm-opt ||
    { from_npm binaryen "$WASM_OPT.0.0" && ln -sfn "$share/binaryen/node_modules/.bin/wasm-opt" "$bin/wasm-opt"; } ||
    die "wasm-opt $WASM_OPT could not be installed."
}

get_wasm_split() {
  [ "$(version wasm-split)" != "$WASM_SPLIT" ] || return 0
  say "wasm-split $WASM_SPLIT"
  from_binaryen "$WASM_SPLIT" wasm-split || from_conda binaryen "$WASM_SPLIT" wasm-split
}

# tests/browser/src/kind.rs looks in the same places.
get_chromium() {
  local browser
  if have "${CHROMEDRIVER:-chromedriver}"; then
    for browser in "${CHROMIUM:-chromium}" chromium-browser google-chrome google-chrome-stable \
      "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome" "$share/chrome/chrome-$chrome/chromedriver"; do
      if have "$browser"; then return; fi
    done
  fi
  from_apt chromium chromium-driver || from_google
}

get_firefox() {
  have "${FIREFOX:-firefox-esr}" || have firefox || [ -d /Applications/Firefox.app ] || from_apt firefox-esr || return 1
  [ -n "$(version geckodriver)" ] || from_conda geckodriver "$GECKODRIVER" geckodriver || from_crate geckodriver "$GECKODRIVER"
}

get_webkit() { { have WebKitWebDriver && have Xvfb; } || from_apt webkit2gtk-driver xvfb; }

get_etcd() { { have etcd || from_deb etcd-server etcd; } && { have etcdctl || from_deb etcd-client etcdctl; }; }

# `cargo test` runs the manual's functions in these languages. Only CI must have all of them.
get_languages() {
  have go || from_apt golang-go
  have javac || from_apt default-jdk-headless
  have python3 || from_apt python3
  have g++ || from_apt g++
}

get_linters() { from_npm eslint "$ESLINT" && from_npm typescript "$TYPESCRIPT"; }

# optional NAME COMMAND...: goes on without a tool. The build and the tests say what that costs, and fail in CI.
optional() { "${@:2}" || say "$1 could not be installed"; }

for_lint() { get_rust; get_linters || die "ESLint and TypeScript could not be installed."; }
for_serve() { get_rust; get_trunk; get_wasm_bindgen; }
for_build() {
  for_serve
  get_wasm_opt
  optional wasm-split get_wasm_split
  optional Chromium get_chromium
  optional Firefox get_firefox
  optional WebKitGTK get_webkit
}
for_test() {
  for_serve
  get_chromium || die "the browser tests need Chrome or Chromium, and its chromedriver: install them, then start again."
  [ -z "${CI:-}" ] || optional "a language" get_languages
}
for_all() {
  for_build
  optional "ESLint and TypeScript" get_linters
  optional axe-core from_npm axe-core "$AXE"
  optional etcd get_etcd
}

case ${1:-serve} in
  rust) get_rust ;;
  lint) for_lint ;;
  serve) for_serve ;;
  build) for_build ;;
  test) for_test ;;
  test-all) for_all ;;
  bench) for_all; optional Dexie from_npm dexie "$DEXIE" ;;
  *) die "unknown part '$1': use rust, lint, serve, build, test, test-all or bench" ;;
esac
