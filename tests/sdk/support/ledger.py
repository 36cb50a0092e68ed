"""Checks the promises against what the handlers wrote down and what the clients received."""
import collections
import json
import pathlib


def read(path):
    """Return the complete lines of a ledger."""
    text = pathlib.Path(path).read_text() if pathlib.Path(path).exists() else ''
    return [json.loads(line) for line in text.split('\n')[:-1]]


def order(fence):
    return [int(part) for part in fence.split('-')[1:]]


def violations(started, listed, results, begins, acknowledged):
    """Return one line for each broken promise, for workflows of the definition `chain`.

    started: the workflow IDs that starts returned; listed: those that exist; results: their outputs
    by ID; begins: the ledger's lines; acknowledged: the fences of accepted completions.
    """
    found = []
    if sorted(started) != sorted(listed):
        found.append(f'P2: {len(started)} starts created {len(listed)} workflows')
    counts = collections.Counter(line['fence'] for line in begins)
    found += [f'P4: fence {fence} started {count} times'
              for fence, count in counts.items() if count > 1]
    steps = collections.defaultdict(lambda: collections.defaultdict(list))
    for line in sorted(begins, key=lambda line: order(line['fence'])):
        steps[line['workflowId']][line['idempotencyKey']].append(line)
    keys = collections.Counter(key for by_key in steps.values() for key in by_key)
    found += [f'P4: {count} workflows share the key {key}'
              for key, count in keys.items() if count > 1]
    for workflow, result in results.items():
        found += [f'{promise}: {workflow}: {text}'
                  for promise, text in _check_workflow(result, steps[workflow], acknowledged)]
    return found


def _check_workflow(result, steps, acknowledged):
    key_of = {line['fence']: key for key, lines in steps.items() for line in lines}
    completed = [result[name] for name in ('first', 'once', 'last') if result[name] != 'unknown']
    for fence in completed:
        if fence not in key_of:
            yield 'P3', f'the result has the fence {fence}, which no handler received'
        elif steps[key_of[fence]][-1]['fence'] != fence:
            yield 'P3', f'a step started again after it had completed under {fence}'
    for fence in acknowledged.intersection(key_of).difference(completed):
        yield 'P3', f'the acknowledged completion {fence} is not in the result'
    if not len(completed) <= len(steps) <= 3:
        yield 'P4', f'three steps had {len(steps)} idempotency keys'
    for key, lines in steps.items():
        attempts = [line['attempt'] for line in lines]
        if attempts != sorted(attempts):
            yield 'P4', f'the fences of {key} do not rise with its attempts'
        if key not in (key_of.get(result['first']), key_of.get(result['last'])) and len(lines) > 1:
            yield 'P5', f'the at-most-once step started {len(lines)} times'
