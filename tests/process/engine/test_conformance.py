"""Scenarios in Gherkin, as the language's conformance kit has them, played with a node and its
connector. PAWL_FEATURES names their directory (default: tests/conformance).

Services are asked over the network in them. The hosts in STANDS_FOR are our own web server here;
the private network of the case keeps all others out of reach.
"""
import json
import os
import pathlib
import re
import textwrap
import urllib.parse

import pytest
import yaml

from cluster import ROOT, Failed
from stub import Stub, basic

pytestmark = pytest.mark.first

STANDS_FOR = r'https://(pets\.example\.com|petstore\.swagger\.io|httpbin\.org)(?=/)'
PETS = {'1': {'id': 1, 'name': 'Rex', 'status': 'available'},
        '2': {'id': 2, 'name': 'Tom', 'status': 'sold'}}
OPERATIONS = {
    '/pet/findByStatus': {'get': {'operationId': 'findPetsByStatus', 'parameters': [
        {'name': 'status', 'in': 'query', 'type': 'string'}]}},
    '/pet/{petId}': {'get': {'operationId': 'getPetById', 'parameters': [
        {'name': 'petId', 'in': 'path', 'required': True, 'type': 'integer'}]}}}
SWAGGER = {'swagger': '2.0', 'info': {'title': 'Pets', 'version': '1'}, 'basePath': '/v2',
           'schemes': ['http'], 'paths': OPERATIONS}


# ---- the services ----

def serve(asked):
    place = urllib.parse.unquote(asked.path).split('/')[1:]
    if place == ['v2', 'swagger.json']:
        return 200, {}, {**SWAGGER, 'host': asked.headers['host']}
    if place == ['v2', 'pet', 'findByStatus']:
        return 200, {}, [pet for pet in PETS.values() if pet['status'] == asked.query['status']]
    if place[:2] == ['v2', 'pet'] and place[2] in PETS:
        return 200, {}, PETS[place[2]]
    if place[0] == 'basic-auth' and asked.headers.get('authorization') == basic(*place[1:]):
        return 200, {}, {'authenticated': True}
    return 401 if place[0] == 'basic-auth' else 404, {}, 'nothing is here'


class Services(dict):
    def get(self, key, default=None):
        return serve


# ---- features ----

def scenarios_of(path):
    """(name, [(step, what stands under it)])"""
    found, text, quoted = [], None, False
    for line in path.read_text().splitlines():
        word = line.strip()
        if word.startswith('"""'):
            if quoted:
                found[-1][1][-1][1] = textwrap.dedent('\n'.join(text))
            text, quoted = [], not quoted
        elif quoted:
            text.append(line)
        elif word.startswith('Scenario:'):
            found.append((word.partition(':')[2].strip(), []))
        elif re.match(r'(Given|When|Then|And|But) ', word) and found:
            found[-1][1].append([re.sub(r'^(Given|When|Then|And|But) ', '', word), None])
    return found


class Run:
    """A scenario under way."""

    def __init__(self, test, at, number):
        self.test, self.at, self.id = test, at, f's{number}'
        self.definition, self.input, self.outcome, self.ran = None, {}, None, []

    def define(self, text):
        """Under a name of its own, and with the specification's rules of failure."""
        text = re.sub(STANDS_FOR, self.at, text)
        definition = yaml.safe_load(text)
        definition['document'] |= {'name': self.id, 'metadata': {'pawl': {'defaults': 'standard'}}}
        self.definition = yaml.safe_dump(definition, sort_keys=False)

    def given(self, text):
        self.input = yaml.safe_load(text)

    def execute(self, _):
        path = self.test.write(f'{self.id}.yaml', self.definition)
        self.test.pawl_ok('def', 'deploy', path)
        self.outcome = self.test.pawl('-o', 'json', 'wf', 'start', self.id, '--id', self.id,
                                      '--wait', '-i', json.dumps(self.input))
        events = self.test.pawl_ok('-o', 'json', 'wf', 'history', self.id).json['events']
        self.ran = [event for event in events if event.get('task') and self.is_whole(event)]

    @staticmethod
    def is_whole(event):
        return event['event'] in ('task-completed', 'step-completed', 'task-faulted')

    def ended(self, text, how, task=None):
        """The workflow, or a task, with that output or error if one is named."""
        if task is None:
            status = {0: 'complete', 7: 'fault'}.get(self.outcome.code, 'cancel')
            result = self.outcome.json if status != 'cancel' else None
        else:
            last = [event for event in self.ran if name_of(event) == task][-1]
            status = 'fault' if last['event'] == 'task-faulted' else 'complete'
            result = last.get('value')
        expect(status, how)
        if text is not None:
            wanted = yaml.safe_load(text)
            if how == 'fault':
                result = {key: result.get(key) for key in wanted}
            expect(result, wanted)

    def has(self, _, names):
        for name in re.findall(r"'([^']+)'", names):
            self.part(name)

    def part(self, name):
        value = self.outcome.json
        for key in name.split('.'):
            if key not in value:
                raise Failed(f'there is no {name} in {self.outcome.out}')
            value = value[key]
        return value

    def has_value(self, text, name):
        expect(self.part(name), yaml.safe_load(text))

    def has_count(self, _, name, count):
        expect(len(self.part(name)), int(count))

    def ran_at(self, _, task, end):
        names = [name_of(event) for event in self.ran]
        expect(names[0 if end == 'first' else -1], task)

    def ran_by(self, _, task, order, other):
        names = [name_of(event) for event in self.ran]
        places = [names.index(task), names.index(other)]
        expect(places if order == 'before' else places[::-1], sorted(places))


def name_of(event):
    return event['task'].rpartition('/')[2]


def expect(value, wanted):
    if value != wanted:
        raise Failed(f'wanted {wanted!r}; it is {value!r}')


STEPS = [
    (r'a workflow with definition:', Run.define),
    (r'given the workflow input is:', Run.given),
    (r'the workflow is executed', Run.execute),
    (r'the workflow should (cancel|complete|fault)(?: with (?:output|error):)?', Run.ended),
    (r'the workflow output should have properties (.+)', Run.has),
    (r"the workflow output should have a '(.+)' property with value:", Run.has_value),
    (r"the workflow output should have a '(.+)' property containing (\d+) items", Run.has_count),
    (r'(\S+) should run (first|last)', Run.ran_at),
    (r'(\S+) should run (before|after) (\S+)', Run.ran_by),
    (r'(?P<task>\S+) should (?P<how>cancel|complete|fault)(?: with (?:output|error):)?', Run.ended),
]


def play(run, steps):
    for step, text in steps:
        found = [(match, do) for match, do in
                 ((re.fullmatch(pattern, step), do) for pattern, do in STEPS) if match]
        if not found:
            raise Failed(f'no such step is known: {step}')
        match, do = found[0]
        named = match.groupdict()
        try:
            do(run, text, **named) if named else do(run, text, *match.groups())
        except Failed as error:
            raise Failed(f'{step} {error}') from None


def case_features(test):
    if 'PAWL_FEATURES' in os.environ and not test.is_isolated:
        pytest.skip('outside scenarios may call any host: they need a private network namespace')
    stub = Stub({})
    stub.answers = Services()
    test.cluster(1).form()
    test.spawn('connector', test.words('connect', 'http', 'openapi', '--allow', 'private'))
    folder = pathlib.Path(os.environ.get('PAWL_FEATURES', f'{ROOT}/tests/conformance'))
    failed, count = [], 0
    for path in sorted(folder.rglob('*.feature')):
        for name, steps in scenarios_of(path):
            count += 1
            try:
                play(Run(test, stub.at(''), count), steps)
                print(f'ok {path.name}: {name}', flush=True)
            except Failed as error:
                failed.append(name)
                print(f'FAILED {path.name}: {name}: {error}', flush=True)
    stub.close()
    test.check(f'{count} scenarios', count > 0 and not failed, f'{len(failed)} of them failed')
