"""Data directories, backups, archives and credentials of the last release open whole."""

import json
from pathlib import Path

import pytest
from answers import fields, lost_values
from population import archive, assert_whole, populate, read_everything, restore
from releases import LAST
from scenario import ask, write_definitions

each_release = pytest.mark.parametrize('release', [LAST], ids=str)

BACKOFF = """
document: { dsl: '1.0.3', namespace: shop, name: backoff, version: '1.0.0' }
do:
  - pay:
      try: [stop: { raise: { error: { type: 'https://example.com/errors/bad', status: 503 } } }]
      catch: { retry: { delay: PT1H } }
"""


@each_release
def test_directory_opens_after_kill(test, today, release):
    release.programs().use(test)
    node = populate(test)
    before = read_everything(test)
    node.kill()
    today.use(test)
    test.pawl_ok('offline', 'check', '--data', node.data)
    node.pawld, node.environment = today.pawld, None
    node.start()
    assert_whole(test, before)

    ask(test, 'wf delete quick')
    assert lost_values(before, read_everything(test)), 'the comparison must be able to fail'


@each_release
def test_backup_is_restored(test, today, release):
    release.programs().use(test)
    old, backup = populate(test), test.path('backup')
    before = read_everything(test)
    test.pawl_ok('backup', 'create', backup)
    old.kill()
    today.use(test)
    restore(test, backup, old).start()
    assert_whole(test, before)


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_held_directory_and_backup_open_in_the_release(test, today, release):
    held = release.programs().cluster_version
    today.use(test)
    node, backup = populate(test, held), test.path('backup')
    test.pawl_ok('def', 'deploy', test.write('backoff.yaml', BACKOFF))
    ask(test, 'wf start backoff --id backoff')
    retry = 'wf retry backoff --request 0b8f6f0e-6f0b-4c57-9d53-1d7d6c1f0a11'
    ask(test, f'{retry} --repeat')
    before = read_everything(test)
    test.pawl_ok('backup', 'create', backup)
    assert ask(test, f'backup inspect {backup}')['clusterVersion'] == held
    node.kill()
    release.programs().use(test)
    test.pawl_ok('offline', 'check', '--data', node.data)
    node.pawld = test.pawld
    for each in (node, restore(test, backup, node, options='')):  # the release does not pause
        each.start()
        after = read_everything(test)
        assert after.keys() == before.keys()
        assert lost_values(after, before) == []  # today's answers have further fields
        ask(test, f'{retry} --repeat')  # the release must recognise the request
        if each is node:
            node.kill()
    assert_whole(test, after)


@each_release
def test_releases_reject_a_newer_backup(test, release):
    (node,), backup = test.cluster(1).form().nodes, test.path('backup')
    ask(test, 'retention set 1d --failed 9d')
    test.pawl_ok('backup', 'create', backup)
    node.kill()
    restored = restore(test, backup, node)
    release.programs().use(test)
    outcome = test.pawl('backup', 'restore', backup, '--data', test.path(str(release)))
    assert outcome.code != 0
    assert 'use the release that wrote it' in outcome.err
    restored.pawld = test.pawld
    assert restored.start(wait=False).wait() != 0
    assert 'newer release' in restored.said()


@each_release
def test_archive_is_continued(test, today, release):
    release.programs().use(test)
    node, folder = test.cluster(1).form().nodes[0], Path(test.path('archive'))
    test.pawl_ok('def', 'deploy', *write_definitions(test, 'shop.yaml'))
    before = archive(test, folder, 'old')
    node.stop()
    today.use(test)
    node.pawld = today.pawld
    node.start()
    after = archive(test, folder, 'new')
    assert before.items() < after.items()
    (old,), (new,) = before.values(), (after[path] for path in after.keys() - before.keys())
    assert json.loads(new)['workflow']['workflowId'] == 'new'
    assert fields(json.loads(old)) - fields(json.loads(new)) == set()
