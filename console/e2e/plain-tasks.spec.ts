/** Drafts of plain tasks, including those of release 0.4.0, are edited and converted by clicking. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expect, expectAccessible, test } from './fixtures';
import {
  addField,
  field,
  group,
  openPlainTasks,
  pick,
  picker,
  problems,
  result,
  screenshot,
  type,
} from './support/analyst';
import { addNamed, card, cards } from './support/blocks';
import { ROOT } from './support/cluster';
import { button, pressOnce, task } from './support/pages';

const FORM = 'Start form';

test.use({ timezoneId: 'America/Los_Angeles', viewport: { width: 1440, height: 1000 } });

const select = (page: Page, name: string) => task(page, name).press('Enter');
const path = (page: Page) => result(page).getByRole('definition').first();

async function openReleased(page: Page, name: string): Promise<string> {
  const file = join(ROOT, `console/test/fixtures/released/${name}.yaml`);
  const stated = name === 'complaint' ? '      metadata: { pawl: { atMostOnce: false } }\n' : '';
  const text = readFileSync(file, 'utf8')
    .replace('namespace: patterns', 'namespace: company')
    .replace('      call: http\n', `$&${stated}`);
  await openPlainTasks(page, 'company', text);
  await button(page, 'Hide the YAML').click();
  return text;
}

async function askToConvert(page: Page): Promise<void> {
  await button(page, 'File').click();
  await page.getByRole('menuitem', { name: 'Convert to blocks' }).click();
}

test('a released complaint is edited, converted and deployed', async ({ page, cluster }) => {
  const dialog = page.getByRole('dialog');
  const text = await openReleased(page, 'complaint');
  await cluster.api('POST', '/v1/namespaces/company/definitions', text);
  await select(page, 'remind');
  await type(page, 'Remind every', '3 working days');
  await select(page, 'approval');
  await type(page, 'Groups 1', 'support');
  await button(page, 'Run test').click();
  await field(page, 'Outcome of answer').selectOption('Let the deadline pass');
  await expect(result(page)).toContainText(/after 14d.*No answer in time/s);
  await expect(task(page, 'answer')).toHaveAttribute('data-state', 'overdue');

  await askToConvert(page);
  await expect(field(dialog, 'Changes in behaviour')).toContainText('Published events no longer');
  await expectAccessible(page);
  await screenshot(page, 'convert-changes');
  await pressOnce(button(dialog, 'Create the new draft'), {
    source: 'designer/convert/ConvertDialog.tsx',
    changes: 0,
  });
  await expect(cards(page)).toHaveText([
    'Ask customer',
    'Answer',
    'Reminder',
    'Approval',
    'Refund',
  ]);
  await expect(card(page, 'Answer')).toContainText('Every 3 working days');
  await expect(button(page, 'Deploy')).toBeDisabled();
  await card(page, 'Refund').click();
  await type(page, 'Service', 'shop');
  await expect(problems(page)).toHaveText('No problems');
  await screenshot(page, 'convert-blocks');

  await button(page, 'Deploy').click();
  await expect(dialog).toContainText('may not be based');
  await expect(dialog).toContainText(/No connector serves the mail server.*group "support"/);
  await pressOnce(button(dialog, 'Deploy 1.1.0'), { source: 'designer/DeployDialog.tsx' });
  await expect(dialog).toContainText('Deployed');

  await page.goBack();
  await expect(task(page, 'deadline passed')).toBeVisible();
});

test('a released onboarding gets a login, a date and a jump, and stays plain', async ({ page }) => {
  await openReleased(page, 'onboarding');
  await select(page, 'create account');
  await field(page, 'Authentication').first().selectOption('OAuth 2.0');
  await expect(problems(page)).toContainText('Replace the example URL and authority.');
  await type(field(page, 'Undo'), 'URL', 'https://staff.test/accounts/');
  await pick(picker(field(page, 'Undo'), 'URL'), FORM, 'Login');

  await select(page, 'first morning');
  await addNamed(page, 'Date', 'probation');
  await pick(button(page, 'Now'), FORM, 'First day');
  await type(page, 'Number', '6');
  await field(page, 'Unit').selectOption('months');
  await select(page, 'welcome');
  await type(page, 'Text', 'Your probation ends on ', 'End');
  await pick(picker(page, 'Text'), 'Result of probation', 'Date');

  await select(page, 'rejected');
  await expect(group(page, 'Inspector')).toContainText('The run ends at “undo”');
  await task(page, 'undo').press('Delete');
  await select(page, 'rejected');
  await field(page, 'Next').selectOption('Go to approval');
  await button(page, 'Run test').click();
  await field(page, 'Outcome of approval').selectOption('Reject once, then approve');
  await expect(path(page)).toContainText('approval → declined → approval → first morning');
  await expect(result(page)).toContainText('Your probation ends on 2030-07-01');

  await askToConvert(page);
  await expect(page.getByRole('dialog')).toContainText('"rejected" has the jump to');
  await screenshot(page, 'convert-rejected');
});

test('a form offers choices from the run, and a condition follows a changed code', async ({
  page,
}) => {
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
  await expect(path(page)).toHaveText('choose → event');
  await expect(result(page)).toContainText('Completed');
  await screenshot(page, 'purchase');
});

test('a column that is not required may be null', async ({ page }) => {
  await openPlainTasks(page, 'purchases');
  await addNamed(page, 'SQL', 'contracts');
  await type(page, 'New field', 'ends');
  await field(page, 'Required').uncheck();
  await field(page, 'Type').selectOption('Date');
  await expect(field(page, 'Type')).toHaveValue('Date');

  await button(page, 'Edit Columns of the result as text').click();
  await expect(field(page, 'Columns of the result')).toHaveValue(/string\W+null/);
});
