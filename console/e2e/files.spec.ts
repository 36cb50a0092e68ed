import { readFile } from 'node:fs/promises';
import type { Schemas } from '../src/api/client';
import { expect, expectAccessible, logIn, test } from './fixtures';
import { button } from './support/pages';

const CLAIM = `
document:
  dsl: '1.0.3'
  namespace: receipts
  name: claim
  version: '1.0.0'
  title: Claim an expense
  metadata: { pawl: { request: { title: '\${ .purpose }' } } }
input:
  schema:
    document:
      required: [ receipt, purpose ]
      properties: { receipt: { type: object, format: file }, purpose: { type: string } }
do:
  - check:
      call: pawl.human
      with:
        title: Check \${ .purpose }
        users: [ cashier ]
        show: { receipt: '\${ .receipt }' }
`;

test('an employee attaches a file, and an approver downloads it', async ({ page, cluster }) => {
  const enter = async (name: string, permission: string, url: string) => {
    const body = { name, namespace: 'receipts', permissions: [permission] };
    const { token } = await cluster.api<Schemas['NewCredential']>('POST', '/v1/credentials', body);
    await logIn(page, cluster.url, token);
    await page.goto(url);
  };
  await cluster.api('POST', '/v1/namespaces/receipts/definitions', CLAIM);
  await enter('passenger', 'request', '/inbox?view=new&namespace=receipts&form=claim');
  const content = Buffer.from([0, 255, 13, 10]);
  const file = { name: 'Taxi März.pdf', mimeType: 'application/pdf', buffer: content };
  const receipt = page.getByLabel('Receipt');
  const isValid = () => receipt.evaluate((input: HTMLInputElement) => input.validity.valid);

  await test.step('a failed upload leaves the field blank', async () => {
    await page.route('**/files?*', (route) => route.abort(), { times: 1 });
    await receipt.setInputFiles(file);
    await expect(page.getByText('The upload failed')).toBeVisible();
    await expect.poll(isValid).toBe(false);
  });

  await test.step('the form waits for an upload, and keeps what is typed meanwhile', async () => {
    let release = () => {};
    const released = new Promise<void>((resolve) => (release = resolve));
    await page.route('**/files?*', (route) => released.then(() => route.continue()), { times: 1 });
    await receipt.setInputFiles(file);
    await expect(page.getByText('Uploading…')).toBeVisible();
    await expect.poll(isValid).toBe(false);
    await page.getByLabel('Purpose').fill('Taxi');
    release();
    await expect(page.getByText('Attached: Taxi März.pdf')).toBeVisible();
    await expectAccessible(page);
    await button(page, 'Submit').click();
    await expect(page.getByText('Submitted: Claim an expense')).toBeVisible();
  });

  await enter('cashier', 'work', '/inbox');
  await page.getByRole('link', { name: 'Check Taxi' }).click();
  const started = page.waitForEvent('download');
  await page.getByRole('link', { name: file.name }).click();
  const download = await started;
  expect(await readFile(await download.path())).toEqual(content);
});
