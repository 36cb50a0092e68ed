import type { Schemas } from '../src/api/client';
import { render } from '../src/designer/model/text';
import { write } from '../src/designer/model/write';
import * as kit from '../test/support/kit';
import { expect, expectAccessible, logIn, test } from './fixtures';
import { group, screenshot } from './support/analyst';
import { button, submit } from './support/pages';

const PURCHASE = `
document:
  dsl: '1.0.3'
  namespace: buying
  name: purchase
  version: '1.0.0'
  title: Purchase
  metadata:
    pawl:
      request:
        title: Order from \${ .supplier }
        record: order
        decisions: true
        withdraw: true
        fields:
          supplier: &supplier { type: string, pattern: '\\S', description: As on the offer. }
          due: &due { title: Needed by, type: string, format: date }
          lines: &lines
            type: array
            minItems: 1
            items:
              title: Line
              required: [ item, quantity, price ]
              properties:
                item: { type: string }
                quantity: { type: integer, minimum: 1, maximum: 100 }
                price: { type: number, multipleOf: 0.01, x-currency: EUR }
input:
  schema:
    document:
      required: [ supplier, lines ]
      properties: { supplier: *supplier, lines: *lines, urgent: { type: boolean }, due: *due }
      allOf:
        - if: { required: [ urgent ], properties: { urgent: { const: true } } }
          then: { required: [ due ] }
          else: { properties: { due: false } }
do:
  - open: { set: '\${ . }', export: { as: '{ order: . }' } }
  - review:
      call: pawl.human
      with:
        title: Approve the purchase
        users: [ supervisor ]
        form:
          required: [ answer ]
          properties:
            total: { type: number, x-currency: EUR, readOnly: true }
            answer:
              x-buttons: true
              oneOf: [ { const: go, title: Approve }, { const: back, title: Send back } ]
            reason: { type: string }
          if: { required: [ answer ], properties: { answer: { const: back } } }
          then: { required: [ reason ] }
        defaults: { total: '\${ [$context.order.lines[] | .quantity * .price] | add }' }
  - correct:
      if: .value.answer == "back"
      call: pawl.human
      with:
        title: Correct your order
        users: [ '\${ $workflow.startedBy }' ]
        form: { required: [ lines ], properties: { lines: *lines } }
        defaults: { lines: '\${ $context.order.lines }' }
      export: { as: '{ order: ($context.order + .value) }' }
      then: review
  - deliver: { wait: P1D }
`;

test('requester, approver and operator see one request', async ({ page, cluster }) => {
  const tokens = new Map<string, string>();
  const enter = async (name: string, permission: string, url = '/') => {
    const body = { name, namespace: 'buying', permissions: [permission] };
    const token =
      tokens.get(name) ??
      (await cluster.api<Schemas['NewCredential']>('POST', '/v1/credentials', body)).token;
    tokens.set(name, token);
    await logIn(page, cluster.url, token);
    await page.goto(url);
  };
  const open = (name: string) => page.getByRole('link', { name }).click();
  const look = (name: string) =>
    page.screenshot({ path: test.info().outputPath(`${name}.png`), fullPage: true });
  const line = page.getByRole('row').last();
  await cluster.api('POST', '/v1/namespaces/buying/definitions', PURCHASE);

  await enter('orderer', 'request', '/inbox?view=new&namespace=buying&form=purchase');
  await page.getByLabel('Supplier').fill(' ');
  await button(page, 'Add to Lines').click();
  await page.getByLabel('Item').fill('Laptop');
  await page.getByLabel('Quantity').fill('10');
  await page.getByLabel('Price').fill('1250.5');
  await expect(page.getByLabel('Needed by')).toBeHidden();
  await page.getByLabel('Urgent').selectOption('Yes');
  await page.getByLabel('Needed by', { exact: true }).fill('2030-01-31');
  await button(page, 'Submit').click();
  await expect(page.getByLabel('Supplier')).toBeFocused();
  await page.getByLabel('Supplier').fill('Acme');
  await look('form');
  await button(page, 'Submit').click();
  await expect(page.getByRole('link', { name: 'Order from Acme' })).toBeVisible();

  await enter('supervisor', 'work');
  await open('Approve the purchase');
  await expect(line.getByRole('cell')).toHaveText(['Laptop', '10', '1 250.50 EUR']);
  await expect(page.getByRole('form')).toContainText('Total12 505.00 EUR');
  await button(page, 'Send back').click();
  await expect(page.getByLabel('Reason (required for Send back)')).toBeFocused();
  await page.keyboard.type('One is enough');
  await button(page, 'Send back').click();
  await expect(page.getByText('No tasks are waiting for you')).toBeVisible();

  await enter('orderer', 'request');
  await expect(page.getByText('Waits for you')).toBeVisible();
  await look('list');
  await open('Correct your order');
  await expect(page.getByRole('region', { name: 'Decisions' })).toContainText('One is enough');
  await expect(page.locator('.notice')).toContainText('supervisor answered “Send back”: One is');
  await page.getByLabel('Quantity').fill('1');
  await page.setViewportSize({ width: 360, height: 740 });
  await look('correction');
  expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBe(0);
  await expectAccessible(page);
  await page.setViewportSize({ width: 1280, height: 800 });
  await button(page, 'Complete').click();
  await expect(line.getByRole('cell')).toHaveText(['Laptop', '1', '1 250.50 EUR']);
  const own = page.url();

  await enter('supervisor', 'work');
  await open('Approve the purchase');
  await expect(line.getByRole('cell')).toHaveText(['Laptop', '1', '1 250.50 EUR']);
  await look('approval');
  await button(page, 'Approve').click();
  await expect(page.getByText('No tasks are waiting for you')).toBeVisible();

  await enter('watcher', 'read', '/n/buying/workflows');
  for (const text of ['ORDERER', 'from acme', new URL(own).searchParams.get('request') ?? '']) {
    await page.getByRole('main').getByRole('combobox').first().fill(text);
    await button(page, 'Search').click();
    await expect(page).toHaveURL(
      (url) =>
        url.searchParams.get('q')?.endsWith(`"${text}"`) === true &&
        !url.searchParams.get('q')?.startsWith('@workflowId'),
    );
    await expect(line).toContainText('Order from Acme · orderer');
  }
  await look('search');
  await open('Order from Acme');
  await page.getByRole('tab', { name: 'Request' }).click();
  await expect(page.getByRole('region', { name: 'Round 2' })).toContainText(/Approvesupervisor/);
  await look('operator');

  await enter('orderer', 'request', own);
  await button(page, 'Withdraw').click();
  await expect(page.getByRole('dialog')).toContainText('already done for it is undone');
  await submit(page, 'Withdraw', { source: 'inbox/OwnRequest.tsx' });
  await expect(page.getByText('Cancelled')).toBeVisible();
  await expect(line.getByRole('cell')).toHaveText(['Laptop', '1', '1 250.50 EUR']);
});

test('entries survive an edit, a reload and a migration of their task', async ({
  page,
  cluster,
}) => {
  const base = '/v1/namespaces/fees';
  const deploy = (version: string, title: string) =>
    cluster.api(
      'POST',
      `${base}/definitions`,
      `
document: { dsl: '1.0.3', namespace: fees, name: fee, version: '${version}' }
do:
  - open: { set: { fee: 119, days: 3 }, export: { as: '.' } }
  - review:
      call: pawl.human
      with:
        title: ${title}
        users: [ nobody ]
        form:
          required: [ days, note ]
          properties: { fee: { type: number, readOnly: true }, days: { type: integer }, note: { type: string } }
        defaults: { fee: '\${ $context.fee }', days: '\${ $context.days }' }
`,
    );
  await deploy('1.0.0', 'Check the fee');
  await cluster.api('POST', `${base}/workflows`, { definition: 'fee', workflowId: 'fee' });
  await page.goto('/inbox?workflow=fee');
  await page.getByRole('link', { name: 'Check the fee' }).click();
  await page.getByLabel('Note').fill('Typed');

  await cluster.api('POST', `${base}/workflows/fee/set`, { variables: { fee: 952, days: 4 } });
  await page.reload();
  await expect(page.getByRole('form')).toContainText('Fee952');
  await expect(page.getByLabel('Days')).toHaveValue('4');

  await deploy('1.1.0', 'Confirm the fee');
  await cluster.api('POST', `${base}/workflows/fee/migrate`, { version: '1.1.0' });
  await button(page, 'Complete').click();
  await expect(page.getByRole('alert')).toContainText('Check the fee → Confirm the fee');
  await button(page, 'Continue with the new values').click();
  await button(page, 'Complete').click();
  await expect(page.getByText('No tasks are waiting for you')).toBeVisible();
  const { output } = await cluster.api<Schemas['Workflow']>('GET', `${base}/workflows/fee`);
  expect(output).toMatchObject({ value: { days: 4, note: 'Typed' } });
});

test('the form of an item never keeps an outdated amount', async ({ page, cluster }) => {
  const table = { inputs: ['city'], rows: [{ cells: ['Oslo'], value: '200' }], otherwise: '80' };
  const columns = [
    kit.field('city'),
    kit.field('nights', 'integer'),
    kit.field('meals', 'money', { formula: 'nights * 30' }),
    kit.field('rate', 'money', { table }),
  ];
  const check = kit.person('check', { fields: ['city', 'nights'], show: ['e.meals', 'e.rate'] });
  const fields = [kit.field('stays', 'list', { columns })];
  const design = kit.processOf(fields, [kit.each('e', 'stays', check)], 'Done');
  const document = { dsl: '1.0.3', namespace: 'trips', name: 'trip', version: '1.0.0' };
  const text = render(write({ ...design, detailed: true }, { document }));
  await cluster.api('POST', '/v1/namespaces/trips/definitions', text);
  await cluster.api('POST', '/v1/namespaces/trips/workflows', {
    definition: 'trip',
    workflowId: 'trip',
    input: { stays: [{ city: 'Rome', nights: 2 }] },
  });
  await page.goto('/inbox?workflow=trip');
  await page.getByRole('link', { name: 'check' }).click();

  const form = page.getByRole('form');
  await page.getByLabel('nights').fill('3');
  await expect(group(page, 'meals')).toContainText('90.00 EUR');
  await expect(form).toContainText('rate80.00 EUR');
  await expect(form).not.toContainText('60.00');

  await page.getByLabel('city').fill('Oslo');
  await expect(group(page, 'rate')).toContainText('Computed after you submit');
  await expect(form).not.toContainText('80.00');
  await screenshot(page, 'deferred-amount');
});
