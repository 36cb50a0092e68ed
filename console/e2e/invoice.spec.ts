/** An invoice approval, built by clicking: what its people see, and what their answers cover. */

import type { Page } from '@playwright/test';
import { expect, expectAccessible } from './fixtures';
import { addField, field, group, screenshot, type } from './support/analyst';
import { addInside, addNamed, canvas, choose } from './support/blocks';
import { addColumn, answer, begin, deploy, openTask, step, testIn } from './support/company';
import { button, openAction, submit } from './support/pages';

const replies: Record<string, unknown> = { '/postings': { refusal: 'Account is shut' } };
const test = testIn('payables', replies);

async function build(page: Page): Promise<void> {
  await begin(page, 'payables', 'Invoice approval', 'An employee, with a form');
  await addField(page, 'Supplier', 'Text');
  await addField(page, 'Invoice', 'File');
  const lines = await addField(page, 'Lines', 'List');
  await addColumn(lines, 'Item', 'Text');
  await addColumn(lines, 'Net', 'Money');
  await addColumn(lines, 'VAT rate', 'Whole number');
  const gross = await addColumn(lines, 'Gross', 'Money');
  await choose(gross, 'Value', 'A formula');
  await type(gross, 'Formula', 'Net * (1 + VAT rate / 100)');
  const total = await addField(page, 'Total', 'Money');
  await choose(total, 'Value', 'A formula');
  await type(total, 'Formula', 'sum(Lines.Gross)');

  await addNamed(page, 'Approval', 'Review');
  await type(page, 'Groups', 'accounting');
  await expect(page.getByLabel('Notify them by mail')).toBeChecked();
  await addNamed(page, 'Approval', 'Release');
  await type(page, 'Groups', 'accounting');
  await expect(field(page, 'Who answered Review')).toBeChecked();

  await addNamed(page, 'Service', 'Posting');
  await type(page, 'Service', 'company');
  await type(page, 'Path', '/postings');
  await choose(page, 'Send a field', 'Supplier');
  await choose(page, 'Send a field', 'Total');
  await button(page, 'Add an error exit').click();
  await expect(field(group(page, 'Refused'), 'Then')).toHaveValue('back');
  await addNamed(page, 'Service', 'Archive');
  await type(page, 'Service', 'company');
  await type(page, 'Path', '/archive');
  await page.getByLabel('It runs after every outcome').check();
  await choose(page, 'Send a field', 'Outcome');

  await button(canvas(page), /^Start/).click();
  await page.getByLabel('The requester can withdraw').check();
  await choose(page, 'Withdrawal ends', 'When Posting starts');
  await type(page, 'Outcome at the end', 'Posted');
  await deploy(page);
}

/** Checks the page in both themes, and at the width of a phone. */
async function look(page: Page, name: string): Promise<void> {
  await expectAccessible(page);
  await screenshot(page, `invoice-${name}`, true);
  await page.setViewportSize({ width: 390, height: 800 });
  await page.emulateMedia({ colorScheme: 'dark' });
  expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBe(0);
  await screenshot(page, `invoice-${name}-phone`, true);
  await page.emulateMedia({ colorScheme: 'light' });
  await page.setViewportSize({ width: 1280, height: 800 });
}

async function enter(clerk: Page, supplier: string, scan: Buffer): Promise<void> {
  await clerk.goto('/inbox?view=new&namespace=payables&form=invoice-approval');
  await field(clerk, 'Supplier').fill(supplier);
  const file = { name: 'invoice-4711.png', mimeType: 'image/png', buffer: scan };
  await field(clerk, 'Invoice').setInputFiles(file);
  for (const [item, net, rate] of [
    ['Paper', '100', '19'],
    ['Manuals', '40.50', '7'],
  ] as const) {
    await button(clerk, 'Add to Lines').click();
    await field(clerk, 'Item').last().fill(item);
    await field(clerk, 'Net').last().fill(net);
    await field(clerk, 'VAT rate').last().fill(rate);
  }
}

test('an invoice is edited, refused, corrected and posted', async ({ page, office, colleague }) => {
  const clerk = await colleague('eve@example.com', 'request');
  const mia = await colleague('mia@example.com', 'work', 'accounting');
  const tom = await colleague('tom@example.com', 'work', 'accounting');
  const paper = await page.context().newPage();
  await paper.setViewportSize({ width: 595, height: 700 });
  await paper.setContent('<h1>Invoice 4711</h1><p>Paper, 100.00 EUR</p><p>Manuals, 40.50 EUR</p>');
  const scan = await paper.screenshot();
  await paper.close();
  await build(page);

  await step(clerk, 'the form shows the total', async () => {
    await enter(clerk, 'Northwind Paper', scan);
    await expect(group(clerk, 'Gross')).toHaveText([/119\.00 EUR/, /43\.34 EUR/]);
    await expect(group(clerk, 'Total')).toContainText('162.34 EUR');
    await expect(clerk.getByText('Read as')).toHaveCount(0);
    await look(clerk, 'form');
    await button(clerk, 'Submit').click();
    await clerk.getByRole('link', { name: 'Northwind Paper' }).click();
  });
  const id = new URL(clerk.url()).searchParams.get('request') ?? '';

  await step(mia, 'an edit rejects the answer', async () => {
    await mia.goto('/inbox');
    await expect(mia.getByRole('link', { name: 'Review' })).toBeVisible();
    await look(mia, 'inbox');
    await openTask(mia, 'Review');
    await expect(mia.getByRole('img', { name: 'invoice-4711.png' })).toHaveJSProperty(
      'naturalWidth',
      595,
    );
    await mia.getByLabel('Reason').fill('Matches the order');
    await look(mia, 'task');
    await expect.poll(() => office.mails.join()).toContain('mia@example.com');

    await page.goto(`/n/payables/workflow?run=${id}`);
    await expect(button(page, 'Actions')).toBeVisible();
    await look(page, 'run');
    const dialog = await openAction(page, 'Edit data');
    await field(dialog, 'Net').first().fill('800');
    await expect(dialog).toContainText('995.34');
    await submit(page, /^Save|^Edit data/);

    await button(mia, 'Approve').click();
    await expect(mia.getByRole('alert')).toContainText('Total: 162.34 EUR → 995.34 EUR');
    await expect(button(mia, 'Approve')).toBeHidden();
    await expect(mia.getByLabel('Reason')).toHaveValue('Matches the order');
    await look(mia, 'changed');
    await button(mia, 'Continue with the new values').click();
    await button(mia, 'Approve').click();
    await expect(mia.getByText('No tasks are waiting for you')).toBeVisible();
  });

  await step(clerk, 'a refusal reaches the requester', async () => {
    await answer(tom, 'Release', 'Approve');
    const back = clerk.getByRole('listitem').filter({ hasText: 'Sent back by Posting' });
    await expect(back).toContainText(/Refused.*Account is shut/);
    await expect(clerk.getByText('No longer counts')).toHaveCount(2);
    await expect(clerk.getByText('required for')).toHaveCount(0);
    await expect(group(clerk, 'Total')).toContainText('995.34 EUR');
    await expect(field(clerk, 'Net').last()).toHaveValue('40.50');
    await look(clerk, 'correction');

    delete replies['/postings'];
    await field(clerk, 'Supplier').fill('Northwind Paper Ltd');
    await button(clerk, 'Submit again').click();
    await answer(tom, 'Review', 'Approve');
    await answer(mia, 'Release', 'Approve');
    await expect(clerk.locator('.badge.tone-success')).toHaveText('Posted');
    expect(office.bodies).toContainEqual({ supplier: 'Northwind Paper Ltd', total: 995.34 });
  });

  await step(mia, 'a past decision opens the page', async () => {
    await mia.getByRole('link', { name: 'Decisions' }).click();
    await expect(mia.getByRole('link', { name: 'Matches the order' })).toBeVisible();
    await look(mia, 'decisions');
    await mia.getByRole('link', { name: 'Matches the order' }).click();
    await expect(mia.getByRole('main')).toContainText(/Posted.*Sent back by Posting/);
    await expect(mia.getByRole('main')).not.toContainText('Account is shut');
    await expect(mia.getByRole('img', { name: 'invoice-4711.png' })).toBeVisible();
    await expect(mia.getByText('This page shows the values on which you decided')).toBeVisible();
    await look(mia, 'decision');
  });

  await step(clerk, 'a withdrawal runs the closing step', async () => {
    await enter(clerk, 'Contoso Toner', scan);
    await button(clerk, 'Submit').click();
    await clerk.getByRole('link', { name: 'Contoso Toner' }).click();
    await button(clerk, 'Withdraw').click();
    await submit(clerk, 'Withdraw');
    await expect.poll(() => office.bodies).toContainEqual({ outcome: 'Withdrawn' });
    await clerk.getByRole('link', { name: 'Your requests' }).click();
    await expect(clerk.locator('.badge')).toHaveText(['Withdrawn', 'Posted']);
    await look(clerk, 'requests');
  });
});

test('one person cannot give two parallel approvals', async ({ page, colleague }) => {
  const clerk = await colleague('sam@example.com', 'request');
  const both = await colleague('kim@example.com', 'work', 'board');
  await begin(page, 'payables', 'Contract', 'An employee, with a form');
  await addField(page, 'Partner', 'Text');
  await addNamed(page, 'Parallel', 'Checks');
  for (const [at, name] of ['Legal', 'Finance'].entries()) {
    await addInside(page, `Checks, branch ${at + 1}`, 'Approval', name);
    await type(page, 'Groups', 'board');
  }
  await deploy(page);

  await clerk.goto('/inbox?view=new&namespace=payables&form=contract');
  await field(clerk, 'Partner').fill('Fabrikam');
  await button(clerk, 'Submit').click();
  await answer(both, 'Finance', 'Approve');
  await openTask(both, 'Legal');
  await button(both, 'Approve').click();
  await expect(both.getByRole('alert')).toContainText('This task excludes you');
  await answer(await colleague('lee@example.com', 'work', 'board'), 'Legal', 'Approve');
});
