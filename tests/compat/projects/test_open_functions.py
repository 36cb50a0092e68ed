"""Open runs of a release's workflows as code finish on today's cluster, and repeat no step."""

import shutil
from pathlib import Path

import code_programs
import pytest
from code_programs import COMMANDS, DAY_MS, Programs
from releases import ROOT, WITH_SERVE
from scenario import upgrade

FOLDER = 'tests/sdk/code'


def _use_program(monkeypatch, tree, language):
    interpreter, program = COMMANDS[language]
    monkeypatch.setitem(COMMANDS, language, [interpreter, tree / FOLDER / program.name])
    monkeypatch.setitem(code_programs.SDK, 'PYTHONPATH', f'{tree}/sdk/python/src')
    monkeypatch.setattr(code_programs, 'HERE', tree / FOLDER)


def _with_todays_sdks(test, released):
    """Returns a tree that has the release's programs, unchanged, and today's SDKs."""
    tree = Path(test.path('tree'))
    shutil.copytree(released / FOLDER, tree / FOLDER)
    (tree / 'sdk').symlink_to(ROOT / 'sdk')
    return tree


@pytest.mark.parametrize('sdk_of', ['release', 'today'])
@pytest.mark.parametrize('language', COMMANDS)
@pytest.mark.parametrize('release', WITH_SERVE, ids=str)
def test_open_runs_finish(test, monkeypatch, today, release, language, sdk_of):
    release.programs().use(test)
    (node,) = test.cluster(1, worker_lease='5s').form().nodes
    _use_program(monkeypatch, release.build(), language)
    old = Programs(test)
    worker = old.worker(language)

    old.start('saga', ['all', [['book', {'id': 'a'}], ['nested', [['book', {'id': 'b'}]]]]],
              ['try', ['note', {'id': 'c', 'fails': True}]], ['go'], ['compensate'])
    old.start('race', ['note', {'id': 'd'}], ['race', [['sleep', DAY_MS], ['go']]])
    old.start('stuck', ['book', {'id': 'e', 'failsUntil': test.path('fixed')}])
    for name in ('saga', 'race'):
        old.wait_event(name, 'listen-started', '/go')
    old.incident('stuck')
    worker.terminate()
    worker.wait()
    old.gateway.kill()
    executed = len(old.ledger())

    upgrade(test, node, today)
    if sdk_of == 'today':
        _use_program(monkeypatch, _with_todays_sdks(test, release.build()), language)
    new = Programs(test, old.numbers)
    new.worker(language)
    test.write('fixed', '')
    new.post('workflows/stuck/retry')
    for name in ('saga', 'race'):
        new.post(f'workflows/{name}/signals', type='go', data=7)

    assert new.output('saga') == [
        [{'id': 'a'}, [{'id': 'b'}]], ['note', 'validation', 402], 7, None]
    assert new.output('race') == [{'id': 'd!'}, [1, 7]]
    assert new.output('stuck') == [{'id': 'e'}]
    later = [(line['type'], line['input'].get('output', line['input'])['id'])
             for line in new.ledger()[executed:]]
    assert sorted(later) == [('book', 'e'), ('release', 'a'), ('release', 'b')]
