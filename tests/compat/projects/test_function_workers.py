"""A worker of release 0.5.0 serves functions beside today's."""

import sys

import pytest
from cluster import wait_until
from code_programs import Programs
from conformance import histories, peers
from conformance.harness import Run
from conformance.scenarios import BASIC
from releases import RELEASES, ROOT

FIRST_RULES = [release for release in RELEASES if release.name == '0.5.0']
WORKERS = {'python': ([sys.executable, '-B', '-c'], '''
import os, pawl

@pawl.function("relay", "1.0.0")
async def relay(ctx, _):
    served = []
    ctx.expose(lambda: served)
    for _ in range(3):
        await pawl.signal("go")()
        served.append(await ctx.step("work", lambda: os.environ["SDK_NAME"]))
    return served

pawl.Worker(workflows=[relay]).run()
'''), 'typescript': (['node', '--input-type=module', '-e'], '''
const pawl = await import(`${process.env.SDK_TREE}/sdk/typescript/dist/functions.js`);

const relay = pawl.workflow('relay', '1.0.0', async (ctx) => {
  const served = [];
  ctx.expose(() => served);
  while (served.length < 3) {
    await pawl.signal('go')();
    served.push(await ctx.step('work', () => process.env.SDK_NAME));
  }
  return served;
});

await new pawl.Worker({ workflows: [relay] }).run();
''')}


@pytest.mark.slow
@pytest.mark.parametrize('language', sorted(set(peers.LANGUAGES) - set(peers.SEQUENTIAL)))
@pytest.mark.parametrize('release', FIRST_RULES, ids=str)
def test_both_sdks_take_the_turns_of_an_old_run_alternately(today, release, language):
    with peers.interpreter(language, release.build()) as old, peers.interpreter(language) as new:
        for name, scenario in BASIC.items():
            if name in ('child', 'race-of-children', 'continuation-runs-finally'):
                build = release.programs().build  # Today, a second run would choose its own rules.
            else:
                build = today.build

            for point in (None, 1, 3, 4):
                alone = Run(build, [old], scenario, cancel_at=point).outcome
                mixed = Run(build, [old, new], scenario, cancel_at=point)
                assert (mixed.outcome.status, mixed.outcome.effects, mixed.outcome.replies) == (
                    alone.status, alone.effects, alone.replies), (name, point, mixed.warnings)
                assert not any('rules' in turn for turn in histories.turns_of(mixed))


@pytest.mark.parametrize('language', ['python', pytest.param('typescript', marks=pytest.mark.slow)])
@pytest.mark.parametrize('release', FIRST_RULES, ids=str)
def test_an_old_worker_replays_only_runs_under_its_own_rules(test, release, language):
    test.cluster(1, worker_lease='60s').form()
    programs = Programs(test)

    def start_worker(name):
        tree, (words, source) = release.build() if name == 'old' else ROOT, WORKERS[language]
        sdk = {'PYTHONPATH': f'{tree}/sdk/python/src', 'SDK_TREE': str(tree), 'SDK_NAME': name}
        return test.spawn(f'{name}-{next(programs.numbers)}', [*words, source],
                          programs.environment | sdk)

    def advance(id, served):
        programs.post(f'workflows/{id}/signals', type='go')
        wait_until(f'{id} at {served}',
                   lambda: programs.get(f'workflows/{id}').get('state') == served)

    def count_dispatches():
        return sum(each['event'] == 'step-dispatched' for each in programs.history('new'))

    for name in ('old', 'new'):
        worker = start_worker(name)
        wait_until('the definition', lambda: 'version' in programs.get('definitions/relay'))
        programs.post('workflows', definition='relay', workflowId=name)
        advance(name, [name])
        if name == 'new':
            advance('old', ['old', 'new'])
        worker.terminate()
        worker.wait()

    start_worker('old')
    advance('old', ['old', 'new', 'old'])

    before = count_dispatches()
    for _ in range(2):
        programs.post('workflows/new/signals', type='go')
    wait_until('the old worker to lose the turn', lambda: count_dispatches() > before + 1)
    start_worker('new')
    assert programs.output('new') == ['new'] * 3
