/** types.test.ts compiles this program. */
import { child, Client, human, signal, step, type Step, workflow } from '../dist/index.js';
import { run } from '../dist/testing.js';

const count = step('count', {}, async ({ input }: Step<string>) => input.length);
const show = step<number, string>('show', { compensate: count });
const go = signal<string>('go');
const review = human<boolean>('review');

const uses = [count, show, go, review];
const flow = workflow('flow', '1.0.0', { uses }, async (ctx, name: string) => {
  void ((await ctx.all(count(name), show(1))) satisfies [number, string]);
  void ((await ctx.all(...[name].map(count))) satisfies number[]);
  void ((await review('Check', { groups: ['staff'] })).value satisfies boolean);
  const [winner, result] = await ctx.race(count(name), go());
  if (winner === 1) void (result satisfies string);
  // @ts-expect-error the wait can time out
  void ((await go({ timeoutMs: 1 })) satisfies string);
  // @ts-expect-error the input is a string
  await count(1);
  // @ts-expect-error a promise is no operation
  await ctx.all(Promise.resolve(1));
  return 1;
});

void ((await child(flow)('Ada')) satisfies number);
void ((await new Client().execute(flow, { input: 'Ada' })) satisfies number);
void ((await run(flow, 'Ada', { count: (name: string) => name.length })).output satisfies number);
// @ts-expect-error the input is a string
await run(flow, 1);
