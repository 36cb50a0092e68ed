// The service of test_transactions.py, with node-postgres or libSQL. The latter has the interface
// of better-sqlite3, and needs no compiler.
import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import { env } from 'node:process';

import { once, Worker } from '../../../sdk/typescript/dist/index.js';
import { aroundHandler, interrupt, reach } from './gates.mjs';

const require = createRequire(import.meta.url); // Unlike an import, it follows NODE_PATH.
const isSqlite = env.DATABASE.startsWith('/');
const db = isSqlite && new (require('libsql'))(env.DATABASE, { timeout: 600_000 });
const pool = !isSqlite && new (require('pg').Pool)({ connectionString: env.DATABASE });
if (pool) pool.on('error', () => undefined);
const execute = (client, text) => (isSqlite ? client.exec(text) : client.query(text));

function book(client, amount) {
  const entry = randomUUID();
  const written = execute(client, `insert into entries values ('${entry}', ${amount})`);
  function finish() {
    reach('written');
    if (amount < 0) throw new RangeError('the amount is negative');
    return { entry };
  }
  return isSqlite ? finish() : written.then(finish);
}

const database = db || pool;

function deposit(step) {
  return once(database, step, (tx) => book(tx, step.input.amount));
}

async function careless(step) {
  const failSilently = (tx) => tx.query('select 1 / 0').catch(() => undefined);
  async function work(tx) {
    await book(tx, 1);
    if (step.input === 'ignored failure') await failSilently(tx);
    // This is not awaited, and its second statement falls between the helper's last and the commit.
    if (step.input === 'late failure')
      tx.query('select 1')
        .then(() => tx.query('select 2'))
        .then(() => failSilently(tx));
  }

  if (step.input === 'open transaction') {
    const client = db || (await pool.connect());
    await execute(client, 'begin');
    try {
      await once(client, step, work);
    } finally {
      await execute(client, 'commit');
      client.release?.();
    }
  }
  await once(database, step, isSqlite ? (tx) => book(tx, 1) : work);
  if (step.input === 'two calls') await once(database, step, (tx) => book(tx, 2));
}

async function fallible(step) {
  const fail = (tx) => (step.input === 'database' ? book(tx, 1001) : interrupt(step.input));
  const work = (tx) => (isSqlite ? book(tx, 2) && fail(tx) : book(tx, 2).then(() => fail(tx)));

  await book(database, 1);
  try {
    await once(database, step, work);
  } catch {
    await book(database, 3);
  }
}

// This schema adds a value that differs in each attempt.
const validate = (input) => ({ value: { ...input, trace: randomUUID() } });

const worker = new Worker();
worker.use(aroundHandler);
worker.step('deposit', { '~standard': { validate } }, deposit);
worker.step('careless', careless);
worker.step('fallible', fallible);
await worker.run();
