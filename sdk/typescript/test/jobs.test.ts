// Typical first programs, written as a user of another engine would write them.
import { randomUUID } from 'node:crypto';

import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';

import {
  CancelledError,
  type Context,
  RejectedError,
  signal,
  type Step,
  step,
  StepError,
  StepFailedError,
  update,
  workflow,
} from '../dist/index.js';
import { Sandbox, type SandboxOptions } from '../dist/testing.js';

const [MINUTE, DAY] = [60_000, 86_400_000];

/** The release tests repeat these jobs at real sizes. */
const size = (small: number, real: number) => (process.env.PAWL_TEST_REAL_SIZES ? real : small);

function sandbox(options: SandboxOptions): Sandbox {
  const box = new Sandbox(options);
  onTestFinished(() => box.close());
  return box;
}

const names = (box: Sandbox) => box.calls.map(([name]) => name);

test('an expense is approved, rejected or expires', async () => {
  const [approve, reject] = [signal('approve'), signal('reject')];
  const pay = step('pay', ({ input }: Step<string>) => `paid ${input}`);
  const expense = workflow('expense', '1.0.0', async (ctx, id: string) => {
    const verdict = await Promise.race([
      approve().then(() => 'approved'),
      reject().then(() => 'rejected'),
      ctx.sleep(10 * DAY).then(() => 'expired'),
    ]);
    return verdict === 'approved' ? await pay(id) : verdict;
  });

  const box = sandbox({ workflows: [expense], steps: [pay] });
  const [a, b, c] = await Promise.all(['a', 'b', 'c'].map((id) => box.start(expense, id)));
  await box.skip(9 * DAY);
  await a.signal(approve);
  await b.signal(reject);
  expect([await a.result(), await b.result()]).toEqual(['paid a', 'rejected']);
  expect(box.elapsedMs).toBe(9 * DAY);
  expect([await c.result(), box.elapsedMs]).toEqual(['expired', 10 * DAY]);
  expect(box.calls).toEqual([['pay', 'a']]);
});

test.each([
  [30, ['pack', 'apologise']],
  [5, ['pack']],
])('a step of %d minutes goes on while an apology is sent', async (minutes, expected) => {
  const [pack, apologise] = [step<void, string>('pack'), step<void, void>('apologise')];
  const order = workflow('order', '1.0.0', async (ctx) => {
    let isPacking = true;
    const packing = pack().finally(() => (isPacking = false));
    await Promise.race([packing, ctx.sleep(10 * MINUTE)]);
    if (isPacking) await apologise();
    return await packing;
  });

  const box: Sandbox = sandbox({
    workflows: [order],
    mocks: { pack: () => box.sleep(minutes * MINUTE).then(() => 'packed'), apologise: () => null },
  });
  expect(await (await box.start(order)).result()).toBe('packed');
  expect([names(box), box.elapsedMs]).toEqual([expected, minutes * MINUTE]);
});

test('a delivery has two deadlines, a refund and a status', async () => {
  const [pickedUp, delivered] = [signal('picked-up'), signal('delivered')];
  const refund = step('refund', () => undefined);
  const charge = step('charge', ({ input }: Step<number>) => input, { compensate: refund });
  const meal = workflow('meal', '1.0.0', async (ctx, cents: number) => {
    let status = 'charging';
    ctx.expose(() => ({ status }));
    ctx.on(pickedUp, () => status === 'paid' && (status = 'picked up'));
    ctx.on(delivered, () => status === 'picked up' && (status = 'delivered'));

    await charge(cents);
    status = 'paid';
    for (const next of ['picked up', 'delivered']) {
      if (await ctx.until(() => status === next, { timeoutMs: 20 * MINUTE })) continue;
      await ctx.compensate();
      status = 'refunded';
      throw new StepError(`not ${next} in time`);
    }
  });

  const box = sandbox({ workflows: [meal], steps: [charge] });
  const runs = [await box.start(meal, 1), await box.start(meal, 2), await box.start(meal, 3)];
  const states = () => Promise.all(runs.map((run) => run.state()));
  await box.skip(15 * MINUTE);
  await runs[1].signal(pickedUp);
  await runs[2].signal(pickedUp);
  await box.skip(15 * MINUTE);
  expect(await states()).toEqual(
    ['refunded', 'picked up', 'picked up'].map((status) => ({ status })),
  );

  await runs[2].signal(delivered);
  await expect(runs[0].result()).rejects.toThrow('not picked up in time');
  await expect(runs[1].result()).rejects.toThrow('not delivered in time');
  await runs[2].result();
  expect(await states()).toEqual(
    ['refunded', 'refunded', 'delivered'].map((status) => ({ status })),
  );
  expect(box.calls.filter(([name]) => name === 'refund').map(([, input]) => input)).toEqual([
    { input: 1, output: 1 },
    { input: 2, output: 2 },
  ]);
});

test.each([
  ['flight', 'faulted', ['flight']],
  ['car', 'faulted', ['car', 'flight']],
  ['hotel', 'faulted', ['hotel', 'car', 'flight']],
  ['nothing', 'cancelled', ['hotel', 'car', 'flight']],
])('bookings are undone when %s fails and the run is %s', async (full, status, undone) => {
  const books: string[] = [];
  async function book(ctx: Context, part: string): Promise<void> {
    await ctx.step(`book ${part}`, () => {
      if (part === full) throw new StepError(`no ${part}`, { status: 409 });
    });
  }
  const trip = workflow(
    'trip',
    '1.0.0',
    async (ctx) => {
      const undo: (() => Promise<unknown>)[] = [];
      try {
        for (const part of ['flight', 'car', 'hotel']) {
          undo.push(() => ctx.step(`cancel ${part}`, () => books.push(part)));
          await book(ctx, part);
        }
        await ctx.sleep(DAY);
      } catch (error) {
        if (!(error instanceof StepFailedError || error instanceof CancelledError)) throw error;
        for (const action of undo.reverse()) await action();
        throw error;
      }
    },
    { failOn: [StepFailedError] },
  );

  const run = await sandbox({ workflows: [trip] }).start(trip);
  if (status === 'cancelled') await run.cancel();
  await expect(run.result()).rejects.toThrow(`is ${status}`);
  expect(books).toEqual(undone);
});

test('branches of several steps run side by side', async () => {
  const report = workflow('report', '1.0.0', async (ctx, text: string) => {
    const words = await ctx.step('split', () => text.split(' '));
    const lengths = await Promise.all(
      words.map(async (word) => {
        const loud = await ctx.step('shout', ({ input }) => `${input}!`, { input: word });
        await ctx.sleep(word.length * MINUTE);
        return await ctx.step('measure', ({ input }) => input.length, { input: loud });
      }),
    );
    return lengths;
  });

  const box = sandbox({ workflows: [report] });
  expect(await (await box.start(report, 'three a to')).result()).toEqual([6, 2, 3]);
  expect([box.calls.length, box.elapsedMs]).toEqual([7, 5 * MINUTE]);

  const cached = sandbox({ workflows: [report], cacheSize: 1 });
  const count = size(500, 1500);
  const book = await cached.start(report, Array(count).fill('word').join(' '));
  expect([await book.result(), cached.elapsedMs]).toEqual([Array(count).fill(5), 4 * MINUTE]);
});

test('a counter answers each call, across its continuations', async () => {
  const add = update<number, number>('add', { schema: z.number() });
  const counter = workflow('counter', '1.0.0', async (ctx, total: number) => {
    let calls = 0;
    ctx.expose(() => ({ total, run: ctx.run }));
    ctx.on(add, (amount) => {
      if (total + amount < 0) throw new RejectedError(`only ${total} is left`);
      calls++;
      return (total += amount);
    });
    await ctx.until(() => calls >= 2);
    return ctx.continueWith(total);
  });

  const box = sandbox({ workflows: [counter] });
  const [a, b] = [await box.start(counter, 0), await box.start(counter, 100)];
  const first = await a.state<{ run: string }>();
  for (const total of [1, 2, 3, 4, 5]) expect(await a.update(add, 1)).toBe(total);
  await expect(a.update(add, -6)).rejects.toEqual(new RejectedError('only 5 is left'));
  await expect(a.update('add', 'one')).rejects.toThrow(/^data: .*expected number/);
  expect([await a.update(add, -5), await b.update(add, 1)]).toEqual([0, 101]);
  for (let i = 1; i <= size(1, 1000); i++) expect(await a.update(add, 1)).toBe(i);
  expect((await a.state<{ run: string }>())?.run).not.toBe(first?.run);
});

test('a chat outgrows its exposed transcript, and keeps answering', async () => {
  const [say, clear] = [update<string, number>('say'), signal('clear')];
  const chat = workflow('chat', '1.0.0', async (ctx) => {
    const transcript: string[] = [];
    ctx.expose(() => transcript);
    ctx.on(say, (text) => transcript.push(text));
    await clear();
    transcript.length = 0;
  });

  const run = await sandbox({ workflows: [chat], cacheSize: 1 }).start(chat);
  for (let i = 1; i <= size(50, 500); i++) expect(await run.update(say, 'x'.repeat(1000))).toBe(i);
  await expect(run.state()).rejects.toMatchObject({ code: 'LIMIT' });
  await run.signal(clear);
  expect(await run.state()).toEqual([]);
});

test('a sign-up is confirmed with the mailed token', async () => {
  const click = signal<string>('click');
  const mail = step<{ to: string; token: string }, void>('mail');
  const signUp = workflow('sign-up', '1.0.0', async (ctx, to: string) => {
    await ctx.step('create user', () => undefined);
    const token = await ctx.step('create token', (): string => randomUUID());
    await mail({ to, token });
    return (await click()) === token;
  });

  const tokens: string[] = [];
  const mocks = { mail: ({ token }: { token: string }) => tokens.push(token) };
  const box = sandbox({ workflows: [signUp], mocks });
  const runs = [await box.start(signUp, 'a@example.com'), await box.start(signUp, 'b@example.com')];
  for (const run of runs) await run.signal(click, tokens[0]);
  expect([await runs[0].result(), await runs[1].result()]).toEqual([true, false]);
  expect(z.uuidv4().safeParse(tokens[1]).success).toBe(true);
});

test('workflows take turns at a lock, which each releases with a signal of its own', async () => {
  const [wanted, granted] = [signal<string>('wanted'), signal<string>('granted')];
  const lock = workflow('lock', '1.0.0', async (ctx, queue: string[]) => {
    let holder: string | undefined;
    ctx.on(wanted, (id) => queue.push(id));
    ctx.expose(() => ({ holder }));

    for (let grants = 0; grants < 66; grants++) {
      await ctx.until(() => queue.length > 0);
      holder = queue.shift() as string;
      const ticket = `release-${ctx.run}-${grants}`;
      await ctx.signal(holder, granted, ticket);

      const removeHandler = ctx.on(signal(ticket), () => (holder = undefined));
      await ctx.until(() => !holder, { timeoutMs: DAY });
      removeHandler();
      holder = undefined;
    }
    return ctx.continueWith(queue);
  });
  const user = workflow('user', '1.0.0', async (ctx, isForgetful: boolean) => {
    await ctx.signal('printer', wanted, ctx.workflowId);
    const ticket = await granted();
    await ctx.sleep(MINUTE);
    if (!isForgetful) await ctx.signal('printer', ticket);
  });

  const box = sandbox({ workflows: [lock, user], cacheSize: 100 });
  const printer = await box.start(lock, [], { id: 'printer' });
  const users = [];
  for (let i = 0; i < size(68, 300); i++) users.push(await box.start(user, i === 1));
  expect(await printer.state()).toEqual({ holder: users[0].id });

  for (const each of users) await each.result();
  expect([box.elapsedMs, await printer.state()]).toEqual([DAY + (users.length - 1) * MINUTE, {}]);
});

test('concurrent updates share out machines one at a time, across continuations', async () => {
  const [open, close] = [signal('open'), update<void, void>('close')];
  const schema = z.object({ job: z.string(), count: z.number().positive() });
  const lease = update<z.infer<typeof schema>, string[]>('lease', { schema });
  const configure = step<string[], void>('configure');

  type Pool = { isOpen: boolean; free: string[]; leases: Record<string, string[]> };
  const manager = workflow('manager', '1.0.0', async (ctx, pool: Pool) => {
    let [last, changes] = [Promise.resolve<unknown>(null), 0];
    function exclusively<Result>(action: () => Promise<Result>): Promise<Result> {
      const result = last.then(action);
      last = result.catch(() => null);
      return result;
    }

    ctx.expose(() => pool.free);
    ctx.on(open, () => (pool.isOpen = true));
    ctx.on(close, () => void (pool.isOpen = false));
    ctx.on(lease, async ({ job, count }) => {
      await ctx.until(() => pool.isOpen);
      return exclusively(async () => {
        if (pool.leases[job]) return pool.leases[job];
        if (count > pool.free.length) throw new RejectedError('too few machines');
        await configure(pool.free.slice(0, count));
        changes++;
        return (pool.leases[job] = pool.free.splice(0, count));
      });
    });

    await ctx.until(() => pool.isOpen);
    await ctx.until(() => !pool.isOpen || changes > 0);
    return pool.isOpen ? ctx.continueWith(() => pool) : pool.leases;
  });

  const box: Sandbox = sandbox({
    workflows: [manager],
    mocks: { configure: () => box.sleep(MINUTE) },
  });
  const run = await box.start(manager, { isOpen: false, free: [...'abcde'], leases: {} });
  await run.signal(open);
  const replies = await Promise.all([...'xyx'].map((job) => run.update(lease, { job, count: 2 })));
  expect(replies.map((machines) => machines.join(''))).toEqual(['ab', 'cd', 'ab']);
  expect([await run.state(), box.elapsedMs]).toEqual([['e'], 2 * MINUTE]);

  for (const count of [0, 2]) {
    await expect(run.update(lease, { job: 'z', count })).rejects.toThrow(RejectedError);
  }
  await run.update(close);
  expect(await run.result()).toEqual({ x: ['a', 'b'], y: ['c', 'd'] });
});

test('a sandbox replays every turn of a short run, and few of a long one', async () => {
  let starts = 0;
  const one = step<number, number>('one');
  const count = workflow('count', '1.0.0', async (_: Context, steps: number) => {
    starts++;
    let sum = 0;
    while (steps-- > 0) sum += await one(steps);
    return sum;
  });
  const box = sandbox({ workflows: [count], mocks: { one: () => 1 } });
  const startsOf = async (steps: number) => {
    starts = 0;
    expect(await (await box.start(count, steps)).result()).toBe(steps);
    return starts;
  };

  expect(await startsOf(20)).toBe(21);
  expect(await startsOf(600)).toBe(101 + [128, 256, 512].length);
});
