"""A run finds the addresses of people, and a requester sees who has the request."""
from contract import Api
from gateway import Gateway

FIND = """
document: {dsl: '1.0.3', namespace: shop, name: find, version: '1.0.0'}
do:
  - attempt:
      try:
        - find:
            call: pawl.people
            with: {users: '${ .users // [] }', groups: '${ .groups // [] }', except: [EVE]}
      catch: {do: [{failed: {set: '${ $error.detail }'}}]}
  - result: {set: '${ . }'}
"""

ORDER = """
document: {dsl: '1.0.3', namespace: shop, name: NAME, version: '1.0.0',
  metadata: {pawl: {request: OPTIONS}}}
do: [{review: {call: pawl.human, with: {title: Secret, groups: [finance]}}}]
"""


def add_user(api: Api, name: str, permission: str, **fields: object) -> str:
    return api.createCredential({'name': name, 'permissions': [permission], **fields})['token']


def test_a_run_finds_the_people_of_its_namespace_and_a_fork_keeps_them(test) -> None:
    test.cluster(1).form()
    api = Api(Gateway(test).start())
    api.deploy(FIND)
    for name, permission in (('bob', 'shop/work'), ('ada', 'shop/work'), ('eve', 'shop/work'),
                             ('dan', 'bank/work')):
        add_user(api, name, permission, groups=['finance'], email=f'{name}@example.com')
    add_user(api, 'cy', 'shop/request', email='cy@example.com')
    add_user(api, 'silent', 'shop/work', groups=['finance'])

    def start(**names: object) -> dict:
        return api.startWorkflow({'definition': 'find', 'input': names})

    def output(started: dict) -> object:
        return api.getRunResult(run=started['run'])['output']

    def people(*names: str) -> list[dict[str, str]]:
        return [{'name': name, 'email': f'{name}@example.com'} for name in names]

    first = start(groups=['finance'], users=['ada'])
    assert output(first) == people('ada', 'bob')
    assert output(start(users=['cy', 'dan', 'eve', 'silent', 'typo'])) == people('cy')
    assert output(start()) == []
    for wrong in ('ada', [None], [''], ['ada'] * 33):
        assert 'cannot find the people' in output(start(users=wrong))

    api.revokeCredential(name='bob')
    for task, names in (('result', ['ada', 'bob']), ('find', ['ada'])):
        fork = api.forkRun({'task': task, 'workflowId': task}, run=first['run'])
        assert output(fork) == people(*names)

    crowd = [f'user{number:03}' for number in range(500)]
    for name in crowd:
        add_user(api, name, 'shop/work', groups=['all'], email=f'{name}@example.com')
    assert output(start(groups=['all'])) == people(*crowd)
    assert 'more than 500' in output(start(groups=['all'], users=['ada']))


def test_a_requester_sees_the_holders_only_if_the_definition_shows_them(test) -> None:
    test.cluster(1).form()
    api = Api(Gateway(test).start())
    ada = add_user(api, 'ada', 'shop/request')
    bob = add_user(api, 'bob', 'shop/work', groups=['finance'])

    def submit(name: str, options: str) -> dict[str, str]:
        api.deploy(ORDER.replace('NAME', name).replace('OPTIONS', options))
        return {'id': api.submitRequest({'definition': name}, token=ada)['id'], 'token': ada}

    own = submit('shown', '{holders: true}')
    [task] = api.listHumanTasks(token=bob)['tasks']
    holder = {'users': [], 'groups': ['finance'], 'openedAt': task['openedAt']}
    assert api.getRequest(**own)['holders'] == [holder]

    api.claimHumanTask(taskId=task['id'], token=bob)
    assert api.getRequest(**own)['holders'] == [holder | {'claimedBy': 'bob'}]

    api.completeHumanTask({}, taskId=task['id'], token=bob)
    assert 'holders' not in api.getRequest(**own)
    assert 'holders' not in api.getRequest(**submit('hidden', '{}'))
