import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

import { expect, onTestFinished, test } from 'vitest';

const SERVICE = `
import { Worker, workflow } from '${new URL('../dist/index.js', import.meta.url)}';

process.on('SIGTERM', () => console.log('the web server closes'));
const workflows = [workflow('idle', '1.0.0', async () => null)];
await new Worker({ url: process.argv[1], token: 'unused', workflows }).run();
`;

test('SIGTERM stops a worker whose deployment has no answer', async () => {
  const silent = createServer((socket) => socket.on('error', () => undefined).resume());
  onTestFinished(() => void silent.close());
  await once(silent.listen(0, '127.0.0.1'), 'listening');

  const url = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const service = spawn(process.execPath, ['--input-type=module', '-e', SERVICE, url], { env: {} });
  onTestFinished(() => void service.kill('SIGKILL'));
  await once(silent, 'connection');

  service.kill('SIGTERM');
  expect(await once(service, 'exit')).toEqual([0, null]);
});
