"""The example of examples/camel/README.md, with the real Apache Camel."""
import json
import re
from pathlib import Path

import pytest

from cluster import ROOT, Failed, free_ports, listens, wait_until
from gateway import Gateway


@pytest.mark.integration
@pytest.mark.timeout(1800)
def test_the_camel_guide(test):
    page = Path(ROOT, 'examples/camel/README.md').read_text()
    port, = free_ports(1)
    for text, name in re.findall(r'^```\w+\n((?:#|<!--) (\S+).*?)^```$', page, re.S | re.M):
        test.write(name, text.replace('8090', str(port)))
    commands = re.search(r'^```sh\n(.*?)^```$', page, re.S | re.M)[1]
    deploy, connect, camel = commands.replace('\\\n', '').splitlines()
    test.cluster(1).form()
    gateway = Gateway(test).start()
    environment = {**test.environment, 'PAWL_URL': gateway.url, 'PAWL_TOKEN': gateway.token,
                   'PATH': f'{Path(test.pawl_path).parent}:{test.environment["PATH"]}'}

    def run(name, line):
        return test.spawn(name, ['sh', '-c', f'cd "$0" && exec {line}', test.directory],
                          environment)

    def place(name, order):
        path = Path(test.path('orders', name))
        Path(test.write('next', json.dumps({'order': order}))).rename(path)
        return path

    def shipped():
        return sorted(path.read_text() for path in Path(test.path('shipments')).rglob('*.json'))

    assert run('deploy', deploy).wait() == 0
    run('connector', connect)
    routes = run('camel', camel)
    wait_until('Camel', lambda: listens(f'127.0.0.1:{port}') or not routes.is_running(), 1500, 1)
    assert routes.is_running(), routes.log()
    for _ in range(2):
        first = place('first.json', 17)
        wait_until('the delivery', lambda path=first: not path.exists())

    assert gateway.stop() == 0
    second = place('second.json', 18)
    with pytest.raises(Failed, match='a lost file'):
        wait_until('a lost file', lambda: not second.exists(), 3)
    gateway.start()
    wait_until('the shipments', lambda: shipped() == ['{"order":17}', '{"order":18}'])
    completed = '/v1/namespaces/shop/workflow-count?status=completed'
    wait_until('the runs', lambda: gateway.get(completed).json['count'] == 2)
    assert gateway.get('/v1/namespaces/shop/workflow-count').json['count'] == 2
