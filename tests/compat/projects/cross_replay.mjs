// Runs random functions with one TypeScript SDK, and replays their turns with another. Prints the
// number of turns. Arguments: the program `pawl`, the writer's tree and the reader's tree.
//
// Each step's name has a digest of all that happened before, so the SDKs must agree even on the
// order of promise callbacks.
import process from 'node:process';

const [program, ...trees] = process.argv.slice(2);
const SEEDS = 24;

async function load(tree) {
  const paths = ['functions', 'testing', 'values', 'functions/execution', 'functions/journal'];
  const modules = paths.map((path) => import(`${tree}/sdk/typescript/dist/${path}.js`));
  return Object.assign({}, ...(await Promise.all(modules)));
}

function declare({ signal, StepError, workflow }) {
  return workflow('flow', '1.0.0', async (ctx, seed) => {
    let digest = 0;
    const below = (limit) => (seed = (seed * 48271) % 2147483647) % limit;
    const see = (number) => (digest = (digest * 31 + number) % 1_000_003);
    const note = () => ctx.step(`note ${digest}`, () => null);

    const leaves = [
      note,
      () => ctx.step('fail', () => Promise.reject(new StepError('no', { status: 402 }))),
      () => ctx.sleep(below(50)),
      () => ctx.until(() => digest % 3 === 0, { timeoutMs: below(50) }),
    ];
    const groups = [
      (part) => Promise.all([part(), part()]),
      (part) => Promise.race([part(), part()]),
      (part) => part().finally(note),
      (part) => ctx.scope(part, { timeoutMs: below(50) }),
      (part) => {
        const scopes = [ctx.scope(part), ctx.scope(part)];
        return Promise.race(scopes).finally(() => scopes.forEach((scope) => scope.cancel()));
      },
    ];

    async function node(depth) {
      const choices = depth > 0 ? groups : leaves;
      const promise = choices[below(choices.length)](() => node(depth - 1));
      promise
        .then(
          () => see(5),
          () => see(6),
        )
        .then(() => see(7));
      try {
        await promise;
      } finally {
        see(depth);
      }
    }

    for (const depth of [3, 1]) await node(depth).catch(note);
    await note().catch(note);
    await signal('never')().catch(note);
  });
}

const [writer, reader] = await Promise.all(trees.map(load));

// Without a cache, every turn of the writer first replays all earlier ones.
let recorded = [];
const { replay } = writer.Journal.prototype;
writer.Journal.prototype.replay = function (turns) {
  for (const turn of turns) recorded[turn.number - 1] = turn;
  return replay.call(this, turns);
};

const box = new writer.Sandbox({ workflows: [declare(writer)], program });
let count = 0;
for (let seed = 1; seed <= SEEDS; seed++) {
  recorded = [];
  const run = await box.start('flow', seed);
  await box.skip(2 * seed);
  if (seed % 2) await run.cancel();
  await box.skip(600_000);

  const execution = new reader.Execution(
    declare(reader),
    '1.0.0',
    new reader.Warnings({ warn() {} }),
  );
  await new reader.Journal(execution).replay(recorded);
  count += recorded.length;
}
await box.close();
process.stdout.write(`${count}\n`);
