"""Every feature of functions takes part in the combinations, or has a reason not to."""
import json
import re

import yaml

from combinations import cases, sandboxes
from combinations.features import FEATURES
from conformance.peers import LANGUAGES, ROOT

# What the cases of each feature send to the engine. Every case has those under None.
USED = {
    None: 'step step.type step.arguments return with.defaults document.defaults '
          'start.definition start.workflowId start.input',
    'child': 'child child.workflow child.workflowId child.arguments child.detach',
    'continuation': 'continue continue.value',
    'cancel': 'cancel stop stop.operation stop.timeoutMs step.harmless',
    'timeout': 'step.timeoutMs child.timeoutMs sleep sleep.until',
    'commit': 'commit step.commit child.commit',
    'compensation': 'compensate step.compensate',
    'may-fail': 'with.mayFail fail fail.error',
    'limit': 'document.runLimit',
    'queue': 'start.onConflict',
    'delayed-start': 'start.startAt',
    'signal': 'signal signal.workflowId signal.type',
    'large-result': 'step.atMostOnce',
    'release': 'start.version',
}
EXCUSED = {
    'It only carries data, and changes neither the order nor the effects of work.':
        'attributes attributes.values return.value signal.arguments start.attributes start.baggage '
        'document.attributes document.record',
    'It is a wait without an effect, and ends as the wait for a signal does.':
        'listen listen.type listen.correlate listen.since human human.arguments',
    'It answers an update, which a function receives as it does a signal.':
        'reply reply.signal reply.value reject reject.signal reject.message reject.data '
        'reject.dataOmitted',
    'It is a step whose options are in the definition.': 'step.call with.calls',
    'It repeats or reverses attempts, which tests/workflow/explore enumerates.':
        'step.retry step.attemptTimeoutMs step.compensateUnknown',
    'It needs concurrent branches or a mistake, which tests/sdk/functions has.':
        'return.losers return.unread continue.unread',
    'It settles an unknown outcome as an operator does, and no operator acts here.':
        'settle settle.operation settle.effect',
    'It is the output of the function itself, whose failure ends the run as `fail` does.':
        'return.undeliverable',
    'It changes a bound that no case may reach.': 'with.cleanUpMs',
    'It opts out of a release.': 'child.version',
    'It decides whether a run starts, and not what the run does.':
        'start.onReuse document.schedule',
    'A sandbox has a worker for every step, and applies no limit on steps.':
        'start.priority document.priority document.limits',
    'No SDK writes it into the definition of a function.':
        'document.steps document.tool document.request document.onFault '
        'document.onMigrate document.onSet document.runBy',
}


def commands():
    """Returns the commands of the protocol and their members, from the engine's own table."""
    source = (ROOT / 'workflow/tasks/code/command.c').read_text().replace('\\\n', '')
    keys = dict(re.findall(r'\[MEMBER_(\w+)\] = \{BYTES_INITIAL\("(\w+)"\)', source))
    groups = dict(re.findall(r'^#define (\w+) +(\(HAS.*)$', source, re.M))

    found = set()
    for name, rule in re.findall(r'\[COMMAND_\w+\] = \{"(\w+)",([^}]*)\}', source):
        rule = re.sub(r'\w+', lambda word: groups.get(word[0], word[0]), rule)
        members = {keys[each] for each in re.findall(r'HAS\((\w+)\)', rule)}
        found |= {name, *(f'{name}.{each}' for each in members - {'id', 'name', 'source'})}
    return found


def options():
    """Returns the options of a start, of a definition and of its task `pawl.code`."""
    api = json.loads((ROOT / 'docs/reference/openapi.json').read_text())
    schema = yaml.safe_load((ROOT / 'workflow/definition/definition.schema.yaml').read_text())
    metadata = schema['$defs']['document']['properties']['metadata']
    code = next(rule['then'] for each in schema['$defs'].values() for rule in each.get('allOf', ())
                if rule.get('if') == {'properties': {'call': {'const': 'pawl.code'}}})
    owners = {'start': api['components']['schemas']['StartRequest'],
              'document': metadata['properties']['pawl'], 'with': code['properties']['with']}
    return {f'{name}.{key}' for name, owner in owners.items() for key in owner['properties']}


def test_every_feature_of_functions_is_combined_or_excused():
    listed = ' '.join([*USED.values(), *EXCUSED.values()]).split()
    assert len(listed) == len(set(listed))
    assert set(listed) == commands() | options(), (
        'add each new name to a feature in features.py and to USED, or else to EXCUSED')
    assert USED.keys() - {None} == FEATURES.keys()


def test_the_cases_of_a_feature_use_what_they_stand_for(request, tmp_path):
    # Python has no timeout of a child.
    language = max(LANGUAGES, key=lambda each: (each == 'go', each != 'python'))
    needed = [(name,) for name in FEATURES] + [('commit', 'child'), ('child', 'timeout')]
    chosen = [case for case in cases.cases(needed) if not any(case.moments)]
    played = sandboxes.play(language, chosen, request.config.option.build, tmp_path)

    for feature, names in USED.items():
        used = set().union(*(books.commands for case, books in played.items()
                             if feature is None or feature in case.names))
        missing = set(names.split()) - used
        assert missing <= ({'child.timeoutMs'} if language == 'python' else set()), feature
