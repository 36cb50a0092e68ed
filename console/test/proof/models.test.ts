// Twenty well-known processes need only the palette, pass lint, and run as their authors meant.
import { describe, expect, test } from 'vitest';
import { showDefaults } from '../../src/designer/blocks/shown';
import { parseSource } from '../../src/designer/edit/source';
import { definitionOf, findingsOf, problemsExcept, verdictsOf } from '../support/engine';
import { read } from '../../src/designer/model/read';
import { render } from '../../src/designer/model/text';
import { allBlocks } from '../../src/designer/model/tree';
import { BUSINESS } from '../fixtures/business';
import type { Model, Scenario } from '../support/kit';
import { OFFICE } from '../fixtures/office';

const MODELS: Record<string, Model> = { ...OFFICE, ...BUSINESS };

const responseOf = (given: string | object) =>
  typeof given === 'string' ? { output: { answer: given } } : given;

function scenarioOf({ usual, process }: Model, scenario: Scenario) {
  const { input, signals = [], outcome, record, undone = [] } = scenario;
  const given = Object.entries({ ...usual.given, ...scenario.given }).map(
    ([id, each]) => [id, Array.isArray(each) ? each.map(responseOf) : responseOf(each)] as const,
  );
  const calls = allBlocks(process.blocks).filter(({ kind }) => kind === 'ask' || kind === 'step');
  return {
    now: '2027-01-04T08:00:00Z',
    input: { ...usual.input, ...input },
    steps: Object.fromEntries([...calls.map(({ id }) => [id, { output: {} }] as const), ...given]),
    events: signals.map(([after, type, data = {}]) => ({
      after,
      with: { type, data },
    })),
    expect: { output: { outcome, ...record }, compensations: undone },
  };
}

test('there are twenty', () => expect(Object.keys(MODELS)).toHaveLength(20));

test('one person cannot give both approvals of an expense', () => {
  const model = BUSINESS.expenses;
  const paid = scenarioOf(model, { given: { finance: 'Approve' }, calls: '', outcome: '' });
  const [verdict] = verdictsOf([{ definition: definitionOf(model.process), scenarios: { paid } }]);
  expect(verdict?.failures).toMatchObject([{ reason: 'response-rejected' }]);
  expect(verdict?.path.at(-1)).toBe('finance');
});

describe.each(Object.entries(MODELS))('%s', (_, model) => {
  const definition = definitionOf(model.process);

  test('has only endings to confirm, and opens as the same blocks', () => {
    const ids = allBlocks(model.process.blocks).map(({ id }) => id);
    expect(problemsExcept(showDefaults(model.process, ids), 'stays')).toEqual([]);
    expect(findingsOf([definition])).toEqual([]);
    expect(read(parseSource(render(definition)).value)).toEqual(model.process);
  });

  test('passes its scenarios', () => {
    const scenarios = Object.entries(model.scenarios);
    const verdicts = verdictsOf(
      scenarios.map(([name, scenario]) => {
        const keys = ['outcome', ...Object.keys(scenario.record ?? {})];
        return {
          definition: { ...definition, output: { as: `{${keys.join(', ')}}` } },
          scenarios: { [name]: scenarioOf(model, scenario) },
        };
      }),
    );
    expect(
      verdicts.map(({ scenario, failures, path }) => ({
        scenario,
        failures,
        calls: path.filter((name) => /^\w+$/.test(name)).join(' '),
      })),
    ).toEqual(scenarios.map(([scenario, { calls }]) => ({ scenario, failures: [], calls })));
  });
});
