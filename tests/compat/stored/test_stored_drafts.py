"""Drafts of blocks can still be deployed. The console's drafts.test.ts opens the same samples."""

import json
import os
import subprocess
from pathlib import Path

from releases import ROOT, WITH_FILES
from stored.sample import Kind, each_sample

MODULES = ROOT / 'console/node_modules'
# The folder of the sample processes, and the one that had them until 0.6.0.
FIXTURES = ('console/test/fixtures', 'console/src/designer/model/models')
BROWSER = b"""
globalThis.window = new EventTarget();
globalThis.localStorage = Object.create({
  getItem(key) { return this[key] ?? null; },
  setItem(key, text) { this[key] = text; },
});
"""


def _record(_, release):
    root = release.build()
    folders = os.pathsep.join(map(str, [*(root / each for each in FIXTURES), MODULES]))
    program = subprocess.check_output(
        [ROOT / 'sdk/typescript/node_modules/.bin/esbuild', '--bundle', '--loader=ts'],
        input=(Path(__file__).with_name('programs') / 'drafts.mjs').read_bytes(),
        cwd=root / 'console/src/designer', env={**os.environ, 'NODE_PATH': folders})
    return json.loads(subprocess.check_output(['node'], input=BROWSER + program))


KINDS = (Kind('drafts', WITH_FILES, _record, ()),)


@each_sample(*KINDS)
def test_drafts_pass_the_linter(test, sample):
    paths = [test.write(f'{key}.yaml', json.loads(draft)['file'])
             for key, draft in sample.unpack(test)['storage'].items()]
    assert paths

    # The first templates have a POST that does not state whether it may be repeated.
    findings = test.pawl('def', 'lint', *paths, '-o', 'json').json
    errors = {each['reason'] for each in findings if each['severity'] == 'error'}
    assert errors <= {'repeatable-write'}
