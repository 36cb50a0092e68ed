/** A definition of plain tasks is built by clicking. PAWL_SCREENSHOTS=1 saves a picture of each step. */

import type { Schemas } from '../src/api/client';
import { test as base, expect, expectAccessible, logIn } from './fixtures';
import {
  add,
  addField,
  field,
  group,
  offer,
  pick,
  picker,
  problems,
  result,
  screenshot,
  type,
  openPlainTasks,
} from './support/analyst';
import { startOffice, type Office } from './support/office';
import { button, expectStatus, submit, task } from './support/pages';

const test = base.extend<{ office: Office }>({
  office: async ({ cluster }, use) => {
    const office = await startOffice(cluster, 'expenses', {});
    await use(office);
    await office.stop();
  },
});

test('an analyst builds, tests and deploys an expense process, and a colleague approves', async ({
  page,
  browser,
  cluster,
  office,
}) => {
  const step = (name: string, body: () => Promise<void>) =>
    test.step(name, async () => {
      await body();
      await expect(page.locator('[aria-invalid=true]')).toHaveCount(0);
      await screenshot(page, `expense-${name}`);
    });
  await step('empty', async () => {
    await openPlainTasks(page, 'expenses');
    await expect(problems(page)).toHaveText('No problems');
    await expect(button(page, 'Deploy')).toBeDisabled();
    await expect(button(page, 'Mail')).toHaveAttribute('title', /mail\.office/);
    await expect(button(page, 'api.company')).toBeVisible();
  });

  await step('start-form', async () => {
    await button(page, 'Hide the YAML').click();
    await type(page, 'Name', 'Expense approval');
    await expect(page.getByRole('heading', { level: 1 })).toHaveText('expense-approval');
    await type(page, 'New field', 'Employee number');
    await addField(page, 'Amount', 'Number');
    await addField(page, 'Category', 'Choice');
    await type(page, 'Options 1', 'Travel');
    await type(page, 'Options 2', 'Equipment');
  });

  await step('lookup', async () => {
    await add(page, 'Service');
    await expect(field(page, 'Service')).toHaveValue('api.company');
    await type(page, 'Name', 'lookup');
    await type(page, 'Path', '/staff/');
    await pick(picker(page, 'Path'), 'Start form', 'Employee number');
    await pick(button(group(page, 'Query'), 'Add a field'), 'Start form', 'Category');
    await type(page, 'New field', 'email');
  });

  await step('approval', async () => {
    await add(page, 'Form');
    await type(page, 'Name', 'approval');
    await type(page, 'Title', 'Expense of ', 'End');
    await pick(picker(page, 'Title'), 'Start form', 'Amount');
    await type(page, 'Groups 1', 'accounting');
    await type(page, 'Deadline', '3 days');
    await button(group(page, 'Data to show'), 'Add a field').click();
    await expect(offer(page, 'Start form', 'Category')).toContainText('Travel');
    await expect(group(page, 'Current data')).toBeHidden();
    await screenshot(page, 'expense-picker');
    await offer(page, 'Result of lookup', 'Email').click();
    await field(await addField(page, 'Comment', 'Long text'), 'Required').uncheck();
    await addField(page, 'Approved', 'Yes or no');
    await expectAccessible(page);
  });

  await step('rejection', async () => {
    await add(page, 'Outcome');
    await type(page, 'Value of outcome', 'Rejected');
    await pick(button(page, 'Add a condition'), 'Result of approval', 'Approved');
    await field(page, 'Comparison').selectOption('is not');
  });

  await step('mail', async () => {
    await add(page, 'Mail');
    await pick(picker(page, 'To 1'), 'Result of lookup', 'Email');
    await type(page, 'Subject', 'We will refund ', 'End');
    await pick(picker(page, 'Subject'), 'Start form', 'Amount');
    await type(page, 'Text', 'Your expense is approved.', 'Tab');
  });

  await step('condition', async () => {
    await task(page, 'lookup').click();
    await add(page, 'Switch');
    await field(page, 'Then').selectOption('Go to mail');
    await button(page, 'Add a case').click();
    await type(group(page, 'Case case'), 'Case', 'large');
    await pick(button(group(page, 'Case large'), 'Add a condition'), 'Start form', 'Amount');
    await expect(field(page, 'Comparison')).toHaveValue('is greater than');
    await type(page, 'Value', '1,000');
    await expect(group(page, 'Case large')).toContainText('two ways');
    await type(page, 'Value', '500');
    await button(page, /^Fit/).click();
    await expect(problems(page)).toHaveText('No problems');
  });

  await step('test', async () => {
    const path = result(page).getByRole('definition');
    await button(page, 'Run test').click();
    await expect(path).toHaveText('lookup → choice → mail');
    await type(page, 'Amount', '9000');
    await expect(path).toHaveText('lookup → choice → approval → mail');
    await field(page, 'Outcome of approval').selectOption('Reject');
    await expect(path).toHaveText('lookup → choice → approval → outcome');
    await field(page, 'Outcome of approval').selectOption('Approve');
    await page.getByText('Result of lookup').click();
    await type(page, 'Email', 'test@example.com');
    await expect(path).toHaveText('lookup → choice → approval → mail');
    await expect(result(page)).toContainText(/"accounting".*"email": "test@example.com"/s);
  });

  await step('start', async () => {
    await button(page, 'Deploy').click();
    await button(page, 'Deploy 1.0.0').click();
    await button(page, 'Start a workflow').click();
    const dialog = page.getByRole('dialog');
    await type(dialog, 'Employee number', 'EU/17', 'Tab');
    await type(dialog, 'Amount', '9000', 'Tab');
    await field(dialog, 'Category').selectOption('Equipment');
  });
  await submit(page, 'Start');

  await step('completed', async () => {
    const body = { name: 'accountant', permissions: ['expenses/work'], groups: ['accounting'] };
    const { token } = await cluster.api<Schemas['NewCredential']>('POST', '/v1/credentials', body);
    const other = await browser.newPage({ baseURL: cluster.url });
    await logIn(other, cluster.url, token);
    await other.goto('/inbox');
    await other.getByRole('link', { name: 'Expense of 9000' }).click();
    await expect(other.getByRole('main')).toContainText('employee-17@example.com');
    await type(other, 'Comment (optional)', 'Within the budget', 'Tab');
    await screenshot(other, 'expense-inbox');
    expect(office.mails).toEqual([]);
    await button(other, 'Approve').click();
    await expectStatus(page, 'Completed');
    await other.close();
    expect(office.requests).toContain('GET /staff/EU%2F17?category=Equipment');
    expect(office.mails[0]).toMatch(/^To:\s+<?employee-17@example.com/m);
    expect(office.mails[0]).toContain('Subject: We will refund 9000');
  });
});

test('a query, a loop, a wait and a request body are built from picked fields', async ({
  page,
}) => {
  await openPlainTasks(page, 'invoices');
  await button(page, 'Hide the YAML').click();
  await addField(page, 'Due', 'Date');
  await add(page, 'Wait until');
  await screenshot(page, 'expense-wait');
  await pick(picker(page, 'Time'), 'Start form', 'Due');
  await add(page, 'SQL');
  await type(page, 'SQL', 'select total from invoices where due = $1', 'Tab');
  await pick(picker(page, 'Parameters 1'), 'Start form', 'Due');
  await addField(page, 'total', 'Number');
  await expect(problems(page)).toContainText('fails if it is a decimal column');
  await type(page, 'SQL', 'select total::float from invoices where due = $1', 'Tab');
  await screenshot(page, 'expense-sql-task');
  await add(page, 'For each');
  await pick(picker(page, 'List'), 'Result of query', 'Results › Item 1 › Rows');
  await button(page, 'Add a task in loop').click();
  await button(page.getByRole('dialog'), /^Service/).click();
  await field(page, 'Method').selectOption('POST');
  await pick(button(group(page, 'Body'), 'Add a field'), 'Item', 'Total');
  await type(group(page, 'Body'), 'Name 2', 'fee');
  await field(page, 'Value of fee').fill('{fee}');
  await page.keyboard.press('Enter');
  await expect(group(page, 'Body')).toContainText('{fee} stays as it is');
  await type(page, 'Value of fee', '5');
  await expect(problems(page)).toContainText('Replace the example service and path.');
  await type(page, 'Service', 'api.billing');
  await type(page, 'Path', '/invoices');
  await expect(problems(page)).toHaveText('No problems');
  await screenshot(page, 'expense-body');
  await button(page, 'Run test').click();
  await expect(result(page)).toContainText('Completed');
  await expect(result(page)).toContainText(
    /"parameters": \[\s*"2030-01-01".*"total": 1,\s*"fee": 5/s,
  );
});
