"""What a command has to end with and to print, and definitions of one task to try it with."""
import re

FLOW = '''
document: { dsl: '1.0.3', namespace: default, name: NAME, version: '1.0.0', \
metadata: {pawl: {defaults: standard}}}
do:
  - only: BODY
'''


def flow(test, name, body):
    source = test.localized(FLOW).replace('NAME', name).replace('BODY', body)
    return test.write(f'{name}.yaml', source)


def fits(outcome, code, stdout, stderr):
    return (outcome.code == code and re.search(stdout, outcome.out, re.S)
            and re.search(stderr, outcome.err, re.S))


def expect(test, what, code, words, stdout='', stderr='', **named):
    outcome = test.pawl(*words, **named)
    test.check(what, fits(outcome, code, stdout, stderr),
               f'wanted {code}, {stdout!r}, {stderr!r}; {outcome}')
    return outcome
