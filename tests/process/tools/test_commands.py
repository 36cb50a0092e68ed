"""Every command of `pawl help` does its work with a real cluster. The other tests have what goes
wrong; a command that is missing here fails this one."""
import json
import os
import re
import shlex

import pytest

from cluster import ORDER, SUPPORT, wait_until
from gateway import Gateway
from stub import Stub
from stats import Stats


class Story:
    """Commands, one after the other, and which of them there were."""

    def __init__(self, test):
        self.test, self.commands, self.told = test, test.commands(), set()

    def tell(self, words):
        name = next(name for name in (' '.join(words[:2]), words[0]) if name in self.commands)
        self.told.add(name)
        return name

    def __call__(self, line, pattern='', at=None, namespace='shop', stdin=''):
        """It works, and prints that."""
        words = shlex.split(line)
        outcome = self.test.pawl(*words, at=at, namespace=namespace, stdin=stdin)
        self.test.check(self.tell(words), outcome.code == 0 and re.search(pattern, outcome.out),
                        f'wanted {pattern!r}: {outcome}')
        return outcome

    def begin(self, name, line):
        """One that runs until it is ended."""
        words = shlex.split(line)
        self.tell(words)
        return self.test.spawn(name, self.test.words(*words, namespace='shop'))

    def until(self, line, pattern):
        """The same command, until it says that."""
        wait_until(f'{line!r} to say {pattern!r}', lambda: re.search(
            pattern, self.test.pawl_ok(*shlex.split(line), namespace='shop').out))
        return self(line, pattern)


def _join(story, node):
    token = story('cluster token create', '^pawl1').out.strip()
    story(f'cluster join {token}', f'name: {node.name}', at=node)


def _nodes(story, cluster):
    first, second, third, spare = cluster.start().nodes
    story(f'cluster prepare n1=n1:4770 --out {story.test.path("prepared")}', 'existing: false',
          namespace=None)
    story('cluster init --voters 1', 'name: n1', at=first)
    cluster.enter(first)
    _join(story, second)
    _join(story, third)
    story('cluster voters 3', 'targetVoters: 3')
    story.until('cluster status', 'failureTolerance: 1')
    _join(story, spare)
    story(f'cluster standby {spare.name}', 'standby')
    story(f'cluster remove {spare.name}', 'targetVoters: 3')
    spare.stop()  # it is in the connection string, and could answer for the cluster's status
    story('node status', 'commitIndex', at=first)
    story('cluster transfer n2', 'leader')
    story('cluster unblock', 'unblocked: 0')
    story('cluster resume', 'the cluster is now running')
    assert story('cluster resume -o json').json['members']
    story('node drain n1', 'drained: true')
    story('node resume n1', 'drained: false')
    unsupervised = story.test.pawl('node', 'maintain', 'n1', '--yes')
    assert 'does not run under a supervisor' in unsupervised.err
    story.tell(['node', 'maintain'])  # tests/process/serve runs it
    story('node status n1', 'drained: false')
    story('node defragment n3', 'storeBytes')


def _newer(test, path):
    with open(path) as file:
        return test.write('newer.yaml', file.read().replace("version: '1.0.0'", "version: '1.0.1'"))


def _definitions_and_workflows(story):
    hold = os.path.join(SUPPORT, 'hold.yaml')
    story(f'def lint {hold}')
    story(f'def test {os.path.join(ORDER, "order.test.yaml")}', 'ok .*shipped')
    story('def simulate', '"idle":true', stdin='{"request": "advance"}\n')
    story(f'def types {hold} --lang python --out -', 'PAYMENT_CHARGE')
    story(f'def graph {hold}', 'charge')
    story('def schema', 'json-schema.org')
    story(f'def diff {hold} {_newer(story.test, hold)}', 'are identical')
    story(f'def deploy {hold} {os.path.join(SUPPORT, "ask.yaml")}', 'hold')
    story('def ls', 'hold +1.0.0')
    story('def show hold', 'payment.charge')
    story('def delete ask@1.0.0', 'deleted shop/ask@1.0.0')
    story(f'def deploy {os.path.join(SUPPORT, "ask.yaml")}', 'deployed')
    for name in ('one', 'two', 'three'):
        story(f'wf start hold --id {name}')
    story('wf why one', "no worker serves 'payment.charge'")
    story('wf pause one', 'paused')
    story('wf resume one', 'running')
    story('wf set one --input \'{"amount":5}\'', 'one')
    story('wf move one --to charge --input {}', 'running')
    story(f'def deploy {_newer(story.test, hold)}', '1.0.1')
    story('wf migrate one --to 1.0.1', 'running')
    story('wf ls', 'one')
    story('wf count', '3')
    story('top --every 100ms', r'payment.charge +3 ')
    story('wf skip one --result true', 'completed')
    story('wf result one', 'true')
    story('wf start hold --id large -i -', stdin=json.dumps({'text': 'x' * (1 << 20)}))
    value = re.search(r' ID (\w+)>', story('wf show large', 'string of 1,048,576 ').out)[1]
    story(f'wf value large {value}', '^"xxx')
    story('wf terminate large')
    story('wf delete large')
    story('wf follow one -o json', '"status":"completed"')
    story('wf show one', 'completed')
    story('wf history one', 'workflow-completed')
    story('wf fork one --from charge', 'one continues from /do/')
    story('wf skip one', 'completed')
    story('wf delete one --only-these')
    story('wf cancel two', 'cancelled')
    story('wf terminate three', 'terminated')


def _steps(story):
    """The outcomes arrive while a worker still holds the steps."""
    keys, source = story.test.path('keys'), story.test.path('scan.yaml')
    with open(source, 'w') as file:
        file.write("document: {dsl: '1.0.3', namespace: shop, name: scan, version: '1.0.0', "
                   "metadata: {pawl: {defaults: standard}}}\n"
                   'do: [{scan: {call: file.scan}}]')
    story(f'def deploy {source}')
    story.begin('scanner', 'run --type file.scan --concurrency 2 --grace 1s -- sh -c '
                f"'touch {keys}-$PAWL_WORKFLOW_ID; exec sleep 60'")
    for name, words in (('clean', 'complete {} --result 7'),
                        ('infected', 'fail {} --final --effect unknown')):
        run = json.loads(story(f'wf start scan --id {name} -o json').out)['run']
        wait_until('the step to start', lambda name=name: os.path.exists(f'{keys}-{name}'))
        story('step ' + words.format(f'{run}/do/0/scan/0'), f'outcome of the step in {name}')
    story('wf result clean', '7')
    story('wf show infected', 'faulted')
    story('wf settle infected --effect none', 'settled')


def _tasks(story):
    source = story.test.path('ask.yaml')
    with open(source, 'w') as file:
        file.write("document: {dsl: '1.0.3', namespace: shop, name: agree, version: '1.0.0',\n"
                   '  metadata: {pawl: {request: {}}}}\n'
                   'do: [{ask: {call: pawl.human, with: {title: Agree, groups: [all]}}}]')
    story(f'def deploy {source}')
    story('wf start agree --id agree')
    task = story('task ls', r'TITLE\n\S+ .*Agree').out.splitlines()[1].split()[0]
    story(f'task show {task}', 'title: Agree')
    story(f'task claim {task}', 'now claimed')
    story(f'task release {task}', f'released {task}')
    story('request forms', 'shop +agree')
    request = story('request submit agree').out.split()[1]
    story('request ls', f'{request} .* running')
    second = next(word for word in story('task ls --all').out.split() if request in word)
    story(f"task reassign {task} {second} --to 'una , ada'", f'reassigned {second}')
    story('task reassign --from ada --to bob', f'{task}\\nreassigned {second}')
    story('task ls --user bob', f'{task} .*una.*bob')
    story(f'task complete {task} --data 7', 'now completed')
    story(f'task complete {second}')
    story(f'request show {request}', 'status: completed')

    own = story.test.write('plea.yaml', '''
document: {dsl: '1.0.3', namespace: shop, name: plea, version: '1.0.0',
           metadata: {pawl: {request: {withdraw: true}}}}
do: [{fix: {call: pawl.human, with: {title: Fix, users: ['${ $workflow.startedBy }']}, then: fix}}]
''')
    story(f'def deploy {own}')
    request = story('request submit plea').out.split()[1]
    [task] = story.test.pawl_ok('-o', 'json', 'request', 'show', request,
                                namespace='shop').json['tasks']
    story(f'request complete {task["id"]}', 'completed')
    story(f'request withdraw {request}')
    story(f'request show {request}', 'status: cancelled')


def _events(story):
    story(f'def deploy {os.path.join(SUPPORT, "hear.yaml")}', 'hear')
    story('wf start hear --id ear --input \'{"order":7}\'')
    story('wf why ear', "an event of type 'order.paid' with .data.order 7")
    story('event publish order.paid --data \'{"order":7}\'', 'published the event')
    story('event usage', r'USED +BUDGET\n\S+ +\d+ .* 1.0 GiB')
    story('wf signal ear approved --id a1 --subject ada', 'delivered the event to ear .*a1')
    story('wf result ear', '"by":"ada","as":"a1"')


def _workers_and_incidents(story):
    closed = story.begin('closed', 'run --type bank.charge -- sh -c "exit 65"')
    for name in ('four', 'five'):
        story(f'wf start ask --id {name}')
    story.until('incident ls', r'(?m)^.*\b2\b.*ask')
    cause = re.search(r'\b[0-9a-f]{16}\b', story('incident ls').out)[0]
    story(f'incident show {cause}', 'four(.|\n)*five')
    closed.terminate()
    closed.wait()
    story.begin('open', 'run --type bank.charge -- echo true')
    story('wf retry four')
    story(f'incident resolve {cause} retry', '1')
    for name in ('four', 'five'):
        story(f'wf result {name}', 'true')
    story('events --type workflow-completed', 'workflow-completed')
    story(f'archive {story.test.path("archive")} --older-than 1s')
    story('worker ls', 'bank.charge')
    story('worker show pawl', 'bank.charge')
    story('worker drain pawl', 'drained')
    story('worker resume pawl', 'serving')


def _limits(story):
    story('limit set charge running=2 key=.customer each.running=1',
          'charge is limited: each.running=1 key=.customer running=2\n')
    story('limit pause charge acme', 'paused key: acme')
    story('limit ls', 'charge .*running=2')
    story('limit show charge', 'RUNNING +WAITING')
    story('limit rm charge', 'charge has no limits\npaused key: acme\n.*limit resume')
    story('limit resume charge acme', 'charge has no limits\n$')
    story('quota set open=1000 stored=1GiB', r'\d of 1000 .* of 1.0 GiB')
    story('quota ls', 'of 1000')
    story('quota show', 'OPEN +STORED')
    story('quota rm', 'no longer has a quota')


def _connector(story, test):
    shop = Stub({'/': lambda asked: (200, {}, 'hello')})
    path = test.write('call.yaml', f'''
document: {{ dsl: '1.0.3', namespace: shop, name: call, version: '1.0.0',
  metadata: {{pawl: {{defaults: standard}}}}}}
do: [ {{ ask: {{ call: http, with: {{ method: get, endpoint: '{shop.at('/')}' }} }} }} ]
''')
    story.begin('connector', 'connect http --allow private')
    story(f'def deploy {path}')
    story('wf start call --wait', 'hello')


def _schedule(story, test):
    path = test.write('report.yaml', '''
document: { dsl: '1.0.3', namespace: shop, name: report, version: '1.0.0',
            metadata: { pawl: { schedule: { timeZone: Europe/Berlin } } } }
schedule: { cron: '0 6 1 1 *' }
do: [ { write: { set: '${ "written" }' } } ]
''')
    story(f'def deploy {path}')
    story('schedule pause report', 'resumed')
    story('schedule resume report', 'T05:00:00.000Z')
    story('schedule trigger report')
    years = 'report 2024-01-01T00:00:00Z 2026-02-01T00:00:00Z'
    story(f'schedule backfill {years} --dry-run', 'would start up to 3 workflows')
    story(f'schedule backfill {years}', '0 of 3 done')
    story('schedule stop-backfill report', 'starts next at')
    story('schedule ls', 'Europe/Berlin')
    story('schedule set report:acme --every 24h --overlap skip -i 7', 'report:acme starts next')
    story('schedule ls --definition report', 'acme')
    story('schedule rm report:acme', 'deleted the schedule report:acme')


def _gateway(story, test, token):
    story.tell(['sql', 'serve'])  # tests/process/sql runs it
    story('sql schema mariadb', '^create table')
    story.tell(['gateway'])
    story.tell(['sso'])  # tests/gateway runs it
    story.tell(['stats'])
    story.tell(['def', 'stats'])  # tests/gateway runs it
    story.tell(['hooks'])  # tests/process/hooks runs it
    story.tell(['traces'])  # tests/process/observability runs it
    mapping = test.write('kafka.yaml', 'name: shop\nkafka: { bootstrap.servers: localhost }\n'
                                       'out: [ { topic: results, emitted: all } ]')
    story(f'kafka {mapping} --check', 'valid')
    gateway = Gateway(test, *Stats(test).start().gateway_options).start()
    test.check('stats', gateway.get('/v1/namespaces/shop/statistics', token=token).status == 200)
    story(f'health {gateway.url}', '^ok')
    listed = gateway.get('/v1/namespaces/shop/events', token=token)
    test.check('gateway', listed.status == 200 and gateway.stop() == 0, listed)


def _rules_and_rights(story, test):
    story('retention set 30d')
    story('retention ls', '2592000|30')
    story('retention unset')
    story('retention suspend', 'suspended')
    story('retention resume')
    guest = test.path('guest')
    story(f'auth create guest --can read --out {guest}')
    story('auth ls', 'guest')
    story(f'context add visit {guest}')
    story('context use visit')
    story('context ls', 'visit')
    story('context show visit', 'cluster')
    story('auth whoami -c visit', 'guest')
    story('auth can-i read -c visit', 'yes')
    _gateway(story, test, story('auth token -c visit', r'^\S{43}$').out.strip())
    story('context rm visit')
    story('auth delete guest')
    story(f'auth create sso --can issue:sso:* --out {test.path("sso.pawl")}')
    story('auth delete sso:ada', 'blocked')
    story('auth issued sso:', 'sso:ada')
    story('auth unblock sso:ada', 'is unblocked')
    story('audit', 'credential-deleted')


def _batches(story, test):
    path = test.write('sleep.yaml', '''
document: { dsl: '1.0.3', namespace: shop, name: sleep, version: '1.0.0' }
do: [ { doze: { wait: PT1H } } ]
''')
    story(f'def deploy {path}')
    story('wf start sleep --id asleep')
    story("batch skip --query 'definition = sleep' --task doze --evaluate", 'applied +1 +asleep')
    story("batch settle --query 'definition = sleep' --effect none --evaluate", 'rejected +1')
    story("wf keys 'definition = sleep'", '^$')
    sleepers = "--query 'definition = sleep'"
    story(f'batch cancel {sleepers} --dry-run',
          '^1 matching workflow.s. in namespace "shop"; nothing was changed$')
    elsewhere = test.pawl_ok('batch', 'cancel', *shlex.split(sleepers), '--dry-run')
    test.check('a batch counts where it would act', elsewhere.out.startswith('0 '), elsewhere)
    batch = story(f'batch pause {sleepers} --yes', 'pause').out.split()[0]
    story.until('wf show asleep', 'paused')
    story.until(f'batch show {batch}', 'is completed.*\napplied 1, rejected 0, remaining 0')
    for line in (f'resume {sleepers}', f'retry {sleepers}', f'signal wake {sleepers}',
                 f'migrate {sleepers} --to 1.0.0', f'terminate {sleepers}', f'cancel {sleepers}',
                 f'delete {sleepers}'):
        batch = story(f'batch {line} --rate 600/m --yes', line.split()[0]).out.split()[0]
        story.until(f'batch show {batch}', 'is completed')
    story('batch ls', 'migrate +completed +1 +0')
    for name in ('late', 'later'):  # an hour between them: the batch is not done before its stop
        story(f'wf start sleep --id {name}')
    batch = story(f'batch cancel {sleepers} --rate 1/h --yes').out.split()[0]
    story(f'batch stop {batch}', 'is stopped')
    story(f'def deploy {_newer(test, path)}')
    story('def withdraw sleep@1.0.0', 'withdrew shop/sleep@1.0.0')
    story('def ls', 'WITHDRAWN')
    story('def restore sleep@1.0.0', 'restored shop/sleep@1.0.0')


def _backups_and_what_is_left(story, test, cluster):
    backup, restored = test.path('backup'), test.path('restored')
    story(f'backup create {backup}')
    story(f'backup inspect {backup}')
    test.write('monday.pawl', '')
    story(f'backup ls {test.directory}', 'monday.pawl')
    story(f'backup verify {backup}')
    story(f'backup restore {backup} --data {restored}')
    old = test.pawl_ok('-o', 'json', 'cluster', 'status').json['clusterId']
    for node in cluster.nodes:
        node.kill()
    story(f'offline check --data {cluster.nodes[0].data}', 'sound|commit|last')
    story(f'offline recover --data {cluster.nodes[0].data} --abandon {old}')


def _alone(story, test):
    story('version', r'^pawl \d')
    story('expr 1+1', '2')
    site = test.write('site.yaml', 'nodes: [127.0.0.1, 127.0.0.2, 127.0.0.3]\ntls: none\n')
    for line in ('serve --check', 'secret create', 'secret rotate'):
        story(f'{line} {site}', namespace=None)
    dev = story.begin('dev', f'dev --data {test.path("kept")}')
    wait_until('pawl dev to be ready', lambda: 'cluster status\n' in dev.log())
    local = f'--connection {test.path("kept/connection")}'
    path = story(f'file put {site} {local}', '"name":"site.yaml"').json['$file']
    story(f'file get {path} - {local}', '^nodes:')
    story(f'file rm {path} {local}')
    dev.terminate()
    dev.wait()


@pytest.mark.slow
def case_every_command_works(test):
    story = Story(test)
    cluster = test.cluster(4)
    _nodes(story, cluster)
    _definitions_and_workflows(story)
    _events(story)
    _steps(story)
    _tasks(story)
    _workers_and_incidents(story)
    _limits(story)
    _connector(story, test)
    _schedule(story, test)
    _batches(story, test)
    _rules_and_rights(story, test)
    _backups_and_what_is_left(story, test, cluster)
    _alone(story, test)
    story.told.add('offline import')  # see tests/compat/stored/test_stored_import.py
    story.told.add('chaos wait')  # needs a chaos test: see chaos/test_unfinished.py
    story.told.add('init')  # needs a packed SDK: see tests/sdk/test_starters.py
    test.check('no command is missing', story.told == story.commands, story.commands - story.told)
