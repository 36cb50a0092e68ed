// Short forms for the models in this folder. Every block starts as an entry of the palette.
import { emptyProcess, newBlock, type Offered } from '../../src/designer/model/palette';
import type {
  Action,
  Ask,
  Block,
  Branch,
  Comparison,
  Exit,
  Field,
  FieldType,
  Process,
  Results,
  Step,
  Time,
} from '../../src/designer/model/process';

export interface Scenario {
  input?: object;
  /** By block, its answer or a response as in a scenario file. A list has one for each call. */
  given?: Record<string, string | object | (string | object)[]>;
  /** When which signal arrives, and its data. */
  signals?: [after: string, type: string, data?: object][];
  /** The blocks that call a person or a system, in order. */
  calls: string;
  outcome: string;
  /** Other fields of the record at the end. */
  record?: Record<string, unknown>;
  undone?: string[];
}

export interface Model {
  process: Process;
  /** The input and the responses that the scenarios share. */
  usual: Pick<Scenario, 'input' | 'given'>;
  scenarios: Record<string, Scenario>;
}

export const processOf = (fields: Field[], blocks: Block[], outcome: string): Process => ({
  ...emptyProcess('Europe/Berlin'),
  fields,
  blocks,
  outcome,
});

export const field = (key: string, type: FieldType = 'text', more?: Partial<Field>): Field => ({
  key,
  label: key,
  type,
  ...(type === 'money' && { currency: 'EUR' }),
  ...more,
});
export const later = (key: string, type?: FieldType) => field(key, type, { later: true });
export const oneOf = (key: string, ...options: string[]) => field(key, 'choice', { options });

/** Each row has its cells, and then its result. */
export function decided(key: string, inputs: string[], rows: string[][], otherwise: string): Field {
  const table = {
    inputs,
    rows: rows.map((row) => ({ cells: row.slice(0, -1), value: row.at(-1) ?? '' })),
    otherwise,
  };
  return { ...oneOf(key, ...new Set([...table.rows.map(({ value }) => value), otherwise])), table };
}

export const stop = (outcome: string): Exit => ({ kind: 'stop', outcome });
export const finish = (outcome: string): Exit => ({ kind: 'finish', outcome });
export const back = (to: string, ...correct: string[]): Exit => ({
  kind: 'back',
  to,
  ...(correct.length > 0 && { correct }),
});

export const keeping = (to: string, ...keeps: string[]): Exit => ({ kind: 'back', to, keeps });

type Content = (Block | Exit)[];

function held(label: string, content: Content) {
  const exit = content.find((each): each is Exit => !('id' in each));
  return { label, blocks: content.filter((each) => 'id' in each), ...(exit && { exit }) };
}

function timeOf(words: string): Time {
  const [amount, ...unit] = words.split(' ');
  return { amount: Number(amount), unit: unit.join(' ') as Time['unit'] };
}

export const answer = (label: string, ...content: Content): Branch => ({
  on: 'answer',
  ...held(label, content),
});
export const refusal = (label: string, ...content: Content): Branch => ({
  on: 'answer',
  refuses: true,
  ...held(label, content),
});
export const after = (words: string, ...content: Content): Branch => ({
  on: 'time',
  time: timeOf(words),
  ...held(`After ${words}`, content),
});
export const every = (words: string, ...content: Content): Branch => ({
  on: 'reminder',
  time: timeOf(words),
  ...held('Reminder', content),
});
export const refused = (...content: Content): Branch => ({
  on: 'error',
  ...held('Refused', content),
});
export const signal = (name: string, results: Results, ...content: Content): Branch => ({
  on: 'signal',
  signal: name,
  results,
  ...held(name, content),
});
export const body = (...content: Block[]): Branch => ({ on: 'body', ...held('', content) });
export const otherwise = (...content: Content): Branch => ({
  on: 'otherwise',
  ...held('Otherwise', content),
});

/** The test is `FIELD COMPARISON VALUE`, for a field of the request. */
export function when(test: string, ...content: Content): Branch {
  const [key, is, ...value] = test.split(' ');
  const tests = [{ field: `request.${key}`, is: is as Comparison, value: value.join(' ') }];
  return { on: 'case', when: { tests }, ...held('', content) };
}

function offered(name: Offered, id: string, settings: object): Block {
  return { ...newBlock(name, emptyProcess('UTC'), []), id, title: id, ...settings };
}

/** Keeps the palette's deadline unless the branches have one. */
export function person(id: string, settings: Partial<Ask> = {}, ...branches: Branch[]): Block {
  const block = offered('Form', id, { groups: settings.requester ? [] : ['staff'], ...settings });
  const hasDeadline = branches.some(({ on }) => on === 'time');
  return { ...block, branches: hasDeadline ? branches : [...branches, ...block.branches] };
}

export const request = (path: string, values = {}, method = 'post'): Action => ({
  type: 'service',
  call: 'api.company',
  method,
  path: `/${path}`,
  values,
});

export const service = (id: string, settings: Partial<Step> = {}, ...branches: Branch[]) =>
  offered('Service', id, { action: request(id), ...settings, branches });

export function lookup(id: string, keys: string[], ...branches: Branch[]): Block {
  const results = Object.fromEntries(keys.map((key) => [key, key]));
  return service(id, { action: request(id, {}, 'get'), results }, ...branches);
}

export function mail(id: string, text: string, settings: Partial<Step> = {}): Block {
  const action = { type: 'mail', call: 'mail.main', to: '{request.email}', subject: text, text };
  return offered('Mail', id, { action, ...settings });
}

export const choice = (id: string, ...branches: Branch[]) =>
  offered('Choice', id, {
    branches: branches.at(-1)?.on === 'otherwise' ? branches : [...branches, otherwise()],
  });
export const parallel = (id: string, ...lists: Block[][]) =>
  offered('Parallel', id, { branches: lists.map((list) => body(...list)) });
export const first = (id: string, ...branches: Branch[]) => offered('Event', id, { branches });
export const group = (id: string, ...branches: Branch[]) => offered('Group', id, { branches });
export const update = (id: string, values: object) => offered('Update', id, { values });
export const each = (id: string, list: string, ...blocks: Block[]) =>
  offered('For each', id, { list, branches: [body(...blocks)] });

export const EMAIL = field('email', 'email');
export const CUSTOMER = { email: 'customer@example.com' };
export const REFUSAL = { error: { type: 'communication', status: 404 } };
export const SILENCE = { after: 'never' };
export const colleague = (answer: string) => ({ by: 'colleague', output: { answer } });
export const gives = (output: object, after = 'PT0S') => ({ output, after });
