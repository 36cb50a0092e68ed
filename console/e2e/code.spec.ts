import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, expectAccessible, test } from './fixtures';
import type { Cluster } from './support/cluster';
import { button, expectStatus, openAction, submit, why, workflowUrl } from './support/pages';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

function startWorker(cluster: Cluster, namespace: string, file: string) {
  const env = {
    PAWL_URL: cluster.url,
    PAWL_TOKEN: cluster.token,
    PAWL_NAMESPACE: namespace,
    PYTHONPATH: 'sdk/python/src',
  };
  return spawn(`${ROOT}build/tools/venv/bin/python`, [`console/e2e/support/${file}`], {
    cwd: ROOT,
    env,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
}

test('a running step shows what it streams', async ({ page, cluster }) => {
  const worker = startWorker(cluster, 'streams', 'streaming_worker.py');
  try {
    const start = { definition: 'letter', workflowId: 'l' };
    await expect(() => cluster.api('POST', '/v1/namespaces/streams/workflows', start)).toPass();
    await page.goto(workflowUrl('streams', 'l'));
    const output = page.getByRole('group', { name: 'Output of write' });
    await expect(output).toHaveText('Dear <b>reader {"page":1}');
    await expectAccessible(page);

    worker.stdin.write('Regards\n');
    await expect(output).toHaveText('Dear <b>reader {"page":1} Regards');
    worker.stdin.end();
    await expect(output).toBeHidden();
  } finally {
    worker.kill('SIGKILL');
  }
});

test('the page of a function says where it failed, and what a cancel does', async ({
  page,
  cluster,
}) => {
  const worker = startWorker(cluster, 'orders', 'failing_worker.py');
  const open = async (ending: string, banner: string) => {
    const start = { definition: 'order', workflowId: ending, input: ending };
    await expect(() => cluster.api('POST', '/v1/namespaces/orders/workflows', start)).toPass();
    await page.goto(workflowUrl('orders', ending));
    await expect(why(page)).toContainText(banner);
  };
  const expectOffers = async (first: string, ...inMenu: string[]) => {
    await expect(why(page).getByRole('button', { name: first, exact: true })).toBeVisible();
    await button(page, 'Actions').click();
    await expect(page.getByRole('menuitem', { name: /^(Retry|Skip|Edit data|Move)$/ })).toHaveText(
      inMenu,
    );
    await page.keyboard.press('Escape');
  };
  const dryRun = page.getByRole('region', { name: 'Dry run' });
  try {
    await open('bug', 'The function failed after shop.charge');
    await expect(why(page)).toContainText(/failing_worker.py:31.*After: failing_worker.py:29/s);
    await expectOffers('Retry', 'Retry');

    await open('failure', 'The function failed after shop.charge');
    await expect(why(page)).toContainText(/Out of stock.*After: failing_worker.py:29/);
    await expectOffers('Cancel workflow');
    await expect(button(why(page), 'Other repairs')).toBeHidden();

    await open('fine', 'Waiting for a timer');
    await openAction(page, 'Cancel workflow');
    await expect(dryRun).toContainText(/Waiting.*→.*Cancelled.*2 steps to compensate/);
    await expect(dryRun).not.toContainText('Pauses');
    await submit(page, 'Cancel workflow');
    await expectStatus(page, 'Cancelled');
    await expect(page.getByRole('tabpanel')).toContainText(
      /shop.reserve.*Compensated.*shop.charge.*Compensated/,
    );
    await expect(page.getByRole('tabpanel')).not.toContainText('Completed');

    await open('unknown', 'Incident at shop.charge');
    await openAction(page, 'Cancel workflow');
    await expect(dryRun).toContainText(/Paused.*→.*Cancelled.*Pauses first.*settle 1 step/);
    await submit(page, 'Cancel workflow');
    await expect(why(page)).toContainText('The run is compensating');
    await expectStatus(page, 'Paused');
  } finally {
    worker.kill('SIGKILL');
  }
});
