// The engine runs what the compiler writes for random trees, and must agree with the interpreter.
import { beforeAll, expect, test } from 'vitest';
import { parseSource } from '../../src/designer/edit/source';
import type { Process } from '../../src/designer/model/process';
import { read } from '../../src/designer/model/read';
import { render, rewrite } from '../../src/designer/model/text';
import {
  copyOf,
  insertBlock,
  moveBlock,
  placesOf,
  removeBlock,
} from '../../src/designer/model/tree';
import { write } from '../../src/designer/model/write';
import { isObject, valueAt } from '../../src/lib/json';
import { definitionOf, findingsOf, verdictsOf } from '../support/engine';
import { interpret, type Story } from './interpreter';
import { diceOf, soundProcess } from './random';

const TREES = Number(process.env.PAWL_TREES ?? 27);
const SEED = Number(process.env.PAWL_SEED ?? 1);
const STORIES = 8;
const CONTAINERS = ['each', 'parallel', 'group'];
const PAIRS = CONTAINERS.flatMap((outer) => CONTAINERS.map((inner) => [outer, inner]));

const cases: { process: Process; definition: unknown; stories: Story[] }[] = [];

beforeAll(async () => {
  for (const [at, dice] of (await diceOf(TREES, SEED)).entries()) {
    const process = soundProcess(dice, PAIRS[at % PAIRS.length] ?? []);
    const stories: Story[] = [];
    for (let tries = 0; tries < 2 * STORIES && stories.length < STORIES; tries++) {
      const story = await interpret(process, dice);
      if (story) stories.push(story);
    }
    if (stories.length > 0) cases.push({ process, definition: definitionOf(process), stories });
  }
}, 600_000);

/**
 * Once a deadline has interrupted a step without an undo, a run stops before its next write. The
 * interpreter has no operator, so the engine gets such steps as harmless.
 */
const withHarmlessSteps = (definition: unknown): unknown =>
  JSON.parse(JSON.stringify(definition), (_, value: unknown) => {
    if (!isObject(value) || value.call !== 'api.shop') return value;
    if (valueAt(value, 'metadata', 'pawl', 'compensate') || !value.with) return value;
    return { ...value, metadata: { pawl: { harmless: true } } };
  });

function disagreements(chosen: typeof cases) {
  const trials = chosen.map(({ definition, stories }) => ({
    definition: withHarmlessSteps(definition),
    scenarios: Object.fromEntries(stories.map(({ scenario }, at) => [`s${at}`, scenario])),
  }));
  const verdicts = verdictsOf(trials);
  expect(verdicts).toHaveLength(chosen.flatMap(({ stories }) => stories).length);
  return verdicts.flatMap(({ trial, scenario, failures, path }) => {
    const expected = chosen[trial]?.stories[Number(scenario.slice(1))]?.calls.toSorted();
    const called = path.filter((name) => /^\w+$/.test(name)).sort();
    if (failures[0]) return `tree ${trial}, ${scenario}: ${failures[0].text}`;
    return called.join() === expected?.join() ? [] : `tree ${trial}, ${scenario}: other calls`;
  });
}

test('the engine agrees on calls, arguments, undos, times and records', () => {
  expect(disagreements(cases).slice(0, 8)).toEqual([]);
});

test('the stories take every exit under every pair of containers', () => {
  const wanted = ['stop', 'finish', 'back'].flatMap((exit) =>
    PAIRS.map((pair) => [exit, ...pair].join(' ')),
  );
  const taken = new Set(cases.flatMap(({ stories }) => stories.flatMap(({ exits }) => exits)));
  expect(wanted.filter((each) => !taken.has(each))).toEqual([]);
});

const FAULTS: Record<string, [RegExp, string]> = {
  'a fork does not share the record': [/"context":"shared"/g, ''],
  "an item's exit ends the request": [/(exits\/)b\d+(","status")/g, '$1request$2'],
  'Finish undoes': [/"status":200/g, '"status":409'],
  'a round is not undone': [/(-undo-round":\{)"call":"pawl.compensate"/g, '$1"wait":"PT0S"'],
  'a group undoes too much': [/,"with":\{"scope":"b\d+-block"\}/g, ''],
  'an old answer counts': [/\bb\d+: null/g, 'n: $context.request.n'],
  'a round is not restored': [/\(\.\w+_before \/\/ \{\}\)/g, '.'],
  'a total is not computed again': [/\+ \. \| \. \+ \{total:/g, '+ . | . // {total:'],
  'an undo gets other arguments': [/("call":"undo\.\w+","with":\{"seen":")\$/g, '$1x$'],
  'a branch falls through': [/\],"then":"exit"/g, ']'],
};

test.each(Object.entries(FAULTS))('the planted fault is caught: %s', (_, [pattern, fault]) => {
  const planted = cases.flatMap((each) => {
    const text = JSON.stringify(each.definition);
    const changed = text.replace(pattern, fault);
    return changed === text ? [] : { ...each, definition: JSON.parse(changed) as unknown };
  });
  // Lint rejects this fault, so such a definition cannot run.
  const fallsThrough = (definition: unknown) =>
    findingsOf([definition]).some(({ reason }) => reason === 'fall-through');
  expect(
    planted.some((each) => fallsThrough(each.definition) || disagreements([each]).length > 0),
  ).toBe(true);
});

test('lint finds nothing wrong with what the compiler writes', () => {
  // These warnings are true of some random trees.
  const earned = [
    'accumulating-compensations',
    'deadline-without-exit',
    'equivalent-answers',
    'late-reminder',
  ];
  const findings = findingsOf(cases.map(({ definition }) => definition));
  const others = findings.filter(({ reason }) => !earned.includes(reason));
  expect(others.map(({ trial, message }) => `tree ${trial}: ${message}`).slice(0, 8)).toEqual([]);
});

test('reading a written tree returns it, also after edits, and comments stay', async () => {
  const dices = await diceOf(cases.length, SEED);
  cases.forEach(({ process, definition }, at) => {
    expect(read(definition)).toEqual(process);
    if (at >= PAIRS.length) return;

    const dice = dices[at] ?? (() => 0);
    const places = [...placesOf(process).values()];
    const [one, other] = [places[dice(places.length)], places[dice(places.length)]];
    if (!one || !other) throw new Error('a random tree is empty');
    const edits = [
      moveBlock(process, one.block.id, other.slot),
      removeBlock(process, one.block.id),
      insertBlock(process, other.slot, copyOf(process, one.block)),
    ];
    for (const edited of edits) expect(read(write(edited, definition))).toEqual(edited);

    // Parsing is slow, so only three trees go through the text.
    if (at >= 3) return;
    const edited = edits[at % edits.length] ?? process;
    const source = parseSource(`# Mine.\n${render(definition)}`);
    const { text } = rewrite(source, write(edited, definition));
    expect(text).toMatch(/^# Mine\./);
    expect(read(parseSource(text).value)).toEqual(edited);
  });
});
