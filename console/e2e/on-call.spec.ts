import { readFile } from 'node:fs/promises';
import type { Page } from '@playwright/test';
import type { Schemas } from '../src/api/client';
import { expect, expectAccessible, test } from './fixtures';
import type { Cluster } from './support/cluster';
import { button, submit } from './support/pages';

const API = '/v1/namespaces/on-call';
const WORKER = `${API}/workers/019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42`;

const source = (version: string, argument: string) => `
document: {dsl: 1.0.3, namespace: on-call, name: order, version: ${version},
           metadata: {pawl: {defaults: safe}}}
do:
- charge:
    call: charge
    metadata: {pawl: {compensate: {call: refund, with: {${argument}: '\${ .total }'}}}}`;

/** Starts three orders, whose charges fail with unknown outcomes and two different errors. */
async function failOrders(cluster: Cluster) {
  for (const total of [1, 2, 3]) {
    await cluster.api('POST', `${API}/workflows`, {
      definition: 'order',
      workflowId: `o${total}`,
      input: { total },
    });
    interface Polled {
      steps: { fence: string; run: string; step: number }[];
    }
    const { steps } = await cluster.api<Polled>('POST', `${WORKER}/poll`, {
      sequence: total,
      types: ['charge'],
      slots: 1,
      waitMs: 10_000,
    });
    const error = {
      status: 504,
      title: total === 1 ? 'reset' : 'silent',
      retryable: false,
      effect: 'unknown',
    };
    await cluster.api('POST', `${WORKER}/reports`, {
      reports: steps.map(({ fence, run, step }) => ({
        fence,
        run,
        step,
        outcome: 'failed',
        error,
      })),
    });
  }
}

async function openBulk(page: Page, operation: Schemas['BatchOperation']) {
  await page.goto('/n/on-call/workflows?q=incident+%3D+true');
  await button(page, 'Bulk action').click();
  await page.getByRole('dialog').getByLabel('Action').selectOption(operation);
}

async function finish(page: Page, label: string) {
  await submit(page, label);
  await expect(page.getByRole('heading', { name: /Completed/ })).toBeVisible();
}

test('a bad version and an outage are repaired in bulk', async ({ page, cluster }, info) => {
  const dialog = page.getByRole('dialog');
  await cluster.api('POST', `${API}/definitions`, source('1.0.0', 'amount'));
  await cluster.api('POST', `${API}/definitions`, source('1.1.0', 'amuont'));
  await failOrders(cluster);

  await page.goto('/n/on-call/definition?name=order&tab=versions');
  await button(page, 'Withdraw version 1.1.0').click();
  await submit(page, 'Withdraw', { source: 'pages/definitions/DefinitionPage.tsx' });
  await expect(page.getByRole('row', { name: /1\.0\.0/ })).toContainText('Latest');

  await page.goto('/n/on-call/incidents');
  await page.getByRole('link', { name: '2 incidents' }).click();
  await button(page, 'Bulk action').click();
  await dialog.getByLabel('Action').selectOption('cancel');
  await finish(page, 'Cancel 2 workflows');

  await openBulk(page, 'skip');
  await dialog.getByLabel('Apply to').selectOption('ids');
  await dialog.getByLabel('Entries').fill('o1');
  await finish(page, 'Skip 1 workflow');

  await openBulk(page, 'migrate');
  await dialog.getByLabel('Target version').selectOption('1.0.0');
  await dialog.getByLabel('Renew the arguments').check();
  await button(dialog, 'Evaluate').click();
  await expect(dialog.getByRole('table')).toContainText(/Applied\s*2.*compensations are renewed/);
  await expectAccessible(page);
  await page.screenshot({ path: info.outputPath('evaluation.png') });
  await finish(page, 'Migrate 2 workflows');

  await openBulk(page, 'settle');
  const downloaded = page.waitForEvent('download');
  await button(dialog, 'Download 2 keys').click();
  const [newest = ''] = (await readFile(await (await downloaded).path(), 'utf8')).split('\n');
  await dialog.getByLabel('Apply to').selectOption('keys');
  await dialog.getByLabel('Entries').fill(newest);
  await dialog.getByLabel('Effect', { exact: true }).selectOption('done');
  await finish(page, 'Settle 1 key');

  await openBulk(page, 'settle');
  await dialog.getByLabel('Effect', { exact: true }).selectOption('none');
  await finish(page, 'Settle 1 workflow');
  expect(await cluster.api('GET', `${API}/workflows/o2`)).toMatchObject({ status: 'cancelled' });
  expect(await cluster.api('GET', `${API}/workflows/o3`)).toMatchObject({
    compensations: [{ input: { amount: 3 } }],
  });
});
