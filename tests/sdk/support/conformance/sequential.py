"""The programs for SDKs with one thread of control, in which a branch is one operation."""
import dataclasses

from conformance import peers
from conformance.scenarios import (
    HOUR,
    MINUTE,
    SECOND,
    SMALL,
    guarded,
    hold,
    op,
    parallel,
    sleep,
    step,
    wide,
)

# Only a concurrent branch, or a closure without an input, can make these mistakes.
IMPOSSIBLE = ('late-work', 'late-work-during-the-compensation', 'late-work-of-the-function',
              'late-work-of-a-handler', 'inline-steps-without-inputs')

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
    'uncancelled-loser': [hold('b'), op('start', hold('a'), name='x'), sleep(HOUR)],
    'committed-loser': [op('start', step('a', compensate=True), name='x'), _RACE, op('commit')],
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


def languages_of(name):
    """Return the languages in which a small scenario can be written."""
    return [each for each in peers.LANGUAGES
            if each not in peers.SEQUENTIAL or name not in IMPOSSIBLE]


def scenario_in(language, name, count=None):
    """Return a small scenario, or with `count` a wide one."""
    scenario = (wide(count) if count else SMALL)[name]
    program = (_wide_programs(count) if count else PROGRAMS).get(name)
    if language in peers.SEQUENTIAL and program:
        return dataclasses.replace(scenario, program=program)
    return scenario
