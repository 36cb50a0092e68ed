import { readFileSync } from 'node:fs';
import { expect, expectAccessible, test } from './fixtures';
import { button, task } from './support/pages';

interface Report {
  groups: object[];
  tasks: object[];
  freshness: object;
}

const quote = (version: string) => `
document: { dsl: '1.0.3', namespace: measure, name: quote, version: '${version}',
  metadata: {pawl: {defaults: standard}}}
do:
  - size:
      switch:
        - large: { when: .total > 100, then: reject }
        - usual: { then: accept }
  - reject: { raise: { error: { type: 'https://example.com/too-large', status: 400 } } }
  - accept: { set: { ok: true } }
`;
const FORMULA = '=1+1 <b>"*"</b>';

test('statistics lead to their workflows and download as CSV', async ({ page, cluster }) => {
  const base = '/v1/namespaces/measure';
  for (const version of ['1.0.0', '2.0.0'])
    await cluster.api('POST', `${base}/definitions`, quote(version));
  await page.goto('/n/measure/definition?name=quote');
  await page.getByRole('main').getByRole('link', { name: 'Statistics' }).click();
  await expect(page.getByText('No workflows started in this period')).toBeVisible();

  for (const [version, total, customer] of [
    ['1.0.0', 10, 'acme'],
    ['1.0.0', 20, FORMULA],
    ['1.0.0', 30, FORMULA],
    ['1.0.0', 500, FORMULA],
    ['2.0.0', 40, 'acme'],
  ] as const)
    await cluster.api('POST', `${base}/workflows`, {
      definition: 'quote',
      version,
      workflowId: `quote-${total}`,
      input: { total },
      attributes: { customer, total },
    });
  await expect(page.getByRole('link', { name: 'Success rate 80%' })).toBeVisible();
  await expect(page.getByText(/^Lag /)).toHaveCount(4);
  await expectAccessible(page);

  await page.getByRole('tab', { name: 'Tasks' }).click();
  await expect(task(page, 'size')).toContainText('25%');
  await page.getByLabel('Heat', { exact: true }).selectOption('Failures');
  await expect(task(page, 'reject').locator('.diagram-badge')).toHaveText('1');
  await expectAccessible(page);

  await page.getByRole('tab', { name: 'Versions' }).click();
  await expect(page.getByRole('row', { name: /^Success rate/ })).toContainText('+25 points');
  await expectAccessible(page);

  await page.getByRole('tab', { name: 'Attributes' }).click();
  const row = page.getByRole('row').filter({ hasText: FORMULA });
  await expect(row).toContainText('550');
  await expectAccessible(page);
  const download = page.waitForEvent('download');
  await button(page, 'Download "By attribute" as CSV').click();
  expect(readFileSync(await (await download).path(), 'utf8')).toContain(
    `"customer","'=1+1 <b>""*""</b>",false,3,2,1,`,
  );
  await row.getByRole('link', { name: '2', exact: true }).click();
  await expect(page.getByRole('link', { name: /^quote-\d/ })).toHaveText(['quote-30', 'quote-20']);

  const restart = cluster.kill('stats');
  try {
    await page.goto('/n/measure/statistics');
    await expect(page.getByText('Statistics need a reader')).toBeVisible();
  } finally {
    restart();
  }
  await expect(page.getByRole('link', { name: 'Started 5' })).toBeVisible();
});

test('inexact figures are marked, times add up, and each figure downloads', async ({
  page,
  cluster,
}) => {
  const base = '/v1/namespaces/inexact';
  await cluster.api('POST', `${base}/definitions`, quote('1.0.0').replace('measure', 'inexact'));
  await cluster.api('POST', `${base}/workflows`, {
    definition: 'quote',
    input: { total: 1 },
    attributes: { customer: 'acme' },
  });
  const mean = (meanMs: number) => ({ count: 1, meanMs, p50Ms: 1, p90Ms: 1, p95Ms: 1, p99Ms: 1 });
  const times = { queueTime: mean(100), workTime: mean(20), waitTime: mean(3) };
  await page.route(/\/v1\/namespaces\/inexact\/statistics\/quote/, async (route) => {
    const response = await route.fetch();
    if (!response.ok()) return route.fulfill({ response });
    const report = (await response.json()) as Report;
    const json = {
      ...report,
      maxUncounted: 7,
      groups: report.groups.map((group) => ({ ...group, maxUncounted: 3 })),
      tasks: report.tasks.map((each) => ({ ...each, ...times })),
      freshness: { ...report.freshness, incompleteBefore: new Date().toISOString() },
    };
    return route.fulfill({ response, json });
  });
  await page.goto('/n/inexact/statistics?name=quote&tab=attributes');
  await expect(page.getByRole('row', { name: /acme/ })).toContainText('Up to 3 more');
  await expect(page.getByText('up to 7 workflows of any one value')).toBeVisible();
  await expect(page.getByText('These statistics may be incomplete')).toBeVisible();
  await page.getByRole('tab', { name: 'Tasks' }).click();
  await expect(task(page, 'accept').locator('.diagram-badge')).toHaveText('123ms');

  const buttons = page.getByRole('button', { name: /as CSV$/ });
  for (const [name, count] of [
    ['Tasks', 3],
    ['Trends', 4],
  ] as const) {
    await page.getByRole('tab', { name }).click();
    await expect(buttons).toHaveCount(count);
    for (const each of await buttons.all()) {
      const [download] = await Promise.all([page.waitForEvent('download'), each.click()]);
      expect(readFileSync(await download.path(), 'utf8')).toMatch(/\n.*\d/);
    }
  }
  await page.unrouteAll({ behavior: 'ignoreErrors' });
});

const EXPENSE = `
document: { dsl: '1.0.3', namespace: waiting, name: expense, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - check: { set: { ok: true } }
  - cooling: { wait: PT0.3S }
  - done: { set: { ok: true } }
`;

test.describe('in India', () => {
  test.use({ timezoneId: 'Asia/Kolkata' });

  test('waits, calendar periods and the largest values', async ({ page, cluster }) => {
    const base = '/v1/namespaces/waiting';
    await cluster.api('POST', `${base}/definitions`, EXPENSE);
    for (const [customer, total] of [
      ['often', 1],
      ['often', 2],
      ['large', 900],
    ] as const)
      await cluster.api('POST', `${base}/workflows`, {
        definition: 'expense',
        attributes: { customer, total },
      });
    await page.goto('/n/waiting/statistics?name=expense&tab=tasks');
    await expect(task(page, 'cooling').locator('.diagram-badge')).toHaveText(/\ds|\dms/);
    await expect(page.getByRole('row', { name: /^cooling/ })).toContainText('p95');

    await page.getByRole('tab', { name: 'Attributes' }).click();
    const first = page.getByRole('table').getByRole('row').nth(1);
    await expect(first).toContainText('often');
    await page.getByLabel('Largest by').selectOption('Sum of total');
    await expect(first).toContainText('large');

    await page.getByLabel('Period').selectOption('Custom range');
    await page.getByLabel('First day').fill('2020-02-01');
    await page.getByLabel('Last day').fill('2020-01-31');
    await expect(page.getByText('The last day cannot be before the first.')).toBeVisible();
    const now = Date.now();
    const day = (offset: number) => new Date(now + offset * 86_400_000).toISOString();
    await page.getByLabel('Last day').fill(day(2).slice(0, 10));
    await expect(page.getByText('The retention is shorter than this period')).toBeVisible();
    await page.getByLabel('First day').fill(day(-40).slice(0, 10));
    await page.getByLabel('Interval').selectOption('By month');
    await page.getByRole('tab', { name: 'Trends' }).click();
    await expect(page.getByRole('link', { name: 'Started 3' })).toHaveAttribute(
      'href',
      new RegExp(`${day(-41).slice(0, 10)}T18%3A30Z`),
    );
    await expect(page.getByRole('link', { name: /^\w{3} \d{4}: Completed \d, / })).toBeVisible();
    await expect(page.getByText('(Asia/Kolkata)')).toBeVisible();
    await expectAccessible(page);
  });
});
