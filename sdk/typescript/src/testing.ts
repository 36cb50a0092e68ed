/** Helpers for the tests of programs that use pawl. They work with any test runner. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

import type { Step } from './step.js';

/** Returns a step with which a test can call a handler. */
export function makeStep<Input>(input: Input, members: Partial<Step<Input>> = {}): Step<Input> {
  return {
    input,
    type: 'test',
    namespace: 'default',
    workflowId: 'test',
    run: randomUUID(),
    attempt: 1,
    idempotencyKey: randomUUID(),
    fence: '0-1-1-0',
    deadline: undefined,
    traceparent: undefined,
    signal: new AbortController().signal,
    ...members,
  };
}

/** A running `pawl dev`. Pass it as the options of a `Client` or a `Worker`. */
export interface DevCluster {
  url: string;
  token: string;
  /** Stops the cluster and deletes its data. */
  stop: () => Promise<void>;
}

/** Starts a private `pawl dev` on free ports. `program` is looked up in `PATH`. */
export async function startDevCluster(program = 'pawl'): Promise<DevCluster> {
  // With its own configuration directory, it does not change the user's current context.
  const home = await mkdtemp(join(tmpdir(), 'pawl-'));
  const child = spawn(program, ['dev', '--listen', '127.0.0.1:0', '-o', 'json'], {
    env: { ...process.env, XDG_CONFIG_HOME: home },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  child.stderr.on('data', (chunk: Buffer) => (output = (output + chunk.toString()).slice(-4096)));
  child.on('error', (error) => (output = `${error.message}; install pawl or add it to PATH`));
  const closed = new Promise((resolve) => child.on('close', resolve));
  const kill = (): boolean => child.kill();
  process.on('exit', kill);
  const stop = async (): Promise<void> => {
    process.off('exit', kill);
    kill();
    await closed;
    await rm(home, { recursive: true, force: true });
  };
  const firstLine = new Promise<string>((resolve) => {
    createInterface(child.stdout).once('line', resolve);
  });
  const line = await Promise.race([firstLine, closed.then(() => '')]);
  const { url, token } = (line.startsWith('{') ? JSON.parse(line) : {}) as Partial<DevCluster>;
  if (url && token) return { url, token, stop };
  await stop();
  throw new Error(`pawl dev did not start a gateway: ${(output || line).trim()}`);
}
