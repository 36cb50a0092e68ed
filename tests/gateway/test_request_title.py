"""The title of a request follows the fields that its page shows."""
from contract import Api
from gateway import Gateway

WIRE = """
document:
  dsl: '1.0.3'
  namespace: shop
  name: wire
  title: A wire
  version: 1.0.0
  metadata:
    pawl:
      onMigrate: {updates: []}
      request:
        title: 'Wire ${ .client + 0 } ${ .note } ${ .bank.balance // "-" }'
        record: wire
        fields: {client: {}, bank: {properties: {name: {}}}}
input: {schema: {document: {properties: {client: {}, note: {}}}}}
do:
  - open: {set: '${ . }', export: {as: '{wire: .}'}}
  - correct:
      call: pawl.human
      with: {title: Correct, users: [ada]}
      export: {as: '{wire: {client: 2, note: "secret", bank: {balance: 9}}}'}
  - review:
      call: pawl.human
      with: {title: Review, users: [ada]}
      export: {as: '{wire: {client: 4}}'}
"""


def test_the_title_follows_corrections_edits_and_migrations(test) -> None:
    test.cluster(1).form()
    api = Api(Gateway(test).start())
    permissions = ['shop/request', 'shop/work']
    ada = api.createCredential({'name': 'ada', 'permissions': permissions})['token']

    def submit(definition: str) -> str:
        api.deploy(definition)
        body = {'definition': 'wire', 'input': {'client': 1, 'note': 'mine'}}
        return api.submitRequest(body, token=ada)['id']

    def title(run: str) -> str:
        return api.getRequest(id=run, token=ada)['title']

    def complete(run: str) -> None:
        [task] = api.getRequest(id=run, token=ada)['tasks']
        api.completeHumanTask({}, taskId=task['id'], token=ada)

    old = submit(WIRE.replace('onMigrate: {updates: []}', '').replace('1.0.0', '0.9.0'))
    complete(old)
    assert title(old) == 'Wire 1 mine -'

    run = submit(WIRE)
    assert title(run) == 'Wire 1 mine -'
    complete(run)
    assert title(run) == 'Wire 2 mine -'

    for client, expected in (('no number', 'A wire'), (3, 'Wire 3 mine -')):
        api.setRunData({'variables': {'wire': {'client': client}}}, run=run)
        assert title(run) == expected

    api.deploy(WIRE.replace('Wire $', 'Payment $').replace('1.0.0', '2.0.0'))
    for each, expected in ((old, 'Payment 2 mine -'), (run, 'Payment 3 mine -')):
        api.migrateRun({'version': '2.0.0'}, run=each)
        assert title(each) == expected

    complete(run)
    assert title(run) == 'Payment 4 mine -'
    fork = api.forkRun({'task': 'correct', 'workflowId': 'copy'}, run=run)
    assert title(fork['run']).endswith(' 1 mine -')
