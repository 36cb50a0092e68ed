/** What an analyst does in the designer. PAWL_SCREENSHOTS=1 saves a picture of each step. */

import { join } from 'node:path';
import { expect, type Locator, type Page } from '@playwright/test';
import { ROOT } from './cluster';
import { button } from './pages';

type Scope = Page | Locator;

export const field = (scope: Scope, label: string) => scope.getByLabel(label, { exact: true });
export const group = (scope: Scope, name: string) =>
  scope.getByRole('group', { name, exact: true });
export const add = (page: Page, name: string) =>
  button(page.getByRole('toolbar', { name: 'Palette' }), name).click();
export const problems = (page: Page) => page.getByRole('region', { name: 'Problems' });
export const result = (page: Page) => page.getByRole('region', { name: 'Test result' });

const emptyFile = (namespace: string) => `document:
  dsl: '1.0.3'
  namespace: '${namespace}'
  name: untitled
  version: '1.0.0'
do: []
`;

/** Opens a stored draft of plain tasks: by default an empty one, as the File menu makes it. */
export async function openPlainTasks(
  page: Page,
  namespace: string,
  file = emptyFile(namespace),
): Promise<void> {
  await page.goto(`/n/${namespace}/schedules`);
  await page.evaluate((draft) => localStorage.setItem('pawl.draft.plain', JSON.stringify(draft)), {
    namespace,
    file,
  });
  await page.goto(`/n/${namespace}/designer`);
}

/** All typing goes through this function, which accepts no YAML, JSON or jq. */
export async function type(
  scope: Scope,
  label: string,
  text: string,
  key = 'Enter',
): Promise<void> {
  expect(text).not.toMatch(/[{}[\]|"<>\n]|: |(^|\s)[.$][a-z]/);
  await field(scope, label).fill(text);
  await field(scope, label).press(key);
}

export async function screenshot(page: Page, name: string, fullPage = false): Promise<void> {
  if (!process.env.PAWL_SCREENSHOTS) return;
  await expect(page.locator('[aria-busy=true]')).toHaveCount(0);

  await page.screenshot({ path: join(ROOT, `build/screenshots/${name}.png`), fullPage });
}

export const offer = (page: Page, source: string, label: string) =>
  group(page.getByRole('dialog'), source)
    .getByRole('button')
    .filter({ has: page.getByText(label, { exact: true }) });

export async function pick(opener: Locator, source: string, label: string): Promise<void> {
  await opener.click();
  await offer(opener.page(), source, label).click();
}

export const picker = (scope: Scope, label: string) => button(scope, `Pick a field for ${label}`);

export async function addField(list: Scope, label: string, kind: string): Promise<Locator> {
  await type(list, 'New field', label);
  await field(group(list, `Field ${label}`), 'Type').selectOption(kind);
  return group(list, `Field ${label}`);
}
