"""What the cluster knows about a request: its requester, people, changes and outcome."""
import json
from datetime import datetime
from zoneinfo import ZoneInfo

import pytest

from contract import Api
from gateway import Gateway

RENTAL = """
document:
  dsl: '1.0.3'
  namespace: shop
  name: rental
  version: '1.0.0'
  metadata:
    pawl:
      request:
        outcome: [outcome]
        record: r
        withdraw: true
        fields: {end: {}, email: {}, note: {}, lines: {items: {properties: {item: {}}}}}
input:
  schema:
    document:
      required: [email]
      properties:
        email: {type: string, x-requester: email}
        reviewer: {type: string, x-person: true}
        start: {}
        end: &end {x-compare: [{is: '>=', field: start}]}
        lines: {items: {properties: {start: {}, end: *end}}}
do:
  - open: {set: '${ . }', export: {as: '{r: .}'}}
  - review:
      call: pawl.human
      with:
        title: Review
        users: ['${ $context.r.reviewer // "r1" }']
        except: [r2]
        form: {properties: {start: {readOnly: true}, end: *end, team: {items: {x-person: true}}}}
        defaults: {start: '${ $context.r.start }'}
      export: {as: '{r: ($context.r + .value)}'}
  - again: {if: '$context.r.outcome == null', set: '${ . }', then: review}
  - result: {set: '${ $context.r }'}
"""


class Office:
    def __init__(self, test):
        test.cluster(1).form()
        self.api = Api(Gateway(test).start())
        self.api.deploy(RENTAL)
        self.ada = self.user('ada', 'request', email='ada@example.com')
        self.r1 = self.user('r1', 'work')

    def user(self, name, permission, **fields):
        return self.api.createCredential({'name': name, 'namespace': 'shop',
                                          'permissions': [permission], **fields})['token']

    def submit(self, value, **options):
        return self.api.submitRequest({'definition': 'rental', 'input': value},
                                      **{'token': self.ada} | options)

    def decide(self, data, **options):
        [task] = self.api.listHumanTasks(token=self.r1)['tasks']
        return self.api.completeHumanTask({'data': data}, taskId=task['id'], token=self.r1,
                                          **options)

    def page(self, request):
        return self.api.getRequest(id=request['id'], token=self.ada)


@pytest.fixture
def office(test):
    return Office(test)


def test_the_address_of_the_credential_fills_the_form(test, office):
    api, key = office.api, {'Idempotency-Key': 'once'}
    form = api.getRequestForm(name='rental', token=office.ada)['form']
    assert form['x-requester-email'] == 'ada@example.com'
    for value in ({}, {'email': 'eve@example.com'}):
        assert office.page(office.submit(value))['fields']['email'] == 'ada@example.com'
    assert office.submit({}, headers=key) == office.submit({}, headers=key)

    bob = office.user('bob', 'request')
    assert 'x-requester-email' not in api.getRequestForm(name='rental', token=bob)['form']
    office.submit({}, token=bob, status=400)
    office.submit({'email': 'bob@example.com'}, token=bob)

    for typo in ('ada', 'ada@', 'a@b, c@d', 'a@b\nBcc: c'):
        api.createCredential({'permissions': ['request'], 'email': typo}, status=400)
    test.pawl_ok('auth', 'create', 'cy', '--can', 'request', '--email', 'cy@example.com',
                 '--out', test.path('cy.pawl'))
    assert 'cy@example.com' in [each.get('email') for each in api.listCredentials()['credentials']]


def test_forms_offer_people_and_a_task_for_none_of_them_is_marked(office):
    api = office.api
    office.user('r2', 'work')
    office.user('elsewhere', 'other/work')
    office.user('robot', 'work', kind='service')
    people = api.getRequestForm(name='rental', token=office.ada)['form']['x-people']
    assert set(people) - {'administrator', api.whoami()['name']} == {'r1', 'r2'}

    for name in ('r1', 'R1', 'r2', 'elsewhere', 'ada'):
        office.submit({'reviewer': name})
    [task] = api.listHumanTasks(token=office.r1)['tasks']
    assert api.getHumanTask(taskId=task['id'], token=office.r1)['form']['x-people'] == people

    def unreachable():
        return {each['users'][0] for each in api.listOpenTasks()['tasks'] if 'unreachable' in each}
    assert unreachable() == {'R1', 'r2', 'elsewhere'}
    office.user('R1', 'work')
    api.revokeCredential(name='r1')
    assert unreachable() == {'r1', 'r2', 'elsewhere'}


def test_a_form_compares_two_fields(office):
    for start, end in ((10, 9.5), ('2027-03-02', '2027-03-01'), ('10:00', '09:59'),
                       ('2027-03-01T10:00:00Z', '2027-03-01T11:00:00+02:00')):
        pair = {'start': start, 'end': end}
        assert "'end' must be at least 'start'" in office.submit(pair, status=400)['detail']
        office.submit({'lines': [{}, pair]}, status=400)

    office.submit({'start': 5, 'end': 5, 'lines': [{'start': 5}, {'start': 5, 'end': None}]})
    office.decide({'start': 1, 'end': 4}, status=400)
    office.decide({'end': 6})


DATES = """
document:
  {dsl: '1.0.3', namespace: shop, name: rental, version: '2.0.0', metadata: {pawl: {request: {}}}}
input:
  schema:
    document: &form
      properties:
        start: &start {title: First day, x-compare: [{is: '>=', today: Pacific/Kiritimati}]}
        paid: {x-compare: [{is: '<=', today: Pacific/Kiritimati}]}
        typo: {x-compare: [{is: '<=', today: Europe/Berln}]}
        lines: {items: {properties: {start: *start}}}
do:
  - review:
      call: pawl.human
      with:
        title: Review
        users: [r1]
        form: *form
        defaults: {start: '2001-01-01', lines: [{start: '2001-01-01'}]}
"""


def test_a_form_compares_a_new_date_with_today(office):
    office.api.deploy(DATES)
    west, east = (str(datetime.now(ZoneInfo(f'Pacific/{name}')).date())
                  for name in ('Pago_Pago', 'Kiritimati'))
    rejection = office.submit({'start': west}, status=400)
    assert "'First day' must not be before today" in rejection['detail']
    for value in ({'paid': '2999-01-01'}, {'lines': [{'start': west}]}, {'typo': west}):
        office.submit(value, status=400)
    office.submit({'start': '2999-01-01', 'paid': east, 'lines': [{'start': None}, {}]})

    prefilled = {'start': '2001-01-01'}
    office.decide({'start': '2001-01-02'}, status=400)
    office.decide({'lines': [prefilled, prefilled]}, status=400)
    office.decide(prefilled | {'lines': [prefilled]})


def test_the_page_lists_each_change_of_its_fields(office):
    api = office.api
    request = office.submit({'end': 3, 'lines': [{'item': 'crane', 'margin': 1}]})
    assert 'changes' not in office.page(request)

    office.decide({'end': 60, 'secret': 1, 'lines': [{'item': 'crane', 'margin': 2}]})
    record = api.getRun(run=request['id'])['variables']['r']
    api.setRunData({'variables': {'r': record | {'end': 4}}}, run=request['id'])
    office.decide({'lines': [{'item': 'lift', 'margin': 3}]})
    office.decide({'note': 'long' * 5000, 'end': None, 'outcome': 'Rejected'})

    changes = office.page(request)['changes']
    times = [each.pop('changedAt') for each in changes]
    assert times[0] == api.getRun(run=request['id'])['request']['decisions'][0]['decidedAt']
    assert changes == [
        {'field': 'end', 'before': 3, 'after': 60},
        {'field': 'end', 'before': 60, 'after': 4, 'byOperator': True},
        {'field': 'lines', 'before': [{'item': 'crane'}], 'after': [{'item': 'lift'}]},
        {'field': 'end', 'before': 4, 'after': None},
        {'field': 'note'}]

    long = office.submit({})
    [found] = api.listWorkflows(q='@request = "rejected"', details='true')['workflows']
    assert (found['run'], found['requestOutcome']) == (request['id'], 'Rejected')

    for letter in 'abcdefgh':
        office.decide({'note': letter * 7000})
    page = office.page(long)
    assert page['truncated'] and page['changes'][-1]['after'] == 'h' * 7000
    assert len(json.dumps(page)) < 80_000


def test_withdrawal_ends_when_the_record_says_so(office):
    request = office.submit({})
    assert office.page(request)['cancellable']
    office.decide({'withdrawable': False})

    assert 'cancellable' not in office.page(request)
    problem = office.api.withdrawRequest(id=request['id'], token=office.ada, status=409)
    assert problem['reason'] == 'request-not-withdrawable'
    assert office.page(request)['status'] == 'running'
