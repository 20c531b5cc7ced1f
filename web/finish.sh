#!/bin/sh
#
# Gives a build its number, writes that into index.html, and lists the build's files with their digests in
# sw.js.
#
#   web/finish.sh          called by Trunk, which sets the folder in the environment.
#                          Does nothing for debug builds and `trunk serve`
#   web/finish.sh FOLDER   numbers this build, even if it already has a number

set -eu
export LC_ALL=C

if [ $# -gt 0 ]; then
  folder=$1
else
  folder=$TRUNK_STAGING_DIR
  [ "$TRUNK_PROFILE" = release ] || exit 0
  # Browsers must not store a build that changes all the time.
  case " $(ps -o args= -p "$PPID" 2>/dev/null || true) " in *" serve "*) exit 0 ;; esac
fi
cd "$folder"

die() { printf 'finish.sh: %s\n' "$1" >&2; exit 1; }

# digests FILE...: prints one line per file, beginning with its digest.
if command -v sha256sum >/dev/null 2>&1; then digests() { sha256sum "$@"; }
elif command -v shasum >/dev/null 2>&1; then digests() { shasum -a 256 "$@"; }
else die "there is neither sha256sum nor shasum"
fi

# edited FILE PROGRAM: edits the file in place with sed.
edited() {
  sed "$2" "$1" >"$1.new"
  mv "$1.new" "$1"
}

# number NUMBER: writes the number into index.html, and into the addresses of the experiments' scripts, whose
# names have no hash.
number() {
  query=${1:+?build=$1}
  edited index.html "s/\(<meta name=\"build\" content=\)\"[0-9a-f]*\"/\1\"$1\"/
    s|\(src=\"experiments/index.js\)[^\"]*\"|\1$query\"|"
  for script in experiments/*.js; do
    edited "$script" "s|\( from \"\./[a-z0-9]*\.js\)[^\"]*\"|\1$query\"|"
  done
}

number ""
grep -q '<meta name="build" content=""' index.html || die "index.html has no place for the number"
edited sw.js 's/^const BUILD = .*/const BUILD = "";/; s/^const FILES = .*/const FILES = {};/'

files=$(find . -type f ! -name '.*' ! -name sw.js | sed 's|^\./||' | sort)
if printf '%s\n' "$files" | grep '[^A-Za-z0-9._/-]' >&2; then die "cannot list this name"; fi
build=$(digests $files sw.js | digests - | cut -c 1-16)

number "$build"
# List the page by its folder, because servers may redirect index.html there.
# A page needs the simulation only if somebody asks for it, and a room needs its server anyway.
kept=$(printf '%s\n' $files | grep -v -e '^simulation' -e '^room/')
list=$(digests $kept | sed 's|^\([0-9a-f]*\)  *\*\{0,1\}\(.*\)$|"\2":"\1"|; s|^"index.html"|"./"|' | tr '\n' ',')
edited sw.js "s|^const BUILD = .*|const BUILD = \"$build\";|; s|^const FILES = .*|const FILES = {${list%,}};|"
grep -q "^const BUILD = \"$build\";" sw.js || die "sw.js has no place for the number"
