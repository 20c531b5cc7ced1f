# shellcheck shell=bash disable=SC2016
# Turns the current folder into a machine for main.rs: a user who isn't root, with the tools of a build, but without
# browsers or a network. PATH has only mocks and harmless programs.

mkdir -p bin served packages web/modules lib/rustlib/wasm32-unknown-unknown
cp "$WORKSPACE"/{Cargo.toml,Cargo.lock} .
cp "$WORKSPACE"/web/modules/Trunk.toml web/modules
cp "$WORKSPACE"/web/{setup.sh,downloads.sha256} web
for program in awk basename bash cat chmod cp cut dirname env find grep gzip head ln mkdir mv readlink rm sed sha256sum sort tar; do
  ln -s "$(command -v $program)" bin
done
export HOME=$PWD PATH=$PWD/bin
eval "$(grep -E '^[A-Z_]+=' web/setup.sh)"

# mock NAME SCRIPT
mock() { printf '#!/usr/bin/env bash\n%s\n' "$2" >"bin/$1" && chmod +x "bin/$1"; }

# offer PACKAGE...: apt has these.
offer() { for package in "$@"; do echo "Package: $package" >"packages/$package"; done; }

# serve NAME FILE...: downloads with this name are an archive of these files, and its hash is the known one.
serve() {
  tar -czf "served/$1" "${@:2}"
  sed -i "/\/$1/s/^[0-9a-f]*/$(sha256sum <"served/$1" | cut -c -64)/" web/downloads.sha256
}

# serve_chrome SCRIPT
serve_chrome() {
  for part in chrome chromedriver; do
    mock download "$1"
    mkdir $part-linux64
    mv bin/download $part-linux64/$part
    serve $part-linux64.zip $part-linux64
  done
}

mock uname 'echo Linux x86_64'
mock id 'echo 1000'
mock cargo 'echo "ran cargo $*"'
mock rustc "if [ \$1 = --version ]; then echo $RUST.0; else echo ~; fi"
mock trunk "echo $TRUNK"
mock wasm-bindgen "echo $WASM_BINDGEN"
mock wasm-bindgen-test-runner "echo $WASM_BINDGEN"
mock wasm-opt "echo $WASM_OPT"
mock curl 'cp ~/served/"$(basename "${@: -1}")" "${@: -2:1}" 2>/dev/null'
mock unzip 'tar -xzf "$2" -C "$4"'
mock sudo 'echo ran sudo >&2; "$@"'
mock apt-get 'echo "ran apt-get $*" >&2'
mock apt-cache 'if [ $1 = policy ]; then echo main Packages; else cat ~/packages/"${@: -1}"; fi'
