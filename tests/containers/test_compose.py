"""The image, and the services of compose.yaml in it."""
import collections
import json
import os
import pathlib
import re
import shutil

import pytest

import compose
import images
import web
from cluster import ROOT, wait_until
from machine import Machine
from releases import VERSION_11
from services import FILES, SECRETS

CONSOLE, PROMETHEUS, SHOP = (f'http://localhost:{port}' for port in (4780, 9090, 8080))
NODES = ('n1', 'n2', 'n3')

pytestmark = [pytest.mark.integration, pytest.mark.slow, pytest.mark.timeout(3600),
              pytest.mark.skipif(os.geteuid() != 0, reason='needs root for namespaces')]


class Orders:
    def __init__(self):
        self.ids = []

    def place(self, count, sku='lamp'):
        for _ in range(count):
            self.ids.append(f'{sku}-{len(self.ids)}')
            web.request(f'{SHOP}/orders', {'orderId': self.ids[-1], 'sku': sku, 'quantity': 1,
                                           'card': 'visa', 'address': '3 Park Road'})

    def result(self, order):
        def look():
            state = web.request(f'{SHOP}/orders/{order}').json
            return 'waitingFor' not in state and state
        return wait_until(f'{order} to finish', look, 120)

    def finish(self, sku):
        results = [self.result(order) for order in self.ids if order.startswith(sku)]
        assert {result['status'] for result in results} == {'shipped'}, results


def status(project, command='cluster', at=None):
    container = project.containers[at or next(name for name in NODES if name in project.containers)]
    options = ['--connection=/var/lib/pawl/pawl.sock'] if at else []
    return json.loads(container.execute('pawl', *options, '-o', 'json', command, 'status').out)


def leader(project):
    return wait_until('a leader', lambda: status(project).get('leader'))


def check_image(test, project):
    name = project.services['n1']['image']
    size, unit = json.loads(images.buildah('images', '--json', name))[0]['size'].split()
    # Debian takes 80 MB, rclone and age 48 MB, the manual 15 MB and the SDKs 2 MB.
    test.check(f'the image has {size} {unit} uncompressed', unit == 'MB' and float(size) < 217)
    node = project.containers['n1']
    state = node.execute_ok('cat', '/proc/1/status').out
    assert re.search(r'Name:\tpawl\n.*Uid:\t10001\t.*CapEff:\t0+\n', state, re.S), state
    assert 'Read-only' in node.execute('touch', '/tmp/file').err
    for program in ('connect', 'gateway', 'hooks', 'kafka', 'sql', 'sso', 'stats', 'traces'):
        assert 'not found' not in node.execute_ok('ldd', f'/usr/bin/pawl-{program}').out
    assert '-pawl' in node.execute_ok('/usr/lib/pawl/rclone', 'version').out
    node.execute_ok('/usr/lib/pawl/age', '--version')
    assert 'admin.pawl' not in project.containers['gateway'].execute_ok(
        'ls', '/etc/pawl/secrets').out


def check_console(project):
    """Returns the header of a browser that has logged in."""
    page = web.request(f'{CONSOLE}/').text
    script = re.search(r'<script[^>]* src="([^"]+)"', page)[1]
    assert len(web.request(CONSOLE + script).body) > 100_000
    token = project.containers['n1'].execute_ok('pawl', 'auth', 'token').out.strip()
    return {'Cookie': web.log_in(CONSOLE, token).partition(';')[0]}


def check_prometheus():
    def look():
        targets = web.request(f'{PROMETHEUS}/api/v1/targets').json['data']['activeTargets']
        return [target['health'] for target in targets] == 5 * ['up']
    wait_until('Prometheus to scrape the nodes, the gateway and the statistics reader', look)
    assert web.request(f'{PROMETHEUS}/api/v1/rules').json['data']['groups']


def kill_and_wipe(test, project, orders):
    orders.place(10)
    project.kill(leader(project))
    orders.place(10)
    orders.finish('lamp')
    test.note('orders finish while the leader is killed')
    project.up('shop')

    orders.place(10)
    wiped = leader(project)
    project.kill(wiped)
    shutil.rmtree(project.volume(wiped))
    project.start(wiped)
    orders.place(10)
    orders.finish('lamp')
    test.note('orders finish while a node is wiped')
    project.up('shop')

    # From here on, a quorum needs the wiped node.
    project.kill(next(name for name in NODES if name != wiped))
    orders.place(10)
    orders.finish('lamp')
    project.up('shop')


def add_single_sign_on(test, project):
    project.down()
    project.services = compose.read_services('sso', **SECRETS, SSO_FILE=str(FILES / 'sso.yaml'))
    project.up()
    assert 'identity' not in project.containers['gateway'].execute_ok('ls', '/etc/pawl/secrets').out
    assert web.request(f'{CONSOLE}/v1/sso').json
    codes = project.down()
    test.check('the added programs stop cleanly', set(codes.values()) == {0}, codes)


def case_the_shop_finishes_its_orders_while_nodes_are_killed_and_wiped(test):
    services = compose.read_services()
    mounted = compose.build_images(test, services)
    with Machine(test) as machine:
        project = compose.Compose(machine, services, mounted)
        project.up()
        assert set(project.containers) == {*NODES, 'gateway', 'stats', 'prometheus'}
        check_image(test, project)
        browser = check_console(project)
        check_prometheus()
        cluster = status(project, 'node', 'n1')['clusterId']

        project.up('shop')
        orders = Orders()
        orders.place(1, 'piano')  # waits for its approval through all that follows
        kill_and_wipe(test, project, orders)
        assert {status(project, 'node', name)['clusterId'] for name in NODES} == {cluster}

        codes = project.down()
        assert codes.pop('shop-notification') == 143  # a JVM's status after SIGTERM
        test.check('every service stops cleanly on SIGTERM', set(codes.values()) == {0}, codes)
        project.up('shop')  # every container has a new address
        web.request(f'{SHOP}/orders/piano-0/approval', {'approved': True})
        orders.finish('piano')
        charged = re.findall(r'charged \d+ for (\S+)', project.containers['shop-payment'].log())
        assert collections.Counter(charged) == collections.Counter(orders.ids)

        def completed():
            found = web.request(f'{CONSOLE}/v1/namespaces/shop/statistics', **browser).json
            return found['runs']['completed']
        wait_until('the statistics to count every order', lambda: completed() == len(orders.ids))
        add_single_sign_on(test, project)


def case_the_volumes_of_the_released_file_get_parts_from_pawl_yaml(test):
    released = images.run('git', 'show', f'{VERSION_11.commit}:compose.yaml', cwd=ROOT)
    shipped = pathlib.Path(ROOT, 'packaging/compose/pawl.yaml').read_text()
    settings = test.write('pawl.yaml', shipped + """
namespaces:
  shop:
    webhooks:
      in:
        - path: /paid
          verify: { scheme: token, secret: { env: WEBHOOK_SECRET } }
          event: { type: paid, requestId: '${ $delivery.id }' }
""")
    services = compose.read_services(PAWL_FILE=settings, **SECRETS)
    mounted = compose.build_images(test, services)
    with Machine(test) as machine:
        project = compose.Compose(
            machine, compose.read_services(base=test.write('compose.yaml', released)), mounted)
        project.up()
        cluster, browser = status(project)['clusterId'], check_console(project)
        project.down()
        project.services = services
        project.up()
        assert web.request(f'{CONSOLE}/v1/cluster', **browser).json['clusterId'] == cluster
        wait_until('a webhook', lambda: web.request(
            'http://localhost:4795/paid', {}, Authorization=f'Bearer {SECRETS["WEBHOOK_SECRET"]}'))
