"""Reads the commands and flags of a release from its help, and tries them on another build."""

import re

# A valid value for each placeholder whose values are checked while the command line is parsed.
SAMPLES = {
    'N': '1',
    'DURATION': '1s',
    'UUID': '018c0d6e-2f60-7a31-9d2b-5a0c6d1f7e42',
    'HOST:PORT': '127.0.0.1:1',
    'JSON': '{}',
    'N/s': '1/s',
    'STATUS': 'running',
    'TASK=TASK': 'a=b',
    'NAME=PERMISSION': 'a=shop/read',
}
FLAG = re.compile(r'^ {1,8}(?:(-\w), )?(--[a-z-]+)((?: \S+(?: [A-Z]+\b)?)?)', re.MULTILINE)


def _listed(text):
    return {line.strip() for line in re.findall(r'(?m)^  [a-z]+(?: [a-z][a-z-]*\b)?', text)}


def commands(test):
    """Returns the help of every command of the build that the test is using."""
    names = _listed(test.pawl('help').out + test.pawl('--help').out)
    helps = {name: test.pawl(*name.split(), '--help').out for name in sorted(names)}
    return {name: text for name, text in helps.items() if re.match(f'(?i)usage: pawl {name}', text)}


def _sample(placeholder):
    return SAMPLES.get(re.split(r'[|,]', placeholder)[0], 'x')


def flags(help_text):
    """Returns each way to write each flag, as a tuple of words, with each value of a choice."""
    found = []
    for letter, name, placeholder in FLAG.findall(help_text):
        is_choice = re.fullmatch(r' [a-z-]+(\|[a-z-]+)+', placeholder)
        if is_choice:
            values = [[choice] for choice in placeholder.strip().split('|')]
        else:
            values = [[_sample(word) for word in placeholder.split()]]
        if name != '--help':
            found += [(name, *value) for value in values]
            found += [(letter, *values[0])] if letter else []
    return found


def rejected(test, command, wanted):
    """Returns what the build in use rejects: the command itself, or some of the wanted flags.

    No command runs. An empty argument fails every command after its flags have been checked, so a
    flag is accepted if it does not change that failure.
    """
    if test.pawl(*command.split(), '--help').code != 0:
        return [command]

    def failure(*tried):
        words = [word for flag in tried for word in flag]
        outcome = test.pawl(*command.split(), *words, '-o', 'table', '')
        return outcome.code, outcome.err

    expected = failure()
    assert expected[0] == 2, expected
    if failure(*wanted) == expected:
        return []
    return [f'{command} {" ".join(flag)}' for flag in wanted if failure(flag) != expected]
