// The designer during an upgrade, while the cluster still has the previous version.
import { test as base, expect } from './fixtures';
import { field, problems, screenshot, type } from './support/analyst';
import { addNamed } from './support/blocks';
import { startClusterWith } from './support/cluster';
import { begin } from './support/company';
import { button } from './support/pages';

const test = base.extend({
  cluster: [
    async ({ devOptions }, use) => {
      const cluster = await startClusterWith('PAWLD_MAX_CLUSTER_VERSION=14', devOptions);
      await use(cluster);
      await cluster.stop();
    },
    { scope: 'worker', timeout: 120_000 },
  ],
});

test.use({ devOptions: [[], { scope: 'worker' }] });

test('only a setting that the analyst has chosen waits for the upgrade', async ({
  page,
  cluster,
}) => {
  const dialog = page.getByRole('dialog');
  const notice = field(page, 'Notify them by mail, with a link to the task');
  const deploy = async () => {
    await expect(problems(page)).toHaveText('No problems');
    await button(page, 'Deploy').click();
    await button(page, 'Deploy 1.0.0').click();
  };

  await begin(page, 'default', 'Leave', 'An employee, with a form');
  await field(page, 'It shows who has the request').uncheck();
  await addNamed(page, 'Approval', 'Manager');
  await type(page, 'Groups', 'leads');
  await notice.check();
  await type(page, 'Mail server', 'office');
  await deploy();
  await expect(dialog).toContainText('Manager: its notice by mail');
  await screenshot(page, 'held-rejected');

  await button(dialog, 'Cancel').click();
  await notice.uncheck();
  await deploy();
  await expect(dialog).toContainText('Deploy again after the cluster’s upgrade');
  const request = cluster.api('POST', '/v1/namespaces/default/requests', { definition: 'leave' });
  await expect(request).resolves.toHaveProperty('id');
});
