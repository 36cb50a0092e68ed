import { expect, type Locator, type Page, type Request } from '@playwright/test';

export const workflowUrl = (namespace: string, id: string) =>
  `/n/${namespace}/workflow?id=${encodeURIComponent(id)}`;

export const button = (scope: Page | Locator, name: string | RegExp) =>
  scope.getByRole('button', { name, exact: true });

export const why = (page: Page) => page.getByRole('region', { name: 'Why' });

/** Chooses a repair from the menu of a run's banner. */
export async function repair(page: Page, name: string): Promise<void> {
  await button(why(page), 'Other repairs').first().click();
  await page.getByRole('menuitem', { name }).click();
}

/** Shows the messages that are folded below a run's banner. */
export const unfoldMessages = (page: Page) =>
  why(page)
    .getByText(/^Also: /)
    .click();

/** A task in the diagram. */
export const task = (page: Page, name: string) => page.locator(`[data-task$="/${name}"]`);

export async function expectStatus(page: Page, status: string): Promise<void> {
  await expect(page.locator('.page-head .badge').first()).toHaveText(status);
}

/** Opens an operation from the workflow's menu and returns its dialog. */
export async function openAction(page: Page, name: string): Promise<Locator> {
  await button(page, 'Actions').click();
  await page.getByRole('menuitem', { name, exact: true }).click();
  return page.getByRole('dialog');
}

/** The dialog or form that a double click covers, for the census in test/forms.test.ts. */
export interface Covered {
  /** Its file in src/, unless another test names it. */
  source?: string;
  /** How many changes it sends to the cluster. Default: one. */
  changes?: number;
  /** Waits for its result, if its button stays. */
  until?: () => Promise<unknown>;
}

function isChange(request: Request): boolean {
  const isQuery = /\/(authoring\/\w+|batch-evaluations|mcp)$/.test(new URL(request.url()).pathname);
  return request.method() !== 'GET' && !isQuery && !request.postData()?.includes('"dryRun":true');
}

/** Double-clicks a button that then disappears. Fails if that has made more than one change. */
export async function pressOnce(target: Locator, covered?: Covered): Promise<void> {
  const page = target.page();
  const changes = new Map<unknown, string>();
  const onRequest = (request: Request) => {
    // A change that takes several requests extends its ID for each. One without an ID acts anew.
    const id = request.headers()['idempotency-key']?.slice(0, 36) ?? request;
    if (isChange(request)) changes.set(id, request.url());
  };

  page.on('request', onRequest);
  await target.dblclick();
  await (covered?.until?.() ?? expect(target).toBeHidden());
  if (covered) await expect.poll(() => [...changes.values()]).toHaveLength(covered.changes ?? 1);
  else expect([...changes.values()].slice(1)).toEqual([]);
  page.off('request', onRequest);
}

/** Submits the open dialog, which enables its button only after a successful dry run. */
export async function submit(page: Page, name: string | RegExp, covered?: Covered): Promise<void> {
  await pressOnce(button(page.getByRole('dialog'), name), covered);
  await expect(page.getByRole('dialog')).toBeHidden();
}

/** A toast disappears after five seconds, so the page itself records those that `action` shows. */
export async function expectToast(page: Page, text: RegExp, action: () => Promise<void>) {
  const shown = await page.evaluateHandle(() => {
    const texts = new Set<string>();
    new MutationObserver(() => {
      for (const toast of document.querySelectorAll<HTMLElement>('.toasts .notice'))
        if (toast.offsetHeight > 0) texts.add(toast.innerText);
    }).observe(document.body, { childList: true, subtree: true });
    return texts;
  });
  await action();
  await expect
    .poll(() => shown.evaluate((texts) => [...texts]))
    .toContainEqual(expect.stringMatching(text));
}

/** The pages of the demo, each with a text that shows that its data has arrived. */
export const DEMO_PAGES: [name: string, url: string, text: string | RegExp][] = [
  ['overview', '/n/shop', 'voucher.issue'],
  ['workflows', '/n/shop/workflows', /country: \w+/],
  ['workflow', workflowUrl('shop', 'refund-2'), 'attempt 3, failed'],
  ['history', `${workflowUrl('shop', 'refund-1')}&tab=history`, 'Listen started'],
  ['data', `${workflowUrl('shop', 'refund-3')}&tab=data`, '"ordr-903"'],
  ['incidents', '/n/shop/incidents', 'refund-2'],
  ['batches', '/n/shop/batches', 'Remaining'],
  ['schedules', '/n/shop/schedules', 'restock'],
  ['workers', '/n/shop/workers', 'No worker'],
  ['limits', '/n/shop/limits', '4 at once'],
  ['definitions', '/n/shop/definitions', 'restock'],
  ['definition', '/n/shop/definition?name=order', 'inventory.reserve'],
  ['source', '/n/shop/definition?name=refund&tab=source', '# A refund.'],
  ['compare', '/n/shop/definition?name=restock&tab=diff', 'Stock report'],
  ['statistics', '/n/shop/statistics', 'receipt'],
  ['heat', '/n/shop/statistics?name=order&tab=tasks', 'inventory.reserve'],
  ['nodes', '/n/shop/nodes', 'Commit index'],
  ['credentials', '/n/shop/credentials', 'Revoke'],
  ['inbox', '/inbox', 'a trade fair'],
  ['audit', '/n/shop/audit', 'Definition deployed'],
];

/** Navigates without loading the application again, as the browser's Back button does. */
export async function visit(page: Page, url: string, text: string | RegExp): Promise<void> {
  await page.evaluate((url) => {
    history.pushState(null, '', url);
    dispatchEvent(new PopStateEvent('popstate'));
  }, url);
  await expect(page.getByRole('main').getByText(text).first()).toBeVisible();
}
