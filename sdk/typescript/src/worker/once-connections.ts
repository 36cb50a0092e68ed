/** Runs the transactions of `once` in PostgreSQL, through the application's own library. */
import { StepError } from '../errors.js';

/** A pool of node-postgres. */
export interface PostgresPool<Client> {
  readonly idleCount: number;
  connect(): Promise<Client>;
  /** TypeScript infers `Client` only if both of the pool's overloads are listed. */
  connect(callback: never): void;
}

/** A client of Prisma. */
export interface PrismaDatabase<Transaction> {
  $connect(): unknown;
  $transaction(run: (tx: Transaction) => Promise<unknown>, options: { timeout: number }): unknown;
}

/** A database of Drizzle. */
export interface DrizzleDatabase<Transaction> {
  execute(text: string): PromiseLike<unknown>;
  transaction(run: (tx: Transaction) => Promise<unknown>): unknown;
}

export type AnyPostgres<Transaction> =
  PostgresPool<Transaction> | PrismaDatabase<Transaction> | DrizzleDatabase<Transaction>;

/** Returns the rows of a statement. */
export type Query = (text: string, values?: string[]) => Promise<unknown[]>;

type Run = (transaction: unknown, query: Query) => Promise<string>;

interface Postgres {
  /** Runs a statement outside any transaction. */
  readonly query: Query;
  /** Commits after `run`, or rolls back if that throws. */
  transaction(run: Run): Promise<string>;
}

interface Emitter {
  on?(event: 'error', listener: () => void): unknown;
}

interface Client extends Emitter {
  query(text: string, values?: string[]): Promise<{ rows: unknown[] }>;
  release(isBroken: boolean): void;
}

export const OWN_TRANSACTION = 'begins and commits its own transaction';
/** Prisma's default is five seconds. The step's timeout is the limit instead. */
const PRISMA_TIMEOUT_MS = 2 ** 31 - 1;

const guarded = new WeakSet<Emitter>();
/** On a single connection, one step would commit or roll back half of another. */
const busy = new WeakSet<object>();

export function misuse(message: string): StepError {
  return new StepError(`once ${message}`, {
    type: 'configuration',
    retryable: false,
    effect: 'unknown',
  });
}

export function postgresOf(database: AnyPostgres<unknown>): Postgres {
  if ('$connect' in database) return withPrisma(database);
  if ('idleCount' in database) return withPool(database as PostgresPool<Client>);
  if ('transaction' in database && !('rollback' in database)) return withDrizzle(database);

  throw misuse(
    `${OWN_TRANSACTION}; pass the pool, the Prisma client or the Drizzle database, and write ` +
      'through the argument of the work',
  );
}

function withPool(pool: PostgresPool<Client>): Postgres {
  const queryOf = (source: object): Query => {
    return async (text, values) => (await (source as Client).query(text, values)).rows;
  };

  async function transaction(run: Run): Promise<string> {
    const client = await pool.connect();
    let isBroken = false;
    surviveDisconnection(client);
    try {
      await client.query('begin');
      const result = await run(client, queryOf(client));
      await client.query('commit');
      return result;
    } catch (error) {
      await client.query('rollback').catch(() => (isBroken = true));
      throw error;
    } finally {
      client.release(isBroken);
    }
  }
  return { query: queryOf(pool), transaction };
}

function withPrisma(prisma: PrismaDatabase<unknown>): Postgres {
  const queryOf = (source: unknown): Query => {
    const raw = source as { $queryRawUnsafe(...words: string[]): PromiseLike<unknown[]> };
    return async (text, values = []) => await raw.$queryRawUnsafe(text, ...values);
  };

  const options = { timeout: PRISMA_TIMEOUT_MS };
  return {
    query: queryOf(prisma),
    transaction: (run) =>
      prisma.$transaction((tx) => run(tx, queryOf(tx)), options) as Promise<string>,
  };
}

function withDrizzle(database: DrizzleDatabase<unknown>): Postgres {
  const clientOf = (source: unknown) =>
    (source as { session?: { client?: Emitter } }).session?.client;
  const queryOf = (source: unknown): Query => {
    return async (text, values = []) => {
      const result = await (source as typeof database).execute(withLiterals(text, values));
      return (Array.isArray(result) ? result : (result as { rows: [] }).rows) as unknown[];
    };
  };

  async function transaction(run: Run): Promise<string> {
    const client = clientOf(database);
    const single = client && 'connect' in client && !('idleCount' in client) ? client : {};
    if (busy.has(single)) throw misuse('is already using this connection; give Drizzle a pool');

    busy.add(single);
    try {
      return (await database.transaction((tx) => {
        surviveDisconnection(clientOf(tx));
        return run(tx, queryOf(tx));
      })) as string;
    } finally {
      busy.delete(single);
    }
  }
  return { query: queryOf(database), transaction };
}

/**
 * PostgreSQL ends a session that is idle beyond the step's timeout. node-postgres then emits an
 * error, which would end the process if it had no listener. The next statement fails anyway.
 */
function surviveDisconnection(client: Emitter | undefined): void {
  if (!client?.on || guarded.has(client)) return;
  guarded.add(client);
  client.on('error', () => undefined);
}

/** Drizzle takes parameters only from its own `sql` tag. Hexadecimal text needs no escaping. */
function withLiterals(text: string, values: string[]): string {
  return text.replace(/\$(\d)/g, (_, number: string) => {
    const hex = Buffer.from(values[Number(number) - 1] ?? '').toString('hex');
    return `convert_from(decode('${hex}', 'hex'), 'UTF8')`;
  });
}

interface DatabaseError {
  code?: unknown;
  cause?: { code?: unknown };
  meta?: { code?: unknown; driverAdapterError?: { cause?: { originalCode?: unknown } } };
}

/** Prisma has the code in `meta`, and Drizzle wraps the error of the driver. */
export function sqlstateOf(error: unknown): unknown {
  const { code, cause, meta } = (error ?? {}) as DatabaseError;
  return meta?.driverAdapterError?.cause?.originalCode ?? meta?.code ?? cause?.code ?? code;
}
