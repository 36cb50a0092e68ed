// The service of test_transactions.py with an ORM, as `node bank.mjs prisma|drizzle|postgres-js`.
import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import { argv, env } from 'node:process';

import { once, Worker } from '../../../../sdk/typescript/dist/index.js';
import { aroundHandler, interrupt, reach } from '../gates.mjs';

const require = createRequire(import.meta.url); // Unlike an import, it follows NODE_PATH.

function withPrisma() {
  const adapter = new (require('@prisma/adapter-pg').PrismaPg)({ connectionString: env.DATABASE });
  const prisma = new (require('prisma-bank').PrismaClient)({ adapter });

  return {
    database: prisma,
    transaction: (run) => prisma.$transaction(run),
    insert: (tx, data) => tx.entry.create({ data }),
  };
}

function withDrizzle(driver) {
  const { integer, pgTable, text } = require('drizzle-orm/pg-core');
  const entries = pgTable('entries', { entry: text(), amount: integer() });
  const client =
    driver === 'postgres-js' ? require('postgres').default(env.DATABASE) : env.DATABASE;
  const db = require(`drizzle-orm/${driver}`).drizzle(client);
  db.$client.on?.('error', () => undefined);

  return {
    database: db,
    transaction: (run) => db.transaction(run),
    insert: (tx, data) => tx.insert(entries).values(data),
  };
}

const driver = argv[2] === 'drizzle' ? 'node-postgres' : argv[2];
const { database, transaction, insert } = driver === 'prisma' ? withPrisma() : withDrizzle(driver);

async function book(tx, amount) {
  const entry = `${randomUUID()} '$1' \\ é`; // A result is passed to the database as it is.
  await insert(tx, { entry, amount });
  reach('written');
  return { entry };
}

function deposit(step) {
  return once(database, step, (tx) => book(tx, step.input.amount));
}

async function careless(step) {
  async function work(tx) {
    await book(tx, 1);
    if (step.input === 'ignored failure') await book(tx, 1001).catch(() => undefined);
  }

  if (step.input === 'open transaction') await transaction((tx) => once(tx, step, work));
  await once(database, step, work);
  if (step.input === 'two calls') await once(database, step, work);
}

async function fallible(step) {
  await book(database, 1);
  await once(database, step, async (tx) => {
    await book(tx, 2);
    if (step.input === 'database') await book(tx, 1001);
    else interrupt(step.input);
  }).catch(() => book(database, 3));
}

const worker = new Worker();
worker.use(aroundHandler);
worker.step('deposit', deposit);
worker.step('careless', careless);
worker.step('fallible', fallible);
await worker.run();
