"""Judges the books of all SDKs, and describes what is wrong."""
from combinations import judge
from combinations.cases import Script
from combinations.facts import STOPS


def _operation(op):
    words = [op.get('label', op['op']), *(f'{key}={op[key]}' for key in STOPS if key in op)]
    words += [op[key] for key in ('result', 'link') if op.get(key) not in (None, 'ok', 'await')]
    if 'cleanUp' in op:
        words.append(f'finally {op["cleanUp"]["label"]}')
    return ' '.join(words)


def program(case):
    script = Script(case)
    lines = [' in '.join(case.names)]
    lines += [f'  {run.name} ({run.function["name"]}): {", ".join(map(_operation, run.ops))}'
              for run in script.runs.values()]
    lines += [f'  release at {each["releaseAt"]}' for each in script.functions
              if 'releaseAt' in each]
    lines += [f'  due at {act["startAt"]}' for act in script.acts if 'startAt' in act]
    return '\n'.join(lines)


def outcome(books):
    listed = [f'{run}: {entry:.300}' for run, ending in books.endings.items()
              for entry in ending.calls + ending.notes]
    return '\n'.join(f'  {line}' for line in books.summary() + listed)


def findings(played):
    """Returns one text for each case that is wrong. `played` has the books by SDK and case."""
    found = []
    for case in dict.fromkeys(case for books in played.values() for case in books):
        script, groups, wrong = Script(case), {}, {}
        for language, books in played.items():
            if case in books:
                groups.setdefault(tuple(books[case].summary()), []).append(language)
                wrong |= dict.fromkeys(judge.complaints(script, books[case]))
        if len(groups) > 1:
            wrong['the SDKs differ'] = None
        if wrong:
            outcomes = [f'{", ".join(languages)}:\n{outcome(played[languages[0]][case])}'
                        for languages in groups.values()]
            found.append('\n'.join([*wrong, program(case), *outcomes]))
    return found
