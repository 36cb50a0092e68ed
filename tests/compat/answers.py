"""Compares JSON answers of two releases. A later release may add to an answer, and nothing else."""

import functools
import re

import names

# Sentences for people, which may be reworded.
PROSE = {'detail', 'message', 'note', 'hint', 'problems', 'next'}
# Fields whose values programs branch on.
ENUMERATIONS = {'status', 'state', 'event', 'kind', 'operation', 'blockedBy'}
# The schema of each command whose answers the samples up to 0.8.0 have under legacy names.
SCHEMAS = {'wf ls': 'WorkflowList', 'wf show': 'Workflow', 'wf history': 'History',
           'incident ls': 'IncidentCauseList', 'schedule ls': 'ScheduleList',
           'limit ls': 'LimitList', 'quota ls': 'QuotaList', 'retention ls': 'Retention',
           'batch ls': 'BatchList', 'auth ls': 'CredentialList', 'auth whoami': 'Credential'}


def fields(value, path=''):
    """Returns a 'path: type' string for every field, with the value of each enumeration."""
    if value is None:
        return {path}
    name = path.rpartition('.')[2]
    kind = 'number' if type(value) in (int, float) else type(value).__name__
    is_enumeration = name in ENUMERATIONS or path.endswith('.waits[].reason')
    found = {path, f'{path}: {value if is_enumeration and kind == "str" else kind}'}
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


_table = functools.cache(names.read_table)


def _renamed(schema, value):
    rows = {row.wire: row for row in _table().get(schema, ())}
    if isinstance(value, list):
        return [_renamed(schema, item) for item in value]
    if isinstance(value, str) and value in rows:
        return rows[value].standard
    if not isinstance(value, dict) or not rows:
        return value

    value = dict(value)
    if '.' in rows and 'index' in value:
        value['.'] = {part: value.pop(part) for part in ('term', 'index', 'ordinal')}
    renamed = {key: item for key, item in value.items() if key not in rows}
    for key in value.keys() & rows:
        item, flags = value[key], rows[key].flags
        if 'FENCE' in flags and isinstance(item, dict):
            item = '0-{term}-{index}-{ordinal}'.format(**item) if item['index'] else None
        elif type(item) is int:
            item = str(item) if 'STRING' in flags else item * (1000 if 'SECONDS' in flags else 1)
        if item is not None or 'OMIT_NULL' not in flags:
            renamed[rows[key].standard] = _renamed(rows[key].schema, item)
    return renamed


def with_standard_names(command, answer):
    """Returns a stored answer as the changelog says that today's `pawl` prints it."""
    return _renamed(SCHEMAS.get(' '.join(command.split()[:2])), answer)


def metric_series(text):
    """Returns the name and the label names of every sample."""
    samples = re.findall(r'(?m)^(\w+)(?:\{(.*)\})? ', text)
    return {(name, *sorted(re.findall(r'(\w+)="', labels))) for name, labels in samples}


def metric_types(text):
    return set(re.findall(r'(?m)^# TYPE (\w+) (\w+)', text))
