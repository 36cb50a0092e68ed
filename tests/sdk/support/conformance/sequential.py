"""The programs for SDKs with one thread of control, in which a branch is one operation."""
import dataclasses

from conformance import peers
from conformance.harness import Outcome
from conformance.scenarios import (
    HOUR,
    MINUTE,
    SECOND,
    SMALL,
    Scenario,
    guarded,
    hold,
    op,
    parallel,
    sleep,
    step,
    wide,
)

_RACE = op('race', branches=[[sleep(HOUR)], [sleep(MINUTE)]])
_TIMEOUT = op('timeout', sleep(HOUR), ms=MINUTE)

# Each replaces a program with longer branches or handlers, and must have the same outcome.
PROGRAMS = {
    'updates': [op('expose'), op('take', op('reject'), type='no'),
                op('take', hold('a'), op('note', label='n'), type='yes')],
    'race': [op('start', hold('a'), name='x'), _RACE, hold('b')],
    'branch-cancelled-after-until': [
        op('start', hold('a'), name='x'), _TIMEOUT, op('cancel', name='x')],
    'timeout': [parallel([hold('a')], [hold('b')]), _TIMEOUT],
    'clean-up-of-branches': [
        op('try', op('all', hold('#'), count=2), sleep(HOUR),
           cancelled=[op('all', step('x #'), count=2), sleep(30 * SECOND), step('y')])],
    'shielded-transfer': [op('shield', step('debit'), _TIMEOUT, step('credit'))],
    'shield-in-a-branch': [
        op('start', sleep(MINUTE), name='x'),
        op('shield', step('debit'), parallel([step('credit')])), op('await', name='x')],
    'clean-up-of-a-branch-crashes': [
        op('start', sleep(HOUR), name='x'), guarded(sleep(HOUR), then=[step('a'), op('crash')])],
    'branch-left-running': [
        op('start', hold('a'), name='x'), op('start', sleep(HOUR), name='y'), sleep(MINUTE)],
    'committed-loser': [op('start', step('a', compensate=True), name='x'), _RACE, op('commit')],
}

# The originals need a branch that outlives a compensation.
# These are the nearest programs, and make no such mistake, so each has its own outcome.
SCENARIOS = {
    'late-work': Scenario(
        [op('start', step('slow', compensate=True), name='x'), sleep(SECOND), op('compensate'),
         op('await', name='x')],
        Outcome(['slow', 'undo slow']), owes={'slow': 'undo slow'}),
    'late-work-during-the-compensation': Scenario(
        [hold('a'), op('start', hold('b'), name='x'), op('compensate')],
        Outcome(['hold a', 'hold b', 'undo hold b', 'undo hold a'])),
    'late-work-of-the-function': Scenario(
        [op('start', sleep(MINUTE), name='x'), op('compensate'), op('await', name='x'), hold('a')],
        Outcome(['hold a'])),
    'late-work-of-a-handler': Scenario(
        [sleep(2 * MINUTE), op('compensate'), op('take', hold('a'), type='go')],
        Outcome(['hold a'], replies=[1]), [(MINUTE, 'update', 'go', 1)]),
    # The loser of a race is nothing but an unread future.
    'unread-branch': dataclasses.replace(
        SMALL['unread-branch'], outcome=Outcome(['hold a'], listed=['hold a'])),
}


def _wide_programs(count):
    receiver = op('child', op('repeat', op('receive', type='go'), count=count), step('received'),
                  id='kid', detach=True)
    child = op('start', op('child', step('child'), sleep(HOUR)), name='#')
    return {
        'signals-to-one-run': [
            receiver, op('all', op('send', id='kid', type='go', data=1), count=count)],
        'children': [op('repeat', child, count=count), sleep(10 * MINUTE), step('own'),
                     op('repeat', op('await', name='#'), count=count)],
    }


def scenario_in(language, name, count=None):
    """Return a small scenario, or with `count` a wide one."""
    if language in peers.SEQUENTIAL and name in SCENARIOS:
        return SCENARIOS[name]

    scenario = (wide(count) if count else SMALL)[name]
    if (language, name) == ('typescript', 'inline-steps-without-inputs'):
        return dataclasses.replace(scenario, warns=True)  # It cannot see what a closure captures.

    program = (_wide_programs(count) if count else PROGRAMS).get(name)
    if language in peers.SEQUENTIAL and program:
        return dataclasses.replace(scenario, program=program)
    return scenario
