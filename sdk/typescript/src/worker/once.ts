/**
 * Commits a step's key and result together with the handler's writes.
 *
 * An attempt first inserts the key. The database makes an overlapping attempt wait for that row, so
 * only one of them does the work. A savepoint removes the key and the writes together, even if the
 * caller catches the error and commits.
 */
import { createHash } from 'node:crypto';
import { types } from 'node:util';

import { StepError } from '../errors.js';
import { checked } from '../functions/values.js';
import { parse, stringify } from '../json.js';
import { argumentsOf, type Step } from './step.js';

/** A client of node-postgres. A pool has no transaction, and is rejected. */
export interface PostgresConnection {
  query(text: string, values?: unknown[]): Promise<{ rows: unknown[]; rowCount: number | null }>;
}

/** A database with the interface of better-sqlite3 or `node:sqlite`. */
export interface SqliteConnection {
  readonly inTransaction?: boolean;
  readonly isTransaction?: boolean;
  exec(text: string): unknown;
  prepare(text: string): {
    run(...values: string[]): { changes: number | bigint };
    get(...values: string[]): unknown;
  };
}

type Claim = [key: string, digest: string, attempt: string];

const CLAIM =
  'insert into pawl_results (step_key, digest, attempt) values ($1, $2, $3) ' +
  'on conflict (step_key) do nothing';
const READ = 'select digest, attempt, result from pawl_results where step_key = $1';
const STORE = 'update pawl_results set result = $1 where step_key = $2';
const ROLL_BACK = 'rollback to savepoint pawl_once; release savepoint pawl_once';
const NO_TRANSACTION =
  'needs an open transaction; begin one, and commit it before the handler returns';
const SQLSTATE_NO_TRANSACTION = '25P01';

/** On a shared connection, one step would commit or roll back half of another. */
const busy = new WeakSet<PostgresConnection>();

/**
 * Calls `work` unless an attempt of this step has committed, and returns the stored result, which
 * must be JSON data. Throws a `StepError` if the key was used with other arguments.
 *
 * `work` must write through the connection. The caller begins and commits its transaction, which
 * includes a row of the table `pawl_results`. Calls to other services are not covered.
 */
export function once<Result>(
  connection: PostgresConnection,
  step: Step,
  work: () => Result | Promise<Result>,
): Promise<Result>;
/** With SQLite, all steps share the connection, so `work` and this function are synchronous. */
export function once<Result>(connection: SqliteConnection, step: Step, work: () => Result): Result;
export function once(
  connection: PostgresConnection | SqliteConnection,
  step: Step,
  work: () => unknown,
): unknown {
  const claim: Claim = [step.idempotencyKey, digestOf(step), `${step.attempt} ${step.fence}`];
  return 'prepare' in connection
    ? inSqlite(connection, claim, work)
    : inPostgres(connection, claim, work);
}

async function inPostgres(
  client: PostgresConnection,
  claim: Claim,
  work: () => unknown,
): Promise<unknown> {
  if (busy.has(client)) throw misuse('is already using this connection; give each step its own');
  // A pool would pass the check below while one of its idle clients has an open transaction.
  if ('idleCount' in client) throw misuse(`${NO_TRANSACTION}; take a client from the pool`);

  busy.add(client);
  try {
    await client.query('savepoint pawl_once');
    let text;
    if ((await client.query(CLAIM, claim)).rowCount === 1) {
      text = textOf(await work());
      await client.query(STORE, [text, claim[0]]);
    } else {
      text = storedResult((await client.query(READ, [claim[0]])).rows[0], claim);
    }

    await client.query('release savepoint pawl_once');
    return parse(text);
  } catch (error) {
    // The whole transaction is lost if this fails.
    await client.query(ROLL_BACK).catch(() => undefined);
    const code = (error as { code?: unknown } | undefined)?.code;
    throw code === SQLSTATE_NO_TRANSACTION ? misuse(NO_TRANSACTION) : error;
  } finally {
    busy.delete(client);
  }
}

function inSqlite(database: SqliteConnection, claim: Claim, work: () => unknown): unknown {
  const prepare = (text: string) => database.prepare(text.replace(/\$\d/g, '?'));
  const isInTransaction = () => database.inTransaction ?? database.isTransaction;
  if (!isInTransaction()) throw misuse(NO_TRANSACTION);
  if (types.isAsyncFunction(work)) throw misuse('cannot await with SQLite; remove async');

  database.exec('savepoint pawl_once');
  try {
    let text;
    if (prepare(CLAIM).run(...claim).changes) {
      text = textOf(work());
      prepare(STORE).run(text, claim[0]);
    } else {
      text = storedResult(prepare(READ).get(claim[0]), claim);
    }

    database.exec('release savepoint pawl_once');
    return parse(text);
  } catch (error) {
    if (isInTransaction()) database.exec(ROLL_BACK);
    throw error;
  }
}

function textOf(result: unknown): string {
  return stringify(checked('the result of once', result));
}

function sorted(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(sorted);

  const members = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(members.map(([key, member]) => [key, sorted(member)]));
}

/** Stored rows depend on this formula. */
function digestOf(step: Step): string {
  const data = parse(stringify([step.type, argumentsOf(step)]));
  return createHash('sha256')
    .update(stringify(sorted(data)))
    .digest('hex');
}

function storedResult(found: unknown, [key, digest, attempt]: Claim): string {
  const row = found as { digest: string; attempt: string; result: string | null };
  let problem;
  if (row.digest !== digest) problem = 'an earlier attempt committed with other values';
  else if (row.attempt === attempt) problem = 'this attempt has already done other work';
  else if (row.result === null) problem = 'an earlier attempt committed in the middle of its work';
  else return row.result;

  throw new StepError(
    `${problem} under the idempotency key ${key}; this call wrote nothing; check the database, ` +
      'and skip the task if its work is done',
    { title: 'Key already used', retryable: false, effect: 'unknown' },
  );
}

function misuse(message: string): StepError {
  return new StepError(`once ${message}`, {
    type: 'configuration',
    retryable: false,
    effect: 'unknown',
  });
}
