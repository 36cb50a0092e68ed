// The TypeScript interpreter of the conformance suite. README.md describes its programs and lines.
import process from 'node:process';
import { createInterface } from 'node:readline';
import { pathToFileURL, URL } from 'node:url';
import { format } from 'node:util';

const { INTERPRETER_SDK } = process.env;
const sdk = INTERPRETER_SDK
  ? pathToFileURL(`${INTERPRETER_SDK}/`)
  : new URL('../../../sdk/typescript/', import.meta.url);
const load = (path) => import(new URL(`dist/${path}.js`, sdk));

const pawl = await load('functions');
const { Execution } = await load('functions/execution');
const { FunctionHost } = await load('functions/host');
const { Journal } = await load('functions/journal');
const { Warnings } = await load('values');
const { completed, failed, reportParts, reportText: releasedText } = await load('worker/step');
// The last release's SDK returns a report as one string.
const reportText = releasedText ?? ((step, ending) => reportParts(step, ending).join(''));

const STOP_MS = 60_000;
const undo = pawl.step('undo');
const range = (count) => Array.from({ length: count }, (_, index) => index);
const timeoutOf = (timeoutMs) => (timeoutMs === undefined ? undefined : { timeoutMs });

/** Waits until a scope has ended, and swallows its own cancellation. */
function joined(scope) {
  return scope.catch((error) => {
    if (!(error instanceof pawl.CancelledError) || error.reason === 'run') throw error;
  });
}

/** Each takes an instruction and its frame: `ctx`, `notes`, the named `scopes`, and `index`. */
const instructions = {
  step({ label, compensate, harmless, commit, inline, bare, waitForStop, pauseOnError }, { ctx }) {
    const options = {
      retry: { retries: 2, delayMs: 1000 },
      compensate: compensate ? undo : undefined,
      waitForStopMs: waitForStop ? STOP_MS : undefined,
      pauseOnError,
      harmless,
      commit: commit ? 'workflow' : undefined,
    };
    if (!inline) return pawl.step('work', options)(label);
    if (bare) return ctx.step('work', () => label, options);
    return ctx.step('work', ({ input }) => input, { ...options, input: label });
  },
  sleep: ({ ms }, { ctx }) => ctx.sleep(ms),
  async receive({ type, timeoutMs }, { notes }) {
    notes.push((await pawl.signal(type)(timeoutOf(timeoutMs))) ?? 'timeout');
  },
  async listen({ key, timeoutMs }, { notes }) {
    notes.push((await pawl.event('happened')({ subject: key }, timeoutOf(timeoutMs))) ?? 'timeout');
  },
  send: ({ id, type, data }, { ctx }) => ctx.signal(id, type, data),
  child: ({ do: block, id, detach, commit }) =>
    pawl.child('program', { id, wait: !detach, commit: commit ? 'workflow' : undefined })(block),
  compensate: (_, { ctx }) => ctx.compensate(),
  commit: (_, { ctx }) => ctx.commit(),
  note: ({ label }, { notes }) => void notes.push(label),
  spoil: ({ bytes }, { notes }) =>
    void notes.push(bytes ? 'x'.repeat(bytes) : 'cut 🎉'.slice(0, 5)),
  log: ({ label }, { ctx }) => ctx.logger.info(label),
  attributes: ({ values }, { ctx }) => ctx.setAttributes(values),
  expose: ({ bytes }, { ctx, notes }) => ctx.expose(() => (bytes ? 'x'.repeat(bytes) : notes)),
  fail: () => Promise.reject(new pawl.StepError('failed')),
  crash: () => Promise.reject(new Error('crashed')),
  reject: () => Promise.reject(new pawl.RejectedError('no')),
  inflate({ name, bytes }, { ctx }) {
    const text = bytes ? 'x'.repeat(bytes) : 'cut 🎉'.slice(0, 5);
    return name === 'continue'
      ? ctx.continueWith([{ op: 'note', label: text }])
      : pawl.step('work')(text);
  },
  continue: ({ do: block }, { ctx }) => ctx.continueWith(() => block),

  async repeat({ count, do: block }, frame) {
    for (const index of range(count)) await run(block, { ...frame, index });
  },

  async try(blocks, frame) {
    try {
      await run(blocks.do, frame);
    } catch (error) {
      if (error instanceof pawl.CancelledError) await run(blocks.cancelled ?? [], frame);
      if (!(error instanceof pawl.StepFailedError && blocks.failed)) throw error;
      if (blocks.settle) frame.ctx.settle(error, blocks.settle);
      await run(blocks.failed, frame);
    } finally {
      await run(blocks.finally ?? [], frame);
    }
  },

  start({ name, do: block }, frame) {
    frame.scopes[name] = frame.ctx.scope(() => run(block, frame));
  },
  await: ({ name }, { scopes }) => scopes[name],
  cancel({ name }, { scopes }) {
    scopes[name].cancel();
    return joined(scopes[name]);
  },

  all({ branches, count, do: block }, frame) {
    if (branches) return Promise.all(branches.map((each) => run(each, frame)));
    return Promise.all(range(count).map((index) => run(block, { ...frame, index })));
  },

  async race({ branches }, frame) {
    const scopes = branches.map((block, index) =>
      frame.ctx.scope(() => run(block, frame).then(() => index)),
    );
    const winner = await Promise.race(scopes).finally(() => {
      for (const scope of scopes) scope.cancel();
      return Promise.all(scopes.map(joined));
    });
    frame.notes.push(winner);
  },

  async timeout({ ms, do: block }, frame) {
    try {
      await frame.ctx.scope(() => run(block, frame), { timeoutMs: ms });
    } catch (error) {
      if (error.reason !== 'timeout') throw error;
      frame.notes.push('timeout');
    }
  },

  shield: ({ do: block }, frame) => frame.ctx.shield(() => run(block, frame)),

  pool: ({ count, size, do: block }, frame) =>
    new Promise((resolve, reject) => {
      let [next, left] = [0, count];
      async function consume() {
        for (; next < count; left--) await run(block, { ...frame, index: next++ });
        if (left === 0) resolve();
      }
      for (let i = 0; i < size; i++) consume().catch(reject);
    }),

  on({ type, do: block }, frame) {
    frame.ctx.on(pawl.update(type), (data) => run(block, frame).then(() => data));
  },

  async until({ notes: count, timeoutMs }, { ctx, notes }) {
    if (!(await ctx.until(() => notes.length >= count, timeoutOf(timeoutMs))))
      notes.push('timeout');
  },
};

async function run(block, frame) {
  for (const { op, ...members } of block) {
    for (const key of ['label', 'name', 'type', 'id', 'key']) {
      members[key] &&= members[key].replaceAll('#', frame.index);
    }
    const pending = instructions[op](members, frame);
    if (pending) await pending;
  }
}

async function interpret(ctx, block) {
  const notes = [];
  await run(block, { ctx, notes, scopes: {}, index: 0 });
  return notes;
}

const mayFail = Boolean(process.env.INTERPRETER_JOB);
const program = pawl.workflow('program', '1.0.0', interpret, { mayFail });

const [warnings, logs] = [[], []];
const logger = {
  warn: (...parts) => warnings.push(format(...parts)),
  info: (...parts) => logs.push(format(...parts)),
};
const newHost = () => new FunctionHost([program], 10_000, logger);
let host = newHost();

const lines = createInterface(process.stdin)[Symbol.asyncIterator]();
const receive = async () => JSON.parse((await lines.next()).value ?? 'null');
const send = (message) => process.stdout.write(`${JSON.stringify(message)}\n`);
const reportOf = (step, ending) => ({ report: JSON.parse(reportText(step, ending)) });

async function read(_, after) {
  send({ read: after });
  const page = await receive();
  if (!page.turns) throw new Error(`the turns cannot be read: ${JSON.stringify(page)}`);
  return page;
}

const requests = {
  turn: async ({ step }) => reportOf(step, await host.turn(step, read)),
  async inline({ step }) {
    const output = host.inline(step, read).then(({ closure, input }) => closure({ input }));
    return reportOf(step, await output.then(completed, failed));
  },
  carry: async ({ step, output, at }) =>
    reportOf(step, await host.carry(step, completed(output), output, at)),
  verdict: ({ fence, accepted }) => host.settle(fence, accepted),
  evict: () => void (host = newHost()),
  replay({ turns }) {
    const journal = new Journal(new Execution(program, '1.0.0', new Warnings(logger)));
    return journal.replay(turns).catch((error) => ({ error: error.message }));
  },
};

for (let message; (message = await receive());) {
  const answer = await requests[message.request](message);
  send({ ...answer, warnings: warnings.splice(0), logs: logs.splice(0) });
}
