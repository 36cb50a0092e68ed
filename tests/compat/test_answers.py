"""The same commands give the same exit codes and JSON fields as in the last release."""

import json
import os
import re
import shlex
import shutil
from pathlib import Path

import command_line
import pytest
from answers import fields
from cluster import STALL_S, wait_until
from contract import Api
from gateway import Gateway
from http_worker import detach_new, offer_form, open_task
from machines import Site
from releases import LAST
from scenario import ask, serve, wait_for_event, write_definitions
from sso import Provider, Sso
from stats import Stats, current

# These run until they are stopped, and print no answer.
SERVERS = {'dev', 'run', 'connect', 'gateway', 'sso', 'stats', 'traces', 'kafka', 'hooks',
           'sql serve', 'serve'}
# These appear only when the machine is slow.
UNDER_LOAD = re.compile(r'\.ineligibleReason|\.problems\[')
NO_WORKFLOW = "--query 'definition = none'"
CORRECTED = """
document: { dsl: '1.0.3', namespace: shop, name: corrected, version: '1.0.0',
            metadata: { pawl: { request: { withdraw: true } } } }
input: { schema: { document: { properties: { what: {} } } } }
do:
  - correct: { call: pawl.human, with: { title: Correct, users: ['${ $workflow.startedBy }'] } }
  - rest: { wait: PT1H }
"""
UNSURE = """
document: { dsl: '1.0.3', namespace: shop, name: unsure, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do: [charge: { call: crash, metadata: { pawl: { atMostOnce: true } } }]
"""


class Session:
    """Runs commands, and records what a script could rely on."""

    def __init__(self, test, released=None):
        self.test, self.facts, self.lines = test, set(), []
        self.released = released  # the source tree of the release

    def run(self, line, *values, code=0, at=None, namespace='shop', stdin=''):
        """`values` replace the braces of `line`, and may differ between two sessions."""
        words = shlex.split(line.format(*values) if values else line)
        outcome = self.test.pawl('-o', 'json', *words, namespace=namespace, at=at, stdin=stdin)
        assert outcome.code == code, str(outcome)
        self.lines.append(line)
        answers = []
        for text in (outcome.out + outcome.err).splitlines():
            try:
                answers.append(json.loads(text))
            except ValueError:
                continue  # for people
            found = {field for field in fields(answers[-1]) if not UNDER_LOAD.search(field)}
            if code != 0:
                found.update(re.findall(r'"code":"(?:PAWL_)?([A-Z_]+)"', text))
            self.facts.update(f'{len(self.lines)}. {line}: {field}' for field in found)
        return answers[0] if answers else outcome.out

    def run_all(self, text):
        for line in text.strip().splitlines():
            self.run(line.strip())


def _definitions(session, test):
    paths = write_definitions(test, 'shop.yaml')
    newer = test.write('newer.yaml', Path(paths[0]).read_text().replace('1.0.0', '1.0.1'))
    session.run('def deploy {}', ' '.join(paths))
    session.run('def deploy {}', newer)
    session.run('def lint {}', paths[4])  # its `listen` has no timeout
    session.run('def lint {}', test.write('broken.yaml', 'do: []'), code=1)
    session.run('def graph {}', newer)
    session.run('def diff {} {}', paths[0], newer)
    session.run('def test {}', session.released / 'examples/order/order.test.yaml')
    test.pawl_ok('def', 'schema')  # its fields describe the language, and are no answer
    session.lines.append('def schema')
    session.run_all("""
        def ls
        def show sleep
        expr 1+1
        version""")


def _workflows(session, test):
    serve(test, 'echo', 'cat')
    session.run('wf start quick --id quick -i [1] --attributes {} --wait', '\'{"shop":7}\'')
    for name in ('one', 'two', 'three'):
        session.run('wf start hold --version 1.0.0 --id {}', name)
        wait_for_event(test, name, 'compensation-captured')
    session.run_all("""
        wf why one
        wf pause one --reason test
        wf resume one
        wf set one --input '{"amount":5}' --dry-run
        wf set one --input '{"amount":5}'
        wf move one --to charge --input {}
        wf migrate one --to 1.0.1 --dry-run
        wf migrate one --to 1.0.1
        wf show one
        wf skip one --result true
        wf result one
        wf history one
        wf fork quick --from work --id forked
        wf result forked
        wf cancel two
        wf terminate three
        wf delete three
        wf start hear --id ear
        wf why ear
        event publish unheard --data 7
        wf signal ear approved --data {}
        wf result ear
        wf history ear
        wf start sleep --id asleep
        wf why asleep
        wf count
        events --type workflow-completed
        worker ls
        worker show pawl""")
    session.run('wf result two', code=7)
    session.run('wf ls')
    session.run('wf show missing', code=3)
    session.run('wf start sleep --id asleep', code=4)
    session.run('wf start bad --id bad --wait', code=7)
    session.run('wf show bad')
    session.run('wf start ask --id ask --wait', code=8)
    session.run('wf show ask')
    cause = session.run('incident ls')['causes'][0]['cause']
    session.run('incident show {}', cause)
    session.run('incident resolve {} give-up', cause)
    session.run('wf retry bad --dry-run', code=4)
    session.run('wf start', code=2)
    session.run('worker drain pawl')


def _batches(session, test):
    sleepers = "--query 'definition = sleep'"
    session.run(f'batch pause {sleepers} --dry-run')
    batch = session.run(f'batch pause {sleepers} --yes')['batchId']
    wait_until('the batch', lambda: ask(test, f'batch show {batch}')['batches'][0]['finishedAt'])
    session.run('batch show {}', batch)
    session.run('batch ls')
    verbs = ('cancel', 'terminate', 'resume', 'retry', 'delete', 'signal x', 'migrate --to 1.0.1')
    for verb in verbs:
        session.run(f'batch {verb} {NO_WORKFLOW} --dry-run')
    for name in ('late', 'later'):
        session.run('wf start sleep --id {}', name)
    slow = session.run(f'batch cancel {sleepers} --rate 1/h --yes')['batchId']
    session.run('batch stop {}', slow)


def _rules(session, test):
    session.run_all("""
        schedule pause report
        schedule resume report
        schedule ls
        schedule trigger report
        schedule backfill report 2024-01-01T00:00:00Z 2024-01-02T00:00:00Z
        limit set charge running=2 key=.customer each.running=1
        limit pause charge acme
        limit ls
        limit show charge
        limit resume charge acme
        limit rm charge
        retention set 30d
        retention ls
        retention unset
        quota set open=1 stored=1GiB""")
    wait_until('the quota to count', lambda: ask(test, 'quota show')['quotas'][0]['usageComplete'])
    session.run('wf start sleep', code=9)
    session.run_all("""
        quota ls
        quota show
        quota rm""")
    session.run('auth create guest --can read --out {}', test.path('guest'))
    session.run('context add visit {}', test.path('guest'))
    session.run('wf start sleep -c visit', code=6)
    session.run_all("""
        auth ls
        auth whoami -c visit
        auth can-i read -c visit
        context use visit
        context ls
        context show visit
        context rm visit
        auth delete guest
        audit --limit 1000""")


def _nodes(session, test, cluster):
    first, second = cluster.nodes
    session.run('top --once --every 100ms')
    session.run('node status')
    session.run('cluster status')
    session.run('backup create {}', test.path('backup'))
    session.run('cluster voters 1')
    session.run('cluster transfer {}', first.name)
    session.run('node drain {}', first.name, code=4)
    session.run('node resume {}', first.name)
    session.run('node defragment {}', first.name)
    wait_until('the compaction', lambda: not first.status()['compacting'])
    session.run('cluster token create')
    session.run('cluster token ls')
    session.run('cluster join {}', first.token(), at=second.start())
    session.run('cluster remove {}', second.name)
    for program in test.programs:
        program.kill()
    session.run(f'wf ls --timeout {STALL_S}s', code=5)  # has a hint only once a dial has failed


def _files(session, test, node):
    session.run('backup inspect {}', test.path('backup'))
    session.run('backup verify {}', test.path('backup'))
    session.run('backup restore {} --data {}', test.path('backup'), test.path('restored'))
    session.run('offline check --data {}', node.data)
    session.run('offline recover --data {}', node.data, code=4)
    for name in ('backup', 'guest'):
        os.unlink(test.path(name))
    shutil.rmtree(test.path('restored'))


def _added_in_0_2(session, test):
    session.run_all("""
        auth token
        cluster unblock
        event publish kept --data 7 --ttl 1h
        event usage""")
    session.run('cluster prepare n1=127.0.0.1:1 --out {}', test.path('prepared'), namespace=None)
    shutil.rmtree(test.path('prepared'))
    session.run('health http://{}', test.unused_address(), code=1)
    session.run('offline import {0}.pawl --data {0}', test.path('missing'), code=3)


def _added_in_0_3(session, test):
    provider, reader = Provider(test).start(), Stats(test).start()
    issuer = {'url': provider.url, 'audience': 'pawl', 'name': 'sso:${ .sub }',
              'rules': [{'can': ['shop/read']}]}
    sso = Sso(test, [issuer]).start().wait_ready()
    gateway = Gateway(test, *reader.gateway_options, *sso.gateway_options).start()
    api = Api(gateway)
    task = open_task(api, 'agree')
    for line in ('claim {}', 'show {}', 'claim {} --release', 'complete {} --data 7'):
        session.run('task ls')
        session.run(f'task {line}', task)
    session.run('step complete {} --result 7', detach_new(api, 'clean', ''))
    session.run('step fail {} --reason test', detach_new(api, 'infected', ''))
    current(api, 'scan')
    session.run('def stats scan --stats {} --stats-key {}', reader.address, reader.key)
    session.run('def types {} --lang go --out {}', session.released / 'examples/shop/order.yaml',
                test.path('types.go'))
    session.run('def deploy {}', session.released / 'examples/hello/hello.yaml', namespace=None)
    session.run('def delete hello@1.0.0', namespace='default')
    assert gateway.get('/v1/whoami', token=provider.token('ada')).status == 200
    session.run_all("""
        auth issued
        auth delete sso:ada
        auth issued
        auth unblock sso:ada
        schedule stop-backfill report
        worker resume pawl
        sql schema""")
    session.run('node defragment missing', code=3)
    for program in (gateway, sso, reader):
        program.kill()
    shutil.rmtree(reader.data)
    for name in ('stats.pawl', 'stats.log', 'sso.pawl', 'types.go'):
        os.unlink(test.path(name))


def _added_in_0_4(session, test):
    gateway = Gateway(test).start()
    api = Api(gateway)
    offer_form(api)
    request = session.run('request submit wish --input {}', shlex.quote('{"what": 1}'))
    session.run('request show {}', request['id'])
    session.run_all("""
        request forms
        request forms wish
        request ls""")

    task = open_task(api, 'deputy')
    for line in ('claim {}', 'release {}', 'reassign {} --to bob'):
        session.run(f'task {line}', task)
    gateway.kill()

    site = Site(test, 3)
    session.run('secret create {}', site.file)
    session.run('secret rotate {}', site.file)
    site.secret.unlink()
    session.run('cluster standby missing', code=3)
    session.run('init {} --lang c --code', test.path('project'), code=2)


def _added_in_0_5(session, test):
    test.deploy(CORRECTED)
    request = session.run('request submit corrected --input {}')['id']
    (task,) = session.run('request show {}', request)['tasks']
    session.run('request complete {}', task['id'])
    session.run('request withdraw {}', request)

    test.deploy(UNSURE)
    serve(test, 'crash', 'exit 1')
    session.run('wf start unsure --id unsure --wait', code=8)
    session.run_all(f"""
        wf why unsure
        wf keys 'definition = unsure'
        batch settle --query 'definition = unsure' --effect none --dry-run
        batch skip {NO_WORKFLOW} --dry-run
        wf settle unsure --effect done --result 7
        wf history unsure
        def withdraw hold@1.0.1
        def restore hold@1.0.1
        cluster resume""")

    requests = ({'request': 'deploy', 'definition': UNSURE.replace('shop', 'default')},
                {'request': 'start', 'definition': 'unsure', 'workflowId': 'a'},
                {'request': 'advance'})
    session.run('def simulate', stdin=''.join(f'{json.dumps(each)}\n' for each in requests))


def _added_in_0_6(session, test):
    session.run_all("""
        schedule set sleep:acme --cron '0 0 29 2 *' --input {}
        schedule pause sleep:acme
        schedule ls --definition sleep
        schedule rm sleep:acme""")
    session.run('schedule rm sleep:acme', code=3)


def _added_in_0_7(session, node):
    session.run_all("""
        retention suspend
        retention ls
        retention resume
        chaos wait""")
    session.run('node maintain {}', node.name, code=1)  # only pawl serve supports it


def _added_in_0_8(session, test):
    for name in ('limited.yaml', 'committing.yaml'):
        session.run('def deploy {}', ' '.join(write_definitions(test, name)))
    serve(test, 'book', 'echo null')
    serve(test, 'ship', 'echo null')
    for name in ('first', 'second'):
        session.run('wf start convert --id {} -i {}', name, shlex.quote('{"team": "a"}'))
    session.run('wf start sale --id sale')
    for name in ('first', 'sale'):
        wait_for_event(test, name, 'listen-started')

    session.run('wf cancel sale', code=4)
    session.run_all("""
        wf show sale
        wf show second
        wf why second
        limit show pawl.runs.convert
        wf follow quick""")


def _file_commands(session, test):
    os.mkdir(test.path('files'))
    gateway = Gateway(test, environment={'PAWL_FILES': test.path('files')}).start()
    test.environment.update(PAWL_URL=gateway.url, PAWL_TOKEN=gateway.token)

    name = session.run('file put {}', test.write('note.txt', 'text'))['$file']
    session.run('file get {} {}', name, test.path('note.txt'))
    session.run('file rm {}', name)
    session.run('file get {} -', name, code=3)

    del test.environment['PAWL_URL'], test.environment['PAWL_TOKEN']
    gateway.kill()
    shutil.rmtree(test.path('files'))


def _play(test, release, nodes, client):
    nodes.use(test)
    cluster = test.cluster(2)
    client.use(test)
    session = Session(test, release.programs().source)
    session.run('cluster init --voters 1', at=cluster.nodes[0].start())
    cluster.enter(cluster.nodes[0])
    for part in (_definitions, _workflows, _batches, _rules):
        part(session, test)
    _added_in_0_2(session, test)
    _added_in_0_3(session, test)
    _added_in_0_4(session, test)
    _added_in_0_5(session, test)
    _file_commands(session, test)
    _added_in_0_6(session, test)
    _added_in_0_7(session, cluster.nodes[0])
    _added_in_0_8(session, test)
    nodes.use(test)  # the query of an older pawl archive has words that are now rejected
    session.run('archive {} --older-than 1d', test.path('archive'))
    client.use(test)
    _nodes(session, test, cluster)
    nodes.use(test)  # a release cannot read the files of a later one
    _files(session, test, cluster.nodes[0])
    return session


@pytest.mark.parametrize('release', [LAST], ids=str)
def test_answers_remain(test, today, release):
    old = release.programs()
    released = _play(test, release, old, old)
    untried = {
        command
        for command in command_line.commands(test)
        if not any(f'{line} '.startswith(f'{command} ') for line in released.lines)
    }
    assert untried <= SERVERS | {'node compact'}  # which has been removed
    assert sorted(released.facts - _play(test, release, today, today).facts) == []
    assert sorted(released.facts - _play(test, release, today, old).facts) == []


def test_check_detects_a_changed_answer():
    old = {'status': 'running', 'steps': [{'attempt': 1}], 'due': None}
    assert fields(old) <= fields({**old, 'added': 1, 'due': 'soon'})
    for changed in (
        {**old, 'status': 'active'},
        {**old, 'steps': [{'attempt': '1'}]},
        {**old, 'steps': [{'try': 1}]},
        {'status': 'running', 'steps': old['steps']},
    ):
        assert fields(old) - fields(changed)
