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

async function deposit(step) {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const receipt = await once(client, step, () => book(client, step.input.amount));
    await client.query('commit');
    return receipt;
  } catch (error) {
    await client.query('rollback');
    throw error;
  } finally {
    client.release();
  }
}

// With SQLite, nothing is awaited.
function depositInSqlite(step) {
  return db.transaction(() => once(db, step, () => book(db, step.input.amount)))();
}

async function careless(step) {
  const { mistake, amounts } = step.input;
  const client = db || (await pool.connect());
  const bookOnce = (amount) => once(client, step, () => book(client, amount));
  if (mistake === 'no transaction') return bookOnce(amounts[0]);

  let end = mistake === 'no commit' ? 'rollback' : 'commit';
  await execute(client, 'begin');
  try {
    for (const amount of amounts) await bookOnce(amount);
  } catch (error) {
    if (error instanceof RangeError) return;
    end = 'rollback';
    throw error;
  } finally {
    await execute(client, end);
    client.release?.();
  }
}

async function fallible(step) {
  const client = db || (await pool.connect());
  const fail = () => (step.input === 'database' ? book(client, 1001) : interrupt(step.input));
  const work = isSqlite ? () => book(client, 2) && fail() : () => book(client, 2).then(fail);

  await execute(client, 'begin');
  await book(client, 1);
  try {
    await once(client, step, work);
  } catch {
    await book(client, 3);
  }
  await execute(client, 'commit');
  client.release?.();
}

// This schema adds a value that differs in each attempt.
const validate = (input) => ({ value: { ...input, trace: randomUUID() } });

const worker = new Worker();
worker.use(aroundHandler);
worker.step('deposit', { '~standard': { validate } }, isSqlite ? depositInSqlite : deposit);
worker.step('careless', careless);
worker.step('fallible', fallible);
await worker.run();
