#!/usr/bin/env bash
# Test the checks around the simulator: the count of workloads, seed files and the mutants' seeds.
# Usage: tools_test.sh SIM
set -euo pipefail
sim=$1 here=$(dirname "${BASH_SOURCE[0]}") work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
unset PAWL_REWRITE

# expect STATUS PATTERN COMMAND...: the command's output stays in $work/out.
expect() {
    local status=0
    "${@:3}" >"$work/out" 2>&1 || status=$?
    ((status == $1)) && grep -qE -- "$2" "$work/out" && return
    cat "$work/out"
    echo "FAILED: '${*:3}' exited with $status; expected $1 and /$2/"
    exit 1
}

"$sim" --seeds 1 --with all --without erasure >"$work/others"
"$sim" --seeds 1 --without all --with erasure >"$work/erasure"
expect 1 'no run had erasure$' awk -f "$here/workloads.awk" "$work/others"
expect 1 'no run had any workload' awk -f "$here/workloads.awk" /dev/null
expect 0 ' 1 runs with erasure' awk -f "$here/workloads.awk" "$work/erasure" "$work/others"
expect 2 'workloads: all' "$sim" --seeds 1 --with nothing

# The line that a failure prints repeats the same run from a seed file.
mutant=workflow.STEP_HANDED_OUT_TWICE
expect 1 '^seed 1: P4' "$sim" --seeds 1 --with gateways --timing 2 --mutant $mutant
hash=$(grep -o 'hash .*' "$work/out")
sed -n 's/^FAILED, run again: sim --seed \(.*\) --mutant.*/\1  # why/p' "$work/out" >"$work/seeds"
expect 1 "$hash" "$sim" --seed-file "$work/seeds" --mutant $mutant

# A stale seed starts a search with its options, and only a renewal records the result.
mutant=node.FOUNDING_NAME_UNCHECKED
cp "$here/../mutants/kill.py" "$work"
echo "$mutant 2 --formation" >"$work/sim.txt"
expect 0 'killed by seed [0-9]+ --formation' "$work/kill.py" sim "$sim" $mutant
expect 0 "$mutant 2 --formation" cat "$work/sim.txt"
PAWL_REWRITE=1 expect 0 'killed by seed' "$work/kill.py" sim "$sim" $mutant
expect 0 "$mutant $(sed 's/.*killed by seed //' "$work/out")" cat "$work/sim.txt"

# A mutant that no seed kills is a failure.
touch "$work/raft.txt"
expect 1 'mutant harmless survives' "$work/kill.py" raft true harmless
