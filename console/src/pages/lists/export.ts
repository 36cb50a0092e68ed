import type { Page } from '../../api/pages';
import { formatNumber } from '../../lib/format';

/** The browser holds the whole file in memory. */
const ROWS_MAX = 100_000;

export type ReadPage<Row> = (
  query: { limit: number; after?: string },
  signal: AbortSignal,
) => Promise<Page<Row>>;

/** Reads every page of a list. Rejects if it cannot return all rows. */
export async function readAll<Row>(
  read: ReadPage<Row>,
  signal: AbortSignal,
  onProgress: (count: number) => void,
): Promise<Row[]> {
  const rows: Row[] = [];
  let after: string | undefined;
  do {
    const page = await read({ limit: 1000, after }, signal);
    signal.throwIfAborted();
    rows.push(...page.rows);
    if (rows.length > ROWS_MAX)
      throw new Error(`More than ${formatNumber(ROWS_MAX)} rows match. Narrow the search.`);
    onProgress(rows.length);
    after = page.next ?? undefined;
  } while (after);
  return rows;
}
