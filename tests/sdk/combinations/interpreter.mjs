// Runs the generated programs in the TypeScript sandbox. README.md describes them.
import process from 'node:process';
import { createInterface } from 'node:readline';

import * as pawl from '../../../sdk/typescript/dist/index.js';
import { Sandbox } from '../../../sdk/typescript/dist/testing.js';

const START_MS = Date.UTC(2026, 0, 1);
const RESULTS = { ok: 'ok', large: 'x'.repeat(1_100_000), cut: 'cut 😀'.slice(0, -1) };
const go = pawl.signal('go');
const undo = pawl.step('undo', () => null);
const work = pawl.step('work', ({ input: { result } }) => {
  if (result !== 'fail') return RESULTS[result];
  throw new pawl.StepError('declined', { type: 'validation', effect: 'none' });
});
const KINDS = {
  book: { compensate: undo },
  commit: { commit: 'workflow' },
  payout: { atMostOnce: true },
  render: { harmless: true, waitForStopMs: 60_000 },
};

function start(ctx, it) {
  const { label, kind, result, link, id, timeoutMs } = it;
  if (it.op === 'child') {
    const commit = link === 'commit' ? 'workflow' : undefined;
    const options = { name: label, id, timeoutMs, commit, wait: link !== 'detach' };
    return pawl.child(it.function, options)(it.input);
  }
  const step = pawl.step('work', { name: label, timeoutMs, ...KINDS[kind] });
  return step({ label, kind, result, version: ctx.version });
}

/** Waits until a scope has ended, and swallows its own cancellation or timeout. */
function joined(scope) {
  return scope.catch((error) => {
    if (!(error instanceof pawl.CancelledError) || error.reason === 'run') throw error;
  });
}

async function cancelAfter(ctx, it) {
  const scopes = [ctx.scope(() => start(ctx, it)), ctx.scope(() => ctx.sleep(it.cancelMs))];
  await Promise.race(scopes).finally(async () => {
    for (const scope of scopes) scope.cancel();
    await Promise.allSettled(scopes);
  });
  await joined(scopes[0]);
}

async function operate(ctx, it) {
  try {
    if (it.cancelMs) await cancelAfter(ctx, it);
    else if (it.withinMs) await joined(ctx.scope(() => start(ctx, it), { timeoutMs: it.withinMs }));
    else await start(ctx, it);
  } finally {
    if (it.cleanUp) await ctx.shield(() => start(ctx, it.cleanUp));
  }
}

const instructions = {
  step: operate,
  child: operate,
  receive: async (ctx, it) =>
    start(ctx, (await go({ timeoutMs: it.waitMs })) ? it.heard : it.missed),
  send: (ctx, { id }) => ctx.signal(id, go),
  commit: (ctx) => ctx.commit(),
  compensate: (ctx) => ctx.compensate(),
  continue: (ctx, { input }) => ctx.continueWith(input),
};

async function program(ctx, input) {
  for (const it of input.do) await instructions[it.op](ctx, it);
}

function declare({ name, version, mayFail, key, limitFrom }) {
  const each = limitFrom ? { eachRunningFrom: limitFrom } : { eachRunning: 1 };
  return pawl.workflow(name, version, program, { mayFail, runLimit: key && { key, ...each } });
}

const acts = {
  start: (box, { function: name, version, input, id, startAt }) =>
    box.start({ name, version }, input, { id, startAt: startAt && new Date(START_MS + startAt) }),
  cancel: (box, { id }) => box.workflow(id).cancel(),
  signal: (box, { id }) => box.workflow(id).signal(go),
  end: async () => undefined,
};

async function play(batch) {
  await using box = new Sandbox({ workflows: batch.functions.map(declare), steps: [work, undo] });
  for (const act of batch.acts) {
    await box.skip(act.at - box.elapsedMs);
    await acts[act.act](box, act).catch((error) => {
      if (!(error instanceof pawl.PawlError)) throw error; // The books have the rejections.
    });
  }
}

for await (const line of createInterface(process.stdin)) {
  await play(JSON.parse(line));
  process.stdout.write('"done"\n');
}
