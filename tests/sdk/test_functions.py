"""`@pawl.function` on real clusters: the guide, the example, and random programs under faults."""
import collections
import os
import pathlib
import re
import sys

import pytest

from cluster import ROOT, SHIPPED, wait_until
from code_programs import HERE, Programs
from gateway import token_of
from named_services import connect, serve
from printed_definitions import check_accepted

PYTEST = (sys.executable, '-B', '-m', 'pytest', '-p', 'no:cacheprovider', '-o', 'addopts=',
          '-Werror::RuntimeWarning')
GUIDE, RULES = 'docs/guides/code.md', 'docs/reference/function-rules.md'
# What the guide says about its examples, beyond the tests that it shows.
GUIDE_TESTS = '''
def test_quote():
    with Sandbox(quote) as box:
        assert box.start(quote, "tea").result() == Decimal(27)

def test_basket():
    with Sandbox(basket, order, steps=[charge], mocks={reserve: print, pack: print}) as box:
        assert box.start(basket, ["a", "b"]).result() == "expired"
    assert box.calls[4] == ("payment.charge", 10)

def test_fastest_and_video():
    mocks = {ask: str.upper, create: print, render: print, delete: print}
    with Sandbox(fastest, video, mocks=mocks) as box:
        assert box.start(fastest, ["air", "ship"]).result() == "AIR"
        box.start(video, "m").result()
    assert box.calls[-1] == ("machine.delete", "m")

def test_invoice():
    with Sandbox(invoice) as box:
        first, second = box.start(invoice, "1"), box.start(invoice, "2")
        box.publish(paid, Decimal("9.90"), subject="2")
        box.skip(timedelta(days=30))
        box.decide(True)
        assert (first.result(), second.result()) == ("written off", "received 9.90")

def test_stay():
    with Sandbox(stay, steps=[charge], mocks={book: print, notify: print}) as box:
        box.start(stay, 2).cancel()
    assert [name for name, _ in box.calls[2:]] == ["guest.notify", "room.cancel", "payment.refund"]

def test_label_mailing_audit_and_withdrawal():
    mocks = {print_label: print, send_mail: print}
    with Sandbox(label, mailing, audit, withdrawal, steps=[write_audit, debit], mocks=mocks) as box:
        box.start(label, "a").result()
        first, second = box.start(mailing, ["a", "b"]), box.start(mailing, ["a", "b"])
        first.signal(halt)
        assert (first.result(), second.result()) == ("halted", "sent")
        assert box.start(audit, baggage={"tenant": "acme"}).result() == "acme: started by a client"
        assert box.start(withdrawal, 25).result() == "low balance: add 15"

def test_visits():
    with Sandbox(visits) as box:
        run = box.start(visits, 0)
        for _ in range(101):
            run.signal(visit)
        assert run.state() == 101

def test_report_and_welcome():
    with Sandbox(report, welcome, mocks={notify: print}) as box:
        box.start(welcome, "old", version="1.0.0"), box.start(welcome, "new")
        box.skip(timedelta(days=1))
    assert [text for _, text in box.calls] == ["Welcome, new.", "The report for sales is ready."]
'''
SERVICE_WORKER = '''
import pawl
{declaration}

@pawl.function("prices", "1.0.0")
async def prices(ctx, _):
    return {call}

pawl.Worker(workflows=[prices]).run()
'''


def blocks(page, language):
    return re.findall(rf'^```{language}\n(.*?)^```$', pathlib.Path(ROOT, page).read_text(),
                      re.S | re.M)


def finished(test, environment, *words):
    path = f'{test.options.build}/bin:{os.environ["PATH"]}'
    program = test.spawn('command', words, environment | {'PATH': path})
    assert program.wait() == 0, program.log()
    return program.log()


def wait_deployed(programs, name):
    wait_until(name, lambda: 'version' in programs.get(f'definitions/{name}'))


@pytest.fixture
def programs(test):
    test.cluster(1, worker_lease='60s').form()
    return Programs(test)


def test_the_guide(test, programs):
    test.write('order.py', blocks(GUIDE, 'python')[0])
    token = token_of(test, 'own', 'read,deploy,serve:order:*,serve:payment.*')
    test.spawn('worker', [sys.executable, test.path('order.py')],
               programs.environment | {'PAWL_TOKEN': token})
    wait_deployed(programs, 'order')
    assert '"paid 20"' in finished(test, test.environment, 'sh', '-ec', blocks(GUIDE, 'sh')[0])

    programs.post('workflows', definition='order', workflowId='open', input=5)
    wait_until('the timer', lambda: 'wait-started' in str(programs.history('open')))
    programs.post('workflows', definition='order', workflowId='open', input=6, onConflict='queue')
    text = '\n'.join([*blocks(GUIDE, 'python'), *blocks(RULES, 'python'), GUIDE_TESTS])
    test.write('guide.py', text)
    assert '11 passed' in finished(test, programs.environment, *PYTEST, test.path('guide.py'))

    test.write('changed.py', text.replace('(total)', '(total + 1)'))
    check = test.spawn('check', [*PYTEST, test.path('changed.py'), '-k', 'open_runs'],
                       programs.environment)
    assert check.wait() == 1 and 'now issues payment.charge(6)' in check.log()


def test_a_new_project_accepts_the_functions_of_the_guide_and_billing(test, programs):
    guide = '\n'.join([*blocks(GUIDE, 'python'), *blocks(RULES, 'python')])
    modules = test.write('guide.py', guide), f'{ROOT}/examples/billing/billing.py'
    script = ('import pawl, runpy, sys\n'
              'for each in (v for path in sys.argv[1:] for v in runpy.run_path(path).values()):\n'
              '    if isinstance(each, pawl.Function): print(each.definition())')
    printed = finished(test, programs.environment, sys.executable, '-c', script, *modules)
    check_accepted(test, printed, guide.count('@pawl.function') + 1)


def test_the_guide_calls_a_named_service(test):
    guide = pathlib.Path(ROOT, RULES).read_text()
    declaration, permission, call = re.findall(r'`((?:grid =|call:api|await grid)[^`]+)`', guide)
    stub = serve(test, {'/v1/prices': lambda _: (200, {}, {'cents': 31})})
    connect(test, {'grid': {'url': stub.at('/v1')}})
    programs = Programs(test)

    worker = test.write('prices.py', SERVICE_WORKER.format(declaration=declaration, call=call))
    token = token_of(test, 'own', f'read,deploy,serve:prices:*,{permission}')
    test.spawn('worker', [sys.executable, worker], programs.environment | {'PAWL_TOKEN': token})
    wait_deployed(programs, 'prices')

    programs.post('workflows', definition='prices', workflowId='today')
    assert programs.output('today') == {'cents': 31}


def test_the_billing_example(test, programs):
    folder = pathlib.Path(ROOT, 'examples/billing')
    assert len((folder / 'billing.py').read_text().splitlines()) <= 45
    assert '3 passed' in finished(test, programs.environment, *PYTEST, folder)
    test.spawn('worker', [sys.executable, folder / 'billing.py'], programs.environment)
    test.spawn('bank', test.words('run', '--type', 'card.charge', '--', 'cat'))
    wait_deployed(programs, 'billing')
    printed = finished(test, test.environment, 'sh', '-ec', blocks(folder / 'README.md', 'sh')[1])
    assert '"basic"' in printed and programs.output('ada') == 'cancelled'


def whole_history(programs, name):
    page = programs.get(f'workflows/{name}/history')
    events = page['events']
    while before := page['previous']:
        page = programs.get(f'workflows/{name}/history?before={before}')
        events[:0] = page['events']
    return events


def check_books(lines, seeds, outputs):
    """`outputs` lacks the runs that were cancelled."""
    keys, effects = collections.defaultdict(set), collections.defaultdict(set)
    for line in lines:
        keys[line['workflow'], line['kind'], line['name']].add(line['key'])
        effects[line['workflow'], line['kind']].add(line['name'])
    assert {effect: found for effect, found in keys.items() if len(found) > 1} == {}
    assert len(set.union(*keys.values())) == len(keys), 'two effects share a key'

    for name, seed in seeds.items():
        booked, released = effects[name, 'book'], effects[name, 'release']
        output = outputs.get(name, {'kept': [], 'noted': []})
        assert set(output['noted']) <= effects[name, 'note'] | effects[name, 'gate'], name
        if seed % 2 or name not in outputs:
            assert booked <= released, name
        else:
            assert set(output['kept']) <= booked and not released, name


@pytest.mark.slow
@pytest.mark.random
@pytest.mark.parametrize('rounds', [1, pytest.param(12, marks=pytest.mark.integration)])
def test_random_functions_survive_killed_workers_and_leaders(test, rounds):
    cluster = test.cluster(3, worker_lease='5s', **SHIPPED).form()
    programs, seeds, outputs = Programs(test), {}, {}

    def start_workers():
        words = [sys.executable, HERE / 'random_function.py', test.path('ledger')]
        return [test.spawn(f'worker-{next(programs.numbers)}', [*words, cache_size],
                           programs.environment) for cache_size in (0, 1, 100)]

    def is_held(name):
        return any((line['workflow'], line['kind']) == (name, 'gate') for line in programs.ledger())

    workers = start_workers()
    wait_deployed(programs, 'concurrent')
    for round in range(rounds):
        names = [f'{round}-{n}' for n in range(10)]
        for name in names:
            seeds[name] = test.random.randrange(1 << 30)
            programs.post('workflows', definition='concurrent', workflowId=name, input=seeds[name])
            programs.post(f'workflows/{name}/signals', type='poke', data=0)
        wait_until('a held step', lambda name=names[-1]: is_held(name), 180)

        leader = cluster.leader()
        for program in (leader, *workers):
            assert program.is_running(), program.log()
            program.kill()
        test.write(f'ledger.{round}', '')
        workers = start_workers()
        leader.start()

        for name in names[:2]:
            programs.post(f'workflows/{name}/cancel')
        for name in names[2:]:
            programs.post(f'workflows/{name}/signals', type='poke', data=1)
            programs.post(f'workflows/{name}/signals', type='finish')
        outputs |= {name: programs.output(name, accepts=True) for name in names[2:]}
        for name in names[:2]:
            answer = programs.ending(name, accepts=True)
            assert programs.get(f'workflows/{name}')['status'] == 'cancelled', answer

    lines = programs.ledger()
    check_books(lines, seeds, outputs)
    assert len(lines) > len({line['key'] for line in lines}), 'the faults interrupted no step'
    for name in seeds:
        history = whole_history(programs, name)
        failures = [event for event in history if event['event'] == 'step-failed']
        assert [each for each in failures if not each['task'].endswith('/decline')] == [], name
        replies = [command['value'] for event in history if event['event'] == 'turn-accepted'
                   for command in event['value']['events'] if command.get('command') == 'reply']
        assert sorted(replies) == [1, 2] or name not in outputs, name
