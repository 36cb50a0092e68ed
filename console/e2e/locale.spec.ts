import { expect, test } from './fixtures';
import { button } from './support/pages';

test.use({ locale: 'de-DE', timezoneId: 'Europe/Berlin' });

const DEFINITION = `
document: { dsl: '1.0.3', namespace: berlin, name: invoice, version: '1.0.0' }
do:
  - approve:
      call: pawl.human
      with:
        title: Invoice 17
        users: [ a ]
        show: { rate: 1.125 }
        form:
          required: [ checked ]
          properties:
            amount: { type: number }
            day: { type: string, format: date }
            deadline: { type: string, format: date-time }
            checked: { type: boolean, const: true }
`;

test('a form and a search read values as a German page shows them', async ({ page, cluster }) => {
  const base = '/v1/namespaces/berlin';
  await cluster.api('POST', `${base}/definitions`, DEFINITION);
  await cluster.api('POST', `${base}/workflows`, { definition: 'invoice', workflowId: 'de-17' });
  await page.goto('/inbox?workflow=de-17');
  await page.getByRole('link', { name: 'Invoice 17' }).click();
  await expect(page.getByRole('main')).toContainText('Rate1,125');
  await expect(page.getByLabel('Checked')).toHaveValue('');
  await page.getByLabel('Checked').selectOption('Yes');
  for (const [label, wrong, cause, right, reading] of [
    ['Amount', '1.250', /1250 .* or 1,25/, '1,250', /Read as 1,25/],
    ['Day', '0027-01-02', /four digits/, '2027-01-02', /2\. Januar 2027/],
    ['Deadline', '2027-03-28T02:30', /clocks change/, '2027-03-28T03:30', /03:30:00 UTC\+2/],
  ] as const) {
    const field = page.getByLabel(label);
    await field.fill(wrong);
    await button(page, 'Complete').click();
    await expect(field).toHaveAccessibleDescription(cause);
    await field.fill(right);
    await expect(field).toHaveAccessibleDescription(reading);
  }
  await button(page, 'Complete').click();
  await expect(page.getByText('No tasks are waiting for you')).toBeVisible();
  const value = { amount: 1.25, day: '2027-01-02', deadline: '2027-03-28T01:30:00.000Z' };
  expect(await cluster.api('GET', `${base}/workflows/de-17`)).toMatchObject({ output: { value } });

  await page.goto('/n/berlin/workflows');
  const query = page.getByRole('combobox', { name: 'Query' });
  await query.fill('total > 1.250');
  await query.press('Enter');
  await expect(page.getByRole('alert')).toContainText('two ways');
  await query.fill('@startedAt < 2020-07-01 06:00');
  await query.press('Enter');
  await expect(page.getByText('No workflow matches this query')).toBeVisible();
  await expect(query).toHaveValue('@startedAt < 2020-07-01T06:00+02:00');
  await expect(page.getByText('Read as')).toContainText('06:00:00 UTC+2');
});
