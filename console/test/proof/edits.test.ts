// A requester, two approvers and an operator edit one request at random, on pages that go stale.
// Each typed value is unique, so it names its author, whom the request's history must credit. A
// person also becomes the author of a value that their form has announced as a change.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster, type Cluster } from '../../e2e/support/cluster';
import type { Schemas } from '../../src/api/client';
import { defaultOf, type FormField } from '../../src/forms/schema';
import { dataOf, decisionFormOf, type Answer } from '../../src/inbox/answers';
import { asDecided } from '../../src/inbox/changes';
import { displacedOf, proposalsOf, rebased, type TaskView } from '../../src/inbox/revisions';
import { valueAt } from '../../src/lib/json';
import { definitionOf } from '../support/engine';
import * as kit from '../support/kit';
import { diceOf, type Dice } from './random';

const SEED = Number(process.env.PAWL_SEED ?? 1);
const STORIES = Number(process.env.PAWL_STORIES ?? 12);
const ACTIONS = 40;

const API = '/v1/namespaces/default';
const PEOPLE = ['requester', 'ada', 'bob'] as const;
const ENTERED = ['purpose', 'note', 'lines'];

type Person = (typeof PEOPLE)[number];
type Request = Schemas['SubmittedRequest'];
type Task = Schemas['RequestTask'];
type Row = Record<string, unknown>;

/** How the inbox builds an answer. */
const INBOX = { rebased, dataOf, displacedOf, proposalsOf };

/** With `hides`, the page of a request shows neither fields nor decisions. */
function purchase(hides = false) {
  const columns = [
    kit.field('item'),
    kit.field('quantity', 'integer'),
    kit.field('price', 'money'),
  ];
  const fields = [
    kit.field('purpose'),
    kit.field('note', 'text', { optional: true }),
    kit.field('lines', 'list', { columns }),
    kit.field('total', 'money', { formula: 'sum(lines.price)' }),
  ];
  const approval = (id: string) =>
    kit.person(
      id,
      { fields: ENTERED },
      kit.answer('Approve'),
      kit.answer('Send back', kit.back('manager', ...ENTERED)),
    );
  const process = kit.processOf(fields, [approval('manager'), approval('finance')], 'Done');
  const request = hides
    ? { title: 'Purchase', sees: [], hidesDecisions: true }
    : { title: '{request.purpose}', sees: fields.map(({ key }) => key) };
  const name = hides ? 'discreet' : 'purchase';
  return definitionOf({ ...process, request, detailed: true, marked: true }, name);
}

let cluster: Cluster;
const tokens = new Map<string, string>();

beforeAll(async () => {
  cluster = await startCluster();
  for (const hides of [false, true])
    await cluster.api('POST', `${API}/definitions`, JSON.stringify(purchase(hides)));
  for (const name of PEOPLE) {
    const grants = name === 'requester' ? ['request'] : ['work'];
    const groups = name === 'requester' ? [] : ['staff'];
    const body = { name, namespace: 'default', permissions: grants, groups };
    const { token } = await cluster.api<Schemas['NewCredential']>('POST', '/v1/credentials', body);
    tokens.set(name, token);
  }
}, 120_000);
afterAll(() => cluster.stop());

/** Returns undefined if the task has closed or changed, which a stale page has to expect. */
async function send<T>(person: Person, path: string, body?: unknown): Promise<T | undefined> {
  const response = await fetch(`${cluster.url}${API}/${path}`, {
    method: body ? 'POST' : 'GET',
    headers: { Authorization: `Bearer ${tokens.get(person)}`, 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
  });
  const answer: unknown = await response.json();
  if (response.ok) return answer as T;
  if (response.status === 404 || response.status === 409) return undefined;
  throw new Error(`${person}, ${path}: ${JSON.stringify(answer)}`);
}

const pick = <T>(dice: Dice, list: readonly T[]) => list[dice(list.length)] as T;

const leavesOf = (value: unknown): unknown[] =>
  typeof value === 'object' ? Object.values(value ?? {}).flatMap(leavesOf) : [value];

/** An open task in a browser. `typed` started from the defaults `base`. */
interface Page extends TaskView {
  form: FormField;
  answers: Answer[];
  typed: unknown;
  base: unknown;
}

/** Returns what has gone wrong in one story. */
async function faultsOf(dice: Dice, inbox: typeof INBOX): Promise<string[]> {
  const authors = new Map<unknown, string>();
  const pages = new Map<Person, Page>();
  const faults: string[] = [];
  let adopted: unknown[] = [];

  const fresh = (author: string, isText = false) => {
    const value = isText ? `text ${authors.size}` : authors.size + 1;
    authors.set(value, author);
    return value;
  };
  const rowBy = (author: string) => ({
    item: fresh(author, true),
    quantity: fresh(author),
    price: fresh(author),
  });
  const edited = (author: string, record: unknown): Row => edit(dice, record, rowBy(author));

  const lines = [rowBy('requester'), rowBy('requester')];
  const note = dice(2) === 0 ? fresh('requester', true) : undefined;
  const input = { purpose: fresh('requester', true), note, lines };
  const submission = { definition: 'purchase', input };
  const { id } = (await send<Request>('requester', 'requests', submission)) as Request;
  const read = async () => (await send<Request>('requester', `requests/${id}`)) as Request;
  let request = await read();

  async function load(person: Person): Promise<void> {
    const task =
      person === 'requester' ? request.tasks?.[0] : await send<Task>(person, `tasks/${id}`);
    const old = pages.get(person);
    pages.delete(person);
    if (!task) return;

    const { form, answers } = decisionFormOf(task.form) as Pick<Page, 'form' | 'answers'>;
    const base = defaultOf(form);
    const typed = old?.task.id === task.id ? inbox.rebased(form, old.typed, old.base, base) : base;
    // Two people can remove the last two lines, and the form then asks for one.
    const isEmpty = (valueAt(typed, 'lines') as Row[]).length === 0;
    const valid = isEmpty ? { ...(typed as Row), lines: [rowBy(person)] } : typed;
    pages.set(person, { task, request, form, answers, typed: valid, base });
  }

  async function answer(person: Person, page: Page, chosen: Answer): Promise<void> {
    const data = inbox.dataOf(
      page.form,
      chosen,
      page.typed,
      page.task.requiredToReject,
      inbox.displacedOf(page),
    );
    const path = `${person === 'requester' ? 'request-tasks' : 'tasks'}/${page.task.id}/complete`;
    if (!(await send(person, path, { data, revision: page.task.revision }))) return load(person);

    pages.delete(person);
    const proposals = chosen.givesUp ? [] : inbox.proposalsOf(page);
    adopted = proposals.flatMap(({ after }) => leavesOf(after));

    const stored = leavesOf((await read()).fields);
    const own = leavesOf(page.typed).filter((value) => authors.get(value) === person);
    const added = own.filter((value) => !leavesOf(page.base).includes(value));
    const isKept = !chosen.givesUp && chosen.label !== 'Send back';
    for (const value of added.filter((each) => stored.includes(each) !== isKept))
      faults.push(`“${chosen.label}” has ${isKept ? 'lost' : 'stored'} ${String(value)}`);
  }

  async function check(): Promise<void> {
    const before = request;
    request = await read();
    const changes = request.changes?.slice(before.changes?.length) ?? [];
    for (const { field, changedAt, byOperator, restored, ...change } of changes) {
      if (!ENTERED.includes(field)) continue;

      const decision = request.decisions?.findLast(({ decidedAt }) => decidedAt === changedAt);
      const credited = byOperator ? 'operator' : decision?.actor;
      const [old, now] = [leavesOf(change.before), leavesOf(change.after)];
      const foreign = now.filter(
        (each) => ![...old, ...adopted].includes(each) && authors.get(each) !== credited,
      );
      if (!restored && foreign.length > 0)
        faults.push(`${credited} is credited with ${foreign.join(', ')} in ${field}`);
      if (restored && old.some((each) => !now.includes(each) && authors.get(each) === 'operator'))
        faults.push(`a return has undone an operator's edit of ${field}`);
    }

    const listed = [...leavesOf(before.fields), ...changes.flatMap(({ after }) => leavesOf(after))];
    for (const value of leavesOf(request.fields).filter((each) => !listed.includes(each)))
      faults.push(`the history lacks ${String(value)}`);
  }

  for (let count = 0; count < ACTIONS && request.status === 'running'; count++) {
    const person = pick(dice, [...PEOPLE, 'operator'] as const);
    const page = person === 'operator' ? undefined : pages.get(person);
    if (person === 'operator') {
      const variables = { request: edited(person, request.fields) };
      await cluster.api('POST', `${API}/runs/${id}/set`, { variables });
    } else if (!page) await load(person);
    else if (dice(2) === 0) page.typed = edited(person, page.typed);
    else {
      // An operator is usually faster, so the person also answers again after seeing a change.
      const chosen = pick(dice, page.answers);
      await answer(person, page, chosen);
      const renewed = pages.get(person);
      if (renewed?.task.id === page.task.id) await answer(person, renewed, chosen);
    }
    await check();
    adopted = [];
  }
  return faults;
}

/** Takes one value from `row`, or all of it as a new line, or removes a line. */
function edit(dice: Dice, record: unknown, row: Row): Row {
  const lines = valueAt(record, 'lines') as Row[];
  const at = pick(dice, [...lines.keys()]);
  const kind = pick(dice, ['purpose', 'note', 'item', 'quantity', 'price', 'add', 'remove']);
  if (kind === 'purpose' || kind === 'note') return { ...(record as Row), [kind]: row.item };
  if (kind === 'add') return { ...(record as Row), lines: [...lines, row] };
  if (kind === 'remove')
    return { ...(record as Row), lines: lines.length > 1 ? lines.toSpliced(at, 1) : lines };
  return { ...(record as Row), lines: lines.with(at, { ...lines[at], [kind]: row[kind] }) };
}

async function firstFaults(inbox: typeof INBOX): Promise<string[]> {
  for (const [story, dice] of (await diceOf(STORIES, SEED)).entries()) {
    const faults = await faultsOf(dice, inbox);
    if (faults.length > 0) return faults.map((fault) => `story ${story}: ${fault}`);
  }
  return [];
}

test('the history credits each value to the person who has entered it', async () => {
  expect(await firstFaults(INBOX)).toEqual([]);
});

test.each<[string, Partial<typeof INBOX>, RegExp]>([
  ['a stale form is sent as it is', { rebased: (_, typed) => typed }, /is credited with/],
  [
    'a list counts as typed as a whole',
    {
      rebased: (form, ...values) => {
        const fields = form.fields.map((field) => ({ ...field, item: undefined }));
        return rebased({ ...form, fields }, ...values);
      },
    },
    /is credited with .* in lines/,
  ],
  [
    'giving up sends the entries',
    { dataOf: (form, answer, ...rest) => dataOf(form, { ...answer, givesUp: false }, ...rest) },
    /“Give up” has stored|requester is credited/,
  ],
  ['a form does not announce the entries of others', { proposalsOf: () => [] }, /is credited with/],
])('it finds out if %s', async (_, broken, fault) => {
  expect((await firstFaults({ ...INBOX, ...broken })).join('\n')).toMatch(fault);
});

const LINES = [{ item: 'desk', quantity: 1, price: 100 }];

/** Submits a request, which Ada changes and approves, and Bob then sends back. */
async function sentBack(definition: string, entered: Row, changed: Row) {
  const input = { ...entered, lines: LINES };
  const { id } = (await send<Request>('requester', 'requests', { definition, input })) as Request;

  let decided = '';
  for (const [person, answer] of [
    ['ada', 'Approve'],
    ['bob', 'Send back'],
  ] as const) {
    decided = ((await send<Task>(person, `tasks/${id}`)) as Task).id;
    await send(person, `tasks/${decided}/complete`, { data: { ...input, ...changed, answer } });
  }
  const request = (await send<Request>('requester', `requests/${id}`)) as Request;
  return { id, decided, view: { task: request.tasks?.[0] as Task, request } };
}

test.each([
  ['purchase', undefined],
  ['discreet', undefined],
  ['discreet', 'Soon'],
])('a correction of %s announces an entry over the note %s', async (definition, note) => {
  const { id, view } = await sentBack(definition, { purpose: 'Desk', note }, { note: 'By Ada' });
  expect(proposalsOf(view)).toMatchObject([
    { field: { name: 'note' }, before: note ?? null, after: 'By Ada' },
  ]);

  const { form, answers } = decisionFormOf(view.task.form) as Pick<Page, 'form' | 'answers'>;
  const givingUp = answers.find(({ givesUp }) => givesUp) as Answer;
  const data = dataOf(form, givingUp, defaultOf(form), undefined, displacedOf(view));
  await send('requester', `request-tasks/${view.task.id}/complete`, { data });

  const run = await cluster.api<Schemas['Workflow']>('GET', `${API}/runs/${id}`);
  expect(run.status).toBe('completed');
  expect(run.output).toMatchObject({ purpose: 'Desk', note: note ?? null });
});

test('a past "Send back" shows the values that its person saw', async () => {
  const changed = { purpose: 'Table', note: 'By Ada' };
  const { decided } = await sentBack('purchase', { purpose: 'Desk' }, changed);

  const past = await send<Schemas['HumanTask']>('bob', `tasks/${decided}?decided=true`);
  const request = past?.request as Schemas['RequestDetails'];
  expect(asDecided(request, past?.decision?.decidedAt).fields).toMatchObject(changed);
});

test.each([1, 2])('the form of an item announces an entry, with %i at a time', async (atATime) => {
  const columns = [kit.field('item'), kit.field('note', 'text', { optional: true })];
  const review = kit.person(
    'review',
    { fields: ['note'] },
    kit.answer('Approve'),
    kit.answer('Send back', kit.keeping('entry')),
  );
  const loop = kit.each('line', 'lines', kit.person('entry', { fields: ['note'] }), review);
  const fields = [kit.field('note'), kit.field('lines', 'list', { columns })];
  const process = kit.processOf(fields, [{ ...loop, atATime } as typeof loop], 'Done');
  const request = { title: 'Lines', sees: [] };
  const definition = `lines-${atATime}`;
  const source = definitionOf({ ...process, request, detailed: true, marked: true }, definition);
  await cluster.api('POST', `${API}/definitions`, JSON.stringify(source));

  const input = { note: 'Of the request', lines: [{ item: 'desk', note: 'Of the item' }] };
  const { id } = (await send<Request>('requester', 'requests', { definition, input })) as Request;
  const open = async (person: Person) => (await send<Task>(person, `tasks/${id}`)) as Task;
  const data = { note: 'By Ada' };
  await send('ada', `tasks/${(await open('ada')).id}/complete`, { data });
  await send('bob', `tasks/${(await open('bob')).id}/complete`, {
    data: { ...data, answer: 'Send back' },
  });

  expect(proposalsOf({ task: await open('bob') })).toMatchObject([
    { field: { name: 'note' }, before: 'Of the item', after: 'By Ada' },
  ]);
});
