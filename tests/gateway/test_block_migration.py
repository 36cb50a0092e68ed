"""A waiting run follows its block into and out of the wrappers that "Send back" needs."""
import json

import pytest

from contract import Api
from gateway import use_gateway
from http_worker import Worker, serve

pytestmark = pytest.mark.shared

BACK = {'type': 'https://pawl.dev/exits/back', 'status': 303}


def block(name, *tasks, **body):
    metadata = body.pop('metadata', {}) | {'designer': {'id': name}}
    return {f'{name}-block': {**body, 'do': list(tasks), 'metadata': metadata}}


def step(name):
    undo = {'pawl': {'compensate': {'call': f'{name}.undo', 'with': {}}}}
    return block(name, {name: {'call': name, 'with': {}, 'metadata': undo}})


def ask(name):
    return block(name, {name: {'call': 'pawl.human', 'with': {'title': name, 'groups': ['all']}}},
                 {f'{name}-0': {'if': '.value == "back"', 'raise': {'error': BACK}}})


def each(*blocks):
    return block('each', *blocks, **{'for': {'in': '[1, 2]'}},
                 metadata={'pawl': {'concurrency': 2}})


def stage(name, *blocks):
    handler = [{f'{name}-undo': {'call': 'pawl.compensate'}},
               {f'{name}-back': {'set': {'isBack': True}}}]
    body = [*blocks, {f'{name}-exit': {'set': {'isBack': False}}}]
    return {f'{name}-stage': {'do': [
        {f'{name}-round': {'try': body, 'catch': {'errors': {'with': BACK}, 'do': handler}}},
        {f'{name}-returned': {'if': '.isBack', 'set': '${ {} }', 'then': f'{name}-round'}}]}}


class Run:
    def __init__(self, test, *tasks, is_designed=True):
        test.use_node(worker_lease='10m')
        self.api, self.count = Api(use_gateway(test)), 0
        self.namespace, self.is_designed = test.shop, is_designed
        self.deploy(tasks)
        self.id = self.api.start('order', 'o')

    def deploy(self, tasks):
        self.count += 1
        version = f'{self.count}.0.0'
        metadata = {'pawl': {'defaults': 'safe'}} | ({'designer': {}} if self.is_designed else {})
        head = {'dsl': '1.0.3', 'namespace': self.namespace, 'name': 'order', 'version': version,
                'metadata': metadata}
        self.api.deploy(json.dumps({'document': head, 'do': tasks}))
        return version

    def migrate(self, *tasks, **options):
        return self.api.migrateRun({'version': self.deploy(tasks)}, run=self.id, **options)

    def serve(self, name):
        steps = self.api.getRun(run=self.id)['steps']
        assert [step['type'] for step in steps if step['state'] == 'ready'] == [name]
        return serve(self.api, name, output={})['idempotencyKey']

    def answer(self, title, data='yes'):
        task = self.api.listHumanTasks(workflowId='o')['tasks'][0]
        assert task['title'] == title
        self.api.completeHumanTask({'data': data}, taskId=task['id'])

    def status(self):
        return self.api.getRun(run=self.id)['status']


def test_send_back_undoes_only_its_own_blocks_and_no_key_repeats(test):
    run = Run(test, step('open'), step('book'), ask('boss'), ask('cfo'), step('pay'))
    run.serve('open')
    keys = [run.serve('book')]

    def send_back(title):
        run.answer(title, 'back')
        run.serve('book.undo')
        keys.append(run.serve('book'))
        run.answer('boss')

    run.migrate(step('open'), stage('book', step('book'), ask('boss')), ask('cfo'), step('pay'))
    send_back('boss')
    run.migrate(step('open'), stage('book', step('book'), ask('boss'), ask('cfo')), step('pay'))
    send_back('cfo')
    run.migrate(step('open'), step('book'), ask('boss'), ask('cfo'), step('pay'))
    run.answer('cfo')
    run.serve('pay')
    assert run.status() == 'completed' and len(set(keys)) == 3

    # A fork replays all three migrations.
    run.id = run.api.forkRun({'task': 'pay'}, run=run.id)['run']
    run.serve('pay')


def test_a_step_without_an_undo_gets_a_new_key_when_its_stage_is_entered_again(test):
    mail = block('mail', {'mail': {'call': 'mail', 'with': {}}})
    run = Run(test, stage('mail', mail, ask('boss')), ask('cfo'))
    keys = [run.serve('mail')]
    run.answer('boss', 'back')
    keys.append(run.serve('mail'))
    run.answer('boss')

    run.migrate(stage('mail', mail, ask('boss'), ask('cfo')))
    run.answer('cfo', 'back')
    assert run.serve('mail') not in keys


def test_an_undone_step_that_leaves_its_stage_gets_a_new_key(test):
    run = Run(test, stage('boss', ask('boss'), step('book'), ask('cfo')))
    run.answer('boss')
    key = run.serve('book')
    run.answer('cfo', 'back')
    run.serve('book.undo')

    run.migrate(stage('boss', ask('boss')), step('book'), ask('cfo'))
    run.answer('boss')
    assert run.serve('book') != key


def test_the_items_of_a_loop_migrate_together(test):
    run = Run(test, each(ask('vote')), ask('boss'))
    run.answer('vote')
    run.migrate(stage('each', each(stage('vote', ask('vote'))), ask('boss')))
    for title, data in [('vote', 'back'), ('vote', 'yes'), ('boss', 'back'), ('vote', 'yes'),
                        ('vote', 'yes'), ('boss', 'yes')]:
        run.answer(title, data)
    assert run.status() == 'completed'


def test_work_in_progress_keeps_its_wrappers(test):
    blocks = step('book'), each(step('hold'), ask('vote'))
    run = Run(test, *blocks)
    worker = Worker(run.api, 'book', 'hold')
    taken = worker.take()
    assert 'work in progress' in run.migrate(stage('book', *blocks), status=409)['detail']

    worker.report(taken, output={})
    for _ in range(2):
        worker.report(worker.take(), output={})
    worker.leave()
    assert 'work in progress' in run.migrate(stage('book', *blocks), status=409)['detail']


def test_no_block_is_bypassed(test):
    run = Run(test, ask('boss'), ask('cfo'))
    assert 'has not run' in run.migrate(stage('cfo', ask('cfo'), ask('boss')), status=409)['detail']
    run.migrate(block('choice', ask('boss')), ask('cfo'), status=409)


def test_other_definitions_match_by_path(test):
    run = Run(test, ask('boss'), is_designed=False)
    run.migrate(stage('boss', ask('boss')), status=409)


def test_a_compensation_is_selected_by_the_path_that_it_shows(test):
    run = Run(test, step('book'), ask('boss'))
    run.serve('book')
    run.migrate(stage('book', step('book'), ask('boss')))
    run.answer('boss', 'back')

    run.api.skipRunTask({'task': '/do/0/book-block/do/0/book'}, run=run.id)
    run.serve('book')
