"""scripts/test --release, in a repository whose three parts are shell commands."""
import json
import os
import shutil
import subprocess
import sys

import pytest

from jobs import ROOT
from record import FILE, outdates

TIERS = """
from jobs import Job, Lane
JOBS = {name: Job(name, Lane.SERIAL, f'printf {name} >>build/ran; eval "$RUN_{name}"')
        for name in 'abc'}
PARTS = {name: (name,) for name in JOBS}
TIERS = {}
"""
SKIP = 'echo "--- SKIP: TestA (0.00s)"'


class Repository:
    def __init__(self, root):
        self.root = root

    def git(self, *words):
        return subprocess.check_output(
            ['git', '-c', 'user.name=test', '-c', 'user.email=test@example.com', *words],
            cwd=self.root, text=True).strip()

    def commit(self, source=None):
        if source is not None:
            (self.root / 'source').write_text(source)
        self.git('add', '.')
        self.git('commit', '-qm', 'change')
        return self.git('rev-parse', 'HEAD')

    def test(self, *words, **variables):
        """Returns the exit code, and the parts that ran."""
        ran = self.root / 'build/ran'
        ran.parent.mkdir(exist_ok=True)
        ran.write_text('')
        self.ended = subprocess.run([self.root / 'scripts/test', *words], capture_output=True,
                                    env=os.environ | variables, text=True, check=False)
        return self.ended.returncode, ran.read_text()


@pytest.fixture
def repository(tmp_path):
    root = tmp_path / 'first'
    for folder in ('scripts', 'tests/runner'):
        shutil.copytree(ROOT / folder, root / folder, ignore=shutil.ignore_patterns('__pycache__'))
    for name in ('.gitignore', '.python-version'):
        shutil.copy(ROOT / name, root)
    (root / 'scripts/install').write_text('#!/bin/sh\necho toolchains: gcc 16.1\n')
    (root / 'tests/runner/tiers.py').write_text(TIERS)

    made = Repository(root)
    made.git('init', '-q')
    made.commit('one')
    return made


def test_another_machine_continues(repository, tmp_path):
    assert repository.test('--release', '--minutes', '1e-9') == (0, 'a')
    assert repository.test('--status') == (1, '')
    repository.commit()
    repository.git('clone', '-q', '.', tmp_path / 'second')

    second = Repository(tmp_path / 'second')
    assert second.test('--release') == (0, 'bc')
    assert second.test('--release') == second.test('--status') == (0, '')


def test_a_failed_part_is_repeated_after_the_others_and_replaces_a_pass(repository):
    assert repository.test('--release', 'a', RUN_a='false') == (1, 'a')
    assert repository.test('--release') == (0, 'bca')
    assert repository.test('--release', 'b', 'c', RUN_b='false') == (1, 'bc')
    assert repository.test('--status') == (1, '')


def test_a_result_counts_from_the_candidate_on(repository):
    candidate = repository.git('rev-parse', 'HEAD')
    repository.test('--release', RUN_b='false')
    fix = repository.commit('fixed')

    assert repository.test('--release', '--candidate', candidate) == (0, 'b')
    assert repository.test('--status', '--candidate', candidate) == (0, '')
    assert repository.test('--status', '--candidate', 'HEAD') == (1, '')

    # Without the fix in its history, a commit cannot use the result of the fix.
    repository.git('reset', '-q', candidate)
    repository.commit('another change')
    assert repository.test('--status', '--candidate', candidate) == (1, '')
    assert repository.test('--release', '--candidate', fix) == (1, '')


def test_the_candidate_is_remembered_until_a_part_is_affected_again(repository):
    candidate = repository.git('rev-parse', 'HEAD')
    repository.test('--release', 'a')
    repository.commit('fixed')
    repository.test('--release', 'b', '--candidate', candidate)
    head = repository.commit()

    assert repository.test('--release') == (0, 'c')
    assert repository.test('--status') == (0, '')
    assert (f'2 passed on the sources of HEAD ({head[:8]}), and 1 on other commits: '
            f'{candidate[:8]}\n') in repository.ended.stdout

    (repository.root / 'notes.md').touch()
    repository.commit()
    assert repository.test('--status') == (0, '')
    assert '0 passed on the sources of HEAD' in repository.ended.stdout

    repository.commit('changed')
    assert repository.test('--status') == (1, '') and '3 outdated' in repository.ended.stdout


@pytest.mark.parametrize('path, parts', [
    ('workflow/decide.c', {'manual', 'explore'}), ('console/src/App.tsx', {'manual', 'explore'}),
    ('scripts/install', {'manual', 'explore'}), ('sdk/go/client.go', {'manual', 'explore'}),
    ('sdk/java/test/src/main/java/Sandbox.java', {'manual', 'explore'}),
    ('docs/guides/code.md', {'manual'}), ('sdk/go/README.md', {'manual'}),
    ('docs/images/designer.png', {'manual'}), ('tests/sim/sim.c', set()),
    ('sdk/go/client_test.go', set()), ('sdk/java/core/src/test/java/ClientTest.java', set()),
    ('sdk/python/tests/test_client.py', set()), ('console/src/App.test.tsx', set())])
def test_what_a_changed_file_outdates(path, parts):
    assert {part for part in ('manual', 'explore') if outdates(path, part)} == parts


def test_a_result_of_an_unknown_commit_is_outdated(repository):
    commit = repository.git('rev-parse', 'HEAD')
    repository.test('--release')
    record = repository.root / FILE
    record.write_text(record.read_text().replace(commit, 40 * '1', 1))
    assert repository.test('--release') == (0, 'a')


@pytest.mark.parametrize('command, code', [
    ('kill -TERM $PPID; sleep 300', 143), ('echo two >source', 1), ('touch new', 1)])
def test_an_interrupted_or_edited_part_has_no_result(repository, command, code):
    assert repository.test('--release', RUN_b=command) == (code, 'ab')
    assert list(json.loads((repository.root / FILE).read_text())) == ['a']


@pytest.mark.parametrize('file', ['source', FILE])
def test_a_changed_tree_or_a_corrupt_record_runs_nothing(repository, file):
    (repository.root / file).write_text('<<<<<<< HEAD\n')
    assert repository.test('--release') == (1, '')
    assert file in repository.ended.stderr and 'Traceback' not in repository.ended.stderr


def test_a_skip_fails_in_ci_and_in_a_release(repository):
    assert repository.test('--only', 'a', RUN_a=SKIP, CI='') == (0, 'a')
    assert repository.test('--only', 'a', RUN_a=SKIP, CI='true') == (1, 'a')
    assert not (repository.root / FILE).exists()
    assert repository.test('--release', 'a', RUN_a=SKIP, CI='') == (1, 'a')


def test_a_run_prints_its_toolchains(repository):
    assert repository.test('--only', 'a') == (0, 'a')
    assert '\ntoolchains: gcc 16.1\n' in repository.ended.stdout


def test_the_shim_of_a_version_manager_does_not_change_the_path_of_jobs(repository, tmp_path):
    shim = tmp_path / 'shims/python3'
    shim.parent.mkdir()
    shim.write_text(f'#!/bin/sh\nPATH=/managed:$PATH exec {sys.executable} "$@"\n')
    shim.chmod(0o755)
    assert repository.test('--only', 'a', PATH=f'{shim.parent}:{os.environ["PATH"]}',
                           XDG_CACHE_HOME=str(tmp_path),
                           RUN_a='[[ $PATH == $PWD/build/tools/python/bin:* ]]') == (0, 'a')
