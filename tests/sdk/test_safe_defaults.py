"""The manual's functions have `defaults: safe`, and each SDK explains a rejection for it."""
import json
import os
import pathlib
import re
import subprocess
import sys

import pytest

from cluster import ROOT
from code_programs import SDK, Programs
from proxy import Canned, Proxy
from required_defaults import start_cluster

SPELLINGS = {'python': 'defaults="safe"', 'ts': "defaults: 'safe'", 'go': 'Defaults: "safe"',
             'java': 'defaults("safe")'}
BROKEN_LIMITS = {
    'python': ', run_limit=pawl.RunLimit(key=".[", each_running=1)',
    'ts': ", runLimit: { key: '.[', eachRunning: 1 }",
    'go': ', RunLimit: &workflow.RunLimit{Key: ".[", EachRunning: 1}',
    'java': '.runLimit(new RunLimit().key(".[").eachRunning(1))'}
# How release 0.7.0 rejects the setting.
UNKNOWN_KEY = "the arguments of pawl.code has no key 'defaults'"
OLD_REJECTION = {
    'type': 'about:blank', 'title': 'Invalid', 'status': 400, 'code': 'INVALID', 'outcome': 'none',
    'retryable': False, 'reason': 'definition-rejected', 'detail': UNKNOWN_KEY,
    'findings': [{'severity': 'error', 'message': UNKNOWN_KEY, 'line': 1, 'column': 1,
                  'reason': 'unknown-key', 'values': {'key': 'defaults'}}]}
DECLARATIONS = {'python': r'@pawl\.function\(', 'ts': r'= workflow\(',
                'go': r'workflow\.Function\[', 'java': r'new WorkflowFunction<'}
LANGUAGES = [*list(SPELLINGS)[:-1], pytest.param('java', marks=pytest.mark.slow)]
SINGLE_OPTIONS = r'exactValues|ExactValues|exact-values|lastingCancel|Codec\.exact|unwind: true'
GO_MODULE = f'''module example
go 1.27
require pawl.example/pawl v0.0.0
replace pawl.example/pawl => "{ROOT}/sdk/go"
'''


def shown_files():
    listed = subprocess.check_output(['git', 'ls-files', 'README.md', 'docs', 'examples'], cwd=ROOT,
                                     text=True).splitlines()
    return [pathlib.Path(ROOT, each) for each in listed
            if re.search(r'\.(md|py|ts|go|java|in)$', each) and 'docs/older/' not in each]


def blocks(path, language):
    if path.suffix == '.md':
        return re.findall(rf'(?ms)^```{language}\n(.*?)^```$', path.read_text())
    suffix = '.py' if language == 'python' else f'.{language}'
    return [path.read_text()] if path.suffix == suffix else []


@pytest.mark.parametrize('language', SPELLINGS)
def test_every_shown_function_has_the_setting(language):
    """This includes the fragments that are not a whole program."""
    count = 0
    for path in shown_files():
        for block in blocks(path, language):
            declared = len(re.findall(DECLARATIONS[language], block))
            # The Java tabs of the guide share the options of its first program.
            settings = block.count(SPELLINGS[language]) + len(re.findall(r'OPTIONS[.)]', block))
            assert settings >= declared, f'{path}: {block}'
            count += declared
    assert count >= 5


def test_nothing_shown_needs_a_single_option():
    assert [path for path in shown_files() if re.search(SINGLE_OPTIONS, path.read_text())] == []


def first_program(test, language, is_safe, options=''):
    """Returns the command of the guide's first worker."""
    text = blocks(pathlib.Path(ROOT, 'docs/guides/code.md'), language)[0]
    text = text.replace(SPELLINGS[language], SPELLINGS[language] + options, 1)
    if not is_safe:
        text = text.replace('.defaults("safe")', '').replace(SPELLINGS[language], '')

    if language == 'python':
        return [sys.executable, test.write('order.py', text)]
    if language == 'java':
        libraries = f'{ROOT}/tests/sdk/drivers/java/target/dependency/*'
        source = test.write('Orders.java', text)
        return ['java', '-XX:TieredStopAtLevel=1', '-cp', libraries, source]
    if language == 'go':
        test.write('go.mod', GO_MODULE)
        test.write('order.go', text)
        return ['go', 'run', '-buildvcs=false', '.']

    modules = pathlib.Path(test.path('node_modules'))
    modules.mkdir()
    (modules / 'pawl-sdk').symlink_to(f'{ROOT}/sdk/typescript')
    test.write('order.mts', text)
    return ['node', 'order.mts']


def failure_of(test, words, variables, name='worker'):
    environment = test.environment | SDK | variables
    environment |= {'HOME': os.environ['HOME'], 'GOPROXY': 'off'}
    worker = test.spawn(name, ['env', '-C', test.directory, *words], environment)
    assert worker.wait(300) != 0, worker.log()
    return worker.log()


@pytest.mark.parametrize('language', LANGUAGES)
def test_a_held_cluster_names_the_version_that_the_setting_needs(test, language):
    test.cluster(1, max_cluster_version=15).form()
    log = failure_of(test, first_program(test, language, True), Programs(test).environment)
    assert f'{SPELLINGS[language]} needs pawl 0.8.0 at cluster version 16' in log, log


@pytest.mark.parametrize('language', LANGUAGES)
def test_a_rejected_worker_names_its_own_spelling(test, language):
    log = failure_of(test, first_program(test, language, False), start_cluster(test))
    assert re.search(f'requires safe defaults.*{re.escape(SPELLINGS[language])}', log), log


@pytest.mark.parametrize('language', LANGUAGES)
def test_only_an_older_release_gets_the_note_about_the_version(test, language):
    test.cluster(1).form()
    environment = Programs(test).environment
    words = first_program(test, language, True, BROKEN_LIMITS[language])
    log = failure_of(test, words, environment)
    assert re.search(r'line 1, column \d+', log) and 'needs pawl' not in log, log

    headers = (('Content-Type', 'application/problem+json'), ('Pawl-Api', '1'))
    rejection = Canned(400, json.dumps(OLD_REJECTION), headers)
    old = Proxy(test, [environment['PAWL_URL']],
                lambda request: rejection if request.route == 'definitions' else 'pass')
    log = failure_of(test, words, environment | {'PAWL_URL': old.url}, 'old-worker')
    assert f'{SPELLINGS[language]} needs pawl 0.8.0' in log, log
