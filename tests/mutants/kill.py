#!/usr/bin/env python3
"""Check that a randomised test kills each of its mutants (deliberate defects).

Usage: kill.py FAMILY PROGRAM [MUTANT...]

FAMILY.txt, next to this file, records a seed that kills each mutant. If that seed no longer kills
it, seeds are searched in order, so the verdict is the same and only takes longer. PAWL_REWRITE=1
records the seeds that were found. Without MUTANT, the program is asked for its list.
"""
import concurrent.futures
import os
import pathlib
import re
import subprocess
import sys

# How many seeds a mutant may survive, by family.
SEARCH_LIMITS = {"sim": 6000, "raft": 20000, "workflow": 12000, "repair": 12000, "callback": 1000}
# Only these simulator seeds have remote workers; see tests/sim/plan.h.
REMOTE_SEED_FIRST = 10**12
# Only these have checkpoints.
CHECKPOINT_SEED_FIRST = 23 * 10**10
# Only these have small event budgets.
BUDGET_SEED_FIRST = 5 * 10**11
# Only these have failures after a step's effect, and retries that are spelled differently.
CAPTURE_SEED_FIRST = 4 * 10**11
# Only these delete versions and children, and store receipts.
ERASER_SEED_FIRST = 21 * 10**10
# Only these gather events, change attributes, record arguments and wait for timestamps.
GATHER_SEED_FIRST = 12 * 10**10
GATHER_MUTANTS = ("workflow.GATHER_", "workflow.ATTRIBUTE_", "workflow.ARGUMENTS_",
                  "workflow.TIMESTAMP_")
# Only these have human tasks.
HUMAN_SEED_FIRST = 161 * 10**9
# Only these form clusters from empty disks; see tests/sim/formation/run.h.
FORMATION_SEED_FIRST = 3 * 10**12


def failing_seed(program, first, count, mutant=None):
    """Return the first seed of the range that fails, or None."""
    is_sim = pathlib.Path(program).name == "sim"
    words = [program, "--from" if is_sim else "--seed", str(first), "--seeds", str(count)]
    result = subprocess.run(words + (["--mutant", mutant] if mutant else []),
                            capture_output=True, text=True, errors="replace", check=False)
    pattern = r"^FAILED.*--seed (\d+)" if is_sim else r"^seed (\d+): "
    found = re.search(pattern, result.stdout, re.M)
    if found is None and result.returncode not in (0, 1):
        raise RuntimeError(f"{' '.join(result.args)} exited with {result.returncode}:\n"
                           f"{result.stderr[-2000:]}")
    return int(found[1]) if found else None


def kill(program, mutant, recorded, limit):
    """Return the seed that kills the mutant (None if there is none) and a line for the report."""
    first = REMOTE_SEED_FIRST if mutant.startswith("node.REMOTE_") else 1
    first = CHECKPOINT_SEED_FIRST if mutant.startswith("workflow.CHECKPOINT_") else first
    first = BUDGET_SEED_FIRST if mutant.startswith("workflow.BUDGET_") else first
    if mutant.startswith(("workflow.CAPTURE_", "workflow.SPELLING_")):
        first = CAPTURE_SEED_FIRST
    if mutant.startswith("workflow.ERASE_"):
        first = ERASER_SEED_FIRST
    if mutant.startswith("workflow.INBOX_"):
        first = HUMAN_SEED_FIRST
    if mutant.startswith(GATHER_MUTANTS):
        first = GATHER_SEED_FIRST
    if mutant.startswith("node.FOUNDING_"):
        first = FORMATION_SEED_FIRST
    seed = failing_seed(program, recorded, 1, mutant) if recorded else None
    note = "" if seed else " after a search; PAWL_REWRITE=1 records it"
    seed = seed or failing_seed(program, first, limit, mutant)
    if seed is None:
        return None, f"FAILED: mutant {mutant} survives {limit} seeds"
    if failing_seed(program, seed, 1) is not None:
        return None, f"FAILED: seed {seed} also fails without the mutant {mutant}"
    return seed, f"mutant {mutant}: killed by seed {seed}{note}"


def main():
    if len(sys.argv) < 3 or sys.argv[1] not in SEARCH_LIMITS:
        sys.exit(__doc__)
    family, program, *mutants = sys.argv[1:]
    mutants = mutants or subprocess.check_output([program, "--list-mutants"], text=True).split()
    path = pathlib.Path(__file__).with_name(f"{family}.txt")
    seeds = {name: int(seed) for name, seed in map(str.split, path.read_text().splitlines())}
    survivors = 0
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        jobs = {pool.submit(kill, program, name, seeds.get(name), SEARCH_LIMITS[family]): name
                for name in mutants}
        for job in concurrent.futures.as_completed(jobs):
            seed, line = job.result()
            print(line, flush=True)
            survivors += seed is None
            if seed is not None and os.environ.get("PAWL_REWRITE"):
                seeds[jobs[job]] = seed
                path.write_text("".join(f"{name} {seeds[name]}\n" for name in sorted(seeds)))
    return 1 if survivors else 0


if __name__ == "__main__":
    sys.exit(main())
