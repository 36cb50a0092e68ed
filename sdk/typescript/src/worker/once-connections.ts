/** Runs the statements of `once` in PostgreSQL, through the library that owns the transaction. */

/** A client of node-postgres. A pool has no transaction, and is rejected. */
export interface PostgresConnection {
  query(text: string, values?: unknown[]): Promise<{ rows: unknown[]; rowCount: number | null }>;
}

/** The argument of the callback of Prisma's `$transaction`. */
export interface PrismaTransaction {
  $queryRawUnsafe(text: string, ...values: string[]): PromiseLike<unknown>;
}

/** The argument of the callback of Drizzle's `transaction`. */
export interface DrizzleTransaction {
  execute(text: string): PromiseLike<unknown>;
  rollback(): unknown;
}

export type AnyPostgres = PostgresConnection | PrismaTransaction | DrizzleTransaction;

interface Rows {
  rows: unknown[];
  rowCount?: number | null;
}

export type Query = (text: string, values?: string[]) => Promise<Rows>;

interface Emitter {
  on?(event: 'error', listener: () => void): unknown;
}

const guarded = new WeakSet<Emitter>();

/**
 * Returns the remedy instead if the object has no transaction. A savepoint would not reveal a pool
 * while one of its idle clients has an open transaction.
 */
export function queryOf(connection: AnyPostgres): Query | string {
  if ('$queryRawUnsafe' in connection) {
    if ('$connect' in connection) return 'pass the argument of the callback of $transaction';
    return async (text, values = []) => ({
      rows: (await connection.$queryRawUnsafe(text, ...values)) as unknown[],
    });
  }

  if (isClient(connection)) {
    if ('idleCount' in connection) return 'take a client from the pool';
    surviveDisconnection(connection as Emitter);
    return async (text, values) => await connection.query(text, values);
  }

  if (!('rollback' in connection)) return 'pass the argument of the callback of transaction';
  surviveDisconnection((connection as { session?: { client?: Emitter } }).session?.client);
  return async (text, values = []) => {
    const result = await connection.execute(withLiterals(text, values));
    return Array.isArray(result) ? { rows: result } : (result as Rows); // depends on the driver
  };
}

/** Drizzle's `query` is an object. */
function isClient(connection: object): connection is PostgresConnection {
  return 'query' in connection && typeof connection.query === 'function';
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
