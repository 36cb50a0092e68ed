// An approver's lists, and the page of a long run.
import type { Page } from '@playwright/test';
import type { Schemas } from '../src/api/client';
import * as kit from '../test/support/kit';
import { definitionOf, rental } from '../test/fixtures/rental';
import { expect, expectAccessible, logIn, test } from './fixtures';
import { ROOT, type Cluster } from './support/cluster';
import { button } from './support/pages';

test.use({ devOptions: [[], { scope: 'worker' }] });

const link = (page: Page, name: string | RegExp) => page.getByRole('link', { name, exact: true });

async function look(page: Page, name: string) {
  if (process.env.PAWL_SCREENSHOTS)
    await page.screenshot({
      path: `${ROOT}build/screenshots/approver-${name}.png`,
      fullPage: true,
    });
}

async function enter(page: Page, cluster: Cluster, namespace: string, name: string) {
  const body = { name, namespace, permissions: ['work', 'request'], groups: ['managers'] };
  const { token } = await cluster.api<Schemas['NewCredential']>('POST', '/v1/credentials', body);
  await logIn(page, cluster.url, token);
  return token;
}

const deploy = (cluster: Cluster, namespace: string, process = rental({ sendsBack: true })) =>
  cluster.api(
    'POST',
    `/v1/namespaces/${namespace}/definitions`,
    JSON.stringify(definitionOf(process, namespace)),
  );

const request = (cluster: Cluster, namespace: string, length: number) =>
  cluster.api<{ id: string }>('POST', `/v1/namespaces/${namespace}/requests`, {
    definition: 'rental',
    input: { email: 'ada@example.com', length, rate: 500 },
  });

async function decide(cluster: Cluster, namespace: string, data: object) {
  const api = `/v1/namespaces/${namespace}/tasks`;
  const { tasks } = await cluster.api<Schemas['HumanTaskList']>('GET', api);
  await cluster.api('POST', `${api}/${tasks[0]?.id}/complete`, { data });
}

test('an approver finds a task beyond the first page, and later the decision', async ({
  page,
  cluster,
}) => {
  await deploy(cluster, 'cranes');
  for (let length = 1; length <= 51; length++) await request(cluster, 'cranes', length);
  await request(cluster, 'cranes', 777);
  await enter(page, cluster, 'cranes', 'mia');
  await page.setViewportSize({ width: 390, height: 800 });
  await page.goto('/inbox');

  const [search, items] = [page.getByRole('searchbox'), page.getByRole('listitem')];
  await expect(items).toHaveCount(50);
  await search.pressSequentially('777 CRANE');
  await expect(items).toHaveText([/Crane for 777 days.*From developer/]);
  await look(page, 'search');
  await items.getByRole('link').click();
  await button(page, 'Reject').click();
  await expect(page.getByText('No task has all of these words')).toBeVisible();
  await expect(search).toHaveValue('777 CRANE');

  await link(page, 'Decisions').click();
  await expect(items).toHaveText([/777 days.*Reject/]);
  await expectAccessible(page);
  await look(page, 'decisions');
  await search.fill('778');
  await expect(page.getByText('No decision has all of these words')).toBeVisible();

  await enter(page, cluster, 'cranes', 'tom');
  await page.goto('/inbox?view=decisions');
  await expect(page.getByText('You have no decisions')).toBeVisible();
});

test('a task folds the earlier rounds of its request', async ({ page, cluster }) => {
  await deploy(cluster, 'rounds');
  await request(cluster, 'rounds', 9);
  for (const length of [8, 7, 6]) {
    await decide(cluster, 'rounds', { answer: 'Send back' });
    await decide(cluster, 'rounds', { answer: 'Submit again', length });
  }

  await enter(page, cluster, 'rounds', 'olga');
  await page.setViewportSize({ width: 390, height: 800 });
  await page.goto('/inbox');
  await link(page, /Crane/).click();
  await expect(page.getByText('Days: 7 → 6')).toBeVisible();
  await expect(page.getByText('Days: 9 → 8')).toBeHidden();
  await look(page, 'rounds');
  await page.getByText('2 earlier rounds').click();
  await expect(page.getByText('Days: 9 → 8')).toBeVisible();
});

test('unsent entries reach a new tab for a week, or until a logout', async ({
  page,
  context,
  cluster,
}) => {
  const form = '/inbox?view=new&namespace=drafts&form=rental';
  const expectInNewTab = async (text: string) => {
    const tab = await context.newPage();
    await tab.goto(form);
    await expect(tab.getByLabel('Days')).toHaveValue(text);
    await tab.close();
  };
  await deploy(cluster, 'drafts');
  const token = await enter(page, cluster, 'drafts', 'rex');
  await page.goto(form);
  await page.getByLabel('Days').fill('12');
  await expectInNewTab('12');

  await button(page, 'Log out').click();
  await expect(page.getByLabel('Token')).toBeVisible();
  await logIn(page, cluster.url, token);
  await page.goto(form);
  await expect(page.getByLabel('Days')).toHaveValue('');

  await page.getByLabel('Days').fill('13');
  await context.clock.setFixedTime(Date.now() + 8 * 86_400_000);
  await expectInNewTab('');
});

test('a waiting run is listed, and opens at its block without other exits', async ({
  page,
  cluster,
}) => {
  const answers = [kit.answer('Approve'), kit.answer('Reject', kit.stop('Rejected'))];
  const blocks = Array.from({ length: 12 }, (_, at) => ({
    ...kit.person(`check${at}`, { users: ['developer'] }, ...answers),
    title: `Check the quotation, part ${at + 1}`,
  }));
  await deploy(cluster, 'long', { ...rental(), blocks });
  await request(cluster, 'long', 3);
  for (let count = 1; count < blocks.length; count++)
    await decide(cluster, 'long', { answer: 'Approve' });

  await page.goto('/n/long/definitions');
  await link(page, '1').click();
  await link(page, 'Waiting').click();
  await expect(link(page, 'Waiting')).toHaveAttribute('aria-current', 'true');
  await link(page, 'Crane for 3 days').click();
  await expect(page.locator('.block-card[data-state=current]')).toBeInViewport({ ratio: 1 });
  await expect(page.locator('.block-card').first()).toContainText('Approve');
  await expect(page.locator('.block-canvas')).not.toContainText('Reject');
  await look(page, 'run');
});
