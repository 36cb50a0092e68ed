// The service of test_transactions.py with an ORM, as `node bank.mjs prisma|drizzle`.
import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import { argv, env } from 'node:process';

import { once, Worker } from '../../../../sdk/typescript/dist/index.js';
import { aroundHandler, interrupt, reach } from '../gates.mjs';

const require = createRequire(import.meta.url); // Unlike an import, it follows NODE_PATH.

function withPrisma() {
  const adapter = new (require('@prisma/adapter-pg').PrismaPg)({ connectionString: env.DATABASE });
  const prisma = new (require('prisma-bank').PrismaClient)({ adapter });

  function deposit(step) {
    const run = (tx) => once(tx, step, () => book(tx, step.input.amount));
    return prisma.$transaction(run, { timeout: 60_000 });
  }

  return {
    deposit,
    root: prisma,
    transaction: (run) => prisma.$transaction(run, { timeout: 60_000 }),
    insert: (tx, data) => tx.entry.create({ data }),
  };
}

function withDrizzle() {
  const { integer, pgTable, text } = require('drizzle-orm/pg-core');
  const entries = pgTable('entries', { entry: text(), amount: integer() });
  const db = require('drizzle-orm/node-postgres').drizzle(env.DATABASE);

  function deposit(step) {
    return db.transaction((tx) => once(tx, step, () => book(tx, step.input.amount)));
  }

  return {
    deposit,
    root: db,
    transaction: (run) => db.transaction(run),
    insert: (tx, data) => tx.insert(entries).values(data),
  };
}

const library = argv[2] === 'prisma' ? withPrisma() : withDrizzle();

async function book(tx, amount) {
  const entry = `${randomUUID()} '$1' \\ é`; // A result is passed to the database as it is.
  await library.insert(tx, { entry, amount });
  reach('written');
  if (amount < 0) throw new RangeError('the amount is negative');
  return { entry };
}

async function careless(step) {
  const { mistake, amounts } = step.input;
  const bookOnce = (tx, amount) => once(tx, step, () => book(tx, amount));
  if (mistake === 'no transaction') return bookOnce(library.root, amounts[0]);

  const ignoring = (kind) => (error) => {
    if (!(error instanceof kind)) throw error;
  };
  const run = async (tx) => {
    for (const amount of amounts) await bookOnce(tx, amount).catch(ignoring(RangeError));
    if (mistake === 'no commit') throw new EvalError('roll back');
  };
  await library.transaction(run).catch(ignoring(EvalError));
}

async function fallible(step) {
  await library.transaction(async (tx) => {
    await book(tx, 1);
    await once(tx, step, async () => {
      await book(tx, 2);
      if (step.input === 'database') await book(tx, 1001);
      else interrupt(step.input);
    }).catch(() => undefined);
    await book(tx, 3);
  });
}

const worker = new Worker();
worker.use(aroundHandler);
worker.step('deposit', library.deposit);
worker.step('careless', careless);
worker.step('fallible', fallible);
await worker.run();
