/**
 * Commits a step's key and result together with the handler's writes.
 *
 * An attempt first inserts the key. The database makes an overlapping attempt wait for that row, so
 * only one of them does the work. The helper owns the transaction, because PostgreSQL answers the
 * commit of a failed one with a rollback, for which the drivers throw nothing.
 * tests/sdk/transactions/README.md explains the statements.
 */
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { env } from 'node:process';
import { types } from 'node:util';

import { StepError } from '../errors.js';
import { checked } from '../functions/values.js';
import { parse, stringify } from '../json.js';
import { checkNotStopped } from './cancellation.js';
import {
  type AnyPostgres,
  misuse,
  OWN_TRANSACTION,
  postgresOf,
  type Query,
  sqlstateOf,
} from './once-connections.js';
import { argumentsOf, ASSIGNED, type Assigned, type Step } from './step.js';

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

const READ = 'select digest, attempt, result from pawl_results where step_key = $1';
const SQLITE_CLAIM =
  'insert into pawl_results (step_key, digest, attempt) values ($1, $2, $3) ' +
  'on conflict (step_key) do nothing';
const SQLITE_STORE = 'update pawl_results set result = $1 where step_key = $2';
const CLAIM = `
with previous as (
  select current_setting('lock_timeout') as wait,
    current_setting('idle_in_transaction_session_timeout') as idle,
    nullif($4, '')::int * interval '1 ms' as timeout
), bounded as (
  select set_config('lock_timeout', ceil(1000 * extract(epoch from
      least(coalesce(nullif(wait::interval, '0'), '5 s'), timeout * 0.75)))::text, true),
    set_config('idle_in_transaction_session_timeout', ceil(1000 * extract(epoch from
      coalesce(least(nullif(idle::interval, '0'), timeout), '0')))::text, true)
  from previous
)
insert into pawl_results (step_key, digest, attempt)
select $1, $2, $3 from bounded
on conflict (step_key) do nothing
returning set_config('lock_timeout', (select wait from previous), true),
  pg_try_advisory_xact_lock_shared(1885435756, hashtext(step_key))`;
const STORE = `
insert into pawl_results (step_key, digest, attempt, result)
values ($1, $2, $3, $4)
on conflict (step_key) do update set result = excluded.result
returning txid_current()::text as id`;
const STATUS = 'select txid_status($1::text::bigint) as status';
const BLOCKER = `
select coalesce(min(concat_ws(', ', 'the PostgreSQL session ' || pid, host(client_addr),
  nullif(application_name, ''), state)), 'another transaction') as blocker
from pg_locks join pg_stat_activity using (pid)
where locktype = 'advisory' and datname = current_database()
  and classid = 1885435756 and objid = hashtext($1)::oid`;
const SAVEPOINT = 'savepoint pawl_once';
const RELEASE = 'release savepoint pawl_once'; // fails if the work has ended the transaction
const SQLSTATE_LOCK_TIMEOUT = '55P03';
const TIMEOUT_MS_MAX = 2 ** 31 - 1; // of PostgreSQL

/** Leaves the transaction, because PostgreSQL answers no query until it is rolled back. */
class KeyLocked extends Error {}

/**
 * Commits `work` unless an attempt of this step has done so, and returns the stored result, which
 * must be JSON data. Throws a `StepError` if the key was used with other arguments, or another
 * attempt holds it for too long.
 *
 * The helper begins a transaction, through which `work` must write, and commits it with a row of
 * the table `pawl_results`. Calls to other services are not covered.
 */
export function once<Transaction, Result>(
  database: AnyPostgres<Transaction>,
  step: Step,
  work: (transaction: Transaction) => Result | Promise<Result>,
): Promise<Result>;
/** With SQLite, all steps share the connection, so `work` and this function are synchronous. */
export function once<Database extends SqliteConnection, Result>(
  database: Database,
  step: Step,
  work: (database: Database) => Result,
): Result;
export function once(
  database: AnyPostgres<unknown> | SqliteConnection,
  step: Step,
  work: (transaction: unknown) => unknown,
): unknown {
  const claim: Claim = [step.idempotencyKey, digestOf(step), `${step.attempt} ${step.fence}`];
  return 'prepare' in database && typeof database.prepare === 'function'
    ? inSqlite(database, claim, work, step)
    : inPostgres(database as AnyPostgres<unknown>, claim, work, step);
}

async function inPostgres(
  database: AnyPostgres<unknown>,
  claim: Claim,
  work: (transaction: unknown) => unknown,
  step: Step,
): Promise<unknown> {
  const postgres = postgresOf(database);
  let transactionId: string | undefined;
  let text;
  try {
    text = await postgres.transaction(async (transaction, query) => {
      if (!(await insertKey(query, claim, step)))
        return storedResult((await query(READ, [claim[0]]))[0], claim);

      const result = textOf(await work(transaction), step);
      injectRollback(step);
      await query(RELEASE);
      transactionId = ((await query(STORE, [...claim, result]))[0] as { id: string }).id;
      return result;
    });
  } catch (error) {
    if (!(error instanceof KeyLocked)) throw error;
    throw locked((await postgres.query(BLOCKER, [claim[0]]))[0], claim);
  }

  if (transactionId !== undefined) await checkCommit(postgres.query, transactionId);
  return parse(text);
}

/** Returns false if an attempt has committed the key. */
async function insertKey(query: Query, claim: Claim, step: Step): Promise<boolean> {
  await query(SAVEPOINT);
  try {
    return (await query(CLAIM, [...claim, timeoutOf(step)])).length === 1;
  } catch (error) {
    throw sqlstateOf(error) === SQLSTATE_LOCK_TIMEOUT ? new KeyLocked() : error;
  }
}

/** A statement that the work has not awaited can still fail before the commit. */
async function checkCommit(query: Query, transactionId: string): Promise<void> {
  const { status } = (await query(STATUS, [transactionId]))[0] as { status: string | null };
  if (status !== 'aborted') return;

  throw new StepError(
    'the database has rolled back the work of once, because a statement failed and its error was ' +
      'ignored',
    { title: 'Rolled back', effect: 'unknown' },
  );
}

function inSqlite(
  database: SqliteConnection,
  claim: Claim,
  work: (database: SqliteConnection) => unknown,
  step: Step,
): unknown {
  const prepare = (text: string) => database.prepare(text.replace(/\$\d/g, '?'));
  const isInTransaction = () => database.inTransaction ?? database.isTransaction;
  if (isInTransaction()) throw misuse(`${OWN_TRANSACTION}; call it outside yours`);
  if (types.isAsyncFunction(work)) throw misuse('cannot await with SQLite; remove async');

  database.exec('begin immediate');
  try {
    let text;
    database.exec(SAVEPOINT);
    if (prepare(SQLITE_CLAIM).run(...claim).changes) {
      text = textOf(work(database), step);
      injectRollback(step);
      database.exec(RELEASE);
      prepare(SQLITE_STORE).run(text, claim[0]);
    } else {
      text = storedResult(prepare(READ).get(claim[0]), claim);
    }

    database.exec('commit');
    return parse(text);
  } catch (error) {
    if (isInTransaction()) database.exec('rollback');
    throw error;
  }
}

function assignedOf(step: Step): Assigned | undefined {
  return (step as { [ASSIGNED]?: Assigned })[ASSIGNED];
}

function timeoutOf(step: Step): string {
  const timeoutMs = assignedOf(step)?.timeoutMs ?? Infinity;
  return timeoutMs > TIMEOUT_MS_MAX ? '' : String(Math.max(timeoutMs, 1));
}

/** The fault `rollback` of `pawl dev --chaos`; see programs/cli/chaos/rollbacks.h. */
function injectRollback(step: Step): void {
  const directory = env['PAWL_CHAOS_ROLLBACKS'];
  const assigned = assignedOf(step);
  if (!directory || !assigned || assigned.atMostOnce) return;

  try {
    writeFileSync(`${directory}/${step.run}/${assigned.step}`, step.fence, { flag: 'wx' });
  } catch {
    return;
  }
  throw new StepError('a chaos test has rolled back the work on purpose', {
    status: 503,
    effect: 'unknown',
  });
}

function locked(row: unknown, [key]: Claim): StepError {
  const { blocker } = row as { blocker: string };
  return new StepError(
    `the idempotency key ${key} is locked by ${blocker}; this call wrote nothing; if that worker ` +
      'is frozen, end its session with pg_terminate_backend',
    { title: 'Key locked', status: 503, effect: 'unknown' },
  );
}

function textOf(result: unknown, step: Step): string {
  checkNotStopped(step); // A retry would return the partial result.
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
