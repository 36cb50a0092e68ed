import { expect, expectAccessible, logIn, test } from './fixtures';
import { button, pressOnce, submit, why, workflowUrl } from './support/pages';

test('the link of pawl dev logs in once @first', async ({ page, cluster }) => {
  await page.context().clearCookies();
  await page.goto(cluster.loginUrl);
  await expect(page.getByLabel('Namespace')).toBeVisible();
  await pressOnce(button(page, 'Log out'), { source: 'shell/Shell.tsx' });
  await expect(page.getByLabel('Token')).toBeVisible();
  await page.goto(cluster.loginUrl);
  await expect(page.getByText('This login link has expired')).toBeVisible();
  await page.getByLabel('Token').fill('not a token');
  await button(page, 'Log in').click();
  await expect(page.getByRole('alert')).toBeVisible();
  await expectAccessible(page);
});

test('a reader sees actions disabled with the reason, until it is revoked', async ({
  page,
  cluster,
}) => {
  await page.goto('/n/shop/credentials');
  await button(page, 'Create credential').click();
  await page.getByRole('dialog').getByLabel('Name', { exact: true }).fill('reader');
  await expect(page.getByRole('dialog').getByRole('checkbox', { checked: true })).toHaveCount(0);
  await page.getByRole('checkbox', { name: /^work/ }).check();
  await expect(page.getByLabel('Email address')).toBeVisible();
  await page.getByRole('checkbox', { name: /^work/ }).uncheck();
  await page.getByRole('checkbox', { name: /^read/ }).check();
  await pressOnce(button(page, 'Create'), { source: 'pages/cluster/CredentialsPage.tsx' });
  const token = await page.getByRole('group', { name: 'Token' }).innerText();
  await submit(page, 'Done', { source: 'pages/cluster/CredentialsPage.tsx', changes: 0 });

  await page.context().clearCookies();
  await page.goto(workflowUrl('shop', 'refund-3'));
  await page.getByLabel('Token').fill(token);
  await pressOnce(button(page, 'Log in'), { source: 'shell/Login.tsx' });
  const retry = button(why(page), 'Retry');
  await expect(retry).toBeDisabled();
  await expect(retry).toHaveAccessibleDescription(
    'The credential "reader" does not have the control permission in namespace "shop".',
  );
  await retry.press('Enter');
  await expect(page.getByRole('dialog')).toBeHidden();
  await page.goto(workflowUrl('shop', 'refund-5'));
  await expect(button(page, 'Start again')).toHaveAccessibleDescription(/the start permission/);
  expect(await page.evaluate(() => document.cookie + JSON.stringify(localStorage))).not.toContain(
    token,
  );
  await page.getByRole('link', { name: 'Audit log' }).click();
  await expect(page.getByRole('main')).toContainText('does not have the admin permission');

  await page.getByRole('link', { name: 'Workers' }).click();
  await expect(button(page, 'Drain payment')).toBeDisabled();
  await cluster.api('DELETE', '/v1/credentials/reader');
  await expect(page.getByLabel('Token')).toBeVisible();
});

test('a blocked name is found among the issued credentials, and unblocked', async ({
  page,
  cluster,
}) => {
  await cluster.api('POST', '/v1/credentials', { permissions: ['issue:sso:*'] });
  for (const name of ['ada', 'bob']) await cluster.api('DELETE', `/v1/credentials/sso:${name}`);
  await page.goto('/n/shop/credentials');
  await page.getByRole('tab', { name: 'Issued at sign-in' }).click();
  await expect(button(page, 'Unblock sso:bob')).toBeVisible();
  await page.getByLabel('Name starts with').fill('sso:a');
  await expect(button(page, 'Unblock sso:bob')).toBeHidden();
  await button(page, 'Unblock sso:ada').click();
  await submit(page, 'Unblock', { source: 'pages/cluster/CredentialsPage.tsx' });
  await expect(page.getByRole('main')).toContainText('No issued credentials');
});

test('an observer can repair workflows, but sees no payloads', async ({ page, cluster }) => {
  const created = await page.request.post('/v1/credentials', {
    data: { name: 'observer', namespace: 'shop', permissions: ['observe', 'control', 'start'] },
    headers: { Origin: cluster.url },
  });
  await page.context().clearCookies();
  await logIn(page, cluster.url, ((await created.json()) as { token: string }).token);

  await page.goto(workflowUrl('shop', 'refund-3'));
  await expect(why(page)).toContainText('(message hidden)');
  await expect(button(why(page), 'Retry')).toBeEnabled();
  await page.goto(`${workflowUrl('shop', 'refund-5')}&tab=data`);
  await expect(page.getByText('Payloads are hidden.')).toBeVisible();
  await expect(button(page, 'Start again')).toHaveAccessibleDescription(/the read permission/);
});
