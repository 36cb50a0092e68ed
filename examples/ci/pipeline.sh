#!/bin/sh
# Check, compare and deploy the definitions in a folder. Each stage includes the ones before it.
# Usage: pipeline.sh check|plan|deploy FOLDER [NAMESPACE]
set -eu
stage=${1:-} folder=${2:-} namespace=${3:-default} reports=${REPORTS:-reports}
case $stage in
check | plan | deploy) [ -d "$folder" ] ;;
*) false ;;
esac || {
    echo "usage: $0 check|plan|deploy FOLDER [NAMESPACE]" >&2
    exit 2
}
mkdir -p "$reports"

# Lint selects the files, also in subfolders, and prints "FILE: NAME@VERSION ..." for each.
pawl def lint --strict "$folder" >"$reports/definitions.txt"
pawl def test --junit "$reports/scenarios.xml" "$folder"
[ "$stage" != check ] || exit 0

while IFS= read -r line; do
    file=${line%: *} name=${line##*: }
    name=${name%%@*}
    echo "== $namespace/$name"
    status=0
    deployed=$(pawl def show "$name" -n "$namespace" -o json) || status=$?
    case $status in
    0)
        printf %s "$deployed" | pawl expr .definition >"$reports/$name.deployed.json"
        pawl def diff "$reports/$name.deployed.json" "$file"
        ;;
    3) echo 'a new definition' ;;
    *) printf '%s\n' "$deployed" >&2 && exit "$status" ;;
    esac
done <"$reports/definitions.txt"
[ "$stage" != plan ] || exit 0

pawl def deploy --strict -n "$namespace" "$folder"
