/** The settings that the designer derives while an analyst edits. */

import { expect, test } from './fixtures';
import { addField, field, group, problems, type } from './support/analyst';
import { addNamed, card, choose } from './support/blocks';
import { begin } from './support/company';
import { button } from './support/pages';

test('a limit keeps its balance hidden, and sends back for a correction', async ({ page }) => {
  await begin(page, 'trust', 'Disbursement', 'An employee, with a form');
  await expect(field(await addField(page, 'Amount', 'Money'), 'Minimum')).toHaveValue('0');
  await choose(await addField(page, 'Balance', 'Money'), 'Value', 'Filled in by a later block');
  const rest = await addField(page, 'Rest', 'Money');
  await choose(rest, 'Value', 'A formula');
  await type(rest, 'Formula', 'Balance - Amount');
  await expect(field(group(page, 'It shows'), 'Rest')).not.toBeChecked();

  await addNamed(page, 'Service', 'Look up');
  await type(page, 'Service', 'bank');
  await choose(page, 'Method', 'GET');
  await choose(page, 'Fill a field', 'Balance');
  await addNamed(page, 'Choice', 'Covered');
  await choose(page, 'Add a condition on', 'Rest');
  await choose(page, 'Comparison', 'is below');
  await type(page, 'Value', '10.000');
  await expect(group(page, 'Condition 1')).toContainText('Read as 10.00 EUR');
  await type(page, 'Value', '10,000');
  await expect(group(page, 'Condition 1')).toContainText('Enter 10000 for the thousands, or 10 if');
  await expect(problems(page)).toContainText('Enter a valid value for Rest');
  await type(page, 'Value', '10,000.50');
  await expect(group(page, 'Canvas')).toContainText('Rest is below 10 000.50 EUR');
  await type(page, 'Value', '0');
  await expect(problems(page)).toContainText('The same happens in every case');
  await choose(group(page, 'Case 1'), 'Then', 'Send back to an earlier block');
  await expect(field(group(page, 'Case 1'), 'Amount')).toBeChecked();

  await addNamed(page, 'Approval', 'Review');
  await type(page, 'Groups', 'bankers');
  await field(page, 'Notify them by mail, with a link to the task').check();
  await type(page, 'Mail server', 'office');
  await button(page, 'Add “Send back”').click();
  await expect(field(group(page, 'The person also sees'), 'Rest')).toBeChecked();

  await button(group(page, 'Canvas'), /^Start/).click();
  await addField(page, 'Memo', 'Text');
  await card(page, 'Review').locator('strong').click();
  await expect(field(group(page, 'Answer Send back'), 'Memo')).toBeChecked();
  await expect(problems(page)).toHaveText('No problems');

  await choose(group(page, 'Deadline'), 'Then', 'Continue');
  await expect(group(page, 'Canvas')).toContainText('After 7 days → Continue without an answer');

  await button(page, 'Run test').click();
  await expect(page.getByText(/Look up → .*Review/)).toBeVisible();
});
