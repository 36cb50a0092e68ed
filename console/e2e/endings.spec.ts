/**
 * An analyst builds a travel request and a job offer by clicking. A request then takes each row of
 * the table of endings, and the tests judge by the books of the service and the mail server.
 */

import type { Page } from '@playwright/test';
import type { Schemas } from '../src/api/client';
import { expect, expectAccessible } from './fixtures';
import { addField, field, group, problems, screenshot, type } from './support/analyst';
import { addInside, addNamed, card, choose, insert } from './support/blocks';
import type { Cluster } from './support/cluster';
import { begin, deploy, step, testIn } from './support/company';
import type { Office } from './support/office';
import { button } from './support/pages';

const API = '/v1/namespaces/staff';
const LETTER = Buffer.from('%PDF-1.7 An offer');

const test = testIn('staff', { '/letters': LETTER });

test.use({ viewport: { width: 1440, height: 900 } });
test.describe.configure({ timeout: 900_000 });

const select = (page: Page, title: string) => card(page, title).locator('strong').click();
const row = (page: Page, name: string) => page.getByRole('row', { name, exact: true });
const letChange = (page: Page, label: string) =>
  field(group(page, 'The person fills in or changes'), label).check();
const addLater = async (page: Page, label: string, kind: string) =>
  choose(await addField(page, label, kind), 'Value', 'Filled in by a later block');

async function post(page: Page, path: string, sent: string): Promise<void> {
  await type(page, 'Service', 'company');
  await type(page, 'Path', path);
  await choose(page, 'Send a field', sent);
}

async function addUndo(page: Page, path: string): Promise<void> {
  await choose(page, 'Undo with', 'A service');
  await type(group(page, 'Undo'), 'Path', `${path}/`);
  await insert(group(page, 'Undo'), 'Path', 'Reference');
}

const decoded = (mail: string) => mail.replace(/=(\n|$)/g, '').replaceAll('=3D', '=');

/** Returns the entries that no undo has removed, and clears the books. */
function closeBooks({ requests, bodies }: Office): string[] {
  let entries: string[] = [];
  for (const request of requests.splice(0)) {
    const [method, kind = ''] = request.split(/ ?\//);
    if (method === 'DELETE') entries = entries.filter((entry) => !entry.startsWith(kind));
    else entries.push(`${kind} ${Object.values(bodies.shift() as object).join()}`);
  }
  return entries.sort();
}

interface Story {
  /** The answers to the tasks, in order. */
  answers: (string | object)[];
  /** The task whose deadline then passes. */
  late?: string;
  input?: object;
  books: string[];
  outcome: string;
}

/** Runs each story in a copy of the deployed definition, in which one deadline may be short. */
async function play(
  cluster: Cluster,
  office: Office,
  requester: Page,
  name: string,
  usual: object,
  stories: Story[],
): Promise<void> {
  const { definition } = await cluster.api<Schemas['Definition']>(
    'GET',
    `${API}/definitions/${name}`,
  );
  for (const [at, { answers, late, input, books, outcome }] of stories.entries()) {
    const copy = JSON.stringify(definition, (key, value: object | null) => {
      if (key === 'version') return `2.0.${at}`;
      return key === late && value && 'call' in value
        ? { ...value, timeout: { after: 'PT1S' } }
        : value;
    });
    await cluster.api('POST', `${API}/definitions`, copy);
    const id = await submit(cluster, requester, name, { ...usual, ...input });

    for (const given of answers) {
      const openTask = async () => {
        const { tasks } = await cluster.api<{ tasks: { id: string }[] }>('GET', `${API}/tasks`);
        return tasks.find((task) => task.id.startsWith(id))?.id;
      };
      await expect.poll(openTask).toBeDefined();
      const data = typeof given === 'string' ? { answer: given, reason: 'Because' } : given;
      await cluster.api('POST', `${API}/tasks/${await openTask()}/complete`, { data });
    }

    await expect
      .poll(() => cluster.api('GET', `${API}/runs/${id}/result`))
      .toMatchObject({ status: 'completed', output: { outcome } });
    expect(closeBooks(office), `story ${at}`).toEqual(books);
  }
}

async function submit({ url }: Cluster, requester: Page, definition: string, input: object) {
  const options = { data: { definition, input }, headers: { Origin: url } };
  const response = await requester.request.post(`${API}/requests`, options);
  await expect(response).toBeOK();
  return ((await response.json()) as { id: string }).id;
}

const LATE = 'No answer in time';

test('a travel request has right books at every ending', async ({
  page,
  cluster,
  office,
  colleague,
}) => {
  await step(page, 'travel-blocks', async () => {
    await begin(page, 'staff', 'Travel', 'An employee, with a form');
    await addField(page, 'Destination', 'Text');
    await addField(page, 'Last day', 'Date');
    await addField(page, 'Needs advance', 'Yes or no');
    const advance = await addField(page, 'Advance', 'Money');
    await advance.getByText('Limits and help').click();
    await choose(advance, 'Ask for it', 'Only if Needs advance is Yes');
    await field(advance, 'Count it as 0 while it is empty').check();
    await addLater(page, 'Quote', 'Money');
    await addLater(page, 'Spent', 'Money');
    const balance = await addField(page, 'Balance', 'Money');
    await choose(balance, 'Value', 'A formula');
    await type(balance, 'Formula', 'Spent - Advance');

    await addNamed(page, 'Approval', 'Manager');
    await type(page, 'Groups', 'leads');
    await field(page, 'Notify them by mail, with a link to the task').check();
    await type(page, 'Mail server', 'office');
    await button(page, 'Add “Send back”').click();

    await addNamed(page, 'Parallel', 'Prepare');
    await addInside(page, 'Prepare, branch 1', 'Form', 'Quotation');
    await type(page, 'Groups', 'leads');
    await letChange(page, 'Quote');
    await addNamed(page, 'Approval', 'Check');
    await type(page, 'Groups', 'leads');
    await addNamed(page, 'Service', 'Book');
    await post(page, '/bookings', 'Quote');
    await addUndo(page, '/bookings');
    await addInside(page, 'Prepare, branch 2', 'Choice', 'Cash');
    await choose(page, 'Add a condition on', 'Needs advance');
    await choose(page, 'Value', 'Yes');
    await addInside(page, 'Cash, Needs advance is Yes', 'Service', 'Pay');
    await post(page, '/advances', 'Advance');

    await addInside(page, 'the process', 'Wait', 'Trip');
    await choose(page, 'Counted', 'After Last day, 09:00');
    await addNamed(page, 'Form', 'Expenses');
    await field(page, 'It is for the requester').check();
    await letChange(page, 'Spent');
    await addNamed(page, 'Approval', 'Review');
    await type(page, 'Groups', 'leads');
    await addNamed(page, 'Service', 'Settle');
    await post(page, '/balances', 'Balance');
    await select(page, 'Manager');
    await expect(problems(page)).toContainText('Its effect stays after "Quotation: Deadline"');
    await expect(problems(page)).toContainText('It is undone after "Review: Reject"');
  });

  const traveller = await colleague('traveller@example.com', 'request');
  const chief = await colleague('chief@example.com', 'work', 'leads');
  await step(page, 'travel-endings', async () => {
    await button(page, 'Deploy').click();
    await expect(row(page, 'Review: Reject').getByRole('cell')).toContainText([
      /Rejected/,
      /Stop/,
      'Book',
      'Pay',
    ]);
    await expectAccessible(page);
  });

  // Before the trip, everything is undone. After it, the advance is reclaimed instead.
  for (const name of ['Quotation', 'Check'])
    await choose(page, `After ${name}: Deadline`, 'Stop and undo');
  await choose(page, 'After Review: Reject', 'Finish and keep');
  await field(row(page, 'Review: Deadline'), 'Book').check();
  await button(row(page, 'Check: Reject'), 'Add an undo to Pay').click();
  await addUndo(page, '/advances');
  for (const [block, branch] of [
    ['Expenses', 'Deadline'],
    ['Review', 'Answer Reject'],
  ] as const) {
    await select(page, block);
    await button(page, `Add a block to ${branch}`).click();
    await button(page.getByRole('dialog'), /^Service /).click();
    await type(page, 'Name', 'Reclaim');
    await post(page, '/claims', 'Advance');
  }
  await deploy(page);

  const input = { destination: 'Turin', lastDay: '2020-03-05', needsAdvance: true, advance: 500 };
  const id = await submit(cluster, traveller, 'travel', input);
  await expect.poll(() => office.mails).toEqual([expect.stringContaining('To: chief@example.com')]);
  const link = /http:\S+/.exec(decoded(office.mails.join()))?.[0] ?? 'about:blank';

  await step(traveller, 'travel-holders', async () => {
    await traveller.goto(link);
    await expect(traveller.getByRole('heading', { level: 1 })).toHaveText(
      'Travel: Turin, 2020-03-05',
    );
    await expect(traveller.getByText(/^With the group leads since/)).toBeVisible();
  });
  await page.goto(`/n/staff/workflow?run=${id}`);
  await expect(card(page, 'Manager')).toHaveAttribute('data-state', 'current');
  await expect(page.getByText('Manager: Notice').first()).toBeVisible();
  await expect(page.getByText(/^Waiting for a/)).toHaveText(['Waiting for a decision at Manager']);
  await screenshot(page, 'travel-run');

  await step(chief, 'travel-link', async () => {
    await chief.goto(link.replace('view=task', 'view=requests'));
    await chief.getByLabel('Reason').fill('No budget');
    await button(chief, 'Reject').click();
    await expect(button(chief, 'Reject')).toBeHidden();
    await chief.goto(link);
    await expect(chief.getByText('No task of this request waits for you')).toBeVisible();
  });

  const quoted = ['Approve', { quote: 1100 }];
  const spent = [...quoted, 'Approve', { spent: 720.5 }];
  const trip = ['advances 500', 'bookings 1100'];
  const corrected = { ...input, answer: 'Submit again', advance: 900 };
  await play(cluster, office, traveller, 'travel', input, [
    { answers: [], late: 'manager', outcome: LATE, books: [] },
    { answers: ['Send back', 'Give up'], outcome: 'Withdrawn', books: [] },
    {
      answers: ['Send back'],
      late: 'manager_correction2',
      outcome: 'Not corrected in time',
      books: [],
    },
    { answers: ['Approve'], late: 'quotation', outcome: LATE, books: [] },
    { answers: [...quoted, 'Reject'], outcome: 'Rejected', books: [] },
    { answers: quoted, late: 'check', outcome: LATE, books: [] },
    {
      answers: [...quoted, 'Approve'],
      late: 'expenses',
      outcome: LATE,
      books: [...trip, 'claims 500'],
    },
    { answers: [...spent, 'Reject'], outcome: 'Rejected', books: [...trip, 'claims 500'] },
    { answers: spent, late: 'review', outcome: LATE, books: trip },
    {
      answers: ['Send back', corrected, ...spent, 'Approve'],
      outcome: 'Done',
      books: ['advances 900', 'balances -179.5', 'bookings 1100'],
    },
    {
      input: { needsAdvance: false, advance: undefined },
      answers: [...spent, 'Approve'],
      outcome: 'Done',
      books: ['balances 720.5', 'bookings 1100'],
    },
  ]);
});

test('a job offer keeps its limit, and mails the letter of a service', async ({
  page,
  cluster,
  office,
  colleague,
}) => {
  await step(page, 'offer-blocks', async () => {
    await begin(page, 'staff', 'Offer', 'An employee, with a form');
    await addField(page, 'Candidate', 'Email address');
    await addField(page, 'Salary', 'Money');
    await addField(page, 'Manager', 'Person');
    await addLater(page, 'Letter', 'File');

    await addNamed(page, 'Choice', 'Band');
    await choose(page, 'Add a condition on', 'Salary');
    await type(page, 'Value', '100000');
    await choose(group(page, 'Case 1'), 'Then', 'Stop: undo and end the request');
    await type(page, 'Outcome', 'Too high');
    await addNamed(page, 'Approval', 'Check');
    await insert(page, 'Users', 'Manager');
    await button(page, 'Add “Send back”').click();

    await addNamed(page, 'Service', 'Render');
    await post(page, '/letters', 'Salary');
    await choose(page, 'Fill a field', 'Letter');
    await page.getByLabel(/^Harmless/).check();
    await addNamed(page, 'Mail', 'Send');
    await type(page, 'Mail server', 'office');
    await insert(page, 'To', 'Candidate');
    await type(page, 'Subject', 'Our offer');
    await field(group(page, 'Attachments'), 'Letter').check();

    await addNamed(page, 'Approval', 'Reply');
    await field(page, 'It is for the requester').check();
    await type(group(page, 'Answer Reject'), 'Outcome', 'Declined');
    await addNamed(page, 'Service', 'Hire');
    await post(page, '/employees', 'Salary');
    await addNamed(page, 'Mail', 'Tell');
    await type(page, 'Mail server', 'office');
    await insert(page, 'To', 'Manager');
    await type(page, 'To groups', 'payroll');
    await type(page, 'Subject', 'Hired');
    await expect(problems(page)).toHaveText('No problems');
  });

  const recruiter = await colleague('recruiter', 'request');
  await colleague('grace@example.com', 'work');
  await colleague('wages@example.com', 'work', 'payroll');
  await deploy(page);

  const input = { candidate: 'new@example.org', salary: 85_000, manager: 'grace' };
  const corrected = (salary: number) => ['Send back', { ...input, answer: 'Submit again', salary }];
  await play(cluster, office, recruiter, 'offer', input, [
    { answers: corrected(250_000), outcome: 'Too high', books: [] },
    { answers: ['Reject'], outcome: 'Rejected', books: [] },
    { answers: ['Send back', 'Give up'], outcome: 'Withdrawn', books: [] },
    {
      answers: ['Send back'],
      late: 'check_correction2',
      outcome: 'Not corrected in time',
      books: [],
    },
    { answers: [], late: 'check', outcome: LATE, books: [] },
    { answers: ['Approve', 'Reject'], outcome: 'Declined', books: ['letters 85000'] },
    { answers: ['Approve'], late: 'reply', outcome: LATE, books: ['letters 85000'] },
    {
      answers: [...corrected(90_000), 'Approve', 'Approve'],
      outcome: 'Done',
      books: ['employees 90000', 'letters 90000'],
    },
  ]);

  const offers = office.mails.filter((mail) => mail.includes('To: new@example.org'));
  expect(offers).toEqual(Array(3).fill(expect.stringContaining(LETTER.toString('base64'))));
  expect(office.mails.at(-1)).toMatch(/To: grace@example.com,\s+wages@example.com/);
});
