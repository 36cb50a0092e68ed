"""Runs the commands of the recipes for deletion in docs/reference/retention.md."""
import json
import os
import re
import shlex
import subprocess
import time
from pathlib import Path
from typing import Any

from cluster import ROOT, wait_until
from machines import Site
from stub import Stub

ORDER = """
document: {dsl: 1.0.3, namespace: default, name: order, version: 1.0.0,
           metadata: {pawl: {attributes: {customer: '${ .customer }'}}}}
do:
- check: {run: {workflow: {namespace: default, name: check, version: 1.0.0, input: {}}}}
"""


def recipe(title: str) -> list[list[str]]:
    page = Path(ROOT, 'docs/reference/retention.md').read_text()
    section = page.partition(f'## {title}')[2].partition('\n## ')[0]
    script = ''.join(re.findall(r'```sh\n(.*?)```', section, re.S)).replace('\\\n', '')
    return [shlex.split(line, comments=True)[1:] for line in script.splitlines() if line.strip()]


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
    for words in recipe("Erasing one person's data"):
        if '--archive' in words:
            break
        if '--dry-run' in words:
            wait_until('the cancel', lambda: len(runs('status = cancelled')) == 2)
        for file in listed if 'FILE' in words else ['']:
            outcome = pawl(*(file if word == 'FILE' else word for word in words))
            assert outcome.code == 0 and 'archive' not in outcome.err, str(outcome)
        listed += re.findall(r'^file (\S+)$', outcome.out, re.M)

    assert listed == sorted(file['$file'] for file in (scan, photo, draft))
    assert all(pawl('file', 'get', file, '-').code != 0 for file in listed)
    assert pawl('file', 'get', foreign['$file'], '-').out == 'foreign'
    assert [each['key'] for each in machine.pawl('schedule', 'ls')['schedules']] == ['1']
    wait_until("only the other customer's runs", lambda: len(runs('@startedAt > 1d ago')) == 2)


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
    site.machine.pawl('schedule', 'set', 'order:4711', '--every', '24h')
    assert site.places_of('MARKER') == {'runs', 'copies', 'store'}

    listed: list[str] = []
    for words in recipe("Erasing one person's data"):
        for file in listed if 'FILE' in words else ['']:
            outcome = site.run(*(file if word == 'FILE' else word for word in words))
        listed += re.findall(r'^file (\S+)$', outcome.out, re.M) if 'FILE' not in words else []
        if words[:2] == ['batch', 'delete']:
            assert ('archive was not searched' in outcome.err) == ('--archive' not in words)

    assert site.places_of('MARKER') == set()
    assert site.places_of('terms') == {'runs', 'copies', 'store'}
    batches = site.machine.pawl('batch', 'ls')['batches']
    assert {(batch['operation'], batch.get('archiveNotSearched')) for batch in batches} == {
        ('cancel', None), ('delete', True)}
    missed = test.pawl('--connection', site.machine.data / 'pawl.sock', 'wf', 'delete', 'b')
    assert missed.code != 0 and 'archive was not searched' in missed.err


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
