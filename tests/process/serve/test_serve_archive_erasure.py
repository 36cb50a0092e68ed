"""pawl batch delete --archive erases some runs and their files, and keeps all others readable."""
import fcntl
import json
import os
import re
import subprocess
from pathlib import Path

import pytest

from cluster import wait_until
from hung_mount import cover, own_mounts
from machines import Site

ORDER = """
document: {dsl: 1.0.3, namespace: shop, name: order, version: 1.0.0,
           metadata: {pawl: {attributes: {customer: '${ .customer }'}}}}
do:
- check:
    run: {workflow: {namespace: shop, name: check, version: 1.0.0, input: {parts: '${ .parts }'}}}
"""
ERASE = ('batch', 'delete', '--query', 'customer = 4711', '--children')


class Shop:
    """A cluster whose archive the case fills with pawl archive, one file at a time."""

    def __init__(self, test):
        self.test, self.folder = test, Path(test.path('archive'))
        self.folder.mkdir(exist_ok=True)
        [self.machine] = Site(test, namespaces={'shop': {'connect': False}}).start()
        self.machine.deploy('shop', 'check', {'set': {'done': True}})
        self.machine.pawl('def', 'deploy', test.write('order.yaml', ORDER))
        self.prefix = ('--connection', self.machine.data / 'pawl.sock', '-n', 'shop')
        self.archiving = (*self.prefix, 'archive', self.folder, '--older-than=0s', '--with-files')
        self.erasing = (*self.prefix, *ERASE, '--archive', self.folder)

    def pawl(self, *words):
        return self.machine.pawl('-n', 'shop', *words)

    def put(self, text):
        return self.pawl('file', 'put', self.test.write('upload', text))

    def finish(self, name, customer, *parts):
        self.pawl('wf', 'start', 'order', '--id', name, '--wait', '-i',
                  json.dumps({'customer': customer, 'parts': parts}))

    def archive(self, *options):
        def is_archived():
            self.test.pawl_ok(*self.archiving, *options)
            return not self.pawl('wf', 'ls', *options)['workflows']
        wait_until('the archiving', is_archived)

    def fill(self):
        """The first file has the children, and the second their parents."""
        self.scan, self.terms = self.put('MARKER scan'), self.put('terms')
        self.finish('erased', 4711, 'MARKER', self.scan, self.terms)
        self.finish('kept', 1, self.terms, os.urandom(20_000).hex())
        self.archive('--definition', 'check')
        self.archive()
        self.kept = self.read('kept')
        return self

    def read(self, name):
        return [self.test.pawl_ok('-n', 'shop', '-o', 'json', 'wf', verb, name, '--archive',
                                  self.folder).json for verb in ('show', 'history')]

    def contents(self):
        return {path: subprocess.check_output(['zstdcat', path]) if path.suffix == '.zst'
                else path.read_bytes() for path in self.folder.rglob('*') if path.is_file()}

    def has(self, text):
        return any(text.encode() in content for content in self.contents().values())

    def assert_others_are_whole(self):
        assert self.read('kept') == self.kept
        assert (self.folder / 'files' / self.terms['$file']).read_text() == 'terms'

    def assert_erased(self):
        self.assert_others_are_whole()
        assert not self.has('MARKER') and not list(self.folder.glob('unfinished*'))

    def erasures(self):
        return [record for record in self.machine.pawl('audit')['records']
                if record['operation'] == 'archive-erasure-started']


def wait_for_lock(program):
    wait_until('the wait for the lock', lambda: re.search(
        rf'-> FLOCK +\w+ +WRITE +{program.pid} ', Path('/proc/locks').read_text()))


def test_a_dry_run_lists_what_the_erasure_removes(test):
    shop = Shop(test).fill()
    for path in shop.folder.glob('*.zst'):
        os.utime(path, (1e9, 1e9))
    before = shop.contents()
    expected = {'namespace': 'shop', 'erased': False, 'count': 2, 'fragmentCount': 0,
                'files': [shop.scan['$file']], 'sharedFiles': [shop.terms['$file']]}

    without_cluster = ('-n', 'shop', '--connection', test.path('missing'), *ERASE, '--archive',
                       shop.folder)
    assert test.pawl_ok(*without_cluster, '--dry-run', '--yes', '-o', 'json').json == expected
    unconfirmed = test.pawl(*shop.erasing)
    assert unconfirmed.code == 2 and 'add --yes' in unconfirmed.out
    assert shop.contents() == before and shop.erasures() == []

    erased = test.pawl_ok(*shop.erasing, '--yes', '--reason', 'request 114', '-o', 'json')
    assert erased.json == expected | {'erased': True}
    shop.assert_erased()
    [record] = shop.erasures()
    assert (record['detail'], record['reason']) == ('customer = 4711, with children', 'request 114')
    assert {path.stat().st_mtime for path in shop.folder.glob('*.zst')} == {1e9}


@pytest.mark.parametrize('failpoint', ['erasure-unfinished', 'erasure-replaced-one'])
def test_a_killed_erasure_is_completed_by_repeating_it(test, failpoint):
    shop = Shop(test).fill()
    test.pawl_killed_at(failpoint, *shop.erasing, '--yes')
    shop.assert_others_are_whole()
    assert shop.has('MARKER') and len(shop.erasures()) == 1

    shop.finish('later', 2)
    shop.archive()
    test.pawl_ok(*shop.erasing, '--yes')
    shop.assert_erased()
    shop.read('later')


def test_a_full_disk_keeps_every_other_run(test):
    own_mounts()
    Path(test.path('archive')).mkdir()
    cover(test, test.path('archive'), 'tmpfs', 'size=256k')
    shop = Shop(test).fill()
    ballast = shop.folder / 'ballast'
    with pytest.raises(OSError, match='No space'):
        ballast.write_bytes(bytes(1 << 20))

    failed = test.pawl(*shop.erasing, '--yes')
    assert failed.code != 0 and 'No space' in failed.err and 'repeat the command' in failed.err
    shop.assert_others_are_whole()

    ballast.unlink()
    test.pawl_ok(*shop.erasing, '--yes')
    shop.assert_erased()


def test_an_erasure_sees_the_file_that_is_being_written(test):
    shop = Shop(test).fill()
    shop.finish('also-erased', 4711, 'SECOND')
    shop.finish('needs-the-scan', 3, shop.scan)
    wait_until('their age', lambda: shop.pawl('wf', 'count', '@finishedAt < 1s ago')['count'] == 4)

    test.failpoints.pause_at('archive-unfinished')
    archiving = test.spawn('archiving', test.words(*shop.archiving))
    wait_until('the draft', lambda: test.failpoints.is_reached('archive-unfinished'))
    # The archived runs leave the cluster only after the lock has passed on.
    erasing = test.spawn('erasing', test.words(*shop.erasing, '--yes', '--only-these'))
    wait_for_lock(erasing)

    test.failpoints.resume('archive-unfinished')
    assert (archiving.wait(), erasing.wait()) == (0, 0)
    shop.read('needs-the-scan')
    assert shop.has('MARKER scan') and not shop.has('SECOND')


def test_a_deletion_in_the_cluster_waits_for_the_file_that_is_being_written(test):
    folder = Path(test.path('archive'), 'default')
    folder.mkdir(parents=True)
    [machine] = Site(test, archive={'to': 'archive'}).start()
    wait_until('the first pass', (folder.parent / '_audit').exists)
    machine.deploy('default', 'check', {'set': {'done': True}})
    machine.pawl('wf', 'start', 'check', '--id', 'a', '--wait')

    with (folder / 'unfinished.lock').open('w') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        deleting = test.spawn('deleting', test.words('--connection', machine.data / 'pawl.sock',
                                                     'wf', 'delete', 'a'))
        wait_for_lock(deleting)
        assert machine.pawl('wf', 'count')['count'] == 1
    assert deleting.wait() == 0


def test_archiving_copies_a_file_again_that_an_erasure_has_deleted(test):
    shop = Shop(test).fill()
    shop.finish('needs-the-scan', 3, shop.scan)
    wait_until('its age', lambda: shop.pawl('wf', 'count', '@finishedAt < 1s ago')['count'] == 2)

    test.failpoints.pause_at('erasure-unfinished')
    erasing = test.spawn('erasing', test.words(*shop.erasing, '--yes'))
    wait_until('the draft', lambda: test.failpoints.is_reached('erasure-unfinished'))
    archiving = test.spawn('archiving', test.words(*shop.archiving))
    wait_for_lock(archiving)

    test.failpoints.resume('erasure-unfinished')
    assert (archiving.wait(), erasing.wait()) == (0, 0)
    shop.read('needs-the-scan')
    assert shop.has('MARKER scan')


def test_drafts_copies_and_fragments_of_a_run_are_erased(test):
    shop = Shop(test).fill()
    [line] = [json.loads(text) for content in shop.contents().values()
              for text in content.splitlines() if b'"workflowId":"erased"' in text]
    earlier = line | {'isWhole': False, 'workflow': line['workflow'] | {'attributes': {}}}
    text = ''.join(json.dumps(each) + '\n' for each in (earlier, line | {'workflow': None}))
    subprocess.run(['zstd', '-qo', shop.folder / '20200101T000000Z-1.jsonl.zst'], input=text,
                   text=True, check=True)
    (shop.folder / 'unfinished-1.part').write_text('MARKER')

    report = test.pawl_ok(*shop.erasing, '--yes', '-o', 'json').json
    assert (report['count'], report['fragmentCount']) == (2, 1)
    shop.assert_erased()


def test_a_mistake_erases_nothing(test):
    shop = Shop(test).fill()
    reader = test.path('reader.pawl')
    shop.machine.pawl('-n', 'shop', 'auth', 'create', 'reader', '--can', 'read', '--out', reader)
    first = min(shop.folder.glob('*.zst'))
    before = shop.contents()

    def rejection(*, query='customer = 4711', archive=shop.folder, namespace='shop', more=(),
                  connection=shop.machine.data / 'pawl.sock'):
        ended = test.pawl('--connection', connection, '-n', namespace, 'batch', 'delete', '--yes',
                          '--query', query, '--archive', archive, *more)
        assert ended.code != 0, str(ended)
        return ended.err

    assert 'missing the query' in rejection(query=' ')
    assert 'can use only' in rejection(query='not @task = pay')
    assert 'No such file' in rejection(archive=test.path('typo'))
    assert 'has archive files' in rejection(archive=shop.folder / 'files' / 'shop')
    assert 'name the whole archive' in rejection(archive=first)
    assert 'other namespaces' in rejection(namespace='shpo')
    assert '--rate' in rejection(more=('--rate', '5/s'))
    assert 'control' in rejection(connection=reader, more=('--children',))

    intact = first.read_bytes()
    first.write_bytes(intact[:len(intact) // 2])
    assert first.name in rejection()
    first.write_bytes(intact)
    assert shop.contents() == before and shop.erasures() == []


def test_an_erasure_that_misses_data_fails(test):
    shop = Shop(test).fill()

    def erase(query, *more, code=0):
        ended = test.pawl(*shop.prefix, 'batch', 'delete', '--archive', shop.folder, '--yes',
                          '--query', query, *more)
        assert ended.code == code, str(ended)
        return ended.err

    assert "attribute 'custmer'" in erase('status = completed and custmer = 4711', code=4)
    assert "match 'customer = 4711'" in erase('customer = "4711"', code=4)
    assert erase('customer = 5') == erase('customer = 1', '--children', '--dry-run') == ''

    before = shop.contents()
    assert "--query 'customer = 4711' --children" in erase('customer = 4711', code=4)
    assert shop.contents() == before

    shop.finish('unarchived', 4711)
    assert '1 matching workflow(s) remain in' in erase('customer = 4711', '--children', code=4)
    shop.assert_erased()
    assert erase('customer = 1', '--only-these') == ''
