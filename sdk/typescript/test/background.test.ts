// What a background job needs. The conformance suite has the rules that all SDKs share.
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { expect, onTestFinished, test, vi } from 'vitest';

import { PAUSES_MS, watchOrphans } from '../dist/functions/orphans.js';
import { Client, step, StepError, Worker, workflow } from '../dist/index.js';
import { Sandbox, testNamespace } from '../dist/testing.js';

const DAY = 86_400_000;

function withPauses(...pausesMs: number[]): void {
  const real = PAUSES_MS.splice(0, Infinity, ...pausesMs);
  onTestFinished(() => void PAUSES_MS.splice(0, Infinity, ...real));
}

/** Returns a client whose gateway gives these answers in turn. */
async function scripted(...answers: [status: number, body: object][]): Promise<Client> {
  const server = createServer((_, response) => {
    const [status, body] = answers.shift() ?? [404, {}];
    response.writeHead(status, { 'Content-Type': 'application/json', 'Pawl-Api': '1' });
    response.end(JSON.stringify(body));
  });
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return new Client({ url: `http://127.0.0.1:${port}`, token: 't' });
}

test('a job sleeps until a time, and may fail', async () => {
  const convert = step('convert', () => {
    throw new StepError('corrupt', { status: 422 });
  });
  const job = workflow(
    'job',
    '1.0.0',
    async (ctx) => {
      expect(() => ctx.sleepUntil('tomorrow' as never)).toThrow('takes a valid Date');
      await ctx.sleepUntil(new Date('2026-01-03T00:00:00Z'));
      await ctx.sleepUntil(new Date(0));
      await convert();
    },
    { mayFail: true },
  );

  const box = new Sandbox({ workflows: [job], steps: [convert] });
  onTestFinished(() => box.close());
  await expect((await box.start(job)).result()).rejects.toMatchObject({ code: 'WORKFLOW_FAILED' });
  expect(box.elapsedMs).toBe(2 * DAY);
});

test('a module creates its client without settings', async () => {
  const { url, token } = await testNamespace();
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const name of ['PAWL_URL', 'PAWL_TOKEN', 'PAWL_TOKEN_FILE']) vi.stubEnv(name, '');

  const client = new Client();
  const handle = client.workflow('missing');
  client.close();
  await expect(client.start('job')).rejects.toThrow('PAWL_URL');
  vi.stubEnv('PAWL_URL', url);
  await expect(client.start('job')).rejects.toThrow('PAWL_TOKEN');
  vi.stubEnv('PAWL_TOKEN', token);
  await expect(handle.show()).rejects.toMatchObject({ code: 'NOT_FOUND' });
});

test('a signal is repeated while the mailbox is full', async () => {
  const problem = { code: 'QUOTA', status: 429, detail: 'full', outcome: 'none', retryable: true };
  const client = await scripted(
    [429, { ...problem, reason: 'mailbox-full' }],
    [200, { id: 'a', source: 'b', duplicate: false }],
    [429, { ...problem, reason: 'quota' }],
  );
  await client.workflow('w').signal('go');
  await expect(client.workflow('w').signal('go')).rejects.toMatchObject({ code: 'QUOTA' });
});

test('only a version that stays without a worker is reported, and once', async () => {
  const found = (...names: string[]): [number, object] => [
    200,
    { orphans: names.map((name) => ({ definition: name, version: '1.0.0', message: name })) },
  ];
  const client = await scripted(
    found('restarting'),
    found('dropped'),
    found('dropped', 'restarting'),
    found('dropped', 'last'),
    found('last'),
  );

  withPauses(1, 1, 1, 1, 1);
  const warned: unknown[] = [];
  watchOrphans(() => client, { warn: (_: string, message: unknown) => warned.push(message) });
  await vi.waitFor(() => expect(warned).toEqual(['dropped', 'last']), 100_000);
});

test('a worker warns of a schedule whose function is gone', async () => {
  const space = await testNamespace();
  const nightly = (name: string) =>
    workflow(name, '1.0.0', () => Promise.resolve(null), { schedule: { cron: '0 2 1 1 *' } });
  await space.client.deploy(nightly('old').definition(space.namespace));

  withPauses(1, 1);
  const warn = vi.fn();
  const worker = new Worker({ ...space, workflows: [nightly('new')], logger: { warn } });
  onTestFinished(() => worker.stop());
  void worker.run();
  const message = /no worker serves old 1.0.0, which has 1 active schedule/;
  await vi.waitFor(() => expect(warn.mock.calls.join()).toMatch(message), 100_000);
});
