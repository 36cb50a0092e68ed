import type { Request } from '@playwright/test';
import type { Schemas } from '../src/api/client';
import { expect, test } from './fixtures';
import { button, openAction, submit, task, workflowUrl } from './support/pages';

const definition = `
document: { dsl: '1.0.3', namespace: recovery, name: relay, version: '1.0.0' }
do:
  - one: { listen: { to: { one: { with: { type: next }, correlate: {} } } } }
  - two: { listen: { to: { one: { with: { type: next }, correlate: {} } } } }
  - three: { wait: P1D }
  - four: { wait: P1D }
  - five: { wait: P1D }
`;

test('an open page recovers after the leader, the quorum and the gateway are lost', async ({
  page,
  cluster,
}) => {
  await cluster.api('POST', '/v1/namespaces/recovery/definitions', definition);
  await cluster.api('POST', '/v1/namespaces/recovery/workflows', {
    definition: 'relay',
    workflowId: 'relay',
  });
  const signal = (id: string) =>
    cluster.api('POST', '/v1/namespaces/recovery/workflows/relay/signals', { type: 'next', id });
  const expectAt = (name: string) =>
    expect(task(page, name)).toHaveAttribute('data-state', 'current');
  const streams = new Set<Request>();
  page.on('request', (request) => request.resourceType() === 'eventsource' && streams.add(request));
  page.on('requestfinished', (request) => streams.delete(request));
  page.on('requestfailed', (request) => streams.delete(request));
  let loads = 0;
  page.on('load', () => loads++);
  await page.goto(workflowUrl('recovery', 'relay'));
  await expectAt('one');

  const { leader } = await cluster.api<Schemas['Cluster']>('GET', '/v1/cluster');
  const restartNodes = cluster.kill(leader ?? '');
  await signal('first');
  await expectAt('two');

  const { nodes } = await cluster.api<Schemas['Cluster']>('GET', '/v1/cluster');
  cluster.kill(nodes.find(({ name }) => name !== leader)?.name ?? '');
  await expect(page.getByText('Reconnecting.')).toBeVisible();
  restartNodes();
  await expect(page.getByText('Reconnecting.')).toBeHidden();

  const restartGateway = cluster.kill('pawl-gateway');
  await expect(page.getByText('Reconnecting.')).toBeVisible();
  await expectAt('two');
  restartGateway();
  await expect(page.getByText('Reconnecting.')).toBeHidden();
  await signal('second');
  await expectAt('three');
  expect(loads).toBe(1);

  await test.step('the tab has one stream, and none while it is hidden', async () => {
    const setHidden = (value: boolean) =>
      page.evaluate((value) => {
        Object.defineProperty(document, 'hidden', { value, configurable: true });
        document.dispatchEvent(new Event('visibilitychange'));
      }, value);
    await expect.poll(() => streams.size).toBe(1);
    await setHidden(true);
    await expect.poll(() => streams.size).toBe(0);
    await setHidden(false);
    await expect.poll(() => streams.size).toBe(1);
  });

  await test.step('a skip whose response is lost is applied once', async () => {
    const dialog = await openAction(page, 'Skip');
    await expect(button(dialog, 'Skip')).toBeEnabled();
    let isLost = false;
    await page.route('**/skip', async (route) => {
      if (isLost || route.request().postData()?.includes('dryRun')) return route.continue();
      isLost = true;
      await route.fetch();
      await route.abort();
    });
    await button(dialog, 'Skip').click();
    await expect(dialog).toContainText('The change may have been applied.');
    await submit(page, 'Skip');
    expect(await cluster.api('GET', '/v1/namespaces/recovery/workflows/relay')).toMatchObject({
      position: '/do/3/four',
    });
  });

  await test.step('a skip does not hit the next task if the workflow advances meanwhile', async () => {
    await expectAt('four');
    const dialog = await openAction(page, 'Skip');
    await expect(button(dialog, 'Skip')).toBeEnabled();
    await cluster.api('POST', '/v1/namespaces/recovery/workflows/relay/skip', {});
    await expectAt('five');
    await expect(dialog).toContainText('It is now at five.');
    await expect(button(dialog, 'Skip')).toBeDisabled();
  });
});
