"""The shop example runs with one command."""
import json
import os
import re
import signal
import subprocess
import sys
import urllib.error
import urllib.request

import pytest

from cluster import ROOT, listens, wait_until
from gateway import Gateway


def effects(output, order):
    return re.findall(rf'^([a-z]+ed) .*\b{order}\b', output, re.M)


def test_the_scenarios_of_the_definition(test):
    test.pawl_ok('def', 'test', f'{ROOT}/examples/shop/order.test.yaml')


def test_the_spring_service_exits_with_1_if_its_worker_is_rejected(test):
    test.cluster(1).form()
    ended = subprocess.run(
        ['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-jar',
         f'{ROOT}/examples/shop/notification/target/notification.jar'],
        env=test.environment | {'PAWL_URL': Gateway(test).start().url, 'PAWL_TOKEN': 'wrong'},
        capture_output=True, text=True, check=False)
    assert 'the worker has stopped: UNAUTHENTICATED' in ended.stdout, ended
    assert ended.returncode == 1


@pytest.mark.slow
def test_one_command_runs_the_shop(test):
    test.environment['PATH'] = f'{os.path.dirname(test.pawl_path)}:{test.environment["PATH"]}'
    test.environment['TMPDIR'] = test.directory
    shop = test.spawn('shop', ['setsid', sys.executable, f'{ROOT}/examples/shop/run', '--serve'])
    test.defer(subprocess.call, ['bash', '-c', f'kill -KILL -- -{shop.pid} 2>/dev/null'])
    wait_until('the shop to open',
               lambda: '/orders/mine' in shop.log() or not shop.is_running(), 240)
    output = shop.log()
    assert shop.is_running(), output

    results = [json.loads(line) for line in re.findall(r'^order-\d: (\{.*)', output, re.M)]
    assert [result.get('reason', result['status']) for result in results] == [
        'shipped', 'shipped', 'shipped', 'Card declined', 'Undeliverable address']
    assert re.search(r'^order-2: .*order\.approval', output, re.M)
    assert re.search(r'^order-3: .*breaker', output, re.M)
    assert effects(output, 'order-1')[-1] == 'notified'
    assert effects(output, 'order-4') == ['reserved', 'released']
    assert effects(output, 'order-5') == ['reserved', 'charged', 'refunded', 'released']

    url, order = re.search(r"curl (\S+) -d '(.*)'", output).groups()
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    opener.open(url, order.encode()).close()
    wait_until('my order', lambda: json.load(opener.open(f'{url}/mine'))['status'] == 'shipped')
    for body, status in ((order, 409), ('{"orderId": 1}', 400), ('', 400)):
        with pytest.raises(urllib.error.HTTPError, match=str(status)):
            opener.open(url, body.encode())
    assert effects(shop.log(), 'mine').count('charged') == 1

    shop.process.send_signal(signal.SIGTERM)
    assert shop.wait() == 0
    assert not listens(url.split('/')[2])
