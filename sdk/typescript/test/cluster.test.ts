// What the conformance suite cannot express: the parts of the interface that only this SDK has.
import { beforeAll, expect, test, vi } from 'vitest';
import { z } from 'zod';

import { Client, Worker, WorkflowFailedError } from '../dist/index.js';
import { type DevCluster, startDevCluster, testNamespace } from '../dist/testing.js';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

let cluster: DevCluster;
let client: Client;

const deploy = (name: string, tasks: string) =>
  client.deploy(`document: {dsl: '1.0.3', namespace: default, name: ${name}, version: '1.0.0',
    metadata: {pawl: {defaults: standard}}}
do: [${tasks}]`);

beforeAll(async () => {
  cluster = await startDevCluster();
  client = new Client(cluster);
  await deploy('one', '{only: {call: one}}');
  return cluster.stop;
});

test('only the variables for tests select a running cluster', async ({ onTestFinished }) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('PATH', '/nonexistent');
  vi.stubEnv('PAWL_URL', cluster.url);
  vi.stubEnv('PAWL_TOKEN', cluster.token);
  await expect(testNamespace()).rejects.toThrow('cannot find pawl');
  vi.stubEnv('PAWL_TEST_URL', cluster.url);
  await expect(testNamespace()).rejects.toThrow('also set PAWL_TEST_TOKEN');
  vi.stubEnv('PAWL_TEST_TOKEN', cluster.token);
  expect(await testNamespace()).toMatchObject({ url: cluster.url, token: cluster.token });
});

test('a schema validates and converts the input', async () => {
  const worker = new Worker(cluster);
  const schema = z.object({ items: z.array(z.coerce.number()) });
  worker.step('one', schema, ({ input }) => input.items.reduce((a, b) => a + b));
  const running = worker.run();
  expect(await client.execute('one', { input: { items: ['1', 2] } })).toBe(3);
  const failure = await client.execute('one', { input: { items: [1, 'x'] } }).catch((e) => e);
  expect(failure).toBeInstanceOf(WorkflowFailedError);
  expect(failure.outcome).toBe('accepted');
  expect(failure.problem).toMatchObject({
    status: 400,
    type: expect.stringMatching(/validation$/),
  });
  expect(failure.problem.detail).toContain('input.items.1');
  await worker.stop();
  await running;
});

test('a result that the gateway rejects fails only its own step', async () => {
  const worker = new Worker(cluster);
  const nested = (depth: number): unknown => (depth ? [nested(depth - 1)] : 0);
  worker.step<number>('one', ({ input }) => nested(input));
  const [deep, flat] = [await client.start('one', { input: 500 }), await client.start('one')];
  const stop = new AbortController();
  const running = worker.run({ signal: stop.signal });
  expect(await flat.result()).toBe(0);
  await expect(deep.result()).rejects.toThrow('64 levels');
  stop.abort();
  await running;
});

test('operator commands, aborting and other routes', async () => {
  await deploy('two', '{first: {call: unserved}}, {second: {call: unserved}}');
  const workflow = await client.start('two', { input: { a: 1 }, attributes: { shop: 'x' } });
  const stop = new AbortController();
  const waiting = workflow.result({ signal: stop.signal });
  const { input } = await workflow.set({ input: { b: 2 }, dryRun: true });
  expect(input).toEqual({ before: { a: 1 }, after: { a: 1, b: 2 } });
  stop.abort();
  await expect(waiting).rejects.toMatchObject({ code: 'CANCELLED', outcome: 'none' });

  await workflow.move({ task: 'second', input: {} });
  await workflow.skip({ output: 2n ** 62n + 1n });
  expect(await workflow.result()).toBe(2n ** 62n + 1n);
  const query = { q: 'definition = two' };
  expect(await client.request('GET', 'workflow-count', { query })).toMatchObject({ count: 1 });
  await workflow.delete();
  await expect(workflow.show()).rejects.toMatchObject({ code: 'NOT_FOUND' });
});

test('the feed reports deleted events once, and then continues', async () => {
  await deploy('instant', '{only: {set: {done: true}}}');
  const { next: after } = await client.request<{ next: string }>('GET', 'events?after=now');
  await (await client.start('instant')).delete();
  const kept = await client.start('instant');
  const feed = client.events({ after });
  const next = () => feed[Symbol.asyncIterator]().next();
  await expect(next()).rejects.toMatchObject({ code: 'FEED_MISSING' });
  expect((await next()).value).toMatchObject({ run: kept.run, event: 'workflow-started' });
});

test('a missing program is named', async () => {
  await expect(startDevCluster('no-such-pawl')).rejects.toThrow('add it to PATH');
});
