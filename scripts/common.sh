# shellcheck shell=bash
# Functions for the scripts that build and test. They source this file from the top of the tree.

jobs=$(nproc)
export jobs
# The tests import Debian's Python packages, which another python3 on the path would not find.
# Debian's Go is the oldest that the SDK supports, and the one that its staticcheck understands.
export PATH=/usr/lib/go-1.19/bin:/usr/bin:$PATH PYTHONDONTWRITEBYTECODE=1
unset GOROOT

# usage [PROBLEM]: print the calling script's header comment and exit.
usage() {
    (($# == 0)) || { exec >&2 && printf 'scripts/%s: %s\n\n' "${0##*/}" "$*"; }
    sed -n '2,/^set/s/^# \{0,1\}//p' "scripts/${0##*/}"
    exit $(($# == 0 ? 0 : 2))
}

# want_number OPTION VALUE
want_number() {
    [[ ${2:-} =~ ^[1-9][0-9]{0,17}$ ]] || usage "$1 takes a positive whole number"
}

# open_log NAME: set `log` to an empty directory for this run's output.
open_log() {
    log=$PWD/build/$1
    rm -rf "$log"
    mkdir -p "$log"
}

# build PRESET [TARGET...]: print only errors.
build() {
    scripts/build "$@" >"$log/build-$1" 2>&1 || {
        grep -E -m 8 -A12 'rror:|^FAILED|CMake Error' "$log/build-$1" || tail "$log/build-$1"
        return 1
    }
}
