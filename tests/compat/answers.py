"""Compares JSON answers of two releases. A later release may add to an answer, and nothing else."""

import re

# Sentences for people, which may be reworded.
PROSE = {'says', 'detail', 'text', 'message', 'note', 'hint', 'problems', 'next'}
# Fields whose values programs branch on.
ENUMERATIONS = {'status', 'state', 'event', 'kind', 'because', 'act', 'verb', 'heldBy'}


def fields(value, path=''):
    """Returns a 'path: type' string for every field, with the value of each enumeration."""
    if value is None:
        return {path}
    name = path.rpartition('.')[2]
    kind = 'number' if type(value) in (int, float) else type(value).__name__
    found = {path, f'{path}: {value if name in ENUMERATIONS and kind == "str" else kind}'}
    if isinstance(value, dict):
        found.update(*(fields(item, f'{path}.{key}') for key, item in value.items()))
    elif isinstance(value, list):
        found.update(*(fields(item, f'{path}[]') for item in value))
    return found


def lost_values(old, new, ignored=PROSE, path=''):
    """Returns a description of each value of `old` that is missing or different in `new`."""
    if isinstance(old, dict) and isinstance(new, dict):
        pairs = [(f'.{key}', old[key], new.get(key, ...)) for key in old if key not in ignored]
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        pairs = [(f'[{i}]', item, new[i]) for i, item in enumerate(old)]
    else:
        return [] if old == new else [f'{path}: was {old!r:.200}, is now {new!r:.200}']
    return [lost for step, *pair in pairs for lost in lost_values(*pair, ignored, path + step)]


def metric_series(text):
    """Returns the name and the label names of every sample."""
    samples = re.findall(r'(?m)^(\w+)(?:\{(.*)\})? ', text)
    return {(name, *sorted(re.findall(r'(\w+)="', labels))) for name, labels in samples}


def metric_types(text):
    return set(re.findall(r'(?m)^# TYPE (\w+) (\w+)', text))
