#!/usr/bin/env python3
"""Check that a randomised test kills each of its mutants (deliberate defects).

Usage: kill.py FAMILY PROGRAM [MUTANT...]

FAMILY.txt, next to this file, has a line for each mutant: its name, a seed that kills it, and any
options of the program. The seed is a hint: if it no longer kills its mutant, other seeds are tried,
with the same options. With PAWL_REWRITE=1, which `scripts/hunt --renew-mutants` sets, the new seed
is recorded. Without MUTANT, the program is asked for its list.
"""
import concurrent.futures
import functools
import os
import pathlib
import re
import subprocess
import sys

# How many seeds a mutant may survive, by family.
SEARCH_LIMITS = {"sim": 6000, "raft": 20000, "workflow": 20000, "repair": 12000, "callback": 1000}
# How many timings of a stale simulator seed are tried before other seeds.
TIMINGS = 60


def is_sim(program):
    return pathlib.Path(program).name == "sim"


def failing_seed(program, record, count=1, mutant=None):
    """Return the first seed that fails, or None. A record is a seed followed by options."""
    words = [program, "--from" if is_sim(program) else "--seed", *record, "--seeds", str(count)]
    result = subprocess.run(words + (["--mutant", mutant] if mutant else []),
                            capture_output=True, text=True, errors="replace", check=False)
    pattern = r"^FAILED.*--seed (\d+)" if is_sim(program) else r"^seed (\d+): "
    found = re.search(pattern, result.stdout, re.M)
    if found is None and result.returncode not in (0, 1):
        raise RuntimeError(f"{' '.join(result.args)} exited with {result.returncode}:\n"
                           f"{result.stderr[-2000:]}")
    return found[1] if found else None


@functools.cache
def failing_without_mutant(program, record):
    """Many mutants share a record, so the result is cached."""
    return failing_seed(program, record)


def search(program, mutant, stale, limit):
    """Return a record that kills the mutant, or None."""
    seed, *options = [word for word in stale if not word.startswith("--timing=")]
    # The stale seed still draws the cluster, the requests and the faults that the mutant needs.
    for timing in range(1, TIMINGS + 1) if is_sim(program) and "--formation" not in options else ():
        record = [seed, *options, f"--timing={timing}"]
        if failing_seed(program, record, 1, mutant):
            return record
    seed = failing_seed(program, ["1", *options], limit, mutant)
    return [seed, *options] if seed else None


def kill(program, mutant, record, limit):
    """Return the record that kills the mutant (None if there is none) and a line for the report."""
    if not failing_seed(program, record, 1, mutant):
        record = search(program, mutant, record, limit)
    if record is None:
        return None, f"FAILED: mutant {mutant} survives {limit} seeds"
    if failing_without_mutant(program, tuple(record)):
        return None, f"FAILED: seed {' '.join(record)} also fails without the mutant {mutant}"
    return record, f"mutant {mutant}: killed by seed {' '.join(record)}"


def main():
    if len(sys.argv) < 3 or sys.argv[1] not in SEARCH_LIMITS:
        sys.exit(__doc__)
    family, program, *mutants = sys.argv[1:]
    mutants = mutants or subprocess.check_output([program, "--list-mutants"], text=True).split()
    path = pathlib.Path(__file__).with_name(f"{family}.txt")
    records = {name: record for name, *record in map(str.split, path.read_text().splitlines())}
    limit = SEARCH_LIMITS[family]
    survivors = 0
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        jobs = {pool.submit(kill, program, name, records.get(name, ["1"]), limit): name
                for name in mutants}
        for job in concurrent.futures.as_completed(jobs):
            record, line = job.result()
            print(line, flush=True)
            survivors += record is None
            if record is not None and os.environ.get("PAWL_REWRITE"):
                records[jobs[job]] = record
                path.write_text("".join(f"{name} {' '.join(records[name])}\n"
                                        for name in sorted(records)))
    return 1 if survivors else 0


if __name__ == "__main__":
    sys.exit(main())
