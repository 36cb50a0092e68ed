/** An analyst builds two processes from nothing, and colleagues with German browsers use them. */

import type { Page } from '@playwright/test';
import type { Schemas } from '../src/api/client';
import { test as base, expect, expectAccessible, logIn } from './fixtures';
import {
  add,
  addField,
  field,
  group,
  pick,
  picker,
  problems,
  result,
  screenshot,
  type,
  openPlainTasks,
} from './support/analyst';
import { startOffice, type Office } from './support/office';
import { button, task } from './support/pages';

const API = '/v1/namespaces/company';
const FORM = 'Start form';

type Colleague = (name: string, permission: string, ...groups: string[]) => Promise<Page>;

const test = base.extend<{ office: Office; colleague: Colleague }>({
  office: async ({ cluster }, use) => {
    const office = await startOffice(cluster, 'company');
    await use(office);
    await office.stop();
  },
  colleague: async ({ browser, cluster }, use) => {
    const pages: Page[] = [];
    await use(async (name, permission, ...groups) => {
      const body = { name, permissions: [`company/${permission}`], groups };
      const { token } = await cluster.api<Schemas['NewCredential']>(
        'POST',
        '/v1/credentials',
        body,
      );
      const page = await browser.newPage({
        baseURL: cluster.url,
        locale: 'de-DE',
        timezoneId: 'Europe/Berlin',
      });
      pages.push(page);
      await logIn(page, cluster.url, token);
      return page;
    });
    for (const page of pages) await page.close();
  },
});

test.use({ timezoneId: 'America/Los_Angeles', viewport: { width: 1440, height: 1000 } });

test.describe.configure({ timeout: 900_000 });

const step = (page: Page, name: string, body: () => Promise<void>) =>
  test.step(name, async () => {
    await body();
    await expect(page.locator('[aria-invalid=true]')).toHaveCount(0);
    await screenshot(page, name);
  });

const select = (page: Page, name: string) => task(page, name).press('Enter');
const path = (page: Page) => result(page).getByRole('definition').first();

async function begin(page: Page, name: string, firstField: string): Promise<void> {
  await openPlainTasks(page, 'company');
  await expect(button(page, 'Mail')).toHaveAttribute('title', /mail\.office/);
  await button(page, 'Hide the YAML').click();
  await type(page, 'Name', name);
  await type(page, 'New field', firstField);
  await type(page, 'New field', 'Email');
  await field(page, 'Employees can start this from a form').check();
  await pick(picker(page, 'Title of a request'), FORM, firstField);
}

async function addNamed(page: Page, kind: string, name: string): Promise<void> {
  await add(page, kind);
  await type(page, 'Name', name);
}

async function addMail(page: Page, name: string, subject: string, text: string): Promise<void> {
  await addNamed(page, 'Mail', name);
  await pick(picker(page, 'To 1'), FORM, 'Email');
  await type(page, 'Subject', subject);
  await type(page, 'Text', text, 'End');
}

async function addRequest(page: Page, name: string, url: string, key: string): Promise<void> {
  await addNamed(page, 'HTTP', name);
  await field(page, 'Method').selectOption('PUT');
  await type(page, 'URL', url);
  await pick(picker(page, 'URL'), FORM, key);
  await field(page, 'Authentication').selectOption('Bearer token');
  await type(page, 'Secret with the token', 'staff-token');
}

async function finish(page: Page, outcome: string): Promise<void> {
  await expect(problems(page)).toContainText('without an outcome');
  await addNamed(page, 'Outcome', 'done');
  await type(page, 'Value of outcome', outcome);
  await expect(problems(page)).toHaveText('No problems');
  await expect(group(page, 'Canvas')).not.toContainText(/[${|]|\bPT?\d/);
  await button(page, /^Fit/).click();
}

async function deploy(page: Page, version: string): Promise<void> {
  await button(page, 'Deploy').click();
  await expect(button(page, `Deploy ${version}`)).toBeEnabled();
  await expect(page.getByRole('dialog')).not.toContainText('revert');
  await button(page, `Deploy ${version}`).click();
  await expect(page.getByRole('dialog')).toContainText('Deployed');
  await page.keyboard.press('Escape');
}

async function request(page: Page, form: string, values: Record<string, string>): Promise<void> {
  await page.goto('/inbox?view=requests');
  await page.getByRole('link', { name: 'New request' }).click();
  await page.getByRole('link', { name: form }).click();
  for (const [label, value] of Object.entries(values)) {
    if (label === 'Kind') await field(page, label).selectOption(value);
    else await field(page, label).fill(value);
  }
  await button(page, 'Submit').click();
  await expect(button(page, 'Submit')).toBeHidden();
}

async function openTask(page: Page, title: string): Promise<void> {
  await page.goto('/inbox');
  await page.getByRole('link', { name: title }).click();
}

const expectOutcome = (page: Page, text: string) =>
  expect(page.getByRole('main')).toContainText(text);

test('onboarding is built by clicking, and is approved, rejected and overdue', async ({
  page,
  office,
  colleague,
}) => {
  await step(page, 'onboarding-form', async () => {
    await begin(page, 'Onboarding', 'Login');
    await type(page, 'New field', 'Manager');
    await addField(page, 'First day', 'Date');
  });

  await step(page, 'onboarding-undo', async () => {
    await addRequest(page, 'create account', `${office.url}/accounts/`, 'Login');
    await page.locator('summary').getByText('Undo').click();
    await field(page, 'Undo with').selectOption('An HTTP request');
    await expect(problems(page)).toContainText('create accountReplace the example URL.');
    await type(field(page, 'Undo'), 'URL', `${office.url}/accounts/`);
    await pick(picker(field(page, 'Undo'), 'URL'), FORM, 'Login');
  });

  await step(page, 'onboarding-approval', async () => {
    await addNamed(page, 'Fork', 'reviews');
    await button(page, 'Add a task in reviews').click();
    await button(page.getByRole('dialog'), /^Approval/).click();
    await type(page, 'Name', 'manager');
    await type(page, 'Title', 'Onboard ', 'End');
    await pick(picker(page, 'Title'), FORM, 'Login');
    await pick(picker(page, 'Users 1'), FORM, 'Manager');
    await expect(field(page, 'Groups 1')).toHaveValue('');
    await expect(problems(page)).toContainText("without undoing 'create account'");
    await field(page, 'When the deadline passes').selectOption('Undo what was done, and end');
    await select(page, 'branch');
    await button(page, 'Copy the task').click();
    await select(page, 'manager2');
    await type(page, 'Name', 'IT');
    await type(page, 'Groups 1', 'it');
    await button(page, 'Remove Users 1').click();
    await type(page, 'Title', 'Approve the equipment');
    await type(page, 'Deadline', '1 month');
  });

  await step(page, 'onboarding-reminder', async () => {
    await select(page, 'manager');
    await field(await addField(page, 'Reason', 'Text'), 'Required').uncheck();
    await page.getByText('More options').click();
    await field(page, 'Required to reject').check();
    await type(page, 'Remind every', '3 days');
    await expect(problems(page)).toContainText('comes too late');
    await type(page, 'Deadline', '7 days');
    await type(group(page, 'Reminder'), 'To 1', 'hr@company.test');
    await expectAccessible(page);
  });

  await step(page, 'onboarding-rejected', async () => {
    await select(page, 'rejected');
    await addMail(page, 'regret', 'Your start is cancelled', 'The reason is ');
    await pick(picker(page, 'Text'), 'Result of manager', 'Reason');
  });

  await step(page, 'onboarding-first-day', async () => {
    await select(page, 'reviews');
    await addNamed(page, 'Wait until', 'first morning');
    await pick(picker(page, 'Time'), FORM, 'First day');
    await expect(task(page, 'first morning')).toContainText('wait until First day at 09:00');
    await expect(field(page, 'Time zone')).toHaveValue('America/Los_Angeles');
  });

  await step(page, 'onboarding-whole', async () => {
    await addNamed(page, 'Date', 'probation');
    await pick(button(page, 'Now'), FORM, 'First day');
    await type(page, 'Number', '6');
    await field(page, 'Unit').selectOption('months');
    await addMail(page, 'welcome', 'Welcome', 'Your probation ends on ');
    await pick(picker(page, 'Text'), 'Result of probation', 'Date');
    await finish(page, 'Onboarded');
  });

  await step(page, 'onboarding-test', async () => {
    await button(page, 'Run test').click();
    await type(page, 'First day', '2026-01-02');
    await expect(result(page)).toContainText('after 1d 17h');
    await field(page, 'Outcome of manager').selectOption('Reject');
    await expect(path(page)).toHaveText(/regret → outcome → undo$/);
    await field(page, 'Outcome of manager').selectOption('Let the deadline pass');
    await expect(path(page)).toHaveText(/(reminder → interval → ){2}no answer → outcome2 → undo2$/);
    await deploy(page, '1.0.0');
  });

  const [hr, manager] = [
    await colleague('hanna', 'request'),
    await colleague('moritz', 'work', 'it'),
  ];
  const hire = (Login: string) =>
    request(hr, 'Onboarding', {
      Login,
      Email: 'new@company.test',
      Manager: 'moritz',
      'First day': '2020-08-31',
    });

  await step(hr, 'onboarding-run-approved', async () => {
    await hire('anna');
    for (const title of ['Onboard anna', 'Approve the equipment']) {
      await openTask(manager, title);
      await button(manager, 'Approve').click();
      await expect(manager.getByRole('link', { name: title })).toBeHidden();
      await expect(manager.getByRole('heading', { name: title })).toBeHidden();
    }
    await expectOutcome(hr, 'Onboarded');
    expect(office.mails.at(-1)).toContain('Your probation ends on 2021-02-28');
  });

  await step(hr, 'onboarding-run-rejected', async () => {
    await hire('jdoe#2');
    await openTask(manager, 'Onboard jdoe#2');
    await manager.getByLabel('Reason').fill('the budget');
    await button(manager, 'Reject').click();
    await expectOutcome(hr, 'Rejected');
    expect(office.mails.at(-1)).toContain('The reason is the budget');
  });

  await step(hr, 'onboarding-run-overdue', async () => {
    await select(page, 'manager');
    await button(page, 'Remove the reminders').click();
    await type(page, 'Deadline', '1 second');
    await deploy(page, '1.1.0');
    await hire('late');
    await expectOutcome(hr, 'No answer in time');
    expect(new Set(office.requests.filter((line) => line.startsWith('DELETE')))).toEqual(
      new Set(['DELETE /accounts/jdoe%232', 'DELETE /accounts/late']),
    );
  });
});

test('a complaint is built by clicking, and is approved, rejected and overdue', async ({
  page,
  cluster,
  office,
  colleague,
}) => {
  await step(page, 'complaint-form', async () => {
    await begin(page, 'Complaint', 'Order');
    await addField(page, 'Amount', 'Number');
    await addField(page, 'Kind', 'Choice');
    await type(page, 'Options 1', 'Damaged');
    await type(page, 'Options 2', 'Late');
  });

  await step(page, 'complaint-listen', async () => {
    await addMail(page, 'ask customer', 'Your complaint', 'Please tell us what happened.');
    await addNamed(page, 'Listen', 'answer');
    await type(page, 'Event type', 'customer.answered');
    await expect(problems(page)).toContainText('under Correlation');
    await type(page, 'Field of the event', 'order');
    await pick(picker(page, 'Must equal'), FORM, 'Order');
    await type(page, 'New field', 'details');
    await type(page, 'Deadline', '14 days');
    await type(page, 'Remind every', '3 working days');
    await pick(picker(page, 'To 1'), FORM, 'Email');
    await field(page, 'When the deadline passes').selectOption('Keep what was done, and end');
  });

  await step(page, 'complaint-condition', async () => {
    await add(page, 'Approval');
    await type(page, 'Title', 'Refund order ', 'End');
    await pick(picker(page, 'Title'), FORM, 'Order');
    await type(page, 'Groups 1', 'support');
    await pick(button(group(page, 'Data to show'), 'Add a field'), 'Result of answer', 'Details');
    await addField(page, 'Refund', 'Number');
    await page.getByText('More options').click();
    await pick(picker(page, 'Default'), FORM, 'Amount');
    await screenshot(page, 'complaint-approval');
    await addRequest(page, 'refund', `${office.url}/refunds/`, 'Order');
    await pick(button(group(page, 'Query'), 'Add a field'), 'Result of approval', 'Refund');
    await addMail(page, 'return label', 'Your return label', 'Please send the goods back.');
    await page.locator('summary').getByText('Flow').click();
    await pick(button(page, 'Add a condition'), 'Result of answer', 'Details');
    await field(page, 'Comparison').selectOption('contains');
    await type(page, 'Value', 'broken');
    await pick(button(page, 'Add a condition'), FORM, 'Kind');
  });

  await step(page, 'complaint-whole', async () => {
    await task(page, 'return label').press('Escape');
    await type(page, 'Options 1', 'Damaged goods');
    await finish(page, 'Refunded');
  });

  await step(page, 'complaint-test', async () => {
    await button(page, 'Run test').click();
    await expect(path(page)).toHaveText(/approval → refund → done$/);
    await type(page, 'Details', 'Broken glass');
    await type(page, 'After waiting for', '6 days');
    await expect(path(page)).toHaveText(/reminder → interval → approval → refund → return label/);
    await screenshot(page, 'complaint-event');
    await field(page, 'Outcome of answer').selectOption('Let the deadline pass');
    await expect(result(page)).toContainText(/after 14d.*No answer in time/s);
    await expect(task(page, 'answer')).toHaveAttribute('data-state', 'overdue');
    await deploy(page, '1.0.0');
  });

  const [clerk, lead] = [
    await colleague('carla', 'request'),
    await colleague('lena', 'work', 'support'),
  ];
  const complain = (Order: string) =>
    request(clerk, 'Complaint', {
      Order,
      Email: 'kim@customer.test',
      Amount: '1.250,50',
      Kind: 'Damaged goods',
    });
  const answer = async (order: string) => {
    await complain(order);
    await cluster.api('POST', `${API}/events`, {
      type: 'customer.answered',
      data: { order, details: 'It is BROKEN' },
    });
    await openTask(lead, `Refund order ${order}`);
  };

  await step(clerk, 'complaint-run-approved', async () => {
    await answer('A1');
    await expect(field(lead, 'Refund')).toHaveValue('1250,5');
    await field(lead, 'Refund').fill('12,50');
    await screenshot(lead, 'complaint-inbox');
    await button(lead, 'Approve').click();
    await expectOutcome(clerk, 'Refunded');
    expect(office.mails.at(-1)).toContain('Subject: Your return label');
  });

  await step(clerk, 'complaint-run-rejected', async () => {
    await answer('A2');
    await field(lead, 'Refund').fill('');
    await button(lead, 'Reject').click();
    await expectOutcome(clerk, 'Rejected');
  });

  await step(page, 'complaint-newer-version', async () => {
    const { source = '' } = await cluster.api<Schemas['Definition']>(
      'GET',
      `${API}/definitions/Complaint`,
    );
    await cluster.api('POST', `${API}/definitions`, source.replace('1.0.0', '1.1.0'));
    await select(page, 'answer');
    await type(page, 'Deadline', '1 second');
    await button(page, 'Deploy').click();
    await expect(page.getByRole('dialog')).toContainText('The first reminder comes too late');
    await expect(page.getByRole('dialog')).toContainText(
      'based on 1.0.0, but the newer version 1.1.0',
    );
  });

  await step(clerk, 'complaint-run-overdue', async () => {
    await button(page, 'Deploy 1.2.0').click();
    await expect(page.getByRole('dialog')).toContainText('Deployed');
    await complain('A3');
    await expectOutcome(clerk, 'No answer in time');
    expect(new Set(office.requests)).toEqual(new Set(['PUT /refunds/A1?refund=12.5']));
  });
});

test('a form offers choices from the run, and a rejection sends it back', async ({ page }) => {
  await openPlainTasks(page, 'purchases');
  await button(page, 'Hide the YAML').click();
  await addField(page, 'Suppliers', 'List of texts');
  await addField(page, 'Category', 'Choice with codes');
  await type(page, 'Option 1', 'Hardware');
  await type(page, 'New option', 'Software');
  await addNamed(page, 'Form', 'choose');
  await type(page, 'Groups 1', 'buyers');
  await type(page, 'New field', 'Supplier');
  await page.getByText('More options').click();
  await pick(picker(page, 'Choices from a list'), FORM, 'Suppliers');
  await add(page, 'Approval');
  await type(page, 'Groups 1', 'finance');
  await field(page, 'If rejected').selectOption('Go to choose');
  await field(page, 'When the deadline passes').selectOption('Treat it as rejected');
  await addNamed(page, 'Group', 'delivery');
  await pick(button(page, 'Add a condition'), FORM, 'Category');
  await button(page, 'Add a task in delivery').click();
  await button(page.getByRole('dialog'), /^Listen/).click();
  await type(page, 'Event type', 'goods.received');
  await type(page, 'Field of the event', 'id');
  await task(page, 'event').press('Escape');
  await type(page, 'Code 1', 'HW');
  await expect(task(page, 'delivery')).toContainText('if Category is "HW"');
  await expect(problems(page)).toHaveText('No problems');
  await button(page, 'Run test').click();
  await expect(path(page)).toHaveText('choose → approval → event');
  await field(page, 'Outcome of approval').selectOption('Reject once, then approve');
  await expect(path(page)).toHaveText('choose → approval → outcome → choose → approval → event');
  await expect(result(page)).toContainText('Completed');
  await screenshot(page, 'purchase');
});
