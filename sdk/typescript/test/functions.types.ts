/** types.test.ts compiles this program. */
import { z } from 'zod';

import { child, Client, signal, type Step, step, update, Worker, workflow } from '../dist/index.js';
import { Sandbox } from '../dist/testing.js';

interface Tree {
  name: string;
  note?: string;
  children: readonly Tree[];
  pair: [number, boolean | null];
}

const count = step('count', async ({ input }: Step<string>) => input.length);
const undo = step('undo', ({ input }: Step<{ output: Tree }>) => console.log(input));
const grow = step<Tree, Tree>('grow', { compensate: undo });
const ping = step('ping', () => 'pong');
const go = signal('go');
const amount = signal('amount', { schema: z.number() });
const rename = update<string, { old: string }>('rename');

const flow = workflow('flow', '1.0.0', async (ctx, tree: Tree) => {
  void ((await Promise.all([count('a'), grow(tree), ping()])) satisfies [number, Tree, string]);
  void ((await ctx.step('key', ({ idempotencyKey }) => idempotencyKey)) satisfies string);
  void ((await ctx.step('name', ({ input }) => input.name, { input: tree })) satisfies string);
  void ((await ctx.shield(() => ctx.step<number>('one', () => 1))) satisfies number);
  // @ts-expect-error a Date arrives as a string
  await ctx.step('since', () => 1, { input: new Date() });
  void ((await amount()) satisfies number);
  ctx.on(rename, async (name) => ({ old: name }));
  ctx.on(amount, (n) => n.toFixed());
  ctx.expose(() => ({ tree }));
  await ctx.signal('other', go);
  // @ts-expect-error the wait can time out
  void ((await amount({ timeoutMs: 1 })) satisfies number);
  // @ts-expect-error the reply is an object
  ctx.on(rename, (name) => name);
  // @ts-expect-error a Date arrives as a string
  await ctx.step('now', () => new Date());
  // @ts-expect-error a Date arrives as a string, also from a handler that takes its step
  await ctx.step('due', async ({ deadline }) => ({ deadline }));
  // @ts-expect-error a Set arrives as nothing
  ctx.expose(() => ({ seen: new Set<string>() }));
  // @ts-expect-error the signal needs a number
  await ctx.signal('other', amount);
  return tree.name === '' ? ctx.continueWith(tree) : 1;
});

// @ts-expect-error a Date arrives as a string
step('licence', () => ({ terms: [{ expires: new Date() }] }));
// @ts-expect-error a bigint arrives as a number
step<bigint, string>('big');
// @ts-expect-error undefined arrives as null
step('find', (): string | undefined => undefined);
// @ts-expect-error undefined arrives as null
step<(number | undefined)[], void>('holes');
// @ts-expect-error methods do not arrive
step('address', () => new URL('https://example.com'));
// @ts-expect-error a signal without data arrives as true
signal<string | null>('maybe');
// @ts-expect-error a Map arrives as nothing
update<string, Map<string, number>>('totals');
// @ts-expect-error a Date arrives as a string
workflow('dated', '1.0.0', async (ctx, since: Date) => since.getTime());
// @ts-expect-error a Date arrives as a string
workflow('dated', '1.0.0', async (ctx) => ctx.now);

declare const tree: Tree;
const handle = await new Client().start(flow, { input: tree });
void ((await handle.result()) satisfies number);
void ((await handle.update(rename, 'oak')).old satisfies string);
void ((await handle.updateWithStart(rename, 'oak', { definition: flow, input: tree }))
  .old satisfies string);
await handle.signal(go);
await handle.signalWithStart(amount, 1, { definition: flow, input: tree });
await handle.signalWithStart('amount', 1, { definition: 'flow' });
// @ts-expect-error the data is a number
await handle.signalWithStart(amount, 'one', { definition: flow, input: tree });
// @ts-expect-error the workflow needs an input
await handle.signalWithStart(amount, 1, { definition: flow });
// @ts-expect-error the data is a number
await handle.signal(amount, 'one');
// @ts-expect-error the workflow needs an input
await handle.updateWithStart(rename, 'oak', { definition: flow });
void ((await child(flow)(tree)) satisfies number);
void new Worker({ workflows: [flow], steps: [count, grow, ping] });

const box = new Sandbox({ workflows: [flow], mocks: { count: (name: string) => name.length } });
void ((await (await box.start(flow, tree)).result()) satisfies number);
// @ts-expect-error the input is a tree
await box.start(flow, 1);
