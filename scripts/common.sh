# shellcheck shell=bash
# Functions for the scripts that build and test. They source this file from the top of the tree.

jobs=$(nproc)
export jobs
# The tests import Debian's Python packages, which another python3 on the path would not find.
# Debian's Go is the one that its staticcheck understands.
export PATH=/usr/bin:$PATH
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

# digest_of PATH...: print a checksum of the files, without the output of builds.
digest_of() {
    find "$@" -regextype egrep -regex '.*/(node_modules|dist|target|__pycache__|openapi\.ts)' \
        -prune -o -type f -print0 | sort -z | xargs -0 sha256sum | sha256sum
}

# open_log NAME: set `log` to an empty directory for this run's output.
open_log() {
    log=$PWD/build/$1
    rm -rf "$log"
    mkdir -p "$log"
}

# report_progress NAME: print how far the command that writes that log is, every 15 seconds.
report_progress() {
    local counter='^\[[0-9]+/[0-9]+\]|\[ *[0-9]+%\]|^ *[0-9]+/[0-9]+ Test' at
    while sleep 15 >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do
        at=$(grep -aoE "$counter" "$log/$1" | tail -n 1 | tr -cd '0-9/%') || true
        printf '%6d s  %s: %s\n' "$SECONDS" "$1" "${at:-running}"
    done
}

# logged NAME COMMAND...: run the command with its output in that log, and print its progress.
logged() {
    local status=0 reporter
    : >"$log/$1"
    report_progress "$1" &
    reporter=$!
    "${@:2}" >>"$log/$1" 2>&1 || status=$?
    kill "$reporter"
    wait "$reporter" || true
    return "$status"
}

# build PRESET [TARGET...]: print only progress and errors.
build() {
    logged "build-$1" scripts/build "$@" || {
        grep -E -m 8 -A12 'rror:|^FAILED|CMake Error' "$log/build-$1" || tail "$log/build-$1"
        return 1
    }
}
