"""Runs cases in the sandbox of an SDK."""
import itertools
import json
import os
import pathlib
import pickle
import sys

from combinations.cases import Script
from combinations.link import CASE_MS
from conformance.peers import INTERPRETERS as CONFORMANCE
from conformance.peers import ROOT, Peer

FOLDER = ROOT / 'tests/sdk/combinations'
INTERPRETERS = {
    'python': [sys.executable, '-B', FOLDER / 'interpreter.py'],
    'typescript': ['node', FOLDER / 'interpreter.mjs'],
    'go': [ROOT / 'build/sdk/go-combinations'],
    'java': [*CONFORMANCE['java'][:-1], 'driver.Combinations'],
}
# The start of a sandbox costs as much as several cases, so a batch shares one.
BATCH_SIZE = 40
PROGRAM = '''#!/bin/sh
exec "$PYTHON" -S -c 'import pathlib, sys; from combinations import link
link.main(sys.argv[1], pathlib.Path(sys.argv[2]).parent)' "$ENGINE" "$0"
'''


def can_run(language, case):
    """In Python, a child has no timeout of its own."""
    def times_out(plan):
        return any(op.child and (op.stop == 'timeoutMs' or times_out(op.child)) for op in plan.ops)
    return language != 'python' or not times_out(case.plan)


def _batch(cases):
    """Gives each case its own hour."""
    functions, acts, ids = {}, [], []
    for number, case in enumerate(cases):
        script = Script(case, f'c{number}')

        def shifted(members, base=number * CASE_MS):
            return members | {key: base + members[key] for key in ('at', 'startAt', 'releaseAt')
                              if key in members}

        functions |= {(each['name'], each['version']): shifted(each) for each in script.functions}
        acts += map(shifted, script.acts)
        ids.append(sorted({run.workflow_id for run in script.runs.values()}))
    acts.append({'act': 'end', 'at': len(cases) * CASE_MS})
    return {'functions': list(functions.values()), 'acts': acts, 'ids': ids}


def play(language, cases, build, folder):
    """Returns the books of each case that the SDK can run. `folder` is for temporary files."""
    (program := pathlib.Path(folder, 'pawl')).write_text(PROGRAM)
    program.chmod(0o755)
    environment = {
        'PATH': f'{folder}:{os.environ["PATH"]}', 'PYTHON': sys.executable,
        'ENGINE': os.path.abspath(f'{build}/bin/pawl'),
        'PYTHONPATH': f'{ROOT}/sdk/python/src:{ROOT}/tests/sdk/support'}

    found = {}
    with Peer(INTERPRETERS[language], **environment) as interpreter:
        runnable = (case for case in cases if can_run(language, case))
        for some in itertools.batched(runnable, BATCH_SIZE, strict=False):
            program.with_name('batch.json').write_text(json.dumps(batch := _batch(some)))
            assert interpreter.ask(batch) == 'done'
            written = program.with_name('books.pickle')
            found |= zip(some, pickle.loads(written.read_bytes()), strict=True)
            written.unlink()
    return found
