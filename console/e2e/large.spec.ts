import { readFile } from 'node:fs/promises';
import type { Schemas } from '../src/api/client';
import { expect, expectAccessible, test } from './fixtures';
import { button, expectStatus, submit, workflowUrl } from './support/pages';

const BASE = '/v1/namespaces/bulk';
const KEEP = `
document: { dsl: '1.0.3', namespace: bulk, name: keep, version: '1.0.0' }
do: [ keep: { set: '\${ . }' } ]
`;

test('a large member is summarised, downloaded and started again', async ({ page, cluster }) => {
  const rows = Array.from({ length: 20_000 }, (_, id) => ({ id, text: 'x'.repeat(100) }));
  const input = { team: 'north', rows };
  await cluster.api('POST', `${BASE}/definitions`, KEEP);
  await cluster.api('POST', `${BASE}/workflows`, { definition: 'keep', workflowId: 'one', input });
  await page.goto(workflowUrl('bulk', 'one'));
  await page.getByRole('tab', { name: 'Data' }).click();
  await expect(page.getByText(/^rows: array of 20,000 items, [\d.]+ MiB/)).toHaveCount(2);
  await expectAccessible(page);

  const download = page.waitForEvent('download');
  await page.getByRole('link', { name: 'Download rows' }).first().click();
  expect(JSON.parse(await readFile(await (await download).path(), 'utf8'))).toEqual(rows);

  await button(page, 'Start again').click();
  await page.getByRole('dialog').getByLabel('Workflow ID').fill('two');
  await submit(page, 'Start');
  await expect(page.getByRole('heading', { name: 'two' })).toBeVisible();
  await expectStatus(page, 'Completed');
  const result = await cluster.api<Schemas['WorkflowResult']>(
    'GET',
    `${BASE}/workflows/two/result`,
  );
  expect(result.output).toEqual(input);
});
