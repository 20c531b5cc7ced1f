#!/usr/bin/env bash
#
# Installs the tools that tabraft needs and skips those that are there. `make` calls it. You can interrupt it and run it
# again at any time.
#
#   web/setup.sh rust      Rust with the target wasm32, clippy and rustfmt
#   web/setup.sh serve     also Trunk and wasm-bindgen, for `make serve` and `trunk serve`
#   web/setup.sh build     also wasm-opt and wasm-split, which make a release build smaller
#   web/setup.sh test      what `make test` needs: as for `serve`, and Chromium with its driver
#   web/setup.sh test-all  everything: also Firefox, WebKit, axe-core and etcd
#   web/setup.sh bench     also Dexie, which the benchmark compares with tabraft
#
# `--no-wasm-bindgen` after the part leaves out the only tool that may take minutes.
#
# Programs go where `cargo install` puts them, so `trunk serve` and `cargo test` then work without make.

set -euo pipefail
cd "$(dirname "$0")/.."

TARGET=wasm32-unknown-unknown
TRUNK=0.21.14
BINARYEN=132.0.0 # wasm-opt, from npm
WASM_SPLIT=118   # from another package of binaryen, since npm's has no wasm-split
GECKODRIVER=0.37.1
AXE=4.14.1
DEXIE=4.4.7
# The tool and the crate must have the same version.
WASM_BINDGEN=$(awk '$0 == "name = \"wasm-bindgen\"" { getline; gsub(/[^0-9.]/, ""); print }' Cargo.lock)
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
at_least() { [ -n "$2" ] && printf '%s\n' "$@" | sort -CV; }

# --- where programs come from -------------------------------------------------

# from_github ADDRESS PROGRAM...: takes programs from a release, if GitHub can be reached.
from_github() {
  local folder address=$1 program
  shift
  folder=$(mktemp -d)
  if curl -fsL --connect-timeout 5 "https://github.com/$address" 2>/dev/null | tar -xz -C "$folder" 2>/dev/null; then
    for program in "$@"; do find "$folder" -name "$program" -type f -exec mv {} "$bin/" \; ; done
    rm -rf "$folder"
    "$bin/$program" --version >/dev/null 2>&1
  else
    rm -rf "$folder"
    return 1
  fi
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
  have npm || from_apt nodejs npm
  have npm || die "$1 comes from npm: install Node.js, then start again."
  mkdir -p "$folder"
  npm install --prefix "$folder" --no-audit --no-fund --loglevel=error "$1@$2" >/dev/null || die "npm could not install $1 $2."
}

as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }

# from_apt PACKAGE...: installs Debian's or Ubuntu's packages.
from_apt() {
  have apt-get || return 0
  say "installing $*"
  local apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=600)
  as_root "${apt[@]}" update || true
  as_root "${apt[@]}" install -y --no-install-recommends "$@" >/dev/null || die "apt-get could not install $*."
}

# --- tools ----------------------------------------------------------------------

get_rust() {
  have cargo || die "install Rust from https://rustup.rs, then start again."
  at_least "$RUST" "$(version rustc)" || die "tabraft needs Rust $RUST: run 'rustup update stable', then start again."
  local missing=()
  [ -d "$(rustc --print sysroot)/lib/rustlib/$TARGET" ] || missing+=("target add $TARGET")
  cargo clippy --version >/dev/null 2>&1 || missing+=("component add clippy")
  cargo fmt --version >/dev/null 2>&1 || missing+=("component add rustfmt")
  for it in "${missing[@]}"; do
    say "rustup $it"
    # shellcheck disable=SC2086
    rustup $it >/dev/null 2>&1 || die "'rustup $it' failed: run it to see why."
  done
}

# The `raft` crate runs protoc during its build. It includes one, but not for Apple silicon, and accepts only 3.x.
check_protoc() {
  [ "$(uname -sm)" = "Darwin arm64" ] || return 0
  case $(version "${PROTOC:-protoc}") in
    3.*) ;;
    *) die "the raft crate needs protoc 3 here: run 'brew install protobuf@21 && brew link --force protobuf@21', then start again." ;;
  esac
}

# The name of this machine in the names of releases.
machine() {
  case $(uname -sm) in
    "Linux x86_64") echo "x86_64-unknown-linux-$1" ;;
    "Linux aarch64") echo "aarch64-unknown-linux-$1" ;;
    "Darwin x86_64") echo x86_64-apple-darwin ;;
    *) echo aarch64-apple-darwin ;;
  esac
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
  name=wasm-bindgen-$WASM_BINDGEN-$(machine musl).tar.gz
  from_github "wasm-bindgen/wasm-bindgen/releases/download/$WASM_BINDGEN/$name" wasm-bindgen wasm-bindgen-test-runner ||
    from_crate wasm-bindgen-cli "$WASM_BINDGEN" --no-default-features --bin wasm-bindgen --bin wasm-bindgen-test-runner "${optimized[@]}"
}

get_trunk() {
  ! at_least 0.21 "$(version trunk)" || return 0
  say "trunk $TRUNK"
  from_github "trunk-rs/trunk/releases/download/v$TRUNK/trunk-$(machine gnu).tar.gz" trunk ||
    from_conda trunk "$TRUNK" trunk || from_crate trunk "$TRUNK" --no-default-features --features rustls
}

get_wasm_opt() {
  # Older versions don't support what rustc emits now.
  ! at_least "${BINARYEN%%.*}" "$(version wasm-opt)" || return 0
  say "wasm-opt ${BINARYEN%%.*}"
  from_npm binaryen "$BINARYEN"
  ln -sfn "$share/binaryen/node_modules/.bin/wasm-opt" "$bin/wasm-opt"
}

# Optional: without it, visitors download the page's whole program before their first write.
get_wasm_split() {
  at_least "$WASM_SPLIT" "$(version wasm-split)" || from_conda binaryen "$WASM_SPLIT" wasm-split ||
    say "no wasm-split: install binaryen $WASM_SPLIT or micromamba to have it"
}

# On macOS, browsers aren't on PATH. The Makefile names the same places.
get_chromium() {
  if have "${CHROMEDRIVER:-chromedriver}" && { have "${CHROMIUM:-chromium}" || have google-chrome; }; then return; fi
  from_apt chromium chromium-driver
  have chromedriver || die "the browser tests need Chrome or Chromium, and its chromedriver: install them, then start again."
}

# A machine may lack packages for WebKit and etcd. All other tests work without them.
get_other_browsers() {
  if ! have "${FIREFOX:-firefox-esr}" && ! have firefox; then from_apt firefox-esr; fi
  if ! have WebKitWebDriver || ! have Xvfb; then (from_apt webkit2gtk-driver xvfb) || say "WebKit's tests will be skipped"; fi
  [ -n "$(version geckodriver)" ] || from_conda geckodriver "$GECKODRIVER" geckodriver || from_crate geckodriver "$GECKODRIVER"
}
get_etcd() {
  if have etcd && have etcdctl; then return; fi
  (from_apt etcd-server etcd-client) || say "the tests with etcd will fail"
  # Debian also starts it as a service, which isn't wanted here.
  if have systemctl; then as_root systemctl disable --now --quiet etcd 2>/dev/null || true; fi
}

serve() { get_rust; check_protoc; get_trunk; get_wasm_bindgen; }
build() { serve; get_wasm_opt; get_wasm_split; }
everything() { build; get_chromium; from_npm axe-core "$AXE"; get_other_browsers; get_etcd; }

case ${1:-serve} in
  rust) get_rust ;;
  serve) serve ;;
  build) build ;;
  test) serve; get_chromium ;;
  test-all) everything ;;
  bench) everything; from_npm dexie "$DEXIE" ;;
  *) die "unknown part '$1': use rust, serve, build, test, test-all or bench" ;;
esac
