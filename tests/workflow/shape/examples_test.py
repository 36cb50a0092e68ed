"""Lint raises no false alarm about the data of the examples, and finds mistakes planted in them.

Each field access gets each kind of mistake: a random misspelling, the wrong root, and a missing
step of its path. Usage: examples_test.py PAWL SOURCE_DIR [SEED]
"""

import collections
import copy
import json
import pathlib
import random
import re
import shutil
import subprocess
import sys
import tempfile

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).parents[1] / 'definition'))
from linter_test import changed, load, nodes_of, put

EXPRESSION_KEYS = {'if', 'when', 'exceptWhen', 'as', 'from', 'in', 'while', 'until', 'collect'}
# A string literal, or an access: an optional root, and a path with at least one field.
TOKEN = re.compile(
    r'"(?:[^"\\]|\\.)*"|(?<![\w)\]?])(\$workflow\.input|\$\w+|)((?:\.?\[\d*\])*\.[A-Za-z]\w*'
    r'(?:\.[A-Za-z]\w*|\[\d*\])*)'
)
STEP = re.compile(r'\.?\[\d*\]|\.\w+')


def schema_of(sample):
    """An object with fields stays open, and they are optional, as in a careless schema."""
    if sample == {}:
        return {'type': 'object', 'additionalProperties': False}
    if isinstance(sample, dict):
        return {'type': 'object', 'properties': {k: schema_of(v) for k, v in sample.items()}}
    if isinstance(sample, list):
        return {'type': 'array', 'items': schema_of(sample[0])}
    kinds = {str: 'string', int: 'number', bool: 'boolean', type(None): 'null'}
    return {} if sample == 'any' else {'type': kinds[type(sample)]}


def declared(document, samples):
    """Returns the document with schemas for what it does not declare itself."""
    document = copy.deepcopy(document)
    if 'input' in samples:
        schema = schema_of(samples['input']) | {'type': ['object', 'null']}
        document.setdefault('input', {'schema': {'document': schema}})
    for name, sample in samples.get('steps', {}).items():
        options = document['document'].setdefault('metadata', {}).setdefault('pawl', {})
        options.setdefault('steps', {}).setdefault(name, {'output': schema_of(sample)})
    for name, sample in samples.get('tasks', {}).items():
        [task] = [
            value
            for path, value in nodes_of(document)
            if len(path) > 2 and path[-1] == name and path[-3] in ('do', 'try')
        ]
        task.setdefault('output', {}).setdefault('schema', {'document': schema_of(sample)})
    return document


def accesses(document):
    """Yields the path and text of a string, and the match of each access in its expressions."""
    for path, text in nodes_of(document):
        if not isinstance(text, str) or 'schema' in path:
            continue
        if path[-1] in EXPRESSION_KEYS or text.startswith('${') and text.count('${') == 1:
            spans = [(0, len(text))]
        else:
            spans = [match.span() for match in re.finditer(r'\$\{.*?\}', text)]
        for span in spans:
            yield from ((path, text, match) for match in TOKEN.finditer(text, *span) if match[2])


def misspelt(steps, number, generator):
    name = typo = steps[number][1:]
    while typo == name or not typo:
        i = generator.randrange(len(name))
        head, letter, tail = name[:i], name[i], name[i + 1 :]
        edits = (tail, letter * 2 + tail, tail[:1] + letter + tail[1:], letter.swapcase() + tail)
        typo = head + generator.choice(edits)
    return [*steps[:number], '.' + typo, *steps[number + 1 :]]


def written(root, steps):
    path = ''.join(step.lstrip('.') if step.endswith(']') else step for step in steps)
    return root + path if root or path.startswith('.') else '.' + path


def mistakes(match, generator):
    """Yields the kind, the wrong access and, if it is misplaced, a misspelling of that."""
    root, steps = match[1], STEP.findall(match[2])
    fields = [i for i, step in enumerate(steps) if not step.endswith(']')]
    yield 'misspelt', written(root, misspelt(steps, generator.choice(fields), generator)), None
    other = generator.choice([each for each in ('', '$context', '$workflow.input') if each != root])
    yield 'misplaced', written(other, steps), written(other, misspelt(steps, fields[-1], generator))
    if fields[-1] > 0:
        control = misspelt(steps, fields[-1], generator)
        yield 'misplaced', written(root, steps[1:]), written(root, control[1:])


def warnings(pawl, documents):
    """Returns the errors and data-flow warnings of each document."""
    with tempfile.TemporaryDirectory() as folder:
        for number, document in enumerate(documents):
            pathlib.Path(folder, str(number)).write_text(json.dumps(document))
        command = [pawl, 'def', 'lint', '-o', 'json']
        command += map(str, range(len(documents)))
        output = subprocess.run(command, cwd=folder, capture_output=True, check=False).stdout
    found = [[] for _ in documents]
    for finding in json.loads(output):
        if 'code' in finding or finding['severity'] == 'error':
            found[int(finding['file'])].append(finding['message'])
    return found


def check_no_false_alarm(pawl, examples):
    alarms = dict(zip(examples, warnings(pawl, list(examples.values())), strict=True))
    assert not any(alarms.values()), {name: texts for name, texts in alarms.items() if texts}


def check_schemas_are_true(pawl, source, examples):
    """The scenarios of the examples also pass with the schemas."""
    with tempfile.TemporaryDirectory() as folder:
        for path in source.glob('examples/*/*.test.yaml'):
            pathlib.Path(folder, path.parent.name).mkdir(exist_ok=True)
            shutil.copy(path, pathlib.Path(folder, path.parent.name))
        for name, document in examples.items():
            pathlib.Path(folder, name).parent.mkdir(exist_ok=True)
            pathlib.Path(folder, name).write_text(json.dumps(document))
        command = [pawl, 'def', 'test', *pathlib.Path(folder).glob('*/*.test.yaml')]
        result = subprocess.run(command, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stdout + result.stderr


def check_guide(pawl, source):
    """The guide's definition gives the warning that it quotes, which fails only --strict."""
    page = (source / 'docs/guides/definitions.md').read_text()
    section = page.split('\n## Pass data to a later task\n')[1].partition('\n## ')[0]
    wrong, quoted = re.findall(r'^```\w+\n(.*?)^```', section, re.M | re.S)
    with tempfile.TemporaryDirectory() as folder:

        def lint(text, flag):
            pathlib.Path(folder, 'expense.yaml').write_text(text)
            command = [pawl, 'def', 'lint', flag, 'expense.yaml']
            done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
            return done.returncode, done.stderr.split()

        assert lint(wrong, '--strict') == (1, quoted.split())
        assert lint(wrong.replace('.amount', '$workflow.input.amount'), '--strict') == (0, [])


def share_found(pawl, examples, seed):
    generator = random.Random(seed)
    planted, documents = [], []
    for name, document in examples.items():
        for path, text, match in accesses(document):
            for kind, wrong, control in mistakes(match, generator):
                planted.append((kind, f'{name}: {wrong} for {match[0]} in {text!r}'))
                for access in (wrong, control or wrong):
                    edited = text[: match.start()] + access + text[match.end() :]
                    documents.append(changed(document, path, put(edited)))
    found = warnings(pawl, documents)
    counts = collections.Counter()
    for (kind, label), wrong, control in zip(planted, found[::2], found[1::2], strict=True):
        # If lint objects only to the misspelling, the field exists in the other place too.
        verdict = 'found' if wrong else 'valid' if control else 'missed'
        counts[verdict] += 1
        counts[f'{kind} {verdict}'] += 1
        if verdict == 'missed':
            print('missed', label)
    print(*(f'{count} {name}' for name, count in sorted(counts.items())), sep='\n')
    assert counts['found'] + counts['missed'] > 300
    return counts['found'] / (counts['found'] + counts['missed'])


def main():
    pawl, source = pathlib.Path(sys.argv[1]).resolve(), pathlib.Path(sys.argv[2])
    samples = yaml.safe_load((pathlib.Path(__file__).parent / 'samples/examples.yaml').read_text())
    examples = {
        f'{path.parent.name}/{path.name}': load(path.read_text())
        for path in sorted(source.glob('examples/*/*.yaml'))
        if re.search('^document:', path.read_text(), re.M)
    }
    check_guide(pawl, source)
    assert samples.keys() <= examples.keys()
    check_no_false_alarm(pawl, examples)
    examples = {name: declared(each, samples.get(name, {})) for name, each in examples.items()}
    check_no_false_alarm(pawl, examples)
    check_schemas_are_true(pawl, source, examples)
    assert share_found(pawl, examples, int(sys.argv[3]) if len(sys.argv) > 3 else 1) >= 0.9


if __name__ == '__main__':
    main()
