// In a design without warnings, no service receives a value that was rejected, or changed after its
// approval. The judge is the books of `audit`, not a second implementation of blocks.
import { afterAll, expect, test } from 'vitest';
import {
  answer,
  choice,
  each,
  field,
  finish,
  person,
  processOf,
  refusal,
  request,
  service,
  stop,
  when,
} from '../support/kit';
import type { Block, Exit, Process } from '../../src/designer/model/process';
import { audit, startSimulator } from './books';
import { definitionOf, findingsOf, problemsExcept } from '../support/engine';
import { diceOf, type Dice } from './random';

const DESIGNS = Number(process.env.PAWL_DESIGNS ?? 80);
const SEED = Number(process.env.PAWL_SEED ?? 1);
const REQUESTS = 6;

const FIELDS = [
  field('price', 'integer'),
  field('fee', 'integer'),
  field('urgent', 'boolean'),
  field('lines', 'list', { columns: [field('cost', 'integer')] }),
  field('total', 'integer', { formula: 'sum(lines.cost) + fee' }),
];

function randomDesign(dice: Dice): Process {
  let count = 0;
  const pick = <T>(list: T[]) => list[dice(list.length)] as T;
  const some = (keys: string[]) => [...new Set([pick(keys), pick(keys)])];

  const payment = (record: string) => {
    const keys = some(record === 'request' ? ['price', 'fee', 'total', 'lines'] : ['cost']);
    const values = Object.fromEntries(keys.map((key) => [key, `{${record}.${key}}`]));
    const id = `pay${count++}`;
    return service(id, { action: request(id, values), mayRepeat: true });
  };

  const block = (record: string, tasks: string[], depth: number): Block => {
    const id = `b${count++}`;
    const keys = record === 'request' ? ['price', 'fee'] : ['cost'];
    const kind = pick([
      'form',
      'approval',
      'approval',
      'payment',
      ...(depth < 2 ? ['choice', 'loop', 'loop'] : []),
    ]);
    if (kind === 'payment') return payment(record);
    if (kind === 'choice')
      return choice(id, when('urgent = Yes', ...list(record, tasks, depth + 1)));
    if (kind === 'loop' && record === 'request')
      return each(id, 'lines', ...list(id, [], depth + 1));
    if (kind === 'form') return person(id, { subject: id, fields: some(keys) });

    const to = pick([...tasks, id]);
    const back: Exit = {
      kind: 'back',
      to,
      ...pick([{}, { correct: some(keys) }, { keeps: some(keys) }]),
    };
    const refusals = [
      refusal('Reject', stop('Rejected')),
      refusal('Decline', ...pick([[], [], [finish('Declined')]])),
      refusal(`Back to ${to}`, back),
    ];
    const held = depth < 2 && dice(3) === 0 ? list(record, [...tasks, id], depth + 1) : [];
    const show = some(keys).map((key) => `${record}.${key}`);
    const fields = dice(5) === 0 ? some(keys) : [];
    return person(id, { subject: id, show, fields }, answer('Approve', ...held), pick(refusals));
  };

  const list = (record: string, outer: string[], depth: number): Block[] => {
    const blocks: Block[] = [];
    for (let left = 1 + dice(4 - depth); left > 0; left--) {
      const tasks = blocks.filter(({ kind }) => kind === 'ask').map(({ id }) => id);
      blocks.push(block(record, [...outer, ...tasks], depth));
      if (blocks.at(-1)?.kind === 'each')
        blocks.push(choice(`b${count++}`, when('total = 0', stop('Nothing'))));
    }
    return blocks;
  };
  return processOf(FIELDS, [...list('request', [], 0), payment('request')], 'Paid');
}

const simulator = startSimulator();
afterAll(simulator.stop);

const designs = (await diceOf(DESIGNS, SEED)).map(randomDesign);
// These books hold even if the analyst accepts the warnings that are not about approvals.
const ACCEPTED = ['stays', 'unseen', 'late-entry', 'idle', 'endless', 'twice'];
const hasWarnings = (design: Process) => problemsExcept(design, ...ACCEPTED).length > 0;

/** Runs the designs in which the linter finds nothing, and returns the entries of their books. */
async function entriesOf(label: string, chosen: Process[]): Promise<string[]> {
  const definitions = chosen.map((design, at) => definitionOf(design, `${label}-${at}`));
  const flagged = new Set(findingsOf(definitions).map(({ trial }) => trial));

  const entries: string[] = [];
  for (const [at, dice] of (await diceOf(chosen.length, SEED)).entries()) {
    if (flagged.has(at)) continue;

    const name = `${label}-${at}`;
    // A simulated run has no starter.
    const text = JSON.stringify(definitions[at]);
    const definition = text.replaceAll('${ $workflow.startedBy }', 'requester');
    await simulator.send('deploy', { definition });

    for (let run = 0; run < REQUESTS; run++)
      for (const entry of await audit(simulator, name, `${name}-${run}`, dice))
        entries.push(`${entry} in ${name}`);
  }
  return entries;
}

const kindsOf = (entries: string[]) =>
  [...new Set(entries.map((entry) => entry.split(' ')[0]))].sort();

test('without warnings, no service receives a rejected or changed value', async () => {
  const entries = await entriesOf(
    'quiet',
    designs.filter((design) => !hasWarnings(design)),
  );
  expect(entries.length).toBeGreaterThan(DESIGNS * REQUESTS);
  expect(entries.filter((entry) => !entry.startsWith('valid'))).toEqual([]);
});

test('the designs with warnings do send such values', async () => {
  const entries = await entriesOf('warned', designs.filter(hasWarnings));
  expect(kindsOf(entries)).toEqual(['changed', 'rejected', 'valid']);
});

test('format 1 pays rejected values even in the designs without warnings', async () => {
  const quiet = designs.filter((design) => !hasWarnings(design));
  const entries = await entriesOf(
    'old',
    quiet.map((design) => ({ ...design, format: 1 })),
  );
  expect(kindsOf(entries)).toContain('rejected');
});
