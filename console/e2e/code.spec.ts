import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, expectAccessible, test } from './fixtures';
import { workflowUrl } from './support/pages';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

test('a running step shows what it streams', async ({ page, cluster }) => {
  const env = {
    PAWL_URL: cluster.url,
    PAWL_TOKEN: cluster.token,
    PAWL_NAMESPACE: 'streams',
    PYTHONPATH: 'sdk/python/src',
  };
  const worker = spawn(
    `${ROOT}build/tools/venv/bin/python`,
    ['console/e2e/support/streaming_worker.py'],
    { cwd: ROOT, env, stdio: ['pipe', 'ignore', 'ignore'] },
  );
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
