/** A scripted server of chat completions, which a real connector serves as model.small. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { stringifyJson } from '../../src/lib/json';
import { expect, test as base } from '../fixtures';
import { BUILD } from './cluster';

interface Reply {
  status: number;
  body: unknown;
}

interface ChatRequest {
  messages: { role: string; content: string }[];
}

export interface Model {
  /** The replies to the next requests. A request without a reply stays open. */
  replies: (Reply | Promise<Reply>)[];
  requests: ChatRequest[];
  connect: (namespace: string) => Promise<void>;
}

export function says(content: string, ...calls: [name: string, input: unknown][]): Reply {
  const tool_calls = calls.map(([name, input], index) => ({
    id: `call-${index}`,
    function: { name, arguments: JSON.stringify(input) },
  }));
  const message = { role: 'assistant', content, tool_calls };
  return { status: 200, body: { choices: [{ message, finish_reason: 'stop' }] } };
}

export const test = base.extend<{ model: Model }>({
  model: async ({ cluster }, use) => {
    const replies: Model['replies'] = [];
    const requests: ChatRequest[] = [];
    const server = createServer((request, response) => {
      void json(request).then(async (body) => {
        requests.push(body as ChatRequest);
        const reply = await replies.shift();
        if (reply) response.writeHead(reply.status).end(JSON.stringify(reply.body));
      });
    });
    server.keepAliveTimeout = 0;
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`;
    const folder = mkdtempSync(join(tmpdir(), 'pawl-model-'));
    const file = join(folder, 'resources.yaml');
    writeFileSync(file, JSON.stringify({ model: { small: { url, model: 'scripted' } } }));

    let disconnect: (() => Promise<unknown>) | undefined;
    const connect = async (namespace: string) => {
      const connector = spawn(
        join(BUILD, 'bin/pawl'),
        ['connect', '-n', namespace, '--resources', file, '--connection', cluster.connection],
        { stdio: 'ignore' },
      );
      const closed = once(connector, 'close');
      disconnect = () => {
        connector.kill('SIGTERM');
        return closed;
      };
      const workers = () => cluster.api('GET', `/v1/namespaces/${namespace}/workers`);
      await expect.poll(async () => stringifyJson(await workers())).toContain('model.small');
    };
    await use({ replies, requests, connect });
    server.close();
    server.closeAllConnections();
    await disconnect?.();
    rmSync(folder, { recursive: true });
  },
});
