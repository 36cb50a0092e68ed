"""Progress, logs and checkpoints of `pawl run`, which uses libpawl, and of HTTP workers."""
import uuid

from cluster import wait_until
from gateway import Gateway

DEFINITION = """
document: { dsl: '1.0.3', namespace: shop, name: copy, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - guard:
      try: [ { copy: { call: copy } } ]
      catch: { retry: { limit: { attempt: { count: 1 } } } }
"""
HANDLER = r"""
if [ -z "$PAWL_CHECKPOINT" ]; then
  printf 'save 1\nsave {"row": 7}\nsave {\n' >&3
  echo '{"effect": "none"}'
  exit 1
fi
echo "progress $PAWL_CHECKPOINT" >&3
printf 'log \033[2J<b>\377\nprogress "%01100d"\nsave "%020000d"\n' 0 0 >&3
while [ ! -e "$1" ]; do sleep 0.05; done
echo "$PAWL_CHECKPOINT"
"""


def open_shop(test):
    node = test.watched(1, worker_lease='10m').form().nodes[0]
    test.pawl_ok('def', 'deploy', test.write('copy.yaml', DEFINITION))
    test.pawl_ok('wf', 'start', 'copy', '--id', 'w', namespace='shop')
    return node


def test_a_program_reports_on_descriptor_3(test):
    node = open_shop(test)
    test.spawn('worker', test.words('run', '--type', 'copy', '--', 'sh', '-c', HANDLER, 'sh',
                                    test.path('release'), namespace='shop'))

    def shown():
        lines = test.pawl_ok('wf', 'why', 'w', namespace='shop').out.splitlines()
        return len(lines) == 5 and lines[1:]

    lines = wait_until('the progress and the log', shown)
    assert lines[:2] == ['  progress: {"row":7}', '  | ?[2J<b>\ufffd']
    assert 'the limit is 1024' in lines[2] and 'the limit is 16384' in lines[3]
    node.kill()
    node.start()
    assert wait_until('the worker to repeat them', shown) == lines
    test.write('release', '')
    assert '"row"' in test.pawl_ok('wf', 'result', 'w', namespace='shop').out


def test_only_the_holder_of_a_step_reports(test):
    node = open_shop(test)
    gateway = Gateway(test).start()
    holder, other, sequence = uuid.uuid4(), uuid.uuid4(), iter(range(1, 10**6))

    def post(worker, route, **body):
        return gateway.request('POST', f'/v1/namespaces/shop/workers/{worker}/{route}',
                               token=gateway.token, json=body)

    def poll(worker, slots=1):
        return post(worker, 'poll', sequence=next(sequence), types=['copy'], slots=slots,
                    waitMs=200 * slots).json['steps']

    def reported():
        why = gateway.request('GET', '/v1/namespaces/shop/workflows/w/why', token=gateway.token)
        return {key: why.json['waits'][0].get(key) for key in ('progress', 'log')}

    def pool_bytes():
        return [float(line.split()[-1]) for line in node.metrics().splitlines()
                if line.startswith('pawl_share_used') and 'progress_bytes' in line]

    (step,) = wait_until('the step', lambda: poll(holder))
    assert 'checkpoint' not in step
    name = {key: step[key] for key in ('fence', 'run', 'step')}
    poll(other, slots=0)
    update = {'fence': step['fence'], 'progress': {'says': 1}, 'log': 'é' * 5000 + '!'}
    full = [{'fence': step['fence'], 'progress': 'replaced'}] * 63 + [update]
    assert post(holder, 'progress', steps=[*full, update]).status == 400
    assert post(holder, 'progress', steps=full).status == 204
    assert post(other, 'progress', steps=[{**update, 'progress': 2}]).status == 204
    rejected = post(holder, 'progress', steps=[{**update, 'progress': 'x' * 1023}])
    assert 'the limit is 1024' in rejected.json['detail']
    assert reported() == {'progress': {'says': 1}, 'log': 'é' * 4095 + '!'}
    wait_until('the pool to be used', lambda: pool_bytes()[0] > 8192)
    for entry in ({'progress': 3}, {'log': 'only'}):
        assert post(holder, 'progress', steps=[{'fence': step['fence'], **entry}]).status == 204
        assert reported() == {'progress': None, 'log': None, **entry}

    largest = 'x' * 16382
    assert [post(holder, 'checkpoint', **name, sequence=n, value=0).status
            for n in (0, 1)] == [400, 204]
    assert post(holder, 'checkpoint', **name, sequence=2, value=largest).status == 204
    for number in (1, 2):
        assert post(holder, 'checkpoint', **name, sequence=number, value='overtaken').status == 204
    assert post(other, 'checkpoint', **name, sequence=3, value=0).json['code'] == 'STALE'
    rejected = post(holder, 'checkpoint', **name, sequence=3, value=largest + 'x')
    assert 'the limit is 16384' in rejected.json['detail']
    post(holder, 'reports', reports=[{**name, 'outcome': 'failed'}])
    (again,) = wait_until('the second attempt', lambda: poll(holder))
    assert again['checkpoint'] == largest
    assert post(holder, 'checkpoint', **name, sequence=4, value=0).json['code'] == 'STALE'
    assert reported() == {'progress': None, 'log': None}
    wait_until('the pool to be empty', lambda: pool_bytes() == [0])
