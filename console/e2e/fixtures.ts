import { test as base, expect, type Page } from '@playwright/test';
import axe from 'axe-core';
import { startCluster, type Cluster } from './support/cluster';

export { expect };

export async function logIn(page: Page, url: string, token: string): Promise<void> {
  const response = await page.request.post(`${url}/v1/login`, {
    data: { token },
    headers: { Origin: url },
  });
  expect(response.status()).toBe(204);
}

/**
 * All tests share one cluster of three nodes that runs the demo in the namespace `shop`, so each
 * test uses IDs of its own. `page` is logged in as an administrator. A test fails if its page throws,
 * violates the content security policy or requests anything from another host.
 */
export const test = base.extend<object, { cluster: Cluster; devOptions: string[] }>({
  devOptions: [['--nodes', '3', '--demo'], { scope: 'worker', option: true }],
  cluster: [
    async ({ devOptions }, use) => {
      const cluster = await startCluster(...devOptions);
      await use(cluster);
      await cluster.stop();
    },
    { scope: 'worker', timeout: 120_000 },
  ],
  baseURL: ({ cluster }, use) => use(cluster.url),
  page: async ({ page, cluster }, use) => {
    const problems: string[] = [];
    page.on('pageerror', (error) => problems.push(error.stack ?? error.message));
    page.on('console', (message) => {
      if (message.text().includes('Content Security Policy')) problems.push(message.text());
    });
    page.on('request', (request) => {
      const url = request.url();
      if (url.startsWith('http') && !url.startsWith(cluster.url)) problems.push(`requested ${url}`);
    });
    await logIn(page, cluster.url, cluster.token);
    await use(page);
    expect(problems).toEqual([]);
  },
});

/** Runs axe on the page as it is, in both themes. Contrast is all that the theme changes. */
export async function expectAccessible(page: Page): Promise<void> {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe.source);
  const findings = await page.evaluate(async () => {
    const { run } = (window as unknown as { axe: typeof axe }).axe;
    const { dataset } = document.documentElement;
    const original = dataset.theme;
    const found: string[] = [];
    for (const theme of ['light', 'dark']) {
      dataset.theme = theme;
      const { violations } = await run({
        resultTypes: ['violations'],
        ...(theme === 'dark' && { runOnly: ['color-contrast'] }),
      });
      for (const { id, impact, nodes } of violations)
        if (impact === 'serious' || impact === 'critical')
          found.push(
            ...nodes.map(({ html, failureSummary }) => `${theme} ${id}: ${html} ${failureSummary}`),
          );
    }
    dataset.theme = original;
    return found;
  });
  expect(findings, page.url()).toEqual([]);
}
