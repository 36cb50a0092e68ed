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

  await test.step('an empty file is no attachment', async () => {
    await page.getByLabel('Purpose').fill('Nothing');
    await receipt.setInputFiles({ ...file, buffer: Buffer.alloc(0) });
    await expect(page.getByText('This file is empty.')).toBeVisible();
    await button(page, 'Submit').click();
    await expect(receipt).toBeFocused();
  });

  await test.step('a failed upload stops the form', async () => {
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
    await page.getByLabel('Purpose').fill('Taxi');
    await expectAccessible(page);
    await button(page, 'Submit').click();
    await expect(button(page, 'Submit')).toBeDisabled();
    release();
    await expect(page.getByText('Submitted: Claim an expense')).toBeVisible();
  });

  await enter('cashier', 'work', '/inbox');
  await page.getByRole('link', { name: 'Check Taxi' }).click();
  const started = page.waitForEvent('download');
  await page.getByRole('link', { name: file.name }).click();
  const download = await started;
  expect(await readFile(await download.path())).toEqual(content);
});

test('a key that arrives as an upload ends keeps the file', async ({ page, cluster }) => {
  await cluster.api('POST', '/v1/namespaces/receipts/definitions', CLAIM);
  await page.goto('/inbox?view=new&namespace=receipts&form=claim');

  // The key follows the upload's result within one task, before any render that was scheduled.
  await page.getByLabel('Purpose').evaluate((input: HTMLInputElement) => {
    const setItem = Reflect.get(Storage.prototype, 'setItem');
    Storage.prototype.setItem = function (key, value) {
      setItem.call(this, key, value);
      if (!value.includes('$file')) return;

      Storage.prototype.setItem = setItem;
      queueMicrotask(() => {
        Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, 'value')?.set?.call(input, 'x');
        input.dispatchEvent(new Event('input', { bubbles: true }));
      });
    };
  });
  const file = { name: 'bus.pdf', mimeType: 'application/pdf', buffer: Buffer.from('%PDF-') };
  await page.getByLabel('Receipt').setInputFiles(file);
  await expect(page.getByLabel('Purpose')).toHaveValue('x');
  await expect(page.getByText('Attached: bus.pdf')).toBeVisible();
});

test('a file cannot run a script in the console', async ({ page, cluster }) => {
  await cluster.api('POST', '/v1/namespaces/receipts/definitions', CLAIM);
  const script = '<script>localStorage.setItem("ran", "yes")</script>';
  const svg = `<svg xmlns="http://www.w3.org/2000/svg">${script}</svg>`;
  const viewer = page.getByRole('region', { name: 'Document' });
  const open = async (name: string, mimeType: string, text: string) => {
    await page.goto('/inbox?view=new&namespace=receipts&form=claim');
    await page.getByLabel('Receipt').setInputFiles({ name, mimeType, buffer: Buffer.from(text) });
    await page.getByLabel('Purpose').fill(name);
    await button(page, 'Submit').click();
    await page.getByRole('heading', { name: 'Your requests' }).waitFor();
    await page.goto('/inbox');
    await page.getByRole('link', { name: `Check ${name}` }).click();
  };

  for (const [name, mimeType, text] of [
    ['svg.png', 'image/svg+xml', svg],
    ['svg.pdf', 'application/pdf', svg],
    ['html.png', 'image/png', script],
    ['html.pdf', 'text/html', script],
  ] as const) {
    await open(name, mimeType, text);
    await expect(viewer).toContainText('neither an image nor a PDF');
    await expect(viewer.locator('img, iframe')).toHaveCount(0);
  }

  // HTML behind a true signature gets the type of that signature. This browser has no PDF viewer.
  await page.addInitScript(() => {
    Object.defineProperty(navigator, 'pdfViewerEnabled', { value: true });
    const create = URL.createObjectURL.bind(URL);
    URL.createObjectURL = (blob) => {
      sessionStorage.setItem('type', (blob as Blob).type);
      return create(blob);
    };
  });
  for (const [name, start, type] of [
    ['both.pdf', '%PDF-1.4', 'application/pdf'],
    ['both.gif', 'GIF89a', 'image/gif'],
  ] as const) {
    await open(name, 'text/html', start + script);
    await expect(viewer.locator('img, iframe')).toHaveAttribute('src', /^blob:/);
    expect(await page.evaluate(() => sessionStorage.getItem('type'))).toBe(type);
  }
  expect(await page.evaluate(() => localStorage.getItem('ran'))).toBeNull();
});
