"""Under chaos, connectors reach only loopback and what --allow names. Every destination is a server
of the case, in the case's own network namespace."""
import select
import socket
import sys

import pytest

from dev_command import chaos, dev_words, project
from namespaces import configure_interface
from stub import Stub

pytestmark = pytest.mark.usefixtures('network')
ADDRESSES = {kind: f'10.77.{number}.1' for number, kind in enumerate(
    ('allowed', 'http', 'api', 'mail', 'sql', 'kafka', 'script'))}
REPEATABLE = {'metadata': {'pawl': {'atMostOnce': False}}}


@pytest.fixture
def network(test):
    if not test.is_isolated:
        pytest.skip('needs the permission to create a network namespace')
    for kind, address in ADDRESSES.items():
        configure_interface(f'lo:{kind}'.encode(), address)


def bank(test, host):
    stub = Stub({'/': lambda _: (200, {}, {})}, host=host)
    test.defer(stub.close)
    return stub, stub.at('/', host)


def post(url):
    return [{'a': {'call': 'http', 'with': {'method': 'post', 'endpoint': url}, **REPEATABLE}}]


def failed(name):
    return f'''pawl wf start {name} --id {name}
        until_true 'pawl wf history {name} | grep step-failed'
    '''


def test_only_named_destinations_are_reached(test):
    local, local_url = bank(test, '127.0.0.1')
    allowed, allowed_url = bank(test, ADDRESSES['allowed'])
    real, real_url = bank(test, ADDRESSES['http'])
    project(test, {'local': post(local_url), 'allowed': post(allowed_url), 'real': post(real_url),
                   'keyless': [{'a': {'call': 'api.bank', 'with': {'method': 'post'}}}]},
            resources={'api': {'bank': {'url': local_url}}})

    verdict = chaos(test, 'for name in local allowed keyless; do pawl wf start $name --wait; done\n'
                    + failed('real'), '--faults', 'repeat', '--allow', '10.77.0.0/24')

    assert verdict['blocked'] == [ADDRESSES['http']]
    assert [len(each.asked) for each in (local, allowed, real)] == [3, 2, 0]
    assert len({asked.headers['idempotency-key'] for asked in allowed.asked}) == 1

    test.pawl_ok(*dev_words(test, 'pawl wf start real --wait'))
    assert len(real.asked) == 1


def test_the_default_connector_is_restricted(test):
    allowed, allowed_url = bank(test, ADDRESSES['allowed'])
    real, real_url = bank(test, ADDRESSES['http'])
    project(test, {'allowed': post(allowed_url), 'real': post(real_url)})
    test.write('pawl.yaml', '{}')

    # Only the resolver reads this spelling of an address, so it counts as a host's name.
    name = '0x' + socket.inet_aton(ADDRESSES['allowed']).hex()
    chaos(test, 'pawl def deploy workflows/*; pawl wf start allowed --wait\n' + failed('real'),
          '--faults', 'repeat', '--allow', name)
    assert (len(allowed.asked), len(real.asked)) == (2, 0)


def test_no_connector_runs_where_it_cannot_be_restricted(test):
    # A process can have only one seccomp listener, and a container manager may hold it.
    with_listener = '''import ctypes, os, sys
ALLOW, NOTIFY = 0x7fff0000, 0x7fc00000
library = ctypes.CDLL('libseccomp.so.2')
library.seccomp_init.restype = ctypes.c_void_p
rules = ctypes.c_void_p(library.seccomp_init(ALLOW))
library.seccomp_rule_add(rules, NOTIFY, library.seccomp_syscall_resolve_name(b'acct'), 0)
assert library.seccomp_load(rules) == 0
os.set_inheritable(library.seccomp_notify_fd(rules), True)
os.execv(sys.argv[1], sys.argv[1:])'''
    real, real_url = bank(test, ADDRESSES['http'])
    project(test, {'real': post(real_url)})

    dev = test.spawn('dev', [sys.executable, '-c', with_listener, *test.words(*dev_words(
        test, 'pawl wf start real; pawl wf start sample -i {} --wait; pawl auth ls', '--chaos',
        '--faults', 'repeat'))])

    assert dev.wait() == 0, dev.log()
    assert 'connectors and scripts do not run' in dev.log()
    assert 'serve.stats' in dev.log() and 'serve.connect' not in dev.log() and not real.asked


def test_every_kind_of_connector_is_restricted(test):
    server = socket.create_server(('', 0))  # stands for every service, and for a proxy on loopback
    test.defer(server.close)
    port = server.getsockname()[1]
    at = {kind: f'{address}:{port}' for kind, address in ADDRESSES.items()}
    proxy = test.environment['http_proxy'] = f'http://127.0.0.1:{port}'
    mail = {'to': 'a@example.com', 'subject': 's', 'text': 't'}
    script = f'bash -c ": >/dev/tcp/{ADDRESSES["script"]}/{port}"'
    project(test, {'http': post(f'http://{at["http"]}/'),
                   'api': [{'a': {'call': 'api.bank', 'with': {'method': 'post'}}}],
                   'mail': [{'a': {'call': 'mail.office', 'with': mail}}],
                   'script': [{'a': {'run': {'shell': {'command': script}}, **REPEATABLE}}]},
            scripts=True,
            kafka={'name': 'shop', 'kafka': {'bootstrap.servers': at['kafka']},
                   'in': [{'topic': 'orders', 'start': {'definition': 'http'}}]},
            resources={'http': {'proxy': {'url': proxy}},
                       'api': {'bank': {'url': f'https://{at["api"]}'}},
                       'mail': {'office': {'url': f'smtp://{at["mail"]}', 'from': 'b@example.com'}},
                       'sql': {'shop': {'url': f'postgresql://shop@{at["sql"]}/shop'}}})

    verdict = chaos(test, ''.join(map(failed, ('http', 'api', 'mail', 'script'))) + ''.join(
        f'''until_true 'grep -qF {ADDRESSES[kind]} "$data/parts.log"'\n'''
        for kind in ('sql', 'kafka')), '--faults', 'repeat')

    assert set(verdict['blocked']) == set(ADDRESSES.values()) - {ADDRESSES['allowed']}
    assert not select.select([server], [], [], 0)[0]
