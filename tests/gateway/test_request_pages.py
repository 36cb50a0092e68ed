"""What the page of a request shows to whom, and that an answer is tied to it."""
import json

import pytest

from cluster import wait_until
from contract import Api
from gateway import Gateway

HEAD = """
document:
  dsl: '1.0.3'
  namespace: shop
  name: invoice
  version: '1.0.0'
  metadata:
    pawl:
      defaults: safe
      request: {outcome: [outcome], record: r, fields: {amount: {}}, decisions: true, OPTIONS}
input: {schema: {document: {properties: {amount: {}}}}}
do:
  - open: {set: '${ . }', export: {as: '{r: (. + {iban: "old"})}'}}
"""

REVIEW = """
  - review:
      call: pawl.human
      with:
        title: Pay to ${ $context.r.iban }
        users: [mia, ada]
        show: '${ $context.r.iban }'
  - second: {call: pawl.human, with: {title: Second, users: [tom]}}
"""

PARALLEL = """
  - both:
      fork:
        branches:
          - review: {call: pawl.human, with: {title: Review, users: [mia]}}
          - change:
              call: pawl.human
              with: {title: Change, users: [tom]}
              export: {as: '{r: ($context.r + .value)}'}
      metadata: {pawl: {context: shared}}
"""

# As the designer writes a refusal that sends the request back.
RETURNING = """
  - first: {call: pawl.human, with: {title: First, users: [tom]}}
  - review-round:
      try:
        - review: {call: pawl.human, with: {title: Review, users: [mia]}}
        - book-block:
            raise:
              error: {type: 'https://pawl.dev/exits/review-stage', status: 303,
                      title: book-correction0, detail: account is shut}
            metadata:
              designer: {title: Booking, branches: [{label: Refused, exit: EXIT}]}
      catch:
        errors: {with: {type: 'https://pawl.dev/exits/review-stage'}}
        do: [again: {call: pawl.human, with: {title: Again, users: [tom]}}]
"""

# Only the first two tasks run out of time. The third one loses a race.
MISSING = """
  - own:
      try: [a: {call: pawl.human, with: {title: Own, users: [mia]}, timeout: {after: PT0.1S}}]
      catch: {}
  - raced:
      fork:
        compete: true
        branches:
          - b: {call: pawl.human, with: {title: Raced, users: [mia]}}
          - limit: {do: [pause: {wait: PT0.1S}]}
  - either:
      fork:
        compete: true
        branches:
          - c: {call: pawl.human, with: {title: Lost, users: [mia]}}
          - d: {call: pawl.human, with: {title: Won, users: [tom]}}
"""

FILLING = """
  - blank: {set: {amount: null}, export: {as: '{r: .}'}}
  - review: {call: pawl.human, with: {title: Review, users: [mia]}}
  - fill: {call: pawl.human, with: {title: Fill, users: [tom]}, export: {as: '{r: .value}'}}
"""

CLOSING = """
  - either:
      fork:
        compete: true
        branches:
          - review: {call: pawl.human, with: {title: Review, users: [mia]}}
          - veto:
              call: pawl.human
              with: {title: Veto, users: [tom], form: {properties: {approved: {type: boolean}}}}
  - rest: {wait: P1D}
"""

WITHDRAWING = """
  - body:
      try:
        - both:
            fork:
              branches:
                - review: {call: pawl.human, with: {title: Review, users: [mia]}}
                - book: STEP
      catch:
        errors: {with: {type: 'https://pawl.dev/exits/request'}}
        do:
          - note: {set: {outcome: '${ $error.title }'}, export: {as: '{r: ($context.r + .)}'}}
          - undo: {call: pawl.compensate}
  - closing: {call: pawl.human, with: {title: Closing, users: [tom]}}
  - result: {set: '${ $context.r }'}
"""


class Office:
    def __init__(self, test):
        test.cluster(1).form()
        self.test, self.api = test, Api(Gateway(test).start())
        self.ada, self.mia, self.tom = (
            self.api.createCredential({'name': name, 'namespace': 'shop',
                                       'permissions': [permission]})['token']
            for name, permission in (('ada', 'request'), ('mia', 'work'), ('tom', 'work')))

    def submit(self, tasks, options='holders: true'):
        self.source = HEAD.replace('OPTIONS', options) + tasks
        self.api.deploy(self.source)
        self.id = self.api.submitRequest({'definition': 'invoice', 'input': {'amount': 119}},
                                         token=self.ada)['id']

    def task(self, token):
        [task] = self.api.listHumanTasks(token=token)['tasks']
        return self.api.getHumanTask(taskId=task['id'], token=token)

    def answer(self, token, task=None, data=None, **options):
        task = task or self.task(token)
        return self.api.completeHumanTask({'data': data, 'revision': task['revision']},
                                          taskId=task['id'], token=token, **options)

    def page(self):
        return self.api.getRequest(id=self.id, token=self.ada)

    def found(self, token, words):
        return len(self.api.listHumanTasks(decided='true', q=words, token=token)['tasks'])

    def closure(self, token, task_id):
        """Returns the values of the error for a closed task, without the time."""
        problem = self.api.getHumanTask(taskId=task_id, token=token, status=404)
        assert problem['reason'] == 'task-not-found'
        return {key: value for key, value in problem.get('values', {}).items() if key != 'at'}

    def pawl(self, *words):
        return self.test.pawl_ok(*words, '-o', 'json', namespace='shop').json

    def edit(self, **fields):
        record = {'amount': 119, 'iban': 'old'} | fields
        return self.pawl('wf', 'set', self.id, '--variables', json.dumps({'r': record}))

    def withdraw(self, **options):
        return self.api.withdrawRequest(id=self.id, token=self.ada, **options)


@pytest.fixture
def office(test):
    return Office(test)


def test_an_edit_rejects_the_answers_to_what_was_shown(test, office):
    office.submit(REVIEW)
    seen = office.task(office.mia)
    office.edit(hidden=1)
    assert office.task(office.mia)['revision'] == seen['revision']

    office.edit(amount=952)
    assert office.answer(office.mia, seen, status=409)['reason'] == 'task-changed'
    office.api.completeRequestTask({'revision': seen['revision']}, taskId=seen['id'],
                                   token=office.ada, status=409)
    rejected = test.pawl('task', 'complete', seen['id'], '--revision', seen['revision'],
                         namespace='shop')
    assert rejected.code != 0 and 'other values' in rejected.err

    # The task's own arguments follow too, and it keeps its ID and its claim.
    office.api.claimHumanTask(taskId=seen['id'], token=office.mia)
    office.edit(iban='new')
    now = office.task(office.mia)
    assert (now['id'], now['show'], now['claimedBy']) == (seen['id'], 'new', 'mia')
    assert office.page()['tasks'][0]['revision'] == now['revision']
    office.answer(office.mia, seen, status=409)

    key = {'Idempotency-Key': 'once'}
    office.answer(office.mia, now, headers=key)
    second = office.task(office.tom)
    office.edit(amount=1)
    office.answer(office.mia, now, headers=key)
    assert office.page()['decisions'][0]['title'] == 'Pay to new'
    office.api.completeHumanTask({}, taskId=second['id'], token=office.tom)


def test_an_edit_warns_of_a_task_that_cannot_follow(office):
    office.submit(REVIEW)
    assert office.edit(iban='x' * 70_000)['warning']['reason'] == 'arguments-computed'
    assert office.task(office.mia)['show'] == 'old'


def test_another_branch_rejects_the_answer(office):
    office.submit(PARALLEL)
    seen = office.task(office.mia)
    office.answer(office.tom, data={'amount': 952})
    assert office.answer(office.mia, seen, status=409)['reason'] == 'task-changed'
    office.answer(office.mia)


def test_a_migration_rejects_the_answer(office):
    office.submit(REVIEW)
    seen = office.task(office.mia)
    priced = office.source.replace('{amount: {}}, d', '{amount: {x-currency: USD}}, d')
    office.api.deploy(priced.replace("version: '1.0.0'", "version: '1.1.0'"))
    office.pawl('wf', 'migrate', office.id, '--to', '1.1.0')
    assert office.answer(office.mia, seen, status=409)['reason'] == 'task-changed'

    moved = priced.replace('Pay to', 'Send to')
    moved = moved.replace('- review:', '- x: {wait: P1D}\n  - review:')
    office.api.deploy(moved.replace("version: '1.0.0'", "version: '1.2.0'"))
    office.pawl('wf', 'migrate', office.id, '--to', '1.2.0')
    office.answer(office.mia, seen, status=404)
    successor = office.task(office.mia)
    assert successor['id'] != seen['id'] and successor['lineage'] == seen['lineage']
    office.answer(office.mia)
    assert office.task(office.tom)['lineage'] != seen['lineage']


def test_a_past_decision_opens_only_for_its_decider(office):
    office.submit(REVIEW)
    task = office.task(office.mia)['id']
    office.api.getHumanTask(taskId=task, decided='true', token=office.mia, status=404)
    office.answer(office.mia)
    office.api.getHumanTask(taskId=task, token=office.mia, status=404)
    office.api.getHumanTask(taskId=task, decided='true', token=office.tom, status=404)

    page = office.api.getHumanTask(taskId=task, decided='true', token=office.mia)['request']
    assert (page['fields'], len(page['decisions'])) == ({'amount': 119}, 1)
    assert not {'holders', 'tasks', 'changedSinceDecision'} & set(page)

    # A value that was entered after the decision was never shown to its decider.
    office.edit(amount=952)
    assert office.page()['fields'] == {'amount': 952}
    page = office.api.getHumanTask(taskId=task, decided='true', token=office.mia)['request']
    assert (page['fields'], len(page['decisions'])) == ({'amount': 119}, 1)
    assert not page.get('changes')
    assert [office.found(office.mia, words) for words in ('119.00', '952')] == [1, 0]
    assert page['changedSinceDecision'] and 'changedSinceDecision' not in office.page()

    # An amount keeps the currency in which it was decided.
    priced = office.source.replace('{amount: {}}, d', '{amount: {x-currency: USD}}, d')
    office.api.deploy(priced.replace("version: '1.0.0'", "version: '1.0.1'"))
    office.pawl('wf', 'migrate', office.id, '--to', '1.0.1')
    page = office.api.getHumanTask(taskId=task, decided='true', token=office.mia)['request']
    assert page['fieldSchemas'] == {'amount': {}} != office.page()['fieldSchemas']

    # The version of the run decides what is visible.
    closed = office.source.replace('record: r, fields: {amount: {}}, decisions: true, ', '')
    office.api.deploy(closed.replace("version: '1.0.0'", "version: '1.1.0'"))
    office.pawl('wf', 'migrate', office.id, '--to', '1.1.0')
    assert 'request' not in office.api.getHumanTask(taskId=task, decided='true', token=office.mia)


@pytest.mark.parametrize(('exit', 'reader'), [('{correct: [amount]}', 'ada'), ('{}', 'tom')])
def test_a_return_voids_answers_and_tells_only_who_must_correct(office, exit, reader):
    office.submit(RETURNING.replace('EXIT', exit))
    office.answer(office.tom)
    review = office.answer(office.mia)['id']
    pages = {'ada': office.page(), 'tom': office.task(office.tom)['request'],
             'mia': office.api.getHumanTask(taskId=review, decided='true',
                                            token=office.mia)['request']}
    for name, page in pages.items():
        [back] = page['returns']
        assert (back['block'], back['label']) == ('Booking', 'Refused')
        assert back.get('reason') == ('account is shut' if name == reader else None)
        assert [each.get('outdated') for each in page['decisions']] == [None, True]


def test_filling_an_empty_field_is_no_change_for_a_past_decider(office):
    office.submit(FILLING)
    task = office.answer(office.mia)['id']
    office.answer(office.tom, data={'amount': 5})

    assert office.page()['fields'] == {'amount': 5}
    page = office.api.getHumanTask(taskId=task, decided='true', token=office.mia)['request']
    assert 'changedSinceDecision' not in page


def test_the_page_lists_missed_deadlines_with_its_decisions(office):
    office.submit(MISSING)
    wait_until('the last task', lambda: office.api.listHumanTasks(token=office.tom)['tasks'])
    office.answer(office.tom)

    page = office.page()
    assert [each['title'] for each in page['missedDeadlines']] == ['Own', 'Raced']
    assert [each['title'] for each in page['decisions']] == ['Won']

    hidden = office.source.replace('decisions: true, ', '')
    office.api.deploy(hidden.replace("version: '1.0.0'", "version: '1.1.0'"))
    office.id = office.api.submitRequest({'definition': 'invoice', 'input': {}},
                                         token=office.ada)['id']
    wait_until('the last task', lambda: office.api.listHumanTasks(token=office.tom)['tasks'])
    assert 'missedDeadlines' not in office.page()


def test_a_decision_keeps_what_its_task_showed_and_took(office):
    office.submit(REVIEW)
    office.edit(iban='renewed')
    task = office.answer(office.mia, data={'fee': 12.5, 'for': 'Émile'})['id']
    office.edit(iban='later')

    decided = office.api.getHumanTask(taskId=task, decided='true', token=office.mia)
    assert (decided['show'], decided['data']) == ('renewed', {'fee': 12.5, 'for': 'Émile'})
    assert [office.found(office.mia, words) for words in ('emile 12,50', 'later')] == [1, 0]

    task = office.answer(office.tom, data='x' * 20_000)['id']
    decided = office.api.getHumanTask(taskId=task, decided='true', token=office.tom)
    assert decided['truncated'] and 'data' not in decided


def test_a_closed_task_names_its_cause_to_its_candidates(office):
    def closed_by(action):
        office.id = office.api.submitRequest({'definition': 'invoice', 'input': {}},
                                             token=office.ada)['id']
        task = office.task(office.mia)['id']
        assert office.api.getHumanTask(taskId=office.id, token=office.mia)['id'] == task
        action()
        assert office.closure(office.tom, task) == {}
        assert office.closure(office.mia, office.id) == office.closure(office.mia, task)
        return office.closure(office.mia, task)

    def veto():
        office.answer(office.tom, data={'approved': False})

    office.submit(CLOSING, 'withdraw: true')
    office.withdraw()
    assert closed_by(office.withdraw) == {'cause': 'withdrawn'}
    assert closed_by(lambda: office.answer(office.mia)) == {'cause': 'answered', 'user': 'mia'}
    assert closed_by(veto) == {'cause': 'other-answer', 'user': 'tom', 'answer': False}
    for words, cause in ((['cancel'], 'cancelled'), (['terminate'], 'cancelled'),
                         (['skip', '--task', 'review'], 'operator')):
        assert closed_by(lambda words=words: office.pawl('wf', *words, office.id)) == {
            'cause': cause}

    hidden = office.source.replace('decisions: true, ', '')
    office.api.deploy(hidden.replace("version: '1.0.0'", "version: '1.1.0'"))
    assert closed_by(veto) == {'cause': 'other-answer'}


def test_only_the_last_candidates_learn_that_time_ran_out(office):
    office.submit(MISSING)
    wait_until('the last task', lambda: office.api.listHumanTasks(token=office.tom)['tasks'])
    history = office.api.getRunHistory(run=office.id)['events']
    own, raced, lost, _ = (each['detail'] for each in history
                           if each['event'] == 'human-task-opened')
    for task in (own, raced):
        assert office.closure(office.mia, task) == {'cause': 'deadline'}

    office.api.reassignOpenTask({'users': ['tom']}, taskId=lost)
    office.pawl('wf', 'cancel', office.id)
    assert office.closure(office.mia, lost) == {}
    assert office.closure(office.tom, lost) == {'cause': 'cancelled'}


def test_a_claim_lapses_with_its_credential(office):
    office.submit(REVIEW.replace('[mia, ada]', '[mia, tom]'))
    task = office.task(office.mia)
    office.api.claimHumanTask(taskId=task['id'], token=office.tom)
    assert office.answer(office.mia, task, status=409)['reason'] == 'task-claimed'

    office.api.revokeCredential(name='tom')
    assert 'claimedBy' not in office.task(office.mia) | office.page()['holders'][0]
    office.answer(office.mia, task)


def test_a_request_says_that_it_waits_for_an_operator(office):
    office.submit("\n  - fail: {set: '${ error(\"no rate\") }'}\n")
    [listed] = office.api.listRequests(token=office.ada)['requests']
    assert listed['stalled'] and 'no rate' not in json.dumps(office.page())

    office.pawl('wf', 'skip', office.id)
    assert 'stalled' not in office.page()


def step_take(office, kind):
    poll = {'sequence': 1, 'types': [kind], 'slots': 1, 'waitMs': 20_000}
    worker = f'019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e4{len(kind)}'
    [step] = office.api.pollSteps(poll, workerId=worker)['steps']
    report = {'outcome': 'completed'} | {key: step[key] for key in ('run', 'step', 'fence')}
    return lambda: office.api.reportSteps({'reports': [report]}, workerId=worker)


def test_a_withdrawal_undoes_and_runs_the_closing_tasks(test, office):
    step = '{call: book, metadata: {pawl: {compensate: {call: cancel}}}}'
    office.submit(WITHDRAWING.replace('STEP', step), 'withdraw: exit')
    complete = step_take(office, 'book')
    office.withdraw()
    office.withdraw(status=409)
    complete()
    step_take(office, 'cancel')()
    assert office.api.listHumanTasks(token=office.mia)['tasks'] == []

    assert office.withdraw(status=409)['reason'] == 'request-not-withdrawable'
    office.answer(office.tom)
    assert office.page()['outcome'] == {'outcome': 'Withdrawn'}
    assert office.pawl('wf', 'ls', '@unsettled = true')['workflows'] == []

    # A fork replays the withdrawal.
    office.pawl('wf', 'fork', office.id, '--from', 'closing')
    assert office.task(office.tom)['title'] == 'Closing'


def test_a_withdrawal_leaves_an_interrupted_payment_unsettled(office):
    office.submit(WITHDRAWING.replace('STEP', '{call: pay}').replace(
        'review: {call: pawl.human, with: {title: Review, users: [mia]}}', 'x: {set: {a: 1}}'),
        'withdraw: exit')
    step_take(office, 'pay')
    office.withdraw()
    office.answer(office.tom)
    assert len(office.pawl('wf', 'ls', '@unsettled = true')['workflows']) == 1


def test_an_exit_needs_its_catch(office):
    problem = office.api.deploy(HEAD.replace('OPTIONS', 'withdraw: exit') + REVIEW, status=400)
    assert 'top-level' in problem['detail']
