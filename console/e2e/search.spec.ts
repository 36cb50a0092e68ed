import { expect, expectAccessible, test } from './fixtures';
import { button, submit } from './support/pages';

test('a search is completed, kept in the URL, and changed in bulk', async ({ page, cluster }) => {
  const definition = `
document: { dsl: '1.0.3', namespace: bulk, name: idle, version: '1.0.0' }
do: [{ rest: { wait: P1D } }]
`;
  await cluster.api('POST', '/v1/namespaces/bulk/definitions', definition);
  await Promise.all(
    Array.from({ length: 60 }, (_, n) =>
      cluster.api('POST', '/v1/namespaces/bulk/workflows', {
        definition: 'idle',
        workflowId: `idle-${n}`,
        attributes: { region: n % 2 ? 'north "1"' : 'south' },
      }),
    ),
  );
  await page.goto('/n/shop/workflows');
  await page.getByLabel('Namespace').selectOption('bulk');
  const rows = page.getByRole('row').filter({ hasText: 'idle-' });
  await expect(rows).toHaveCount(50);
  await button(page, 'Show more').click();
  await expect(rows).toHaveCount(60);

  const query = page.getByRole('combobox', { name: 'Query' });
  await query.fill('status = sleeping');
  await query.press('Enter');
  await expect(page.getByRole('alert')).toContainText('sleeping');
  await page.goBack();
  await expect(query).toHaveValue('');

  await query.pressSequentially('reg');
  await expectAccessible(page);
  for (const key of ['ArrowDown', 'Enter', 'ArrowDown', 'Tab', 'n']) await query.press(key);
  await page.getByRole('option', { name: /north/ }).click();
  await query.press('Enter');
  await expect(rows).toHaveCount(30);
  await page.reload();
  await expect(query).toHaveValue('region = "north \\"1\\""');

  await button(page, 'Bulk action').click();
  await page.getByRole('dialog').getByLabel('Action').selectOption('Cancel');
  await expect(button(page, 'Cancel 30 workflows')).toBeEnabled();
  await cluster.api('POST', '/v1/namespaces/bulk/workflows', {
    definition: 'idle',
    attributes: { region: 'north "1"' },
  });
  await cluster.api('POST', '/v1/namespaces/bulk/workflows/idle-1/pause', {});
  await submit(page, 'Cancel 30 workflows');
  await expect(page.getByRole('heading', { name: /Cancel\s+Completed/ })).toBeVisible();
  await expect(page.getByRole('progressbar')).toHaveAttribute('value', '29');
  const count = (q: string) =>
    cluster.api('GET', `/v1/namespaces/bulk/workflow-count?q=${encodeURIComponent(q)}`);
  expect(await count('status = cancelled')).toMatchObject({ count: 29 });
  expect(await count('status = paused')).toMatchObject({ count: 1 });
  expect(await count('status = waiting and region = south')).toMatchObject({ count: 30 });
});

test('a bulk deletion leaves or deletes children only on request', async ({ page, cluster }) => {
  const api = '/v1/namespaces/erasure';
  const tasks = {
    check: 'set: { done: true }',
    order: 'run: { workflow: { namespace: erasure, name: check, version: 1.0.0 } }',
  };
  for (const [name, task] of Object.entries(tasks)) {
    const document = `{ dsl: 1.0.3, namespace: erasure, name: ${name}, version: 1.0.0 }`;
    await cluster.api('POST', `${api}/definitions`, `document: ${document}\ndo: [a: { ${task} }]`);
  }
  for (const workflowId of ['first', 'second'])
    await cluster.api('POST', `${api}/workflows`, { definition: 'order', workflowId });

  const count = () => cluster.api('GET', `${api}/workflow-count?q=status+%3D+completed`);
  await expect.poll(count).toMatchObject({ count: 4 });

  async function remove(workflowId: string, option?: string) {
    await page.goto(`/n/erasure/workflows?q=${encodeURIComponent(`@workflowId = ${workflowId}`)}`);
    await button(page, 'Bulk action').click();
    await page.getByRole('dialog').getByLabel('Action').selectOption('delete');
    if (option) await page.getByRole('dialog').getByLabel(option).check();
    await submit(page, 'Delete 1 workflow');
    await expect(page.getByRole('heading', { name: /Delete\s+Completed/ })).toBeVisible();
  }

  await remove('first');
  await expect(page.getByText('Child workflows of the run would remain')).toBeVisible();
  expect(await count()).toMatchObject({ count: 4 });

  await remove('first', 'Also delete their finished child workflows');
  expect(await count()).toMatchObject({ count: 2 });

  await remove('second', 'Only these');
  expect(await count()).toMatchObject({ count: 1 });
});

test('a word has no result only once the requests have been searched too', async ({ page }) => {
  const nothing = page.getByText('No workflow matches this query');
  let release = () => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route(
    (url) => url.searchParams.get('q')?.startsWith('@request') === true,
    (route) => released.then(() => route.continue()),
  );

  await page.goto(`/n/unused/workflows?q=${encodeURIComponent('@workflowId = "desk"')}`);
  await expect(page.getByText('0 workflows')).toBeVisible();
  await expect(nothing).toBeHidden();

  release();
  await expect(nothing).toBeVisible();
});
