// An analyst who keeps every default gets right books, or is told what stays. The designs are second
// versions, in which a quotation has gained a fee, and each approval a "Send back".
import { afterAll, expect, test } from 'vitest';
import { designOf } from '../../src/designer/blocks/context';
import { filledIn, showDefaults, showNewEntries } from '../../src/designer/blocks/shown';
import { backExit, defaultTarget } from '../../src/designer/model/decisions/corrections';
import { processEndings, type Ending } from '../../src/designer/model/decisions/endings';
import {
  answer,
  choice,
  field,
  later,
  parallel,
  person,
  processOf,
  refusal,
  request,
  service,
  stop,
  when,
} from '../support/kit';
import { GIVEN_UP, type Block, type Process } from '../../src/designer/model/process';
import { allBlocks, isApproval, mapBlocks, replaceBlock } from '../../src/designer/model/tree';
import { startSimulator } from './books';
import { definitionOf } from '../support/engine';
import { diceOf, type Dice } from './random';

const DESIGNS = Number(process.env.PAWL_DESIGNS ?? 20);
const SEED = Number(process.env.PAWL_SEED ?? 1);
const REQUESTS = 10;
const LIMIT = 1000;

const FIELDS = [field('price', 'integer'), later('quote', 'integer'), later('fee', 'integer')];

function firstVersion(dice: Dice): Process {
  let count = 0;
  const approval = (id = `boss${count++}`) =>
    person(id, { subject: id }, answer('Approve'), refusal('Reject', stop(id)));
  const step = (id = `step${count++}`) =>
    service(id, dice(2) ? { undo: request(`undo/${id}`) } : { mayRepeat: true });
  const some = (): Block[] =>
    Array.from({ length: dice(3) }, () => {
      const kind = dice(4);
      if (kind === 0) return parallel(`both${count++}`, [step()], [approval()]);
      return kind === 1 ? approval() : step();
    });

  const order = request('order', { price: '{request.price}', fee: '{request.fee}' });
  const blocks = [
    ...some(),
    choice('limit', when(`price > ${LIMIT}`, stop('limit'))),
    ...some(),
    person('quotation', { fields: ['quote'] }),
    approval(),
    ...some(),
    service('order', { action: order }),
  ];
  const design = { ...processOf(FIELDS, blocks, 'Done'), request: { title: '', sees: ['price'] } };
  return showDefaults(
    design,
    allBlocks(blocks).map(({ id }) => id),
  );
}

/** Release 0.6.0 froze what deployed tasks show, and sent back to the first approval. */
function secondVersion(first: Process, isOld: boolean): Process {
  const old = designOf(first);
  const edited = replaceBlock(first, person('quotation', { fields: ['quote', 'fee'] }));
  const design = designOf(isOld ? edited : showNewEntries(old, edited, filledIn(old)));

  return mapBlocks(design.process, (block) => {
    const place = design.places.get(block.id);
    if (!place || !isApproval(block)) return block;

    const exit = {
      ...backExit(place, design),
      ...(isOld && { to: defaultTarget(place, [], design) }),
    };
    return { ...block, branches: [...block.branches, refusal('Send back', exit)] };
  });
}

const { send, stop: stopSimulator } = startSimulator();
afterAll(stopSimulator);

/** Runs one request, and returns what its books show. */
async function audit(definition: string, workflowId: string, endings: Ending[], dice: Dice) {
  const entries: string[] = [];
  const balances = new Map<string, number>();
  const approvedFees = new Set<unknown>();
  let [serial, sender] = [0, ''];

  // The simulator reports each step and task once, so they wait here.
  let response = await send('start', { definition, workflowId, input: { price: 1 } });
  const steps: NonNullable<typeof response.steps> = [];
  const tasks: NonNullable<typeof response.tasks> = [];
  for (;;) {
    steps.push(...(response.steps ?? []));
    tasks.push(...(response.tasks ?? []));
    const step = steps.shift();
    const task = step ? undefined : tasks.shift();
    if (step) {
      const { path, body } = step.input;
      const id = path.replace(/.*\//, '');
      balances.set(id, (balances.get(id) ?? 0) + (path.startsWith('/undo') ? -1 : 1));
      if (id === 'order') {
        entries.push(Number(body.price) > LIMIT ? 'above the limit' : 'ordered');
        if (!approvedFees.has(body.fee)) entries.push('unseen fee');
      }
      const report = { fence: step.fence, run: step.run, step: step.step, outcome: 'completed' };
      response = await send('report', { report });
    } else if (task) {
      const { title, form, defaults } = task.arguments;
      const answers = form.properties.answer?.oneOf?.map((each) => each.const) ?? [];
      const given = answers[[1, 2, 2][dice(9)] ?? 0] ?? answers[0];
      if (given === 'Approve') approvedFees.add(defaults?.fee);
      if (given === 'Send back') sender = title;

      const entered = given ? { price: dice(2) * LIMIT + 1 } : { quote: 1, fee: ++serial };
      response = await send('decide', { task: task.id, output: { ...entered, answer: given } });
    } else break;
  }

  const result = await send('result', { workflowId });
  const outcome = result.answer?.output?.outcome;
  const row = endings.find(
    (each) =>
      each.outcome === outcome && (outcome !== GIVEN_UP || each.name.startsWith(`${sender}:`)),
  );
  expect(outcome, JSON.stringify(result)).toBeDefined();
  for (const [id, balance] of balances) {
    const effect = row?.effects.find(({ step }) => step.id === id);
    const isAnnounced = effect?.isUndone === false;
    if (balance > 0) entries.push(isAnnounced ? 'stays as shown' : 'stays unannounced');
    else if (effect?.isUndone) entries.push('undone as shown');
    else if (effect) entries.push('undone unannounced');
  }
  return entries;
}

async function entriesOf(isOld: boolean): Promise<string[]> {
  const entries: string[] = [];
  for (const [at, dice] of (await diceOf(DESIGNS, SEED)).entries()) {
    let design = secondVersion(firstVersion(dice), isOld);

    // The analyst also changes one row of the table.
    const rows = processEndings(designOf(design));
    design = rows[dice(rows.length)]?.withKind?.('finish') ?? design;

    // A simulated run has no starter.
    const name = `${isOld ? 'old' : 'new'}-${at}`;
    const text = JSON.stringify(definitionOf(design, name));
    await send('deploy', { definition: text.replaceAll('${ $workflow.startedBy }', 'requester') });

    const endings = isOld ? [] : processEndings(designOf(design));
    for (let run = 0; run < REQUESTS; run++)
      entries.push(...(await audit(name, `${name}-${run}`, endings, dice)));
  }
  return [...new Set(entries)].sort();
}

test('the defaults keep limits, show what is released, and announce what stays', async () => {
  expect(await entriesOf(false)).toEqual(['ordered', 'stays as shown', 'undone as shown']);
});

test('the defaults of release 0.6.0 do none of these', async () => {
  expect(await entriesOf(true)).toEqual([
    'above the limit',
    'ordered',
    'stays unannounced',
    'unseen fee',
  ]);
});
