"""The chaos test in the README of each starter passes on every seed, and finds a double charge."""
import json
import os
import pathlib
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from cluster import ROOT
from starters import create_project

pytestmark = pytest.mark.slow
STARTERS = ('python', 'python --code', 'ts', 'ts --code', 'go', 'go --code', 'java',
            'java --code', 'c')
SEED_COUNT = int(os.environ.get('PAWL_CHAOS_SEEDS', '20'))

# The README's test command compiles each time in these languages. After the first seed, the first
# of these commands runs once, and the second runs the compiled tests.
COMPILED = {'ts': ('', 'node src/order.test.ts'),
            'go': ('go test -c -o tests', './tests'),
            'java': ('', 'mvn --offline surefire:test -DforkCount=0')}

# In each language: the key of a charge, and one that differs for each attempt.
KEYS = {'python': (r'key = step.idempotency_key', 'key = f"charge-{step.attempt}"'),
        'ts': (r'key = (\w+).idempotencyKey', r'key = `charge-${\1.attempt}`'),
        'go': (r'key := (\w+).IdempotencyKey', r'key := "charge-" + string(rune(48+\1.Attempt))'),
        'java': (r'key = (\w+).idempotencyKey\(\)', r'key = "charge-" + \1.attempt()'),
        'c': (r'key = pawl_task_idempotency_key\(task\)',
              'key = pawl_task_attempt(task) > 1 ? "charge-2" : "charge-1"')}


def plant_mistake(project, language):
    count = 0
    for path in (*project.glob('*.*'), *project.glob('src/**/*.*')):
        if path.is_file():
            text, replaced = re.subn(*KEYS[language], path.read_text())
            if replaced:
                path.write_text(text)
            count += replaced
    assert count > 0


@pytest.mark.timeout(3600)
@pytest.mark.parametrize('words', STARTERS)
def test_the_starter(test, words):
    project, (setup, _, tests, crashes) = create_project(test, words)
    build, chaos = setup.splitlines()[0], tests.splitlines()[-1]
    dev, readme_tests = chaos.split(' -- ')
    language = words.split()[0]

    def run(script):
        return subprocess.run(['bash', '-ec', script], cwd=project, env=test.environment, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, check=False)

    def prepare(script):
        built = run(script)
        assert built.returncode == 0, built

    def check(seed, command):
        ended = run(f'{dev} --seed {seed} --timeout 10m -o json -- {command}')
        assert ended.returncode == 0, ended.stderr + ended.stdout
        verdict = json.loads(ended.stdout)
        assert len(verdict['sequence']) >= 4 and verdict['faults']['repeat'] >= 3, verdict
        assert (verdict['faults']['replay'] > 0) == ('--code' in words), verdict
        assert verdict['differing'] == [], verdict

    def check_crashes(seed):
        ended = run(crashes.replace('--timeout 2m', f'--timeout 10m --seed {seed} -o json'))
        assert ended.returncode == 0, ended.stderr + ended.stdout
        verdict = json.loads(ended.stdout)
        assert verdict['faults']['worker-kill'] >= 1 and verdict['differing'] == [], verdict

    prepare(build)
    with ThreadPoolExecutor(4) as pool:  # a chaos test mostly waits
        list(pool.map(check_crashes, range(test.seed, test.seed + SEED_COUNT)))
    check(test.seed, readme_tests)

    compile_tests, compiled_tests = COMPILED.get(language, ('', readme_tests))
    prepare(compile_tests)
    for seed in range(test.seed + 1, test.seed + SEED_COUNT):
        check(seed, compiled_tests)

    plant_mistake(project, language)
    if words == 'c':
        prepare(build)
    ended = run(chaos.replace('--chaos', '--chaos --seed 7'))
    assert ended.returncode != 0 and 'Differing:   charge' in ended.stdout, ended

    if words == 'python':
        page = pathlib.Path(ROOT, 'docs/guides/testing.md').read_text()
        guide = page.split('\n## Chaos tests\n')[1].partition('\n## ')[0]
        shown_test, shown_verdict = re.findall(r'```(?:python|text)\n(.*?)```', guide, re.S)
        assert shown_test in (project / 'tests/test_order.py').read_text()
        printed = re.sub(r'in workflow .*', 'in workflow ID, step KEY', ended.stdout)
        assert shown_verdict in re.sub(r', \d+ overlaps?', '', printed)  # only of a slow handler
