"""The programs of the suite, what the client does meanwhile, and the outcome in every SDK."""
import dataclasses

from conformance.harness import Outcome

SECOND, MINUTE, HOUR = 1000, 60_000, 3_600_000
CANCEL = [(MINUTE, 'control', 'cancel')]
ACCEPT = [(HOUR, 'accept')]


@dataclasses.dataclass
class Scenario:
    program: list
    outcome: Outcome
    client: list = ()
    owes: dict = dataclasses.field(default_factory=dict)
    """Whenever a cancel arrives, each of these effects leads to the other one."""
    warns: bool = False
    logs: list = ()


def op(kind, *block, **members):
    return {'op': kind, **({'do': list(block)} if block else {}), **members}


def step(label, **flags):
    return op('step', label=label, **flags)


def hold(name, **flags):
    return step(f'hold {name}', compensate=True, **flags)


def sleep(ms):
    return op('sleep', ms=ms)


def guarded(*block, then):
    return op('try', *block, **{'finally': then})


def parallel(*branches):
    return op('all', branches=branches)


def numbered(label, count):
    return [f'{label} {index}' for index in range(count)]


BASIC = {
    'empty': Scenario([], Outcome()),
    'steps': Scenario(
        [step('a'), step('flaky b'), step('c', inline=True, bare=True),
         op('attributes', values={'stage': 'done'})],
        Outcome(['a', 'flaky b', 'c'])),
    'saga': Scenario(
        [op('try', hold('a'), hold('b'), step('bad'), failed=[op('compensate')]), hold('c')],
        Outcome(['hold a', 'hold b', 'undo hold b', 'undo hold a', 'hold c'])),
    'failure': Scenario([step('a'), op('fail')], Outcome(['a'], 'faulted')),
    'defect': Scenario([hold('a'), op('crash')], Outcome(['hold a'], 'paused')),
    'skipped-error': Scenario(
        [step('bad'), step('b')], Outcome(['b']), [(MINUTE, 'control', 'skip')]),
    'signals-and-events': Scenario(
        [op('receive', type='go', timeoutMs=HOUR), op('receive', type='go', timeoutMs=SECOND),
         op('listen', key='k', timeoutMs=HOUR)],
        Outcome(notes=['signal', 'timeout', 'event']),
        [(MINUTE, 'signal', 'go', 'signal'), (5 * MINUTE, 'publish', 'k', 'event')]),
    'updates': Scenario(
        [op('on', hold('a'), op('note', label='n'), type='yes'), op('on', op('reject'), type='no'),
         op('expose'), op('until', notes=1)],
        Outcome(['hold a'], notes=['n'], replies=['signal-rejected', 2], state=['n']),
        [(MINUTE, 'update', 'no', 1), (2 * MINUTE, 'update', 'yes', 2)]),
    'child': Scenario([op('child', hold('a')), step('b')], Outcome(['hold a', 'b'])),
    'race': Scenario(
        [op('race', branches=[[hold('a'), sleep(HOUR)], [sleep(MINUTE), hold('b')]])],
        Outcome(['hold a', 'hold b'], notes=[1], listed=['hold a'])),
    'race-of-children': Scenario(
        [op('race', branches=[[op('child', hold('a'), sleep(HOUR))], [sleep(MINUTE)]])],
        Outcome(['hold a', 'undo hold a'], notes=[1])),
    'branch-cancelled-after-until': Scenario(
        [op('start', hold('a'), sleep(HOUR), name='x'), op('until', notes=1, timeoutMs=MINUTE),
         op('cancel', name='x')],
        Outcome(['hold a'], notes=['timeout'], listed=['hold a'])),
    'timeout': Scenario(
        [op('timeout', parallel([hold('a'), sleep(HOUR)], [hold('b')]), ms=MINUTE)],
        Outcome(['hold a', 'hold b'], notes=['timeout'])),
    'pool': Scenario([op('pool', hold('#'), count=4, size=2)], Outcome(numbered('hold', 4))),
    'clean-up-of-branches': Scenario(
        [op('start', op('try', sleep(HOUR), cancelled=[sleep(30 * SECOND), step('y')]), name='y'),
         op('all', op('try', hold('#'), sleep(HOUR), cancelled=[step('x #')]), count=2)],
        Outcome(['hold 0', 'hold 1', 'x 0', 'x 1', 'y', 'undo hold 1', 'undo hold 0'], 'cancelled'),
        CANCEL, owes={'hold 0': 'x 0', 'hold 1': 'y'}),
    'error-caught-later': Scenario(
        [op('start', step('bad'), name='x'), sleep(MINUTE),
         op('try', op('await', name='x'), failed=[step('caught')])],
        Outcome(['caught'])),
    'continuation-runs-finally': Scenario(
        [guarded(step('lock'), op('continue', step('next')), then=[step('unlock')])],
        Outcome(['lock', 'unlock', 'next'])),
}


def _unfinished_clean_up(*clean_up):
    return Scenario([hold('a'), guarded(sleep(HOUR), then=clean_up)],
                    Outcome(['hold a', 'undo hold a'], 'cancelled', listed=['clean-up']), CANCEL)


RULES = {
    'shielded-clean-up': Scenario(
        [step('create'), guarded(sleep(MINUTE), then=[op('shield', step('flaky delete'))])],
        Outcome(['create', 'flaky delete']), owes={'create': 'flaky delete'}),
    'unshielded-clean-up': Scenario(
        [guarded(step('create'), sleep(MINUTE - SECOND // 2), then=[step('flaky delete')])],
        Outcome(['create'], 'cancelled', listed=['work']), CANCEL),
    'cancelled-child': Scenario(
        [step('a'), op('child', hold('b'), sleep(HOUR))],
        Outcome(['a', 'hold b', 'undo hold b'], 'cancelled'), CANCEL),
    'shielded-transfer': Scenario(
        [op('timeout', op('shield', step('debit'), sleep(MINUTE), step('credit')), step('never'),
            ms=30 * SECOND)],
        Outcome(['debit', 'credit'], notes=['timeout']), owes={'debit': 'credit'}),
    'shield-in-a-branch': Scenario(
        [parallel([op('shield', step('debit'), parallel([step('credit')]))], [sleep(MINUTE)])],
        Outcome(['debit', 'credit']), owes={'debit': 'credit'}),
    'clean-up-step-fails': _unfinished_clean_up(step('bad')),
    'clean-up-crashes': _unfinished_clean_up(op('crash')),
    'clean-up-fails': _unfinished_clean_up(op('fail')),
    'clean-up-expires': _unfinished_clean_up(sleep(HOUR)),
    'clean-up-of-a-branch-crashes': Scenario(
        [op('start', guarded(sleep(HOUR), then=[step('a'), op('crash')]), name='x'), sleep(HOUR)],
        Outcome(['a'], 'cancelled', listed=['clean-up']), CANCEL),
    'wait-for-stop': Scenario(
        [guarded(step('slow', waitForStop=True), then=[step('tidy')])],
        Outcome(['stopped slow', 'tidy'], 'cancelled'), CANCEL, owes={'stopped slow': 'tidy'}),
    'pause-before-finally': Scenario(
        [guarded(step('bad', pauseOnError=True), step('b'), then=[step('unlock')])],
        Outcome(['b', 'unlock']), [(MINUTE, 'control', 'skip')]),
    'committed-loser': Scenario(
        [op('race', branches=[[step('a', compensate=True), sleep(HOUR)], [sleep(MINUTE)]]),
         op('commit')],
        Outcome(['a'], notes=[1], listed=['function'])),
    'dropped-step': Scenario(
        [op('start', step('a'), name='x')], Outcome(listed=['work']), ACCEPT),
    'late-work': Scenario(
        [op('start', sleep(MINUTE), hold('late'), name='x'), op('compensate'),
         op('await', name='x')],
        Outcome(['hold late'], 'paused')),
    'late-work-during-the-compensation': Scenario(
        [hold('a'), op('start', op('compensate'), name='x'), sleep(1), hold('b'),
         op('await', name='x')],
        Outcome(['hold a', 'undo hold a', 'hold b'], 'paused')),
    'late-work-of-the-function': Scenario(
        [op('start', sleep(SECOND), op('compensate'), name='x'), sleep(MINUTE), hold('a')],
        Outcome(['hold a'], listed=['hold a'])),
    'late-work-of-a-handler': Scenario(
        [op('on', sleep(2 * MINUTE), hold('a'), type='go'), sleep(2 * MINUTE), op('compensate')],
        Outcome(['hold a'], replies=[1], listed=['hold a']), [(MINUTE, 'update', 'go', 1)]),
    'unread-branch': Scenario(
        [op('start', hold('a'), name='x'), sleep(MINUTE)], Outcome(['hold a'])),
    'branch-left-running': Scenario(
        [op('start', hold('a'), sleep(HOUR), name='x'), sleep(MINUTE)],
        Outcome(['hold a'], listed=['hold a'])),
    'inline-steps-with-inputs': Scenario(
        [op('all', step('pay #', inline=True), count=3)], Outcome(numbered('pay', 3))),
    'inline-steps-without-inputs': Scenario(
        [op('all', step('pay #', inline=True, bare=True), count=2)], Outcome(numbered('pay', 2))),
    'chosen-child-id': Scenario(
        [op('child', op('receive', type='go'), step('b'), id='kid', detach=True),
         op('try', op('child', step('never'), id='kid'), failed=[step('taken')]),
         op('send', id='kid', type='go', data=1)],
        Outcome(['taken', 'b'])),
    'logger': Scenario(
        [op('log', label='first'), step('a'), op('log', label='second'), step('b')],
        Outcome(['a', 'b']), logs=['first', 'second']),
    'oversized-state': Scenario(
        [op('expose', bytes=16_383), step('a')], Outcome(['a'], state=16_385), warns=True),
    'state-fits-again': Scenario(
        [op('expose', bytes=1), step('a'), op('expose', bytes=2 << 20), step('b'),
         op('expose', bytes=1)],
        Outcome(['a', 'b'], state='x'), warns=True),
}
SMALL = BASIC | RULES


def wide(count):
    """Return scenarios that have this many operations open."""
    def each(*block):
        return op('all', *block, count=count)

    receiver = op('child', op('on', op('note', label='n'), type='go'), op('until', notes=count),
                  step('received'), id='kid', detach=True)
    return {
        'steps': Scenario([each(step('a #'))], Outcome(numbered('a', count))),
        'sleeps': Scenario([each(sleep(MINUTE)), step('a')], Outcome(['a'])),
        'signal-waits': Scenario(
            [each(op('receive', type='go', timeoutMs=HOUR))],
            Outcome(notes=[1] + ['timeout'] * (count - 1)), [(MINUTE, 'signal', 'go', 1)]),
        'event-waits': Scenario(
            [each(op('listen', key='#', timeoutMs=HOUR))],
            Outcome(notes=[1] + ['timeout'] * (count - 1)),
            [(MINUTE, 'publish', str(min(count, 1000) - 1), 1)]),
        'sent-signals': Scenario(
            [each(op('child', op('receive', type='go'), step('got'), id='kid-#', detach=True)),
             each(op('send', id='kid-#', type='go', data=1))],
            Outcome(['got'] * count)),
        'signals-to-one-run': Scenario(
            [receiver, each(op('send', id='kid', type='go', data=1))], Outcome(['received'])),
        'children': Scenario(
            [parallel([each(op('child', step('child'), sleep(HOUR)))],
                      [sleep(10 * MINUTE), step('own')])],
            Outcome(['child'] * min(count, 1024) + ['own'] + ['child'] * (count - 1024))),
    }
