// Runs the TypeScript SDK for the conformance suite; tests/sdk/README.md has the contract.
import { appendFileSync, existsSync } from 'node:fs';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

import * as pawl from '../../../../sdk/typescript/dist/index.js';

async function work(ledger, concurrency, drainTimeoutMs) {
  const write = (line) => appendFileSync(ledger, `${JSON.stringify(line)}\n`);
  const handlers = {
    async record({ input, fence }) {
      if (input.sleepMs) await sleep(input.sleepMs);
      return { fence };
    },
    echo: ({ input }) => input,
    fail({ input: { detail, ...options } }) {
      throw new pawl.StepError(detail, options);
    },
    throw({ input }) {
      throw new Error(input.message);
    },
    async hold({ input, fence, signal }) {
      signal.addEventListener('abort', () => write({ event: 'cancelled', fence }));
      while (!existsSync(input.until)) await sleep(10, undefined, { signal });
      return { fence };
    },
    busy({ input, fence }) {
      const cell = new Int32Array(new SharedArrayBuffer(4));
      while (!existsSync(input.until)) Atomics.wait(cell, 0, 0, 10);
      return { fence };
    },
    unserialisable: () => ({ value: NaN }),
    large: ({ input }) => 'x'.repeat(input.bytes),
  };
  const worker = new pawl.Worker({ concurrency, drainTimeoutMs });
  for (const [type, handler] of Object.entries(handlers)) {
    worker.step(type, (step) => {
      const { workflowId, run, attempt, fence, idempotencyKey, traceparent } = step;
      const deadlineMs = step.deadline?.getTime() ?? null;
      const identity = { type, workflowId, run, attempt, fence, idempotencyKey };
      write({ event: 'begin', ...identity, deadlineMs, traceparent });
      return handler(step);
    });
  }
  await worker.run();
}

async function execute(client, command) {
  const { op, workflowId: id, inputJson, dataJson } = command;
  switch (op) {
    case 'deploy':
      return client.deploy(command.source);
    case 'start': {
      const input = inputJson && pawl.parseJson(inputJson);
      const { idempotencyKey } = command;
      const workflow = await client.start(command.definition, { id, input, idempotencyKey });
      return { workflowId: workflow.id, run: workflow.run };
    }
    case 'result':
      return { outputJson: pawl.stringifyJson(await client.workflow(id).result()) };
    case 'signal':
      return client.workflow(id).signal(command.type, pawl.parseJson(dataJson));
    case 'publish':
      return client.publish(command.type, pawl.parseJson(dataJson));
    case 'search': {
      const ids = [];
      for await (const found of client.search(command.query, command)) ids.push(found.workflowId);
      return ids;
    }
    case 'events': {
      const feed = client.events({ after: command.after, types: command.types });
      const events = [];
      for await (const event of feed) if (events.push(event) === command.count) break;
      return { events, cursor: feed.cursor };
    }
    default:
      return client.workflow(id)[op]();
  }
}

async function serveCommands(timeoutMs) {
  const client = new pawl.Client({ timeoutMs });
  const print = (line) => process.stdout.write(`${pawl.stringifyJson(line)}\n`);
  for await (const line of createInterface(process.stdin)) {
    const command = JSON.parse(line);
    execute(client, command).then(
      (ok) => print({ id: command.id, ok }),
      ({ code = 'LOCAL', outcome = 'none', message, problem = null }) =>
        print({ id: command.id, error: { code, outcome, message, problem } }),
    );
  }
}

const [mode, ...words] = process.argv.slice(2);
if (mode === 'worker') await work(words[0], Number(words[1]), Number(words[2]));
else await serveCommands(Number(words[0]));
process.exit(0); // a handler that ignores its cancellation would keep the process alive
