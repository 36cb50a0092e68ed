import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, expectAccessible } from './fixtures';
import { ROOT } from './support/cluster';
import { says, test } from './support/model';
import { button, expectStatus, visit, workflowUrl } from './support/pages';

const API = '/v1/namespaces/patterns';
const MARKUP = '<img src="/x"> ![a](/x)';

test('an agent is a conversation while it runs, and afterwards', async ({
  page,
  cluster,
  model,
}) => {
  const template = readFileSync(join(ROOT, 'examples/patterns/agent.yaml'), 'utf8');
  await cluster.api('POST', `${API}/definitions`, template);
  await model.connect('patterns');
  const startUntilApproval = async (workflowId: string) => {
    model.replies.push(
      says(
        'I will ask.',
        ['order_drop', { order: 17 }],
        ['voucher_issue', { order: 17, amount: 5 }],
      ),
    );
    const input = { question: 'Order 17 is late.' };
    await cluster.api('POST', `${API}/workflows`, { definition: 'agent', workflowId, input });
    const tasks = async () =>
      (await cluster.api<{ tasks: { id: string }[] }>('GET', `${API}/tasks`)).tasks;
    await expect.poll(tasks).toHaveLength(1);
    return (await tasks())[0]?.id;
  };
  const messages = page.getByRole('list', { name: 'Messages' });
  const call = (name: string) => messages.getByRole('group', { name: `Call of ${name}` });

  const task = await startUntilApproval('help-1');
  await page.goto(workflowUrl('patterns', 'help-1'));
  await page.getByRole('tab', { name: 'Conversation' }).click();
  await expect(messages.getByRole('listitem')).toHaveText([
    /^System/,
    /^UserOrder 17/,
    /I will ask/,
  ]);
  await expect(call('order_drop')).toContainText(/Error.*there is no tool/);
  await expect(call('voucher_issue')).toContainText(/No result yet.*"amount":5/);
  await expectAccessible(page);

  model.replies.push(says(`${MARKUP} ${'Sorry. '.repeat(200)}Goodbye.`));
  await cluster.api('POST', `${API}/tasks/${task}/complete`, { data: { approved: false } });
  await expectStatus(page, 'Completed');
  await expect(call('voucher_issue')).toContainText('A person declined');
  await expect(messages).toContainText(MARKUP);
  await expect(messages.locator('img')).toHaveCount(0);
  await button(messages, 'Show all').click();
  await expect(messages).toContainText('Goodbye.');

  await startUntilApproval('help-2');
  await cluster.api('POST', `${API}/workflows/help-2/cancel`, {});
  await visit(page, `${workflowUrl('patterns', 'help-2')}&tab=conversation`, 'only the model’s');
  await expect(messages.getByRole('listitem')).toHaveText([/I will ask.*voucher_issue/]);
});
