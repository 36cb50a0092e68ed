// Safe defaults, and what older SDKs have deployed or accepted without them.
import { expect, onTestFinished, test } from 'vitest';

import { type Context, step, Worker, workflow, type WorkflowOptions } from '../dist/index.js';
import { replayOpenRuns, Sandbox, testNamespace } from '../dist/testing.js';

const body = async (): Promise<null> => null;
const release = (version: string, options?: WorkflowOptions) =>
  workflow('loop', version, body, options);

test('the option changes nothing', () => {
  const text = release('1.0.0').definition();
  expect(text).toContain('"call":"pawl.code","with":{"defaults":"safe"}');
  expect(release('1.0.0', { defaults: 'safe' }).definition()).toBe(text);
  expect(() => release('1.0.0', { defaults: 'save' as never })).toThrow(`'safe', not "save"`);
});

test('a version without safe defaults is not served', async () => {
  const space = await testNamespace();
  const text = release('1.0.0').definition(space.namespace);
  await space.client.deploy(text.replace(',"with":{"defaults":"safe"}', ''));
  await space.client.start('loop');

  const same = new Worker({ ...space, workflows: [release('1.0.0')] });
  await expect(same.run()).rejects.toThrow(/without safe defaults; .* raise the version/);

  const next = release('1.1.0', { also: ['1.0.0'] });
  const message = /1.0.0 is deployed without safe defaults, .* the SDK of 0.8.0/;
  await expect(new Worker({ ...space, workflows: [next] }).run()).rejects.toThrow(message);
  await expect(replayOpenRuns(space.client, next)).rejects.toThrow(message);
});

test('the forms with uses are rejected', () => {
  const uses = { uses: [] } as never;
  expect(() => workflow('old', '1.0.0', uses, body as never)).toThrow('uses, which was removed');
  expect(() => workflow('old', '1.0.0', body, uses)).toThrow('uses, which was removed');
  expect(() => workflow('old', '1.0.0', {} as never, body as never)).toThrow('then its options');
  expect(() => step('old', {} as never, body as never)).toThrow('before its options');
  expect(() => step('old', { retries: 1 } as never)).toThrow('pass retry');
});

test.each([true, false])('the option unwind: %s opens an incident', async (unwind) => {
  const flow = workflow('loop', '1.0.0', (ctx: Context) =>
    (ctx.continueWith as (input: null, options: object) => Promise<never>)(null, { unwind }),
  );
  const box = new Sandbox({ workflows: [flow] });
  onTestFinished(() => box.close());
  const run = await box.start(flow, null);
  await expect(run.result()).rejects.toThrow('remove the option unwind');
});
