/** Helpers for the tests of programs that use pawl. They work with any test runner. */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';

import { Client } from './node/client.js';
import { moveDefinition } from './node/move.js';
import type { Schemas } from './types.js';

export { replayOpenRuns } from './functions/replay.js';
export { Sandbox, type SandboxOptions, type SandboxRun } from './functions/sandbox.js';
export { makeStep, type Reported } from './worker/made-step.js';

/** A running `pawl dev`. Pass it as the options of a `Client` or a `Worker`. */
export interface DevCluster {
  url: string;
  token: string;
  /** Stops the cluster and deletes its data. */
  stop: () => Promise<void>;
}

// Test runners kill their processes, so no handler of ours can be relied on. This script stops the
// cluster when its standard input closes. It survives the SIGINT of a terminal to clean up.
const SUPERVISOR = `
trap : INT
command -v "$0" >/dev/null || { echo "cannot find $0; install pawl or add it to PATH" >&2; exit; }
"$0" dev --listen 127.0.0.1:0 -o json &
exec >&- 2>&-
read -r _
kill $!
wait
rm -r "$XDG_CONFIG_HOME"`;

type Child = ChildProcessByStdio<Writable, Readable, Readable>;

async function launch(program: string): Promise<[DevCluster & AsyncDisposable, Child]> {
  // With its own configuration directory, it does not change the user's current context.
  const home = await mkdtemp(join(tmpdir(), 'pawl-'));
  const env = { ...process.env, XDG_CONFIG_HOME: home };
  const child = spawn('/bin/sh', ['-c', SUPERVISOR, program], { env });
  let output = '';
  child.stderr.on('data', (chunk: Buffer) => (output = (output + chunk.toString()).slice(-4096)));
  child.on('error', (error) => (output = error.message));
  const closed = new Promise((resolve) => child.on('close', resolve));
  const stop = async (): Promise<void> => {
    child.stdin.destroy();
    await closed;
    await rm(home, { recursive: true, force: true });
  };
  const line = await new Promise<string>((resolve) => {
    createInterface(child.stdout)
      .once('line', resolve)
      .once('close', () => resolve(''));
  });
  const { url, token } = (line.startsWith('{') ? JSON.parse(line) : {}) as Partial<DevCluster>;
  if (url && token) return [{ url, token, stop, [Symbol.asyncDispose]: stop }, child];
  await stop();
  throw new Error(`pawl dev did not start a gateway: ${(output || line).trim()}`);
}

/** Starts a private `pawl dev` on free ports. `program` is looked up in `PATH`. */
export async function startDevCluster(program = 'pawl'): Promise<DevCluster & AsyncDisposable> {
  const [cluster] = await launch(program);
  return cluster;
}

/** A namespace that belongs to one test. Pass it as the options of a `Worker`. */
export interface TestNamespace {
  url: string;
  token: string;
  namespace: string;
  client: Client;
  /** Replaces the namespace of the document, and the same name in the workflow of each run task. */
  deploy: (source: string) => Promise<Schemas['Deployment']>;
}

let shared: Promise<DevCluster> | undefined;

async function startShared(): Promise<DevCluster> {
  const [cluster, child] = await launch('pawl');
  for (const handle of [child, child.stdin, child.stdout, child.stderr]) (handle as Socket).unref();
  return cluster;
}

function runningCluster(): Pick<DevCluster, 'url' | 'token'> | undefined {
  const { PAWL_TEST_URL: url, PAWL_TEST_TOKEN: token } = process.env;
  if (!url) return undefined;
  if (token) return { url, token };
  throw new Error("PAWL_TEST_URL is set; also set PAWL_TEST_TOKEN to an administrator's token");
}

/**
 * Returns a new namespace. By default, the tests of a file share one `pawl dev` from `PATH`, which
 * starts with the first call and stops when the process exits. `PAWL_TEST_URL` and
 * `PAWL_TEST_TOKEN` select a running cluster instead.
 */
export async function testNamespace(
  cluster?: Pick<DevCluster, 'url' | 'token'>,
): Promise<TestNamespace> {
  const { url, token } = cluster ?? runningCluster() ?? (await (shared ??= startShared()));
  const namespace = `test-${randomUUID()}`;
  const client = new Client({ url, token, namespace });
  const deploy = (source: string): Promise<Schemas['Deployment']> =>
    client.deploy(moveDefinition(source, namespace));
  return { url, token, namespace, client, deploy };
}
