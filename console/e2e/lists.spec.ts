import type { Page } from '@playwright/test';
import { readFileSync } from 'node:fs';
import { expect, expectAccessible, test } from './fixtures';
import type { Cluster } from './support/cluster';
import { button, submit, task } from './support/pages';

test.use({ timezoneId: 'Asia/Kolkata' });

/** Starts `count` workflows that wait at `rest`, and then one that fails at `check`. */
async function populate(cluster: Cluster, namespace: string, count: number) {
  const post = (path: string, body: unknown) =>
    cluster.api('POST', `/v1/namespaces/${namespace}/${path}`, body);
  const source = `
document: { dsl: '1.0.3', namespace: ${namespace}, name: parcel, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - check:
      if: .bad == true
      raise: { error: { type: 'https://example.com/bad', status: 400, title: '=No <b>street</b>' } }
  - rest: { wait: P1D }
`;
  await post('definitions', source);
  const start = (workflowId: string, weight: number, bad: boolean) =>
    post('workflows', { definition: 'parcel', workflowId, input: { bad }, attributes: { weight } });
  await Promise.all(Array.from({ length: count }, (_, n) => start(`parcel-${n}`, n, false)));
  await start('broken', -7, true);
  return post;
}

async function exported(page: Page, label: string): Promise<string[]> {
  const [file] = await Promise.all([page.waitForEvent('download'), button(page, label).click()]);
  return readFileSync(await file.path(), 'utf8')
    .trim()
    .split('\r\n');
}

async function saveView(page: Page, name: string) {
  await button(page, 'Save view').click();
  await page.getByRole('dialog').getByLabel('Name').fill(name);
  await button(page, 'Save').click();
}

const link = (page: Page, name: string) => page.getByRole('link', { name, exact: true });

test('a list has columns, saved views, times with a zone, and CSV', async ({ page, cluster }) => {
  await populate(cluster, 'listed', 52);
  await page.goto('/n/listed/workflows');
  const broken = page.getByRole('row').filter({ hasText: 'broken' });
  await expect(broken).toContainText('check=No <b>street</b>weight: -7');
  await expect(broken.locator('time')).toHaveText(/^[\d-]{10} [\d:]{8} UTC\+5:30$/);
  await button(page, 'Local time').click();
  await page.getByRole('menuitem', { name: 'UTC' }).click();

  const lines = await exported(page, 'Export CSV');
  expect(lines).toHaveLength(54);
  expect(lines[0]).toContain('"tasks","errorMessage","attributes.weight"');
  expect(lines.find((line) => line.includes('broken'))).toContain(
    `Z","/do/0/check","'=No <b>street</b>",-7`,
  );
  await button(page, 'Show more').click();
  await expect(page.getByRole('row')).toHaveCount(54);
  await page.getByLabel('Select all shown rows').check();
  await expect(button(page, 'Bulk action on 53')).toHaveAttribute('title', /at most 50/);

  await button(page, 'Columns').click();
  await page.getByRole('dialog').getByLabel('weight').check();
  await page.getByRole('dialog').getByLabel('Attributes').uncheck();
  await submit(page, 'Apply', { source: 'pages/lists/ColumnChoice.tsx', changes: 0 });
  await expect(page.getByRole('columnheader', { name: 'weight' })).toBeVisible();
  await link(page, 'Failed').click();
  await expect(button(page, 'Clear selection')).toBeHidden();
  await saveView(page, 'Mine');
  await page.goto('/n/listed/workflows');
  await link(page, 'Mine').click();
  await expect(page.getByRole('row')).toHaveCount(2);
  await expect(broken.getByRole('cell', { name: '-7', exact: true })).toBeVisible();
  await expect(broken).not.toContainText('weight');
  await expect(broken.locator('time')).toHaveText(/ UTC$/);
  await expectAccessible(page);
  await button(page, 'Delete the view Mine').click();
  await expect(link(page, 'Mine')).toBeHidden();

  await page.route(/limit=1000/, (route) => route.abort());
  await button(page, 'Export CSV').click();
  await expect(page.getByRole('dialog')).toContainText('Nothing was exported');
  await submit(page, 'Close', { source: 'pages/lists/ExportButton.tsx', changes: 0 });
  await page.evaluate(() => {
    Storage.prototype.setItem = () => {
      throw new Error('full');
    };
  });
  await saveView(page, 'Lost');
  await expect(page.getByRole('dialog')).toContainText('the views were not changed');
});

test('runs are found on the diagram, selected, terminated and audited', async ({
  page,
  cluster,
}) => {
  const post = await populate(cluster, 'picked', 53);
  await page.goto('/n/picked/definition?name=parcel');
  await expect(task(page, 'check')).toContainText('1 failed');
  await task(page, 'rest').getByText('53 open').click();
  await expect(page.getByRole('row').filter({ hasText: 'parcel-' })).toHaveCount(50);
  await link(page, 'Open as a search').click();

  await page.getByLabel('Select all shown rows').check();
  const gone = await page
    .getByRole('link', { name: /^parcel-/ })
    .first()
    .innerText();
  await post(`workflows/${gone}/terminate`, { reason: 'a duplicate' });
  await post('workflows', { definition: 'parcel', workflowId: gone, input: {}, onReuse: 'allow' });
  await button(page, 'Search').click();
  await expect(page.getByLabel(`Select ${gone}`, { exact: true })).toBeChecked();
  await button(page, 'Bulk action on 50').click();
  const dialog = page.getByRole('dialog');
  await expect(dialog).toContainText('49 of 50 selected workflows');
  await dialog.getByLabel('Action').selectOption('Terminate');
  await dialog.getByLabel('Reason').fill('recalled');
  await submit(page, 'Terminate 49 workflows');
  await expect(page.getByRole('heading', { name: /Terminate\s+Completed/ })).toBeVisible();
  expect(
    await cluster.api('GET', '/v1/namespaces/picked/workflow-count?status=waiting'),
  ).toMatchObject({ count: 4 });

  await link(page, 'Audit log').click();
  await page.getByLabel('Filter').fill('PICKED terminate');
  await button(page, 'Search').click();
  const rows = page.getByRole('row');
  await expect(rows).toHaveText([/Namespace/, /Batch started.*recalled/, /Workflow terminated/]);
  expect(await exported(page, 'Export CSV')).toHaveLength(3);
  await rows.last().getByRole('checkbox').check();
  expect((await exported(page, 'Export 1 as CSV')).slice(1)).toEqual([
    expect.stringContaining(`"workflow-terminated","picked","${gone}",,"a duplicate"`),
  ]);
});

test('a count of several pages is added up, and repeated on request', async ({ page, cluster }) => {
  const post = await populate(cluster, 'paged', 2);
  // The cursor is newer than any run, so the second page has the same runs again.
  await page.route(/workflow-count(?!.*after=)/, async (route) => {
    const { pathname, search } = new URL(route.request().url());
    const first = await cluster.api<object>('GET', pathname + search);
    await route.fulfill({ json: { ...first, next: 'ffffffff-ffff-7fff-bfff-ffffffffffff' } });
  });
  await page.goto('/n/paged/definition?name=parcel');
  await expect(task(page, 'rest')).toContainText('4 open');
  await post('workflows/parcel-0/cancel', {});
  await button(page, 'Count again').click();
  await expect(task(page, 'rest')).toContainText('2 open');
});
