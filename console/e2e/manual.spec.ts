import type { Page } from '@playwright/test';
import { expect, test } from './fixtures';

async function findBackups(page: Page): Promise<void> {
  await page.getByRole('searchbox').fill('backups: resto');
  const results = page.getByRole('region', { name: 'Search results' });
  await results.locator('a[href*="/operating/backup.html#"]').first().click();
  await expect(page.getByRole('heading', { level: 1 })).toContainText('Backup');
}

test('the console links to the manual, which can be searched', async ({ page }) => {
  await page.goto('/n/shop/schedules');
  await page.goto((await page.getByRole('link', { name: 'Manual' }).getAttribute('href')) ?? '');
  await expect(page.getByRole('heading', { level: 1 })).toContainText(/schedules/i);
  await page.keyboard.press('/');
  await page.keyboard.insertText('qqqqq');
  await expect(page.getByRole('status')).toHaveText('No results');
  await findBackups(page);
});

test('the manual can be searched without a server', async ({ page }) => {
  await page.goto(new URL('../../build/manual/index.html', import.meta.url).href);
  await findBackups(page);
});
