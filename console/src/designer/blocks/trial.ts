// The scenario of a test run, from what the analyst has chosen for each block.
import { fieldsOf } from '../../forms/schema';
import { isObject, tryParseJson } from '../../lib/json';
import { ADDRESS_INPUT, startFields } from '../model/facts';
import {
  isOrdered,
  isAsked,
  isNumeric,
  type Block,
  type Branch,
  type Field,
  type Process,
  type Results,
} from '../model/process';
import { formId } from '../model/taskNames';
import { allBlocks, endingsOf, writtenBy } from '../model/tree';
import { shownSchemas } from '../model/write';
import { EMPTY_SETUP, startOf, type TestSetup } from '../testing/setup';
import type { Design } from './context';

type Data = Record<string, unknown>;

// With one item, an exit that ends all items would look like one that ends only its own.
const EXAMPLE_ITEMS = 2;
// An example date is so far after the start that a deadline before it has usually not passed.
const EXAMPLE_DATE_MS = 90 * 86_400_000;

export const SUCCEEDS = 'Succeeds';
const HANGS = 'Never answers';

function exampleOf(field: Field, setup: TestSetup): unknown {
  const { type, min = 1, max = Infinity } = field;
  if (isNumeric(field)) return Math.min(Math.max(min, 1), max);
  if (type === 'list')
    return Array<Data>(Math.min(Math.max(EXAMPLE_ITEMS, min), max)).fill(
      examplesOf(field.columns?.filter(isAsked) ?? [], setup),
    );
  const distanceMs = field.today?.startsWith('<') ? -EXAMPLE_DATE_MS : EXAMPLE_DATE_MS;
  const examples: Data = {
    email: 'someone@example.com',
    date: new Date(Date.parse(startOf(setup)) + distanceMs).toISOString().slice(0, 10),
    boolean: true,
    time: '09:00',
    person: 'approver',
    choice: field.options?.[0],
    choices: field.options?.slice(0, min) ?? [],
    file: {
      $file: `default/${'0'.repeat(64)}`,
      name: 'example.pdf',
      type: 'application/pdf',
      size: 1,
    },
  };
  return examples[type] ?? 'Example'.padEnd(min, '.').slice(0, max);
}

/** Moves an example away from that of another field, if the two must not be equal. */
function comparedExample(field: Field, setup: TestSetup): unknown {
  const example = exampleOf(field, setup);
  const { is = '=' } = field.compare ?? {};
  if (is === '=' || is === '<=' || is === '>=') return example;
  if (!isOrdered(field))
    return field.options?.[1] ?? (typeof example === 'string' && `other.${example}`);

  const step = is === '<' ? -1 : 1;
  if (field.type === 'time') return step < 0 ? '08:00' : '10:00';
  if (typeof example === 'number') return example + step;
  return new Date(Date.parse(String(example)) + step * 86_400_000).toISOString().slice(0, 10);
}

export function examplesOf(fields: Field[], setup: TestSetup): Data {
  const all = Object.fromEntries(fields.map((field) => [field.key, comparedExample(field, setup)]));
  const isShown = ({ askIf }: Field) =>
    !askIf ||
    !(askIf.key in all) ||
    [askIf.value, askIf.value === 'Yes'].includes(all[askIf.key] as string);
  return Object.fromEntries(fields.filter(isShown).map(({ key }) => [key, all[key]]));
}

export function fieldsWrittenBy(
  block: Block,
  { records, places }: Design,
  keys = writtenBy(block),
) {
  const fields = records.get(places.get(block.id)?.records.at(-1) ?? '') ?? [];
  return fields.filter(({ key }) => keys.includes(key));
}

/** Returns what can happen at a block. The first is the default. */
export function turnsOf(block: Block): string[] {
  const endings = endingsOf(block).filter(({ on }) => block.kind !== 'group' || on === 'signal');
  const isLate = ({ on }: Branch) => Number(on === 'time');
  const labels = endings.toSorted((a, b) => isLate(a) - isLate(b)).map(({ label }) => label);
  if (block.kind === 'wait') return labels;
  if (block.kind === 'group') return labels.length > 0 ? [SUCCEEDS, ...labels] : [];
  if (block.kind !== 'ask' && block.kind !== 'step') return [];
  const has = (trigger: Branch['on']) => endings.some(({ on }) => on === trigger);
  return [...(has('answer') ? [] : [SUCCEEDS]), ...labels, ...(has('time') ? [] : [HANGS])];
}

export function turnOf(block: Block, { turns }: TestSetup): string {
  const all = turnsOf(block);
  return all.find((each) => each === turns?.[block.id]?.turn) ?? all[0] ?? '';
}

export function dataOf(text: string | undefined): Data | undefined {
  const { value } = tryParseJson(text ?? '');
  return isObject(value) ? value : undefined;
}

export function inputOf({ process }: Design, setup: TestSetup): Data {
  const fields = startFields(process);
  const entered = setup.input !== EMPTY_SETUP.input && dataOf(setup.input);
  const missing = entered ? fields.filter((field) => field === ADDRESS_INPUT) : fields;
  return { ...examplesOf(missing, setup), ...entered };
}

/** Gives the columns of lists the names by which a result has them. */
function withOuterNames(data: Data, fields: Field[], isItem = false): Data {
  const members = fields.map(({ key, name = key, columns }) => {
    const value = data[key];
    const items =
      columns &&
      Array.isArray(value) &&
      value.map((item: Data | null) => withOuterNames(item ?? {}, columns, true));
    return [isItem ? name : key, items || value] as const;
  });
  return Object.fromEntries(members.filter(([, value]) => value !== undefined));
}

/** Describes the record at the end of a run, to show it as the page of a request does. */
export const outputFields = (process: Process) =>
  fieldsOf({ properties: shownSchemas(process.fields, process.blocks) });

/** Puts each value where the block expects it in a result. */
function resultOf(results: Results, data: Data): unknown {
  const put = (into: unknown, [key, ...rest]: string[], value: unknown): unknown => {
    if (key === undefined) return value;
    const copy = /^\d+$/.test(key)
      ? [...(Array.isArray(into) ? (into as unknown[]) : [])]
      : { ...(into as Data) };
    return Object.assign(copy, { [key]: put((copy as Data)[key], rest, value) });
  };
  return Object.entries(results).reduce<unknown>(
    (result, [key, path]) => put(result, path.split('.').filter(Boolean), data[key] ?? null),
    {},
  );
}

/** The person keeps what the form is prefilled with, unless the analyst has entered something. */
function formOutput(fields: Field[], answer: Data, setup: TestSetup, entered?: Data): unknown {
  if (entered) return { ...entered, ...answer };
  const kept = `.defaults // {} | {${fields.map(({ key }) => key).join(', ')}}`;
  const filled = `${kept} | with_entries(select(.value != null and .value != []))`;
  const examples = examplesOf(
    fields.filter(({ askIf }) => !askIf),
    setup,
  );
  const chosen = fields
    .filter(({ optionsFrom, askIf }) => optionsFrom && !askIf)
    .map(({ key, type }) => ` + {${key}: .choices.${key}[${type === 'choices' ? ':1' : '0'}]}`);
  const blank = JSON.stringify(examples) + chosen.join('');
  return `\${ ${blank} + (${filled}) + ${JSON.stringify(answer)} }`;
}

function responseOf(block: Block, turn: string, design: Design, setup: TestSetup): Data {
  const entered = dataOf(setup.turns?.[block.id]?.data);
  const branch = block.branches.find(({ label }) => label === turn);
  const fields = fieldsWrittenBy(block, design);
  if (turn === HANGS || branch?.on === 'time') return { after: 'never' };
  if (branch?.on === 'error')
    return {
      error: { type: 'communication', status: branch.status ?? 400, effect: 'none', final: true },
    };
  if (block.kind !== 'step') {
    const reason = branch?.on === 'answer' && branch.needsReason && { reason: 'A reason' };
    const answer = branch ? { answer: turn, ...reason } : {};
    const isSecond = block.kind === 'ask' && block.except.some((who) => who !== 'requester');
    const by = isSecond && { by: `${block.id}-approver` };
    return { after: 'PT1M', ...by, output: formOutput(fields, answer, setup, entered) };
  }

  const data = withOuterNames(entered ?? examplesOf(fields, setup), fields);
  const output = resultOf(block.results, data);
  if (block.action.type !== 'sql') return { after: 'PT1S', output };
  const list = fields.find(({ type }) => type === 'list');
  return { after: 'PT1S', output: { results: [{ rows: list ? data[list.key] : [output] }] } };
}

/** Returns the branch's signal, which arrives just after the run has taken `afterMs`. */
export function eventOf(
  block: Block,
  branch: Branch & { on: 'signal' },
  design: Design,
  setup: TestSetup,
  afterMs = 0,
): Data {
  const entered = dataOf(setup.turns?.[block.id]?.data);
  const fields = fieldsWrittenBy(block, design);
  const values = withOuterNames(entered ?? examplesOf(fields, setup), fields);
  const data = resultOf(branch.results ?? {}, values);
  return { after: `PT${(afterMs + 500) / 1000}S`, with: { type: branch.signal, data } };
}

export function scenarioOf(design: Design, setup: TestSetup) {
  const steps: Data = {};
  const events: Data[] = [];
  for (const block of allBlocks(design.process.blocks)) {
    const turn = turnOf(block, setup);
    const branch = block.branches.find(({ label }) => label === turn);
    if (block.kind === 'ask' || block.kind === 'step') {
      // A request that is always sent back would never end.
      const second = branch?.exit?.kind === 'back' ? (turnsOf(block)[0] ?? turn) : turn;
      const rest = { ...responseOf(block, second, design, setup), times: 0 };
      steps[block.id] = [responseOf(block, turn, design, setup), rest];
    } else if (branch?.on === 'signal') {
      events.push(eventOf(block, branch, design, setup));
    }

    block.branches.forEach(({ exit }, at) => {
      if (exit?.kind !== 'back' || !exit.correct) return;
      const fields = fieldsWrittenBy(block, design, exit.correct);
      const output = formOutput(fields, { answer: 'Submit again' }, setup);
      steps[formId(block.id, at)] = { after: 'PT1M', output };
    });
  }
  return { now: startOf(setup), input: inputOf(design, setup), steps, events };
}
