/** A company in which an analyst deploys a process of blocks, and colleagues use it. */

import type { Locator, Page } from '@playwright/test';
import type { Schemas } from '../../src/api/client';
import { test as base, expect, logIn } from '../fixtures';
import { group, problems, screenshot, type } from './analyst';
import { choose } from './blocks';
import { startOffice, type Office } from './office';
import { button, pressOnce } from './pages';

/** An email address as the name gives that address to the user before its @. */
type Colleague = (name: string, permission: string, ...groups: string[]) => Promise<Page>;

/** `replies` are those of the service `company`, by path. */
export const testIn = (namespace: string, replies: Record<string, unknown>) =>
  base.extend<{ office: Office; colleague: Colleague }>({
    office: async ({ cluster }, use) => {
      const office = await startOffice(cluster, namespace, replies);
      await use(office);
      await office.stop();
    },
    colleague: async ({ browser, cluster }, use) => {
      const pages: Page[] = [];
      await use(async (login, permission, ...groups) => {
        const [name, domain] = login.split('@');
        const email = domain && login;
        const body = { name, email, permissions: [`${namespace}/${permission}`], groups };
        const made = await cluster.api<Schemas['NewCredential']>('POST', '/v1/credentials', body);
        const page = await browser.newPage({ baseURL: cluster.url });
        pages.push(page);
        await logIn(page, cluster.url, made.token);
        return page;
      });
      for (const page of pages) await page.close();
    },
  });

export const step = (page: Page, name: string, body: () => Promise<void>) =>
  base.step(name, async () => {
    await body();
    await screenshot(page, name);
  });

export async function addColumn(list: Locator, label: string, kind: string): Promise<Locator> {
  await type(list, 'New column', label);
  await choose(group(list, `Field ${label}`), 'Type', kind);
  return group(list, `Field ${label}`);
}

export async function begin(
  page: Page,
  namespace: string,
  name: string,
  start: string,
): Promise<void> {
  await page.goto(`/n/${namespace}/designer`);
  await type(page, 'Name', name);
  await choose(page, 'Started by', start);
}

/** Accepts that steps stay at the endings. Any other problem fails the test. */
export async function deploy(page: Page, ...warnings: RegExp[]): Promise<void> {
  const staying = problems(page).getByRole('listitem').filter({ hasText: 'Its effect stays' });
  for (let count = await staying.count(); count > 0; count--) {
    await button(staying.first(), 'Accept').click();
    await expect(staying).toHaveCount(count - 1);
  }

  await expect(problems(page)).toHaveText('No problems');
  await button(page, 'Deploy').click();
  // Tasks send notices by default, but most colleagues of these tests have no address.
  const missing = page.getByRole('dialog').getByText(/: No /);
  await expect(missing.filter({ hasNotText: 'has an email address' })).toHaveText(warnings);
  await button(page, 'Deploy 1.0.0').click();
  await expect(page.getByRole('dialog')).toContainText('Deployed');
  await page.keyboard.press('Escape');
}

export async function openTask(page: Page, title: string): Promise<void> {
  await expect(async () => {
    await page.goto('/inbox');
    await page.getByRole('link', { name: title }).click({ timeout: 5000 });
  }).toPass();
}

export async function answer(
  page: Page,
  title: string,
  label: string,
  reason?: string,
): Promise<void> {
  await openTask(page, title);
  if (reason) await page.getByLabel('Reason').fill(reason);
  await screenshot(page, `task-${title}-${label}`);
  await pressOnce(button(page, label));
}
