# shellcheck shell=bash
# Functions for the scripts that build and test. They source this file from the top of the tree.

jobs=$(nproc)
export jobs
# scripts/install-toolchains links the programs that the user's PATH lacks into `toolchains`.
# build/tools/python has the packages that the tests import.
toolchains=${XDG_CACHE_HOME:-$HOME/.cache}/pawl/toolchains
export PATH=$PWD/build/tools/python/bin:$toolchains/bin:$PATH
unset GOROOT
[[ ! -e $toolchains/bin/javac ]] || unset JAVA_HOME # Maven would prefer that older JDK
# Container images often set this. Every start of a tool or a test would compile its modules again.
unset PYTHONDONTWRITEBYTECODE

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

# cache_entry KEY: print the key's path in the cache that all clones of this user share.
cache_entry() {
    local folder=${XDG_CACHE_HOME:-$HOME/.cache}/pawl/outputs
    mkdir -p "$folder"
    echo "$folder/$(cat - /etc/os-release <<<"$HOSTTYPE $1" | sha256sum | cut -c1-32)"
}

# cached KEY PATH... -- COMMAND...: create the relative paths with the command, or restore what it
# created for the same key. The key must cover all inputs. An entry lasts two weeks after its use.
# Do not call this in a condition: it relies on `set -e`.
cached() {
    local key=$1 paths=() entry partial path
    while shift && [[ $1 != -- ]]; do paths+=("$1"); done
    entry=$(cache_entry "$key ${paths[*]} ${*:2}").tar

    if [[ -f $entry ]]; then
        # An interrupted extraction must not look like a result.
        partial=$(mktemp -d "$(dirname "${paths[0]}")/.restoring.XXXXXX")
        if tar --extract --touch --file "$entry" --directory "$partial"; then
            rm -rf "${paths[@]}"
            for path in "${paths[@]}"; do mv "$partial/$path" "$path"; done
            rm -r "$partial"
            touch "$entry"
            return
        fi
        rm -r "$partial"
    fi

    "${@:2}"
    partial=$(mktemp "$entry.XXXXXX")
    tar --create --file "$partial" "${paths[@]}"
    mv "$partial" "$entry"
    find "${entry%/*}" -maxdepth 1 -ignore_readdir_race -name '*.tar*' -mtime +14 -delete
}

# npm_install OPTION...: install the locked packages of the current directory.
npm_install() {
    cached "$(node --version) $(digest_of package-lock.json)" node_modules -- \
        npm ci --prefer-offline --no-audit --no-fund --loglevel=error "$@" >&2
}

# python_identity: print what a virtual environment depends on.
python_identity() {
    python3 -c 'import sys; print(sys.base_prefix, sys.version)'
}

# shared_pip ARGUMENT...: one pip serves every environment.
shared_pip() {
    local home
    home=$(cache_entry "pip $(python_identity)")
    (
        flock 9
        [[ -x $home/bin/pip ]] || python3 -m venv --clear "$home"
    ) 9>"$home.lock"
    "$home/bin/pip" --quiet --disable-pip-version-check "$@"
}

# environment NAME FOLDER: provide the packages of the folder's requirements.txt and
# package-lock.json in build/tools/NAME. That is a link into the cache, because a virtual
# environment cannot be moved.
environment() (
    local link=build/tools/$1 lists=() list contents to
    for list in "$2"/{requirements.txt,package-lock.json}; do
        [[ ! -f $list ]] || lists+=("$list")
    done
    contents=$(python_identity && cat "${lists[@]}")
    ! cmp -s - "$link/installed" <<<"$contents" || return 0

    to=$(cache_entry "$contents")
    exec 9>"$to.lock"
    flock 9
    if ! cmp -s - "$to/installed" <<<"$contents"; then
        echo "installing: ${lists[*]}"
        rm -rf "$to"
        mkdir "$to"
        if [[ -f $2/requirements.txt ]]; then
            python3 -m venv --without-pip "$to"
            shared_pip --python "$to" install --no-compile --requirement "$2/requirements.txt"
        fi
        if [[ -f $2/package-lock.json ]]; then
            cp "$2"/{.npmrc,package.json,package-lock.json} "$to"
            (cd "$to" && npm ci --prefer-offline --loglevel=error)
        fi
        echo "$contents" >"$to/installed"
    fi

    mkdir -p build/tools
    rm -rf "$link"
    ln -s "$to" "$link"
)

# provide_python: provide the python3 of the tests, the benchmarks and the examples.
provide_python() {
    scripts/install-toolchains python
    environment python tests
    hash -r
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
