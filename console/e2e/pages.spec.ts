import type { Schemas } from '../src/api/client';
import { expect, expectAccessible, test } from './fixtures';
import { button, DEMO_PAGES, submit, visit, why, workflowUrl, type Covered } from './support/pages';

test('every page shows the demo, is accessible and fits 768 and 360 pixels', async ({ page }) => {
  await page.goto('/n/shop/audit');
  await expect(page.getByRole('heading', { name: 'Audit log' })).toBeVisible();
  for (const [name, url, text] of DEMO_PAGES) {
    await visit(page, url, text);
    await expectAccessible(page);
    for (const width of [360, 768]) {
      await page.setViewportSize({ width, height: 800 });
      const overflows = () =>
        page
          .locator(width === 360 ? 'html, main, .topbar, .table-scroll' : 'html, main, .topbar')
          .evaluateAll((all) =>
            Math.max(...all.map((each) => each.scrollWidth - each.clientWidth)),
          );
      await expect.poll(overflows, { message: `${name} at ${width}` }).toBe(0);
    }
  }
});

test('the demo has a process of blocks, and no false warning', async ({ page, cluster }) => {
  const open = await cluster.api<Schemas['OpenTaskList']>('GET', '/v1/namespaces/shop/open-tasks');
  expect(open.tasks.filter(({ unreachable }) => unreachable)).toEqual([]);

  await page.goto(workflowUrl('shop', 'refund-2'));
  await expect(why(page)).toContainText('Effect: None');
  await visit(page, '/n/shop/definition?name=equipment', '2 open');
  await expect(page.locator('.block-card')).toHaveCount(4);
  await visit(page, '/n/shop/designer?definition=equipment&version=1.0.0', 'No problems');
});

test('schedules, limits, workers and nodes can be controlled', async ({ page, cluster }) => {
  const row = (text: string) => page.getByRole('row').filter({ hasText: text });
  const confirm = async (verb: string, subject: string, covered: Covered) => {
    await button(page, `${verb} ${subject}`).click();
    await submit(page, verb, covered);
  };
  await page.goto('/n/shop/schedules');
  const nextStart = row('restock').getByRole('cell').nth(3);
  await expect(nextStart.locator('time')).toBeVisible();
  await confirm('Pause', 'the schedule of restock', {
    source: 'pages/namespace/SchedulesPage.tsx',
  });
  await expect(row('restock')).toContainText('Paused');
  await expect(nextStart).toHaveText('–');
  const lastRun = row('restock').getByRole('link', { name: 'Open' });
  const before = await lastRun.getAttribute('href');
  await confirm('Trigger', 'the schedule of restock', {
    source: 'pages/namespace/SchedulesPage.tsx',
  });
  await expect(lastRun).not.toHaveAttribute('href', before ?? '');
  await confirm('Resume', 'the schedule of restock', {
    source: 'pages/namespace/SchedulesPage.tsx',
  });
  await expect(nextStart.locator('time')).toBeVisible();

  await page.getByRole('link', { name: 'Limits' }).click();
  await button(page, 'Set limits').click();
  await page.getByLabel('Step type').fill('fax/send');
  await page.getByLabel('Rate limit').fill('often');
  await button(page, 'Save').click();
  await expect(page.getByRole('dialog').getByRole('alert')).toContainText('rate');
  await page.getByLabel('Rate limit').fill('5/m');
  await submit(page, 'Save');
  await expect(row('fax/send')).toContainText('5/m');
  await confirm('Pause', 'fax/send', { source: 'pages/namespace/LimitsPage.tsx' });
  await cluster.api('POST', '/v1/namespaces/shop/limits/fax%2Fsend/resume', {});
  await confirm('Remove', 'the limits of fax/send', { source: 'pages/namespace/LimitsPage.tsx' });
  await expect(row('fax/send')).toBeHidden();

  await page.getByRole('link', { name: 'Workers' }).click();
  await confirm('Drain', 'inventory', { source: 'pages/namespace/WorkersPage.tsx' });
  await expect(row('inventory.count')).toContainText('Drained');
  await confirm('Resume', 'inventory', { source: 'pages/namespace/WorkersPage.tsx' });

  await page.getByRole('link', { name: 'Nodes' }).click();
  const follower = row('Follower').first().getByRole('button');
  const name = await follower.innerText();
  await follower.click();
  await confirm('Defragment', name, { source: 'pages/cluster/NodesPage.tsx' });
  await confirm('Transfer leadership', `to ${name}`, { source: 'pages/cluster/NodesPage.tsx' });
  await expect(row('Leader').getByRole('button')).toHaveText(name);
});

test('the parts of every machine are shown', async ({ page }) => {
  const node = (name: string, up: boolean, parts?: object[]) => ({
    nodeId: name,
    name,
    role: 'follower',
    up,
    parts,
  });
  const nodes = [
    node('n1', true, [{ name: 'sql/shop', state: 'ready', restarts: 0 }]),
    node('n2', true, [{ name: 'sql/shop', state: 'down', restarts: 2 }]),
    node('n3', false),
  ];
  await page.route('**/v1/cluster', (route) =>
    route.fulfill({ json: { clusterId: 'c', leader: 'n1', problems: [], nodes } }),
  );
  await page.goto('/n/shop/nodes');
  await expect(page.getByRole('table', { name: 'Parts' }).getByRole('cell')).toHaveText([
    'sql/shop',
    'Ready',
    'Down 2 restarts',
    'Unknown',
  ]);
  await expectAccessible(page);
});
