"""A cluster into which a marker has come through every entrance.

A marker is `zq` and the name of its entrance, so a leak names its source.
"""
import json
import re
from typing import Any

from bridge import Bridge, kafka_start, wait_committed
from cluster import wait_until
from contract import Api
from databases import SqlService, server_start
from gateway import Gateway
from hooks import Hooks
from http_worker import Worker, offer_form, serve
from mail_server import MailServer
from stats import Stats
from stored_files import StoredFiles
from stub import Stub

ENTRANCES = {
    'input', 'attribute', 'baggage', 'output', 'title', 'detail', 'message', 'data', 'signal',
    'event', 'correlation', 'task', 'shown', 'answer', 'form', 'filename', 'content', 'schedule',
    'variable', 'progress', 'log', 'state', 'argument', 'expression', 'query', 'webhook', 'raised',
    'instance', 'response'}
SERVICES = {'kafka', 'outbox', 'row', 'mail'}
REJECTED = 'rejected'  # in messages that never reach a run
ERROR = {'type': 'https://example.com/declined', 'status': 402, 'retryable': False,
         'title': 'zqtitle', 'detail': 'zqdetail', 'message': 'zqmessage', 'data': ['zqdata']}
SAFE, STANDARD = 'defaults: safe', 'defaults: standard'
DEFINITIONS = {
    'order': (SAFE + ", attributes: {customer: '${ .customer }'}", """
        - book:
            call: book
            export: {as: '{room: .room}'}
            metadata: {pawl: {compensate: {call: unbook, with: {room: '${ $output.room }'}}}}
        - pay: {call: pay, with: {room: '${ $context.room }'}}
        - hear: {listen: {to: {one: {with: {type: note}, correlate: {}}}}}"""),
    'plain': (STANDARD, '[pay: {call: plain}]'),
    'again': (SAFE, """
        - persist:
            try: [pay: {call: again}]
            catch: {retry: {delay: PT1H}}"""),
    'broken': (SAFE, "[sum: {set: {total: '${ .text | tonumber }'}}]"),
    'parent': (SAFE, '[child: {run: {workflow: {namespace: shop, name: broken, version: 1.0.0}}}]'),
    'raising': ('', """
        - stop:
            raise:
              error: {type: 'https://example.com/no', status: 400, title: '${ .title }',
                      instance: '${ .instance }'}"""),
    'hearing': ('', """
        - hear:
            listen:
              to:
                one:
                  with: {type: paid}
                  correlate: {key: {from: '${ .data.key }', expect: '${ .key }'}}"""),
    'asking': ('', """
        - ask:
            call: pawl.human
            with: {title: '${ .title }', users: [eve], show: {text: '${ .text }'}}"""),
    'calling': (SAFE, """
        - send:
            call: http
            with: {method: post, endpoint: '${ .url }'}
            metadata: {pawl: {atMostOnce: false}}"""),
    'sourced': ("attributes: {size: '${ .size // 1 | tonumber }'}", '[rest: {wait: PT1H}]'),
    'querying': (SAFE, """
        - find: {call: sql.shop, with: {statements: [sql: select * from cards]}}
        - copy: {call: sql.shop, with: {statements: [sql: insert into cards table cards]}}"""),
    'mailing': (SAFE, """
        - send: {call: mail.office, with: {to: '${ .to }', subject: a, text: b}}
        - again: {call: mail.office, with: {to: '${ .rejected[0].address }', subject: a, text: b}}
        """),
    'cart': (SAFE, '[function: {call: pawl.code}]'),
}
START = {'definition': 'sourced', 'workflowId': '${ .id }-${ .part // 1 | tonumber }',
         'onReuse': 'allow'}
# The rule fails on the first one, and the cluster rejects the second one.
UNUSABLE = [{'id': 'a', 'part': 'zqrejected'}, {'id': 'b', 'size': 'zqrejected'}]
WEBHOOKS = {'namespace': 'shop',
            'in': [{'path': '/in', 'verify': {'scheme': 'token', 'secret': {'env': 'HOOK_SECRET'}},
                    'start': {**START, 'requestId': '${ $delivery.id }'}}]}


def markers_in(text: Any) -> set[str]:
    return set(re.findall(r'zq([a-z]+)', str(text))) & {*ENTRANCES, *SERVICES, REJECTED}


class Marked:
    def __init__(self, test: Any, has_services: bool = False) -> None:
        self.entrances = ENTRANCES | SERVICES if has_services else ENTRANCES
        self.test, self.files = test, StoredFiles(test)
        cluster = test.watched(1, worker_lease='10m')
        self.node = cluster.nodes[0]
        self.node.more += ['--log-reads', '--log-format=json']
        cluster.form()
        self.api: Any = Api(Gateway(test, *Stats(test).start().gateway_options).start())
        for name in DEFINITIONS:
            self.deploy(name, '1.0.0')

        self.start_orders()
        self.start_failures()
        self.start_waits()
        self.start_function()
        self.call_service()
        self.send_webhooks()
        if has_services:
            self.send_records()
            self.use_database()
            self.send_mail()

        # Under this version, the attributes of the schedule's input cannot be computed.
        self.api.setSchedule({'cron': '0 0 1 1 *', 'input': {'a': 'zqschedule'}}, name='plain:1')
        self.deploy('plain', '2.0.0', "attributes: {a: '${ .a | tonumber }'}")
        self.deploy('broken', '2.0.0')
        self.deploy('order', '2.0.0', SAFE + """,
            onMigrate: {updates: [{title: Room, as: '.room += "!"'}]}""")

        self.api.startBatch({'operation': 'pause', 'query': 'customer = zqquery'})
        self.batch = self.api.startBatch(
            {'operation': 'retry', 'query': '@workflowId = broken'})['batchId']
        wait_until('the batch', lambda: self.api.getBatch(batchId=self.batch)['finishedAt'])
        wait_until('the statistics', lambda: markers_in(self.api.request(
            'getDefinitionStatistics', name='order', attribute='customer').body))
        self.runs = {run['workflowId']: run['run'] for run in self.api.listWorkflows()['workflows']}

    def deploy(self, name: str, version: str, options: str | None = None) -> None:
        default, tasks = DEFINITIONS[name]
        self.api.deploy(f'document: {{dsl: 1.0.3, namespace: shop, name: {name},\n'
                        f'  version: {version}, metadata: {{pawl: {{{options or default}}}}}}}\n'
                        f'do: {tasks}\n')

    def start_orders(self) -> None:
        api = self.api
        self.file = api.uploadFile(body=b'zqcontent', name='zqfilename.txt')
        order = {'customer': 'zqattribute', 'zqinput': 'zqinput', 'scan': self.file}
        results: dict[str, Any] = {'done': {'output': {}}, 'stopped': {'error': ERROR}, 'open': {}}
        for name, result in results.items():
            api.start('order', name, order, baggage='user=zqbaggage')
            serve(api, 'book', output={'room': 'zqoutput'})
            api.setWorkflowData({'variables': {'note': 'zqvariable'}}, workflowId=name)
            api.signalWorkflow({'type': 'note', 'data': 'zqsignal'}, workflowId=name)
            if result:
                serve(api, 'pay', **result)

        worker = Worker(api, 'pay')
        report = {'fence': worker.take()['fence'], 'progress': 'zqprogress', 'log': 'zqlog'}
        api.reportProgress({'steps': [report]}, workerId=worker.id)

    def start_failures(self) -> None:
        api = self.api
        for name in ('plain', 'again'):
            api.start(name, name, {'a': 'zqinput'})
            serve(api, name, error={**ERROR, 'retryable': True})
        raised = {'title': 'zqraised', 'instance': '/zqinstance'}
        api.start('raising', 'raising', raised)
        self.deploy('raising', '2.0.0', SAFE)
        api.start('raising', 'raised', raised)
        for name in ('broken', 'parent'):
            api.start(name, name, {'text': 'zqexpression'})
        wait_until('the child', lambda: markers_in(api.explainWorkflow(workflowId='parent')))

    def start_waits(self) -> None:
        api = self.api
        api.start('hearing', 'hearing', {'key': 'zqcorrelation'})
        api.start('hearing', 'heard', {'key': 'k'})
        api.publishEvent({'type': 'paid', 'data': {'key': 'k', 'text': 'zqevent'}})
        api.getWorkflowResult(workflowId='heard', headers={'Prefer': 'wait=60'}, status=200)

        for name in ('asked', 'asking'):
            api.start('asking', name, {'title': 'zqtask', 'text': 'zqshown'})
        answered, self.task = (task['id'] for task in api.listHumanTasks()['tasks'])
        api.completeHumanTask({'data': 'zqanswer'}, taskId=answered)
        offer_form(api)
        self.request = api.submitRequest({'definition': 'wish', 'input': {'what': 'zqform'}})['id']

    def start_function(self) -> None:
        self.api.start('cart', 'cart', {'a': 'zqinput'})
        worker = Worker(self.api, 'cart:1.0.0')
        step = worker.take()
        ship = {'command': 'step', 'id': 1, 'name': 'ship', 'type': 'ship',
                'arguments': {'to': 'zqargument'}}
        worker.report(step, turn={'number': 1, 'rules': 2, 'previous': step['input']['fence'],
                                  'events': [{'input': 'start'}, ship], 'state': 'zqstate'})
        worker.leave()

    def call_service(self) -> None:
        stub = Stub({'/pay': lambda _: (402, {}, {'card': 'zqresponse'})})
        self.test.defer(stub.close)
        self.test.spawn('connector', self.test.words('connect', 'http', '--allow', '127.0.0.1',
                                                     namespace='shop'))
        self.run_to_incident('calling', {'url': stub.at('/pay')})

    def send_webhooks(self, *options: str) -> Hooks:
        secret = 'abcd' * 8
        hooks = Hooks(self.test, self.test.write('hooks.yaml', json.dumps(WEBHOOKS)), *options,
                      environment={'HOOK_SECRET': secret}).start()
        headers = {'Authorization': f'Bearer {secret}', 'Content-Type': 'application/json'}
        status = hooks.post('/in', json.dumps({'id': 'hooked', 'key': 'zqwebhook'}), headers)
        assert status // 100 == 2, status
        assert [hooks.post('/in', json.dumps(each), headers) for each in UNUSABLE] == [422, 422]
        assert hooks.post('/in', '{"id": zqrejected}', headers) == 400
        return hooks

    def send_records(self) -> None:
        kafka = kafka_start(self.test, False, {'in': 1, 'dead': 1})
        rules = f"in: [{json.dumps({'topic': 'in', 'start': START})}]\ndeadLetterTopic: dead"
        Bridge(self.test, kafka, rules).start()
        records = [*UNUSABLE, {'id': 'record', 'key': 'zqkafka'}]
        kafka.produce('in', [{'value': json.dumps(each)} for each in records])
        wait_committed(kafka, 'in', [len(records)])
        assert [markers_in(letter['headers']['pawl_reason'])
                for letter in kafka.consume('dead')] == [{REJECTED}] * 2

    def use_database(self) -> None:
        server = server_start(self.test, 'postgresql')
        server.create_schema()
        server.script("create table cards (a text unique);\ninsert into cards values ('zqrow')")
        for row in [*UNUSABLE, {'id': 'row', 'key': 'zqoutbox'}]:
            server.query("insert into pawl_outbox (topic, payload) values ('in', %s)",
                         json.dumps(row))

        resource = {'url': server.url(), 'outbox': [{'topic': 'in', 'start': START}]}
        SqlService(self.test, {'shop': resource}).start('-n', 'shop')
        wait_until('the outbox', lambda: [markers_in(row) for row in server.query(
            'select error from pawl_outbox')] == [{REJECTED}] * 2)
        self.run_to_incident('querying', {})

    def send_mail(self) -> None:
        server = MailServer()
        self.test.defer(server.close)
        office = {'url': server.listen('smtp', None), 'from': 'a@example.com', 'tls': False}
        path = self.test.write('mail.yaml', json.dumps({'mail': {'office': office}}))
        self.test.spawn('mailer', self.test.words('connect', '--resources', path, namespace='shop'))
        self.run_to_incident('mailing', {'to': ['zqmail@example.com', 'gone.zqmail@example.com']})

    def run_to_incident(self, name: str, value: Any) -> None:
        self.api.start(name, name, value)
        self.api.getWorkflowResult(workflowId=name, headers={'Prefer': 'wait=60'}, status=409)
        assert markers_in(self.api.explainWorkflow(workflowId=name)), 'the error quotes its marker'
