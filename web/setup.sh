#!/usr/bin/env bash
#
# Installs the tools that tabraft needs and skips those that are there. `make` calls it. You can interrupt it and run it
# again at any time.
#
#   web/setup.sh rust      Rust with the target wasm32, clippy and rustfmt
#   web/setup.sh lint      also ESLint and TypeScript
#   web/setup.sh serve     Rust, Trunk and wasm-bindgen, for `make serve` and `trunk serve`
#   web/setup.sh build     also wasm-opt, for a release build. It never uses sudo
#   web/setup.sh browsers  also Chromium, Firefox and WebKitGTK, with their drivers
#   web/setup.sh test      what `make test` needs: as for `serve`, and Chromium with its driver
#   web/setup.sh test-all  everything: also axe-core, etcd and a font
#   web/setup.sh licences  cargo-about, for `make licences`
#   web/setup.sh pictures  a virtual desktop, ffmpeg and the font Inter, for `make animation`
#   web/setup.sh bench     also Dexie, which the benchmark compares with tabraft
#
# `--no-wasm-bindgen` after the part leaves out the only tool that may take minutes.
#
# Programs go into a folder of tabraft's own. Those that the user lacks also get a link in Cargo's, so `trunk serve` and
# `cargo test` then work without make.
#
# This must run on macOS, which has bash 3.2 and BSD's tools.

set -euo pipefail
cd "$(dirname "$0")/.."

TARGET=wasm32-unknown-unknown
# After changing a version, put the hashes of its downloads into web/downloads.sha256.
TRUNK=0.21.14 # the newest that conda-forge has
TRUNK_OLDEST=0.21
TRUNK_UNTRIED=0.23
CHROME=153.0.8010.12
GECKODRIVER_VERSION=0.37.1
NODE=26
AXE=4.14.2
ESLINT=10.17.0
ESLINT_RULES=10.0.1
TYPESCRIPT=7.1.2
CARGO_ABOUT=0.9.3
DEXIE=4.4.7
# The tool and the crate must have the same version.
WASM_BINDGEN=$(awk '$0 == "name = \"wasm-bindgen\"" { getline; gsub(/[^0-9.]/, ""); print }' Cargo.lock)
WASM_OPT=$(sed -n 's/^wasm_opt = "version_\(.*\)"/\1/p' web/modules/Trunk.toml)
RUST=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)

goal=${1:-serve}
option=${2:-}
cargo_bin=${CARGO_HOME:-$HOME/.cargo}/bin
share=${XDG_DATA_HOME:-$HOME/.local/share}/tabraft
bin=$share/bin
export PATH="$bin:$cargo_bin:$PATH"
mkdir -p "$bin" "$cargo_bin"

say() { printf 'setup: %s\n' "$*"; }
die() { say "$*" >&2; exit 1; }
have() { command -v "$1" >/dev/null 2>&1; }
is_root() { [ "$(id -u)" = 0 ]; }
sha256() { if have sha256sum; then sha256sum; else shasum -a 256; fi | cut -d ' ' -f 1; }
version() { "$@" --version 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)*' | head -n 1 || true; }
# at_least WANTED FOUND
at_least() { [ -n "$2" ] && [ "$(printf '%s\n' "$@" | sort -t . -k 1,1n -k 2,2n -k 3,3n | head -n 1)" = "$1" ]; }

# --- where programs come from -------------------------------------------------

# The names of this machine in the releases of Rust programs, of Binaryen and of Chrome.
case $(uname -sm) in
  "Linux x86_64") triple=x86_64-unknown-linux-musl binaryen=x86_64-linux chrome=linux64 ;;
  "Linux aarch64") triple=aarch64-unknown-linux-musl binaryen=aarch64-linux chrome= ;;
  "Darwin x86_64") triple=x86_64-apple-darwin binaryen=x86_64-macos chrome= ;;
  "Darwin arm64") triple=aarch64-apple-darwin binaryen=arm64-macos chrome= ;;
  *) die "make needs Linux or macOS. Elsewhere, run 'trunk serve' and 'cargo test', as the README says." ;;
esac

# download ADDRESS FILE: fails if no hash is known for the file, or if the server can't be reached or stops sending. A wrong hash
# ends the script.
download() {
  local expected
  expected=$(awk -v address="$1" '$2 == address { print $1 }' web/downloads.sha256)
  if [ -z "$expected" ]; then
    say "web/downloads.sha256 has no hash for $1, so it is not downloaded. If you trust that file, put its program on the PATH yourself."
    return 1
  fi
  curl -fsL --connect-timeout 5 --speed-limit 1000 --speed-time 30 -o "$2" "$1" || return 1
  if [ "$(sha256 <"$2")" != "$expected" ]; then
    rm -f "$2"
    die "$1 doesn't have the hash in web/downloads.sha256, so it was deleted. Start again, or install that tool yourself."
  fi
}

# from_github ADDRESS PROGRAM...: takes programs from a release, if GitHub can be reached. They may need its other files.
from_github() {
  local address=$1 folder found program
  shift
  folder=$share/$(basename "$address" .tar.gz)
  mkdir -p "$folder"
  { download "https://github.com/$address" "$folder/archive" && tar -xzf "$folder/archive" -C "$folder"; } ||
    { rm -rf "$folder"; return 1; }
  rm "$folder/archive"
  for program in "$@"; do
    found=$(find "$folder" -name "$program" -type f)
    "$found" --version >/dev/null 2>&1 || return 1
    ln -sfn "$found" "$bin/$program"
  done
}

# Takes Chrome for Testing and its driver from Google. The tests and the driver look for the browser beside the driver.
from_google() {
  local folder=$share/chrome part
  [ -n "$chrome" ] || return 1
  have unzip || { say "Chrome for Testing can't be unpacked without unzip"; return 1; }
  say "Chrome for Testing $CHROME"
  rm -rf "$folder"
  mkdir -p "$folder"
  for part in chrome chromedriver; do
    download "https://storage.googleapis.com/chrome-for-testing-public/$CHROME/$chrome/$part-$chrome.zip" "$folder/$part.zip" &&
      unzip -q "$folder/$part.zip" -d "$folder" && rm "$folder/$part.zip" || return 1
  done
  if ! "$folder/chrome-$chrome/chrome" --version >/dev/null; then
    say "Chrome for Testing doesn't start. 'ldd $folder/chrome-$chrome/chrome' shows the libraries that it lacks"
    return 1
  fi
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
    cargo install --quiet --force "$crate" --root "$share" "$@")
  # Some registries lack the newest versions that the crate's own lock file names, and Trunk's names a libdeflate
  # that GCC 16 can't compile.
  "${install[@]}" --locked 2>/dev/null || { say "that failed with its lock file, so Cargo now chooses its dependencies"; "${install[@]}"; }
}

have_node() { at_least "$NODE" "$(version node)"; }

# from_npm PACKAGE VERSION: installs it in $share.
from_npm() {
  local folder=$share/$1
  if grep -qs "\"version\": \"$2\"" "$folder/node_modules/$1/package.json"; then return; fi
  have_node || { say "$1 comes from npm: install Node.js $NODE or later to have it"; return 1; }
  mkdir -p "$folder"
  npm install --prefix "$folder" --no-audit --no-fund --loglevel=error "$1@$2" >/dev/null
}

# allow_apt REASON: fails if apt can't be used, and says why if it takes sudo.
allow_apt() {
  have apt-get || return 1
  ! is_root || return 0
  [ "$goal" != build ] && have sudo || return 1
  say "using sudo to $1. To do without, press Ctrl-C and see docs/systems.md"
}

as_root() { if is_root; then "$@"; else sudo "$@"; fi; }

apt_get() { as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=600 "$@"; }

apt_update() { allow_apt "update apt's list of packages" && apt_get update; }

# apt_has PACKAGE: whether it exists, and does more than install a snap.
apt_has() {
  local record
  have apt-get || return 1
  if is_root || ! apt-cache policy | grep ' Packages$' >/dev/null; then apt_update || true; fi
  record=$(apt-cache show --no-all-versions "$1" 2>/dev/null) &&
    grep -q '^Package:' <<<"$record" && ! grep -q 'Depends:.*snapd' <<<"$record"
}

# from_apt PURPOSE PACKAGE...: installs Debian's or Ubuntu's packages.
from_apt() {
  local purpose=$1
  shift
  allow_apt "install $* with apt, for $purpose" || return 1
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
  (
    cd "$folder" || exit
    apt-get -qq download "$1" 2>/dev/null || { apt_update; apt-get -qq download "$1" 2>/dev/null; } || exit
    dpkg -x ./*.deb . && rm ./*.deb
  ) && ln -sfn "$folder/usr/bin/$2" "$bin/$2"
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
  name=wasm-bindgen-$WASM_BINDGEN-${triple/aarch64-unknown-linux-musl/aarch64-unknown-linux-gnu}.tar.gz
  from_github "wasm-bindgen/wasm-bindgen/releases/download/$WASM_BINDGEN/$name" wasm-bindgen wasm-bindgen-test-runner ||
    from_crate wasm-bindgen-cli "$WASM_BINDGEN" --no-default-features --bin wasm-bindgen --bin wasm-bindgen-test-runner "${optimized[@]}"
}

get_trunk() {
  local found
  found=$(version trunk)
  # make runs this script with the option and then without it, and should say this once.
  if [ -z "$option" ] && at_least "$TRUNK_UNTRIED" "$found"; then
    say "Trunk $found is untried. If the build fails, uninstall it: make then installs $TRUNK."
  fi
  ! at_least "$TRUNK_OLDEST" "$found" || return 0
  say "trunk $TRUNK"
  from_github "trunk-rs/trunk/releases/download/v$TRUNK/trunk-${triple/musl/gnu}.tar.gz" trunk ||
    from_conda trunk "$TRUNK" trunk || from_crate trunk "$TRUNK" --no-default-features --features rustls
}

get_wasm_opt() {
  [ "$(version wasm-opt)" != "$WASM_OPT" ] || return 0
  say "wasm-opt $WASM_OPT"
  from_github "WebAssembly/binaryen/releases/download/version_$WASM_OPT/binaryen-version_$WASM_OPT-$binaryen.tar.gz" wasm-opt ||
    { from_npm binaryen "$WASM_OPT.0.0" && ln -sfn "$share/binaryen/node_modules/.bin/wasm-opt" "$bin/wasm-opt"; } ||
    die "wasm-opt $WASM_OPT could not be installed."
}

# Drivers can't start a snap: it is a link or a script, and can't read a profile in /tmp. tests/browser/src/locate.rs has the same rule.
is_snap() {
  [[ $(readlink -f "$1" 2>/dev/null) == */snap ]] ||
    { head -c 2 "$1" | grep -q '#!' && grep -qE 'exec /snap/|snap run ' "$1"; }
}

# usable VARIABLE NAME...: whether the variable names a program, or else one of these is there and isn't a snap.
usable() {
  local named=${!1:-} file
  shift
  if [ -n "$named" ]; then have "$named"; return; fi
  while read -r file; do
    [ -n "$file" ] || continue
    is_snap "$file" || return 0
    say "passing over $file, because it is a snap"
  done <<<"$(type -ap "$@")"
  return 1
}

chromium_from_apt() { apt_has chromium && from_apt "the browser tests" chromium chromium-driver; }

# tests/browser/src/kind.rs looks in the same places.
get_chromium() {
  if usable CHROMEDRIVER chromedriver && usable CHROMIUM "$share/chrome/chrome-$chrome/chromedriver" chromium chromium-browser \
    google-chrome google-chrome-stable "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome"; then return; fi
  # Google's needs no sudo. apt's brings its libraries, which a container lacks.
  if is_root; then chromium_from_apt || from_google; else from_google || chromium_from_apt; fi
}

have_firefox() { usable FIREFOX firefox-esr firefox /Applications/Firefox.app/Contents/MacOS/firefox; }

get_geckodriver() {
  usable GECKODRIVER geckodriver || from_conda geckodriver "$GECKODRIVER_VERSION" geckodriver || from_crate geckodriver "$GECKODRIVER_VERSION"
}

get_firefox() { have_firefox || { apt_has firefox-esr && from_apt "the browser tests" firefox-esr; }; }

get_webkit() {
  if have WebKitWebDriver && have Xvfb; then return; fi
  local package
  # Ubuntu 26.04 has only the second name.
  for package in webkit2gtk-driver webkitgtk-webdriver; do
    if apt_has "$package"; then from_apt "the browser tests" "$package" xvfb; return; fi
  done
  return 1
}

# The tests of the layout need the usual widths of letters. A bare Debian has only DejaVu Sans, which is much wider.
get_font() { fc-list -q "Liberation Sans" 2>/dev/null || ! apt_has fonts-liberation || from_apt "the tests of the layout" fonts-liberation; }

get_etcd() { { have etcd || from_deb etcd-server etcd; } && { have etcdctl || from_deb etcd-client etcdctl; }; }

# `cargo test` runs the manual's functions in these languages. Only CI must have all of them.
get_languages() {
  have go || from_apt "the manual's tests" golang-go
  have javac || from_apt "the manual's tests" default-jdk-headless
  have python3 || from_apt "the manual's tests" python3
  have g++ || from_apt "the manual's tests" g++
}

get_desktop() {
  { have Xvfb && have openbox && have xdotool && have ffmpeg && fc-list -q Inter; } ||
    from_apt "the manual's pictures" xvfb openbox xdotool ffmpeg fonts-inter
}

get_cargo_about() {
  [ "$(version cargo-about)" != "$CARGO_ABOUT" ] || return 0
  local crate optimized=()
  # These compare each file with all known licences.
  for crate in spdx regex-automata unicode-normalization; do optimized+=(--config "profile.release.package.$crate.opt-level=2"); done
  from_crate cargo-about "$CARGO_ABOUT" --features cli "${optimized[@]}"
}

get_linters() { from_npm eslint "$ESLINT" && from_npm @eslint/js "$ESLINT_RULES" && from_npm typescript "$TYPESCRIPT"; }

# optional NAME COMMAND...: goes on without a tool. The tests say what that costs, and fail in CI.
optional() { "${@:2}" || say "$1 could not be installed"; }

for_lint() {
  get_rust
  [[ $(version rustc). == "$RUST".* ]] || say "the lints are those of Rust $RUST. Rust $(version rustc) may report more."
  have_node || die "the lints need Node.js $NODE or later."
  get_linters || die "ESLint and TypeScript could not be installed."
}
for_serve() { get_rust; get_trunk; get_wasm_bindgen; }
for_build() { for_serve; get_wasm_opt; }
for_browsers() {
  for_build
  optional Chromium get_chromium
  optional Firefox get_firefox
  if have_firefox; then optional geckodriver get_geckodriver; fi
  optional WebKitGTK get_webkit
}
for_test() {
  for_serve
  get_chromium || die "the browser tests need Chrome or Chromium, and its chromedriver, but not as snaps: install them, then start again."
  [ -z "${CI:-}" ] || optional "a language" get_languages
}
for_all() {
  for_browsers
  optional "ESLint and TypeScript" get_linters
  optional "the font Liberation" get_font
  optional axe-core from_npm axe-core "$AXE"
  optional etcd get_etcd
}

# Neither replaces nor hides a program of the user. Snaps don't count, because the tests can't use them.
link_missing() {
  local program name found
  for program in "$bin"/*; do
    name=${program##*/}
    [ -e "$program" ] && [ ! -e "$cargo_bin/$name" ] || continue
    found=$(type -ap "$name" | grep -vxF "$program" | head -n 1) || true
    if [ -z "$found" ] || is_snap "$found"; then ln -sfn "$program" "$cargo_bin/$name"; fi
  done
}

case $goal in
  rust) get_rust ;;
  lint) for_lint ;;
  serve) for_serve ;;
  build) for_build ;;
  browsers) for_browsers ;;
  test) for_test ;;
  test-all) for_all ;;
  licences) get_rust; get_cargo_about ;;
  pictures) get_desktop || die "the pictures need Linux with Xvfb, Openbox, xdotool, ffmpeg and the font Inter." ;;
  bench) for_all; optional Dexie from_npm dexie "$DEXIE" ;;
  *) die "unknown part '$1': use rust, lint, serve, build, browsers, test, test-all, licences, pictures or bench" ;;
esac
link_missing
