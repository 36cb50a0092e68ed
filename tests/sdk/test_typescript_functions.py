"""`pawl-sdk` on a real cluster: the examples of the guide."""
import os
import pathlib
import re

from cluster import ROOT, wait_until
from code_programs import Programs
from gateway import token_of
from printed_definitions import check_accepted

SDK = f'{ROOT}/sdk/typescript'
# What the guide says about its examples, beyond the tests that it shows.
GUIDE_TESTS = '''
test('a race and a clean-up', async (t) => {
  const slow = () => box.sleep(1000);
  const mocks = {
    'carrier.ask': (name: string) => box.sleep(name.length).then(() => name),
    'machine.create': () => null, 'machine.render': slow, 'machine.delete': slow,
  };
  const box: Sandbox = new Sandbox({ workflows: [fastest, video], mocks });
  t.after(() => box.close());
  assert.equal(await (await box.start(fastest, ['ship', 'air'])).result(), 'air');

  const run = await box.start(video, 'm');
  await run.cancel();
  await assert.rejects(run.result(), /is cancelled/);
  assert.deepEqual([box.calls.at(-1), box.elapsedMs], [['machine.delete', 'm'], 2003]);
});

test('a timeout, a poll, baggage and data', async (t) => {
  const mocks = { 'label.print': () => box.sleep(HOUR), 'mail.send': () => box.sleep(1000) };
  const workflows = [label, mailing, audit, withdrawal];
  const box: Sandbox = new Sandbox({ workflows, steps: [writeAudit, debit], mocks });
  t.after(() => box.close());
  await assert.rejects((await box.start(label, 'a')).result(), { code: 'INCIDENT_OPEN' });
  assert.deepEqual([box.calls.length, box.elapsedMs], [3, 91_500]);

  const run = await box.start(mailing, ['a', 'b']);
  await box.skip(500);
  await run.signal(halt);
  assert.equal(await run.result(), 'halted');

  const audited = await box.start(audit, null, { baggage: { tenant: 'acme' } });
  assert.equal(await audited.result(), 'acme: started by a client');
  assert.equal(await (await box.start(withdrawal, 25)).result(), 'low balance: add 15');
});

test('the other examples', async (t) => {
  const names = ['stock.reserve', 'stock.pack', 'room.book', 'room.cancel', 'guest.notify'];
  const mocks = Object.fromEntries(names.map((name) => [name, () => null]));
  const workflows = [order, quote, basket, invoice, stay, visits, report];
  const box = new Sandbox({ workflows, steps: [charge], mocks, cacheSize: 9 });
  t.after(() => box.close());

  await (await box.start(stay, 2)).cancel();
  const undone = box.calls.slice(2).map(([name]) => name);
  assert.deepEqual(undone, ['guest.notify', 'room.cancel', 'payment.refund']);
  assert.equal(await (await box.start(quote, 'tea')).result(), 2700);
  assert.equal(await (await box.start(basket, ['a', 'b'])).result(), 'expired');
  assert.ok(box.calls.some(([, text]) => text === 'The report for sales is ready.'));

  const [first, second] = [await box.start(invoice, '1'), await box.start(invoice, '2')];
  await box.publish('invoice.paid', 990, { subject: '2' });
  await box.skip(30 * DAY);
  await box.decide(box.tasks[0], true);
  assert.deepEqual([await first.result(), await second.result()], ['written off', 'received 990']);

  const counter = await box.start(visits, 0);
  for (let i = 0; i < 101; i++) await counter.signal(visit);
  assert.equal(await counter.state(), 101);
});
'''


def blocks(language):
    page = ''.join(pathlib.Path(ROOT, 'docs', name).read_text()
                   for name in ('guides/code.md', 'reference/function-rules.md'))
    return re.findall(rf'^```{language}\n(.*?)^```$', page, re.S | re.M)


def wait_deployed(programs, name):
    wait_until(name, lambda: 'version' in programs.get(f'definitions/{name}'))


def test_the_guide(test):
    test.cluster(1, worker_lease='60s').form()
    programs = Programs(test)
    environment = programs.environment | {'PATH': f'{test.options.build}/bin:{os.environ["PATH"]}'}

    def run(*words, code=0):
        program = test.spawn(f'command-{next(programs.numbers)}', words, environment)
        assert program.wait(300) == code, program.log()
        return program.log()

    modules = pathlib.Path(test.path('node_modules'))
    modules.mkdir()
    (modules / 'pawl-sdk').symlink_to(SDK)
    (modules / 'zod').symlink_to(f'{SDK}/node_modules/zod')
    text = re.sub(r'(?m)^await new Worker.*', '', '\n'.join([*blocks('ts'), GUIDE_TESTS]))
    functions = re.findall(r'const (\w+) = workflow\(', text)
    text += ''.join(f'console.log({each}.definition());\n' for each in functions)
    sources = [test.write('order.mts', blocks('ts')[0]), test.write('guide.mts', text),
               test.write('changed.mts', text.replace('charge(total)', 'charge(total + 1)'))]
    run(f'{SDK}/node_modules/.bin/tsc', '--strict', '--skipLibCheck', '--module', 'nodenext',
        '--lib', 'esnext', '--typeRoots', f'{SDK}/node_modules/@types', '--types', 'node', *sources)

    token = token_of(test, 'own', 'read,deploy,serve:order:*,serve:payment.*')
    test.spawn('worker', ['node', test.path('order.mjs')], environment | {'PAWL_TOKEN': token})
    wait_deployed(programs, 'order')
    assert '"paid 20"' in run('sh', '-ec', blocks('sh')[0])

    programs.post('workflows', definition='order', workflowId='open', input=5)
    wait_until('the timer', lambda: 'wait-started' in str(programs.history('open')))
    printed = run('node', test.path('guide.mjs'))
    assert re.search(r'pass 6\n.*fail 0', printed)
    checked = run('node', '--test-name-pattern=open runs', test.path('changed.mjs'), code=1)
    assert 'now does payment.charge(6)' in checked
    check_accepted(test, printed, text.count('= workflow('))
