import type { Page } from '@playwright/test';
import type { Schemas } from '../src/api/client';
import { expect, expectAccessible, test } from './fixtures';
import { button } from './support/pages';
import { startSso } from './support/sso';

const SHOP = '/v1/namespaces/shop';
const LINK = '/inbox?workflow=sso-refund';
const REFUND = `
document:
  { dsl: '1.0.3', namespace: shop, name: sso-refund, version: '1.0.0', metadata: { pawl: { request: {} } } }
do:
  - approve:
      call: pawl.human
      with:
        title: Refund the lamp
        groups: [ finance ]
        except: [ '\${ $workflow.startedBy }' ]
        form:
          type: object
          required: [ approved ]
          properties: { approved: { type: boolean }, comment: { type: string } }
`;

const cleanUps: (() => unknown)[] = [];
test.afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

/** Sends a request from the page, with its session. */
const post = (page: Page, path: string, body: unknown) =>
  page.evaluate(
    async ([url, text]) => {
      const headers = { 'Content-Type': 'application/json' };
      return (await fetch(url, { method: 'POST', headers, body: text })).status;
    },
    [path, JSON.stringify(body)] as const,
  );

test('people log in through a provider, and only the approver decides', async ({
  browser,
  cluster,
}) => {
  const gateway = await startSso(cluster, (cleanUp) => cleanUps.push(cleanUp));
  await cluster.api('POST', `${SHOP}/definitions`, REFUND);
  const tasksOf = (page: Page) => page.getByRole('list', { name: 'Tasks' }).getByRole('link');
  const logIn = async (name: string) => {
    const page = await browser.newPage();
    cleanUps.push(() => page.close());
    // The login page of oidc-provider would load a font from the internet.
    await page.route(
      ({ hostname }) => !['localhost', '127.0.0.1'].includes(hostname),
      (route) => route.abort(),
    );
    await page.goto(gateway + LINK);
    await page.getByRole('link', { name: 'Log in with Shop account' }).click();
    await page.locator('input:is([name=login], [name=username])').fill(name);
    await page.locator('[name=password]').fill('password');
    await page.keyboard.press('Enter');
    await button(page, /^(Continue|Yes)$/).click();
    await page.waitForURL(({ origin, pathname }) => origin + pathname === `${gateway}/inbox`);
    return page;
  };

  const requester = await logIn('requester');
  const start = { definition: 'sso-refund', workflowId: 'sso-refund' };
  expect(await post(requester, `${SHOP}/workflows`, start)).toBe(201);

  const approver = await logIn('approver');
  await expect(approver).toHaveURL(gateway + LINK);
  await expect(tasksOf(approver)).toContainText(['Refund the lamp']);

  const { tasks } = await cluster.api<{ tasks: { id: string; title: string }[] }>(
    'GET',
    `${SHOP}/tasks?limit=1000`,
  );
  const id = tasks.find(({ title }) => title === 'Refund the lamp')?.id ?? '';
  const decide = (page: Page) =>
    post(page, `${SHOP}/tasks/${id}/complete`, { data: { approved: true } });
  await requester.reload();
  await expect(requester.getByText('No tasks are waiting for you')).toBeVisible();
  expect(await decide(requester)).toBe(403);

  const bystander = await logIn('bystander');
  await expect(bystander.getByText('No tasks are waiting for you')).toBeVisible();
  expect(await decide(bystander)).toBe(404);

  const outsider = await logIn('outsider');
  await expect(outsider.getByText('Your account has no access')).toBeVisible();
  await expect(outsider.getByRole('link', { name: 'Log in with' })).toHaveAttribute(
    'href',
    new RegExp(`return=${encodeURIComponent(LINK)}$`),
  );
  await expectAccessible(outsider);

  const logInAgain = async (page: Page) => {
    await page.context().clearCookies({ name: /pawl/ });
    await page.reload();
    await page.getByRole('link', { name: 'Log in with Shop account' }).click();
  };
  expect(await post(requester, `${SHOP}/requests`, { definition: 'sso-refund' })).toBe(200);
  for (const page of [requester, bystander])
    await page.getByRole('link', { name: 'Requests' }).click();
  await logInAgain(requester);
  await expect(requester.getByRole('list', { name: 'Requests' })).toContainText('In progress');
  await expect(bystander.getByText('You have no requests')).toBeVisible();

  await tasksOf(approver).click();
  await approver.getByLabel('Comment').fill('It was broken');
  await logInAgain(approver);
  await expect(approver.getByLabel('Comment')).toHaveValue('It was broken');
  await button(approver, 'Approve').click();
  const path = `${SHOP}/workflows/sso-refund`;
  await expect
    .poll(async () => (await cluster.api<Schemas['Workflow']>('GET', path)).output)
    .toMatchObject({ value: { approved: true }, by: 'sso:approver' });
  expect(JSON.stringify(await cluster.api('GET', `${path}/history`))).toContain('sso:requester');

  if (process.env.PAWL_TEST_ISSUER) return;
  await button(bystander, 'Log out').click();
  await button(bystander, 'Yes, sign me out').click();
  await bystander.getByRole('link', { name: 'Log in with Shop account' }).click();
  await expect(bystander.locator('[name=password]')).toBeVisible();
});
