import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Locator, Page } from '@playwright/test';
import { parse } from 'yaml';
import type { Schemas } from '../src/api/client';
import { expect, expectAccessible, test } from './fixtures';
import { screenshot, openPlainTasks } from './support/analyst';
import { ROOT } from './support/cluster';
import {
  button,
  expectStatus,
  expectToast,
  pressOnce,
  repair,
  submit,
  task,
  why,
} from './support/pages';

const ORDER = readFileSync(join(ROOT, 'examples/order/order.yaml'), 'utf8');

const palette = (page: Page, name: string) =>
  button(page.getByRole('toolbar', { name: 'Palette' }), name);
const slot = (page: Page, where: string) => button(page, `Add a task ${where}`);
const field = (scope: Page | Locator, label: string) => scope.getByLabel(label, { exact: true });
const problems = (page: Page) => page.getByRole('region', { name: 'Problems' });
const section = (page: Page, title: string) =>
  page.locator('summary').getByText(title, { exact: true });

async function fill(page: Page, values: Record<string, string>): Promise<void> {
  for (const [label, value] of Object.entries(values)) {
    await field(page, label).fill(value);
    await page.keyboard.press('Control+Enter');
  }
}

const editAsText = (scope: Page | Locator, label: string) =>
  button(scope, `Edit ${label} as text`).click();

const undo = (page: Page) => page.locator('[role=group][aria-label=Undo]');

async function addUndo(page: Page, type: string): Promise<void> {
  await section(page, 'Undo').click();
  await field(page, 'Undo with').selectOption('A step of a worker');
  await field(undo(page), 'Step type').fill(type);
  await page.keyboard.press('Enter');
}

/** The target may be out of view, so it is scrolled to while the mouse button is down. */
async function drag(page: Page, source: Locator, target: Locator): Promise<void> {
  // Near an edge of the diagram, the browser scrolls during a drag. Findings move that edge.
  await expect(problems(page)).toHaveAttribute('aria-busy', 'false');
  await source.hover();
  await page.mouse.down();
  const box = await source.boundingBox();
  if (box) await page.mouse.move(box.x + box.width / 2 + 6, box.y + box.height / 2 + 6);
  await target.evaluate((it) => it.scrollIntoView({ block: 'center' }));
  await target.hover({ force: true });
  await target.hover({ force: true });
  await page.mouse.up();
}

async function menu(page: Page, item: string): Promise<void> {
  await button(page, 'File').click();
  await page.getByRole('menuitem', { name: item }).click();
}

async function importFile(page: Page, content: string | Buffer): Promise<void> {
  const chooser = page.waitForEvent('filechooser');
  await menu(page, 'Import');
  await (
    await chooser
  ).setFiles({ name: 'import.yaml', mimeType: 'text/yaml', buffer: Buffer.from(content) });
}

async function downloaded(page: Page): Promise<string> {
  const download = page.waitForEvent('download');
  await menu(page, 'Download');
  return readFileSync(await (await download).path(), 'utf8');
}

test('the order saga is built by dragging, tested, deployed, broken and repaired @first', async ({
  page,
}) => {
  await openPlainTasks(page, 'shop');
  await fill(page, { Name: 'designed' });

  await test.step('build', async () => {
    await palette(page, 'Advanced').click();
    await drag(page, palette(page, 'Try'), slot(page, 'in the workflow'));
    await fill(page, { Name: 'order' });
    await drag(page, palette(page, 'inventory.reserve'), slot(page, 'in order'));
    await editAsText(page, 'Arguments');
    await fill(page, { Arguments: 'orderId: ${ .orderId }\nitems: []' });
    await addUndo(page, 'inventory.release');
    await editAsText(undo(page), 'Arguments');
    await field(undo(page), 'Arguments').fill('reservationId: ${ $output.reservationId }');
    await page.keyboard.press('Control+Enter');

    await drag(page, palette(page, 'shipping.book'), slot(page, 'after order'));
    await editAsText(page, 'Arguments');
    await fill(page, { Arguments: '${ $workflow.input }' });
    await expect(problems(page)).toContainText('1 error');
    await expect(task(page, 'book')).toHaveAttribute('data-severity', 'error');
    await section(page, 'Advanced').click();
    await fill(page, {
      Arguments: 'orderId: ${ $workflow.input.orderId }\naddress: home',
      Timeout: 'PT1M',
    });
    await drag(page, task(page, 'book'), slot(page, 'after reserve'));
    await expect(task(page, 'order/try/1/book')).toBeVisible();

    await drag(page, palette(page, 'payment.charge'), slot(page, 'after reserve'));
    await editAsText(page, 'Arguments');
    await fill(page, {
      Arguments: [
        'orderId: ${ $workflow.input.orderId }',
        'card: ${ .card // $workflow.input.card }',
        'amount: ${ $workflow.input.total }',
      ].join('\n'),
    });
    await addUndo(page, 'payment.refund');
    await button(page, 'Add retries').click();
    await fill(page, { 'Maximum retries': '1', 'First delay': 'PT0.01S' });
    await task(page, 'chargeWithRetries').click();
    await field(page, 'Open an incident instead of failing').check();

    await drag(page, palette(page, 'Switch'), slot(page, 'after chargeWithRetries'));
    await drag(page, palette(page, 'Listen'), slot(page, 'after choice'));
    await fill(page, { Name: 'review', 'Event type': 'order.approved' });
    await section(page, 'Advanced').click();
    await field(page, 'Accept').selectOption('Events since the run started');
    await expect(field(page, 'Accept')).toHaveValue('run');
    await section(page, 'Flow').click();
    await field(page, 'Next').selectOption('Go to book');
    await task(page, 'choice').click();
    await field(page, 'Then').selectOption('Go to book');
    await button(page, 'Add a case').click();
    const large = page.getByRole('group', { name: 'Case case' });
    await field(large, 'Then').selectOption('Go to review');
    await editAsText(large, 'When');
    await field(large, 'When').fill('$workflow.input.total > 1000');
    await page.keyboard.press('Control+Enter');
    await drag(page, palette(page, 'Compensate'), slot(page, 'in the catch of order'));
    await expect(problems(page).getByRole('status')).toHaveText('No problems');
  });

  await test.step('test', async () => {
    const result = page.getByRole('region', { name: 'Test result' });
    await button(page, 'Run test').click();
    await field(page, 'Input').fill('{"orderId": "o-1", "card": "c-1", "total": 40}');
    await field(page, 'Output of reserve').fill('reservationId: r-1');
    await expect(result).toContainText('reserve → charge → choice → book');
    await field(page, 'Outcome of book').selectOption('Fails');
    await expect(result).toContainText('payment.refund → inventory.release');
    await expect(task(page, 'book')).toHaveAttribute('data-state', 'failed');
    await expect(task(page, 'reserve')).toHaveAttribute('data-state', 'compensated');
    await expect(task(page, 'review')).not.toHaveAttribute('data-state');
    await expectAccessible(page);

    const download = page.waitForEvent('download');
    await button(page, 'Download as a scenario file').click();
    const scenarios = readFileSync(await (await download).path(), 'utf8');
    await field(page, 'Test with').selectOption('A scenario file');
    await field(page, 'Scenario file').fill(scenarios);
    await expect(button(page, 'Passed recorded')).toBeVisible();

    await task(page, 'reserve').click();
    await editAsText(undo(page), 'Arguments');
    await field(undo(page), 'Arguments').fill(
      'ids: ${ [$output.reservationId, .orderId] | join("+") }',
    );
    await expect(page.getByRole('group', { name: 'Preview' })).toContainText('"ids": "r-1+o-1"');
    await page.keyboard.press('Escape');
  });

  await test.step('deploy and start', async () => {
    await button(page, 'Deploy').click();
    await button(page, 'Deploy 1.0.0').click();
    await button(page, 'Start a workflow').click();
    await field(page.getByRole('dialog'), 'Input').fill(
      '{"orderId": "d-1", "card": "declined-1", "total": 40}',
    );
    await submit(page, 'Start');
  });

  await test.step('repair', async () => {
    await expect(why(page)).toContainText('Incident at');
    await repair(page, 'Edit data');
    await page.getByRole('dialog').getByLabel('Input of the task').fill('{"card": "good-1"}');
    await submit(page, 'Save');
    await button(why(page), 'Retry').click();
    await submit(page, 'Retry');
    await expectStatus(page, 'Completed');
    await expect(task(page, 'book')).toHaveAttribute('data-state', 'visited');
  });
});

test('tasks are added, moved, connected and deleted by keyboard', async ({ page }) => {
  const press = async (...keys: string[]) => {
    for (const key of keys) await page.keyboard.press(key);
  };
  const tabTo = async (target: Locator, key = 'Tab') => {
    for (
      let left = 30;
      left > 0 && !(await target.evaluate((it) => it === document.activeElement));
      left--
    )
      await press(key);
    await expect(target).toBeFocused();
  };
  const add = async (search: string) => {
    await press('Enter');
    await page.keyboard.type(search);
    await press('Enter');
  };
  await openPlainTasks(page, 'keys');
  await button(page, 'Deploy').focus();
  await press('Tab');
  await tabTo(palette(page, 'Call'), 'ArrowDown');
  await press('ArrowDown', 'ArrowUp', 'Enter', 'Tab', 'Tab');
  await expect(task(page, 'step')).toBeFocused();
  await press('ArrowDown');
  await add('fork');
  await expect(task(page, 'parallel')).toBeFocused();
  await press('ArrowDown');
  await add('wait');
  await press('End');
  await add('for each');
  await press('Alt+ArrowUp');
  await expect(task(page, '1/loop')).toBeFocused();

  await press('Home', 'ArrowDown');
  await tabTo(field(page, 'Name'));
  await page.keyboard.type('<img src=x onerror=alert(1)>');
  await tabTo(section(page, 'Flow'));
  await press('Enter');
  await tabTo(field(page, 'Move to the end of'));
  await page.keyboard.type('loop');
  await press('Tab', 'Enter');
  await expect(page.locator('[data-task]:focus')).toContainText('<img src=x onerror=alert(1)>');
  await expect(page.getByRole('main').locator('img')).toHaveCount(0);

  await press('ArrowUp', 'ArrowUp');
  await tabTo(section(page, 'Flow'));
  await press('Enter');
  await tabTo(field(page, 'Next'));
  await page.keyboard.type('End');
  await tabTo(task(page, 'loop'), 'Shift+Tab');
  await press('Delete');
  await expect(task(page, 'loop')).toBeHidden();
  await press('Control+z');
  await expect(task(page, 'loop')).toBeVisible();

  expect((parse(await downloaded(page)) as { do: unknown }).do).toEqual([
    {
      loop: {
        for: { each: 'item', in: '.items' },
        do: [{ '<img src=x onerror=alert(1)>': { call: 'step.type' } }],
        then: 'end',
      },
    },
    { parallel: { fork: { branches: [{ pause: { wait: 'PT1M' } }] } } },
  ]);
});

test('a draft keeps its bytes through edits, two tabs, a reload and a failed deployment', async ({
  page,
  context,
  cluster,
}) => {
  const original = `\ufeff${ORDER}`
    .replace('namespace: shop', 'namespace: drafts')
    .replaceAll('\n', '\r\n');
  const definitions = '/v1/namespaces/drafts/definitions';
  await cluster.api('POST', definitions, original);
  await openPlainTasks(page, 'drafts');
  await expectToast(page, /import\.yaml is not UTF-8 text/, () =>
    importFile(page, Buffer.from(ORDER, 'utf16le')),
  );
  await importFile(page, original);
  await task(page, 'review').click();
  await field(page, 'Name').fill('approval');
  await page.reload();
  await task(page, 'approval').click();
  const edited = original
    .replace('then: review', 'then: approval')
    .replace('- review:', '- approval:');

  const other = await context.newPage();
  await other.goto(page.url());
  await task(other, 'approval').click();
  await fill(other, { Timeout: 'P9D' });
  await expect(field(page, 'Timeout')).toHaveValue('9 days');
  await other.close();
  await button(page, 'Undo').click();

  // Typing shares the history with the forms, and the diagram outlasts a syntax error.
  await page.getByRole('textbox', { name: 'YAML' }).focus();
  await page.keyboard.type('[');
  await expect(page.getByText('The diagram shows the last valid text')).toBeVisible();
  await expect(problems(page)).toContainText('1 error');
  await expect(page.locator('.cm-lintRange-error, .cm-lintPoint-error').first()).toBeAttached();
  await expect(task(page, 'approval')).toBeVisible();
  await expect(button(page, 'Deploy')).toBeDisabled();
  await expectAccessible(page);
  await button(page, 'Undo').click();
  await page.reload();
  expect(await downloaded(page)).toBe(edited);

  const dialog = page.getByRole('dialog');
  await button(page, 'Deploy').click();
  await expect(dialog.getByRole('list', { name: 'Changed tasks' })).toContainText('Addedapproval');
  await expect(field(dialog, 'Version')).toHaveValue('1.1.0');
  await expectAccessible(page);

  // A colleague takes the version just before the request arrives.
  await page.route(
    `**${definitions}`,
    async (route) => {
      await cluster.api('POST', definitions, original.replace("'1.0.0'", "'1.1.0'"));
      await route.continue();
    },
    { times: 1 },
  );
  await button(dialog, 'Deploy 1.1.0').click();
  await expect(dialog.getByRole('alert')).toContainText('Your draft is unchanged');
  await page.reload();
  expect(await downloaded(page)).toBe(edited);

  await button(page, 'Deploy').click();
  await button(dialog, 'Deploy 1.2.0').click();
  await expect(dialog).toContainText('Deployed order 1.2.0');
  await page.keyboard.press('Escape');
  const final = edited.replace("'1.0.0'", "'1.2.0'");
  expect(await downloaded(page)).toBe(final);
  const { source } = await cluster.api<Schemas['Definition']>('GET', `${definitions}/order`);
  expect(source?.replace('\ufeff', '')).toBe(final.slice(1));
});

test('a template of the cookbook is previewed and opened in the namespace', async ({ page }) => {
  const file = readFileSync(join(ROOT, 'examples/patterns/fan-out.yaml'), 'utf8');
  await openPlainTasks(page, 'shop');
  await button(page, 'Start from a template').click();
  await expect(button(page, /^Complaint/)).toHaveAttribute('aria-pressed', 'true');
  await screenshot(page, 'gallery');
  await button(page, /^Fan out (?!to)/).click();
  await expect(page.getByRole('group', { name: 'Diagram of the template' })).toContainText(
    'for each',
  );
  await expectAccessible(page);
  await pressOnce(button(page, 'Use this template'), {
    source: 'designer/CookbookDialog.tsx',
    changes: 0,
  });
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('fan-out');
  expect(await downloaded(page)).toBe(file.replace('namespace: patterns', "namespace: 'shop'"));
});

test('forms set gather, record, attributes and a human task', async ({ page }) => {
  await openPlainTasks(page, 'shop');
  await importFile(
    page,
    `document: { dsl: '1.0.3', namespace: shop, name: forms, version: '1.0.0' }
do:
  - collect: { listen: { to: { one: { with: { type: edit }, correlate: {} } } } }
  - mark: { call: pawl.attributes, with: { stage: new } }
  - approve: { call: pawl.human, with: { title: Approve, users: [ clerk ] } }
  - notify: { call: mail.office, with: { to: a@example.com } }
`,
  );
  await task(page, 'collect').click();
  await section(page, 'Advanced').click();
  await fill(page, {
    'Gather until quiet for': 'PT5S',
    'Gather up to': '10',
    'Field of the event': 'id',
  });
  await expect(task(page, 'collect')).toContainText('gather edit');
  await task(page, 'mark').click();
  await fill(page, { 'Value of stage': 'paid' });
  await task(page, 'approve').click();
  await fill(page, { 'Groups 1': 'finance' });
  await expect(task(page, 'approve')).toContainText('ask clerk, finance');
  await task(page, 'notify').click();
  await expect(task(page, 'notify')).toContainText('mail to a@example.com');
  await section(page, 'Advanced').click();
  await page.getByLabel('Record what it is called with').check();
  expect(parse(await downloaded(page))).toMatchObject({
    do: [
      {
        collect: {
          listen: { to: { one: { correlate: { key: { from: '.data.id' } } } } },
          metadata: { pawl: { gather: { quiet: 'PT5S', count: 10 } } },
        },
      },
      { mark: { with: { stage: 'paid' } } },
      { approve: { with: { users: ['clerk'], groups: ['finance'] } } },
      { notify: { metadata: { pawl: { record: ['arguments'] } } } },
    ],
  });
});

test('a picked field is escaped for a shell and for HTML, also beside an error', async ({
  page,
}) => {
  const before = `document: { dsl: '1.0.3', namespace: shop, name: escape, version: '1.0.0' }
do:
  - greet: { run: { shell: { command: 'echo @' } } } # stays
  - notify: { call: mail.office, with: { to: a@example.com, subject: Hi, html: '<p>@' } }
  - store: { call: api.company, with: { method: put, path: /a, body: <a>@ } }
  - broken: { if: amount > 500, wait: PT1S }
`;
  await openPlainTasks(page, 'shop');
  await importFile(page, before);
  await expect(problems(page)).toContainText('1 error');
  for (const [name, label] of Object.entries({ greet: 'Command', notify: 'HTML', store: 'Body' })) {
    await task(page, name).click();
    await button(page, `Pick a field for ${label}`).click();
    await expect(page.getByRole('dialog')).toContainText('the definition has an error');
    await button(page, /^Started by/).click();
  }
  await task(page, 'broken').click();
  await expect(field(page, 'Run only if')).toHaveValue('amount > 500');
  expect(await downloaded(page)).toBe(
    before
      .replace("@'", "@${ $workflow.startedBy | @sh }'")
      .replace("@'", "@${ $workflow.startedBy | @html }'")
      .replace('<a>@', "'<a>@${ $workflow.startedBy | @html }'"),
  );
});

test('fields are picked for search attributes, the output and the results of a loop', async ({
  page,
  cluster,
}) => {
  await openPlainTasks(page, 'edges');
  await importFile(
    page,
    `document: { dsl: '1.0.3', namespace: edges, name: edges, version: '1.0.0' }
input:
  schema: { document: { type: object, required: [city], properties: { city: { type: string } } } }
do:
  - each:
      for: { in: '[1, 2]' }
      do: [ { double: { set: { twice: '\${ $item * 2 }' }, then: exit } } ]
  - sum: { set: { total: '\${ add }' }, then: end }
`,
  );
  const dialog = page.getByRole('dialog');
  await task(page, 'sum').waitFor();
  await section(page, 'Output and search').click();
  await button(page, 'Add a field').click();
  await expect(dialog.getByRole('heading', { level: 3 })).toHaveText(['Start form', 'This run']);
  await button(dialog, /^City/).click();
  await button(page, 'Add a field').click();
  await button(dialog, /^Workflow ID/).click();
  await button(page, 'Pick a field for Transform the output').click();
  await button(dialog.getByRole('group', { name: 'Result of sum' }), /^Total/).click();
  await task(page, 'each').click();
  await button(page, 'Pick a field for Collect').click();
  await expect(dialog.getByRole('group', { name: 'Error' })).toContainText('Status');
  await button(dialog, /^Twice Number 2/).click();
  await expect(field(page, 'Collect')).toHaveValue('.twice');

  const path = '/v1/namespaces/edges';
  await cluster.api('POST', `${path}/definitions`, await downloaded(page));
  const start = { definition: 'edges', workflowId: 'edge', input: { city: 'Oslo' } };
  await cluster.api('POST', `${path}/workflows`, start);
  await expect
    .poll(() => cluster.api('GET', `${path}/workflows/edge`))
    .toMatchObject({ output: 6, attributes: { city: 'Oslo', workflowId: 'edge' } });
});

test('a text is not ordered, and a date serves in a condition and as a deadline', async ({
  page,
  cluster,
}) => {
  await openPlainTasks(page, 'edges');
  await fill(page, { 'New field': 'Due' });
  await field(page, 'Type').selectOption('Date');
  await fill(page, { 'New field': 'Amount' });
  await palette(page, 'Switch').click();
  await button(page, 'Add a case').click();
  const when = page.getByRole('group', { name: 'Case case' });
  await button(when, 'Add a condition').click();
  await button(page.getByRole('dialog'), /^Amount/).click();
  await expect(button(when, 'Amount Start form')).toBeEnabled();
  await expect(field(when, 'Comparison')).not.toContainText('greater');
  await fill(page, { Value: '500' });
  await expect(when).toContainText('make the field a number');
  await button(when, 'Amount Start form').click();
  await button(page.getByRole('dialog'), /^Due/).click();
  await field(when, 'Comparison').selectOption('is before');
  await fill(page, { Value: '31.12.2030' });
  await expect(when).toContainText('Enter a date');
  await fill(page, { Value: '2030-12-31' });
  await palette(page, 'Form').click();
  await button(page, 'Pick a field for Deadline').click();
  await button(page.getByRole('dialog'), /^Due/).click();

  await fill(page, { 'Time of day': '01:00', 'Time zone': 'Europe/Berlin' });

  const source = await downloaded(page);
  expect(source).toContain('.due | values | fromdate) < ("2030-12-31" |');
  for (const [due, durationMs] of Object.entries({ '2030-01-02': 3_600_000, '2029-01-01': 1000 })) {
    const scenario = {
      now: '2030-01-01T23:00:00Z',
      input: { due, amount: '' },
      steps: { form: { after: 'never' } },
    };
    expect(await cluster.api('POST', '/v1/authoring/test', { source, scenario })).toMatchObject({
      results: [{ status: 'failed', durationMs }],
    });
  }
});

test('the first page stays under 220 kB, and one font of 50 kB', async ({ page }) => {
  await page.goto('/n/unused');
  await expect(page.getByText('No workflows yet')).toBeVisible();
  const files = await page.evaluate(async () => {
    await document.fonts.ready;
    return (performance.getEntries() as PerformanceResourceTiming[])
      .filter(({ name, transferSize }) => transferSize && !name.includes('/v1/'))
      .map(({ name, transferSize }) => ({ isFont: name.endsWith('.woff2'), size: transferSize }));
  });
  const fonts = files.filter(({ isFont }) => isFont);
  expect(fonts).toHaveLength(1);
  expect(fonts[0]?.size).toBeLessThan(50_000);

  const bytes = files.reduce((sum, { isFont, size }) => sum + (isFont ? 0 : size), 0);
  expect(bytes).toBeGreaterThan(50_000);
  expect(bytes).toBeLessThan(220_000);
});
