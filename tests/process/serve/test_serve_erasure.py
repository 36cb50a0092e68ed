"""Runs the commands of the recipes for deletion in the manual."""
import json
import os
import re
import subprocess
import time
from pathlib import Path
from typing import Any

import pytest

from cluster import wait_until
from machines import Site
from runbooks import ERASURE, next_command, recipe
from stub import Stub

ORDER = """
document: {dsl: 1.0.3, namespace: default, name: order, version: 1.0.0,
           metadata: {pawl: {attributes: {customer: '${ .customer }'}}}}
do:
- check: {run: {workflow: {namespace: default, name: check, version: 1.0.0, input: {}}}}
"""


def test_the_recipe_erases_runs_schedules_and_files(test: Any) -> None:
    [machine] = Site(test, node={'logReads': True}).start()

    def pawl(*words: str) -> Any:
        return test.pawl('--connection', machine.data / 'pawl.sock', *words)

    def runs(query: str) -> Any:
        return machine.pawl('wf', 'ls', query)['workflows']

    scan, photo, draft, foreign = (machine.pawl('file', 'put', test.write('upload', text))
                                   for text in ('scan', 'photo', 'draft', 'foreign'))
    hear = {'listen': {'to': {'one': {'with': {'type': 'photo'}, 'correlate': {}}}}}
    machine.deploy('default', 'check', hear, output={'as': '{}'})
    machine.pawl('def', 'deploy', test.write('order.yaml', ORDER))
    for name, customer, file in ('a', 4711, scan), ('b" x=y', 4711, draft), ('c', 1, foreign):
        value = json.dumps({'customer': customer, 'file': file})
        machine.pawl('wf', 'start', 'order', '--id', name, '-i', value)
        machine.pawl('schedule', 'set', f'order:{customer}', '--every', '24h', '--input', value)

    # Only the history of a child refers to the photo.
    [child] = wait_until('the child', lambda: runs('@parent = a'))
    machine.pawl('wf', 'signal', child['workflowId'], 'photo', '--data', json.dumps(photo))
    machine.result('default', 'a')
    assert machine.pawl('wf', 'delete', 'a', '--dry-run')['files'] == [scan['$file']]
    assert photo['$file'] in pawl('wf', 'delete', 'a', '--dry-run', '--children').out
    machine.pawl('wf', 'show', 'b" x=y')
    machine.wait_log(r'workflow="b\" x=y"')

    listed: list[str] = []
    assert pawl('file', 'rm', scan['$file']).code == 4
    for words in recipe(*ERASURE):
        if '--dry-run' in words:
            wait_until('the cancel', lambda: len(runs('status = cancelled')) == 2)
        outcome = pawl(*(words[:2] + listed if 'FILE...' in words else words))
        assert outcome.code == 0 and 'archive' not in outcome.err, str(outcome)
        listed += re.findall(r'^file (\S+)$', outcome.out, re.M)

    assert listed == sorted(file['$file'] for file in (scan, photo, draft))
    assert all(pawl('file', 'get', file, '-').code != 0 for file in listed)
    assert pawl('file', 'get', foreign['$file'], '-').out == 'foreign'
    assert [each['key'] for each in machine.pawl('schedule', 'ls')['schedules']] == ['1']
    assert len(runs('@startedAt > 1d ago')) == 2

    # The other customer's schedule still needs the file.
    machine.pawl('wf', 'terminate', 'c')
    wait_until('the deletion', lambda: pawl('wf', 'delete', 'c', '--children').code == 0)
    assert pawl('file', 'rm', foreign['$file']).code == 4
    machine.pawl('schedule', 'rm', 'order:1')
    assert pawl('file', 'rm', foreign['$file']).code == 0


class ArchivingMachine:
    def __init__(self, test: Any) -> None:
        self.test, self.folder = test, Path(test.path('archive'))
        self.folder.mkdir()
        rules = {'archiveAfter': '1s', 'connect': False}
        [self.machine] = Site(test, archive={'to': str(self.folder), 'every': '1s'},
                              namespaces={'default': rules}).start()
        self.machine.deploy('default', 'check', {'set': {'done': True}})
        self.machine.pawl('def', 'deploy', test.write('order.yaml', ORDER))

    def run(self, *words: str) -> Any:
        words = tuple(str(self.folder) if word == '/mnt/pawl-archive' else word for word in words)
        return self.test.pawl_ok('--connection', self.machine.data / 'pawl.sock', *words)

    def archive(self, name: str, customer: int, *texts: str) -> None:
        files = [self.machine.pawl('file', 'put', self.test.write('upload', text))
                 for text in texts]
        value = json.dumps({'customer': customer, 'texts': texts, 'files': files})
        self.machine.pawl('wf', 'start', 'order', '--id', name, '-i', value, '--wait')
        wait_until('the archiving', lambda: not self.machine.pawl('wf', 'ls')['workflows'])

    def places_of(self, text: str) -> set[str]:
        def has_text(path: Path) -> bool:
            return text.encode() in subprocess.check_output(['zstdcat', '-f', path])

        places = {'runs': self.folder.glob('default/*.zst'),
                  'copies': self.folder.glob('default/files/*/*'),
                  'store': self.machine.data.glob('files/default/[0-9a-f]*')}
        return {name for name, paths in places.items() if any(map(has_text, paths))}


def test_the_recipe_covers_the_archive(test: Any) -> None:
    site = ArchivingMachine(test)
    site.archive('a', 4711, 'MARKER', 'terms')
    site.archive('b', 1, 'terms')
    assert site.places_of('MARKER') == {'runs', 'copies', 'store'}

    socket = ('--connection', site.machine.data / 'pawl.sock')
    [deletion] = [words for words in recipe(*ERASURE) if 'delete' in words and '--yes' in words]
    erased = site.run(*next_command(test.pawl(*socket, *deletion)))
    site.run('file', 'rm', *re.findall(r'^file (\S+)$', erased.out, re.M))
    site.run(*deletion)
    assert site.places_of('MARKER') == set()
    assert site.places_of('terms') == {'runs', 'copies', 'store'}

    site.machine.pawl('auth', 'create', 'ada', '--can', 'admin', '--out', test.path('ada.pawl'))
    remote = test.pawl('--connection', test.path('ada.pawl'), *deletion)
    assert 'archive was not searched' in remote.err and '--archive' in next_command(remote)
    missed = test.pawl(*socket, 'wf', 'delete', 'b')
    assert missed.code != 0 and 'archive was not searched' in missed.err


def test_the_api_starts_no_erasure_that_would_leave_archived_runs(test: Any) -> None:
    [machine] = Site(test).start()
    machine.deploy('default', 'check', {'set': {'done': True}})
    for name in 'abc':
        machine.pawl('wf', 'start', 'check', '--id', name, '--wait')
    machine.pawl('retention', 'suspend', '-n', 'default')
    machine.pawl('auth', 'create', 'app', '--can', 'control', '--out', test.path('app.pawl'))
    token = test.pawl_ok('auth', 'token', '--connection', test.path('app.pawl')).out.strip()

    def delete(status: int, **body: Any) -> Any:
        return json.loads(machine.expect(status, 'http', '/v1/namespaces/default/batches',
                                         {'operation': 'delete', **body}, token))

    problem = delete(400, query='status = completed', children=True)
    assert problem['values'] == {'option': 'onlyThese'} and 'archive' in problem['detail']
    assert machine.pawl('batch', 'ls')['batches'] == []

    assert delete(201, query='@workflowId = a', onlyThese=True)['archiveNotSearched']
    delete(201, query='', ids=['b'])
    wait_until('both deletions', lambda: machine.pawl('wf', 'count')['count'] == 1)


@pytest.mark.parametrize('archived', ['check', 'order'])
def test_a_family_is_erased_from_both_the_cluster_and_the_archive(test: Any, archived: str) -> None:
    """Only the parent has the attribute, and only one of the two is archived."""
    folder = Path(test.path('archive'))
    folder.mkdir()
    [machine] = Site(test, archive={'to': 'archive'}).start()
    socket = ('--connection', machine.data / 'pawl.sock')
    machine.deploy('default', 'check', {'set': {'name': 'MARKER'}})
    machine.pawl('def', 'deploy', test.write('order.yaml', ORDER))
    machine.pawl('wf', 'start', 'order', '--id', 'a', '-i', '{"customer": 4711}', '--wait')
    wait_until('the first pass', (folder / '_audit').exists)

    def is_archived() -> bool:
        test.pawl_ok(*socket, 'archive', folder / 'default', '-n', 'default', '--older-than=0s',
                     '--definition', archived)
        return machine.pawl('wf', 'count')['count'] == 1

    def complete(words: list[str], depth: int = 0) -> None:
        assert depth < 3
        for _ in range(3):
            if (outcome := test.pawl(*socket, *words)).code == 0:
                return
            if '--archive' in words and 'remain in the cluster' in outcome.err:
                return
            complete(next_command(outcome), depth + 1)
        raise AssertionError(outcome)

    wait_until('the archiving', is_archived)
    complete(['batch', 'delete', '--query', 'customer = 4711', '--children', '--yes'])
    assert machine.pawl('wf', 'count')['count'] == 0
    assert not any(subprocess.check_output(['zstdcat', path]) for path in folder.rglob('*.zst'))


def test_a_run_stays_until_its_archived_child_is_erased(test: Any) -> None:
    """Only a deletion through the socket can search the archive."""
    folder = Path(test.path('archive'))
    folder.mkdir()
    [machine] = Site(test, archive={'to': 'archive'}).start()
    socket = ('--connection', machine.data / 'pawl.sock')
    machine.deploy('default', 'check', {'set': {'name': 'MARKER'}})
    machine.pawl('def', 'deploy', test.write('order.yaml', ORDER))
    machine.pawl('wf', 'start', 'order', '--id', 'a', '-i', '{"customer": 4711}', '--wait')
    machine.pawl('auth', 'create', 'app', '--can', 'control', '--out', test.path('app.pawl'))
    wait_until('the first pass', (folder / '_audit').exists)

    def is_archived() -> bool:
        test.pawl_ok(*socket, 'archive', folder / 'default', '-n', 'default', '--older-than=0s',
                     '--definition', 'check')
        return machine.pawl('wf', 'count')['count'] == 1

    wait_until('the archiving', is_archived)
    remote = test.pawl('--connection', test.path('app.pawl'), 'wf', 'delete', 'a', '--children')
    assert remote.code == 4 and 'may be in an archive' in remote.err, remote
    assert '--only-these' in remote.err and machine.pawl('wf', 'count')['count'] == 1

    test.pawl(*socket, *next_command(test.pawl(*socket, 'wf', 'delete', 'a')))
    test.pawl_ok(*socket, 'wf', 'delete', 'a')
    assert not any(subprocess.check_output(['zstdcat', path]) for path in folder.rglob('*.zst'))


def test_an_expiry_keeps_the_files_that_newer_runs_need(test: Any) -> None:
    site = ArchivingMachine(test)
    site.archive('last-year', 1, 'scan', 'terms')
    a_year_ago = time.time() - 400 * 86400
    for path in site.folder.glob('default/*.zst'):
        text = subprocess.check_output(['zstdcat', path], text=True)
        text = re.sub(r'"finishedAt":"\d+', '"finishedAt":"2001', text)
        subprocess.run(['zstd', '-qfo', path], input=text, text=True, check=True)
    for path in site.folder.glob('default/files/*/*'):
        os.utime(path, (a_year_ago, a_year_ago))
    site.archive('today', 2, 'terms')

    # An expiry by the age of the files would keep the shared one too.
    assert {path.read_text(): path.stat().st_mtime > a_year_ago + 86400
            for path in site.folder.glob('default/files/*/*')} == {'scan': False, 'terms': True}

    [words] = recipe('Expiring an archive')
    site.run(*('default' if word == 'shop' else word for word in words))
    assert site.places_of('"last-year"') == set() and site.places_of('scan') == {'store'}
    assert site.places_of('terms') == {'runs', 'copies', 'store'}


def test_the_recipe_empties_only_its_namespace(test: Any) -> None:
    [machine] = Site(test).start()
    for space in 'shop', 'default':
        machine.deploy(space, 'order', {'wait': 'P1D'})
        machine.pawl('wf', 'start', 'order', '-n', space)

    def statuses(space: str) -> list[str]:
        return [run['status'] for run in machine.pawl('wf', 'ls', '-n', space)['workflows']]

    cancel, *deletions = recipe('Deleting a namespace')
    machine.pawl(*cancel)
    wait_until('the cancel', lambda: statuses('shop') == ['cancelled'])
    for words in deletions:
        machine.pawl(*words)

    assert statuses('shop') == [] and statuses('default') == ['waiting']
    assert machine.pawl('def', 'ls', '-n', 'shop')['definitions'] == []


def test_the_log_of_reads_omits_the_parts(test: Any) -> None:
    collector = Stub({'*': lambda _: (200, {}, '')})
    test.defer(collector.close)
    [machine] = Site(test, node={'logReads': True},
                     traces={'endpoint': collector.at(''), 'payloads': True}).start()
    machine.deploy('default', 'echo', {'set': {'name': '${ .name }'}})
    machine.pawl('wf', 'start', 'echo', '--id', 'a', '-i', '{"name": "marker"}')
    wait_until('the exporter to read it',
               lambda: any(b'marker' in each.raw for each in collector.asked))

    machine.pawl('wf', 'history', 'a')
    machine.wait_log('operation=history')
    assert set(re.findall(r'payloads read.* credential=(\S+)', machine.program.log())) == {'local'}
