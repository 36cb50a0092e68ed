import type { Page } from '@playwright/test';
import { expect, expectAccessible } from './fixtures';
import { openPlainTasks } from './support/analyst';
import { says, test } from './support/model';
import { button, pressOnce, submit } from './support/pages';

const greeting = (namespace: string, then = 'end') =>
  says(`Here it is:
\`\`\`yaml
document:
  dsl: '1.0.3'
  namespace: '${namespace}'
  name: greeting
  version: '1.0.0'
do:
  - greet: { set: { text: 'Hello \${ .name // "you" }' }, then: ${then} }
input:
  schema: { document: { type: object, required: [name], properties: { name: { type: string } } } }
\`\`\``);

const description = (page: Page) => page.getByLabel('Describe the process, or the change');
const yaml = (page: Page) => page.getByLabel('YAML', { exact: true });

test('a description becomes a corrected and tested draft', async ({ page, cluster, model }) => {
  const dialog = page.getByRole('dialog');
  await openPlainTasks(page, 'writing');
  await button(page, 'Describe').click();
  await expect(dialog).toContainText('pawl connect -n writing --resources');
  await model.connect('writing');
  await description(page).fill('Greet ${ .name }');
  await expect(button(dialog, 'Ask the model')).toBeDisabled();
  await pressOnce(button(dialog, 'Deploy the relay'), { source: 'drafting/Setup.tsx' });

  // The answer to the first start is lost, which must not ask the model twice.
  await page.route('**/writing/workflows', (route) => route.fetch().then(() => route.abort()), {
    times: 1,
  });
  model.replies.push(greeting('writing', 'nowhere'), greeting('writing'));
  await pressOnce(button(dialog, 'Ask the model'), {
    source: 'drafting/useDrafting.ts',
    changes: 2,
  });
  await expect(dialog).toContainText('The linter finds no problems');
  expect(model.requests).toHaveLength(2);
  expect(model.requests[1]?.messages.map(({ content }) => content)).toEqual([
    expect.stringMatching(/# Language: tasks.*# Human tasks/s),
    expect.stringMatching(/"model.small".*name: untitled.*Greet \$\{ .name \}$/s),
    expect.stringContaining('then: nowhere'),
    expect.stringMatching(/error in line 7: .*nowhere/),
  ]);
  await expect(dialog.getByLabel('Changes in the text')).toContainText(/untitled.*greeting/);
  await expect(dialog.getByLabel('Input of the test run')).toHaveValue(/"name"/);
  await dialog.getByLabel('Input of the test run').fill('name: Ada');
  await expect(dialog.getByRole('region', { name: 'Test result' })).toContainText('Hello Ada');
  await expect(yaml(page)).toContainText('untitled');
  await expectAccessible(page);

  await submit(page, 'Apply to the draft', { source: 'drafting/DraftingButton.tsx', changes: 0 });
  await expect(yaml(page)).toContainText('then: end');
  await button(page, 'Undo').click();
  await expect(yaml(page)).toContainText('untitled');
  expect(await cluster.api('GET', '/v1/namespaces/writing/definitions')).toMatchObject({
    definitions: [{ name: 'designer-model-small' }],
  });
});

test('a model that fails, rambles or hangs changes nothing', async ({ page, cluster, model }) => {
  const dialog = page.getByRole('dialog');
  const ask = button(dialog, /^Ask/);
  await model.connect('rambling');
  await openPlainTasks(page, 'rambling');
  await button(page, 'Describe').click();
  await button(dialog, 'Deploy the relay').click();
  await expect(ask).toHaveAttribute('title', 'Enter a description first.');
  await description(page).fill('Greet');

  model.replies.push({ status: 401, body: { error: { message: 'The <b>key</b> has expired' } } });
  await ask.click();
  await expect(dialog.getByRole('alert')).toContainText('401: The <b>key</b> has expired');

  model.replies.push(...['No.', '```yaml\n```', '{', 'Whom?'].map((text) => says(text)));
  await ask.click();
  await expect(dialog).toContainText(/still has 1 problem.*Whom\?/);
  expect(model.requests).toHaveLength(5);

  const other = await page.context().newPage();
  await other.goto(page.url());
  await yaml(other).pressSequentially('#');
  await expect(dialog.getByRole('alert')).toContainText('The draft has changed');
  await other.close();

  for (const [index, name] of ['Stop', 'Close dialog'].entries()) {
    await ask.click();
    await expect.poll(() => model.requests.length).toBe(6 + index);
    await button(dialog, name).click();
    await expect
      .poll(() => cluster.api('GET', '/v1/namespaces/rambling/workflows?status=cancelled'))
      .toHaveProperty('workflows.length', 1 + index);
  }
  await expect(yaml(page)).toContainText('untitled');
  await button(page, 'Describe').click();
  await expect(description(page)).toHaveValue('Greet');
});
