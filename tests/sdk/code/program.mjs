// The TypeScript counterpart of program.py.
import { appendFileSync, existsSync, readFileSync, statSync } from 'node:fs';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';

import * as pawl from '../../../sdk/typescript/dist/index.js';
import { replay, run } from '../../../sdk/typescript/dist/testing.js';

const [command, path, cacheSize] = process.argv.slice(2);

function effect({ id = null, fails, failsUntil = '/', status = 402, effect: stated }) {
  if (stated) throw new pawl.StepError('stated', { status: 402, effect: stated });
  if (!fails && existsSync(failsUntil)) return { id };
  throw new pawl.StepError('declined', { type: 'validation', status });
}

async function serve({ type, idempotencyKey: key, input, signal }) {
  appendFileSync(path, `${pawl.stringifyJson({ type, key, input })}\n`);
  while (!existsSync(input.holdsUntil ?? '/')) await sleep(50, null, { signal });
  return effect(input);
}

const request = { method: 'get', endpoint: '${ .url }', headers: { 'X-Key': '${ $secrets.key }' } };
const release = pawl.step('release', { retries: 20 }, serve);
const uses = [
  pawl.child('program', { name: 'nested', version: '1.0.0' }),
  pawl.child('program', { name: 'successor', wait: false }),
  pawl.step('book', { compensate: release }, serve),
  pawl.step('note', {}, serve),
  pawl.step('twice', { retries: 1 }, serve),
  pawl.step('once', { atMostOnce: true }, serve),
  pawl.step('remote'),
  pawl.step('unserved', { timeoutMs: 10 }),
  pawl.step('http', { name: 'get', arguments: request }),
  pawl.signal('go'),
  pawl.human('review', { form: { type: 'object' } }),
  pawl.human('audit', { exceptStarter: true }),
];

function create(ctx, done, name, argument) {
  const use = uses.find((each) => each.name === name);
  switch (name) {
    case 'all':
    case 'race':
      return ctx[name](...argument.map((part) => create(ctx, done, ...part)));
    case 'compensate':
    case 'commit':
    case 'sleep':
      return ctx[name](argument);
    case 'go':
      return use(argument && { timeoutMs: argument });
    case 'review':
    case 'audit':
      return use('Check', { groups: ['staff'], timeoutMs: argument });
    case 'nested':
    case 'successor':
      return use(argument);
  }
  return use({ ...argument, after: done.slice(-1) });
}

async function perform(ctx, done, name, argument) {
  switch (name) {
    case 'try':
      try {
        return await perform(ctx, done, ...argument);
      } catch (error) {
        if (!(error instanceof pawl.StepFailedError)) throw error;
        return [error.step, error.type, error.status];
      }
    case 'finally':
      try {
        return await perform(ctx, done, ...argument[0]);
      } finally {
        await perform(ctx, done, ...argument[1]);
      }
    case 'forget':
      return Boolean(perform(ctx, done, ...argument));
    case 'fail':
      throw new pawl.StepError('gave up', { type: 'https://example.com/no', status: 409 });
    case 'exists':
      return existsSync(argument);
    case 'needs':
      return Boolean(statSync(argument));
    case 'values':
      return [ctx.workflowId, ctx.version, ctx.random(), Math.floor(ctx.now / 1000)];
  }
  const result = await create(ctx, done, name, argument);
  if (name === 'note') result.id += '!'; // A change to a result must not reach the journal.
  return name === 'review' || name === 'audit' ? result?.value : result;
}

async function interpret(ctx, instructions) {
  const done = [];
  while (instructions.length > 0) done.push(await perform(ctx, done, ...instructions.shift()));
  return done;
}

const program = pawl.workflow('program', '1.0.0', { uses, secrets: ['key'] }, interpret);
const options = { uses: [...uses, pawl.step('added')], also: ['1.0.0'], secrets: ['key'] };
const newer = pawl.workflow('program', '1.1.0', options, interpret);

const charge = pawl.step(
  'charge',
  { compensate: release, compensateUnknown: true, retries: 0 },
  serve,
);
const saga = pawl.workflow('saga', '1.0.0', { uses: [charge] }, async (ctx, charges) => {
  for (const input of charges) {
    try {
      await charge(input);
    } catch (error) {
      if (!(error instanceof pawl.StepFailedError)) throw error;
    }
  }
  await ctx.compensate();
});

async function inMemory(instructions) {
  const nested = pawl.child(program, { name: 'nested', version: '1.0.0' });
  const outer = pawl.workflow('outer', '1.0.0', { uses: [nested, ...uses.slice(1)] }, interpret);
  const mocks = { book: effect, note: effect, go: ({ timeoutMs }) => (timeoutMs ? null : 'now') };
  const { output, calls } = await run(outer, instructions, mocks);
  return { output, calls };
}

if (command === 'worker') {
  await new pawl.Worker({
    workflows: [newer, saga],
    cacheSize: Number(cacheSize),
    drainTimeoutMs: 0,
  }).run();
} else if (command === 'saga') {
  const { calls } = await run(saga, JSON.parse(path), { charge: effect });
  process.stdout.write(JSON.stringify(calls));
} else if (command === 'definition') {
  process.stdout.write(program.definition());
} else {
  const action = command === 'memory' ? inMemory : (history) => replay(program, history);
  const items = pawl.parseJson(readFileSync(path, 'utf8'));
  process.stdout.write(pawl.stringifyJson(await Promise.all(items.map(action))));
}
