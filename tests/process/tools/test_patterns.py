"""The guide and the tools on examples/patterns. workflow_examples_test runs their scenarios."""
import pathlib
import re

from cluster import wait_until

ROOT = pathlib.Path(__file__).parents[3]
SCENARIOS = sorted((ROOT / 'examples/patterns').glob('*.test.yaml'))
DEFINITIONS = sorted(set((ROOT / 'examples/patterns').glob('*.yaml')) - set(SCENARIOS))


def test_every_pattern_has_scenarios_and_is_in_the_guide():
    assert len(DEFINITIONS) >= 6
    guide = (ROOT / 'examples/patterns/README.md').read_text()
    for definition in DEFINITIONS:
        text = definition.read_text()
        assert text[text.index('document:'):] in guide, definition
        assert any(definition.name in path.read_text() for path in SCENARIOS), definition


def test_no_page_or_example_states_the_default():
    paths = [ROOT / 'README.md', *ROOT.glob('docs/**/*.md'), *ROOT.glob('examples/*/*.md'),
             *ROOT.glob('examples/*/*.yaml'), *ROOT.glob('examples/starter/*/*.yaml')]
    assert len(paths) > 100
    assert [path for path in paths if re.search('defaults: safe', path.read_text())] == []


def case_a_scenario_fails_on_other_attributes(test, tmp_path):
    patterns = ROOT / 'examples/patterns'
    (tmp_path / 'reminders.yaml').write_text((patterns / 'reminders.yaml').read_text())
    wrong = tmp_path / 'wrong.test.yaml'
    wrong.write_text((patterns / 'reminders.test.yaml').read_text().replace('stage: paid', 'a: 1'))
    result = test.pawl('def', 'test', str(wrong))
    assert result.code == 1 and 'attributes' in result.out + result.err


def case_tools_know_the_installed_time_zones(test, tmp_path):
    result = test.pawl('expr', '-r', 'strftime("%F %R %z"; "America/New_York")', stdin='1142000000')
    assert result.out == '2006-03-10 09:13 -0500\n'  # under the rules before 2007
    typo = tmp_path / 'typo.yaml'
    text = (ROOT / 'examples/patterns/working-days.yaml').read_text()
    typo.write_text(text.replace('; "Europe/Berlin"', '; "Europe/Berln"'))
    result = test.pawl('def', 'lint', str(typo))
    assert result.code != 0 and "no time zone 'Europe/Berln'" in result.out + result.err


STAGES = """
document:
  dsl: '1.0.3'
  namespace: shop
  name: stages
  version: '1.0.0'
  metadata: { pawl: { attributes: { stage: new }, record: [ arguments ] } }
do:
  - changes:
      listen: { to: { any: [ { with: { type: changed }, correlate: {} } ] } }
      metadata: { pawl: { gather: { quiet: P1D, count: 2 } } }
  - mark: { call: pawl.attributes, with: { stage: ready } }
  - push: { call: crm.sync, with: { at: '${ 0 | strftime("%R"; "Asia/Tokyo") }', all: '${ . }' } }
"""


def case_a_node_gathers_across_a_restart_and_shows_the_run(test, tmp_path):
    def ask(*words):
        return test.pawl_ok(*words, '-o', 'json', namespace='shop').json

    def found(query):
        return [row['workflowId'] for row in ask('wf', 'ls', query)['workflows']]

    node = test.cluster(1).form().nodes[0]
    (tmp_path / 'stages.yaml').write_text(STAGES)
    test.pawl_ok('def', 'deploy', str(tmp_path / 'stages.yaml'))
    for name in ('idle', 'w'):
        ask('wf', 'start', 'stages', '--id', name)
    ask('wf', 'signal', 'w', 'changed', '--data', '1')
    wait_until('the first event', lambda: 'gathered 1' in str(ask('wf', 'why', 'w')))
    node.kill()
    node.start()
    wait_until('a leader', lambda: node.status()['role'] == 'leader')
    ask('wf', 'signal', 'w', 'changed', '--data', '2')
    wait_until('the step', lambda: found('@task = push') == ['w'])
    assert found('stage = ready') == found('@workflowId = w') == ['w']
    assert ask('wf', 'show', 'w')['attributes'] == {'stage': 'ready'}
    history = test.pawl_ok('wf', 'history', 'w', '--wide', namespace='shop').out
    assert 'value={"at":"09:00","all":[1,2]}' in history
    ask('batch', 'terminate', '--query', '@task = push', '--yes')
    wait_until('the batch', lambda: found('status = terminated') == ['w'])
