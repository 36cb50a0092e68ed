export type Cell = string | number | bigint | boolean | null | undefined;

// A spreadsheet may also split at a semicolon or a tab inside quotes, which starts a new cell.
const FORMULA = /(^|[;\t\r\n])(?=[\s"]*[=+\-@＝＋－＠])/g;

function field(cell: Cell): string {
  if (typeof cell !== 'string') return String(cell ?? '');
  return `"${cell.replace(FORMULA, "$1'").replaceAll('"', '""')}"`;
}

/** Writes RFC 4180 with a byte order mark. An apostrophe keeps a text from being a formula. */
export function toCsv(rows: readonly Record<string, Cell>[]): string {
  const headers = [...new Set(rows.flatMap((row) => Object.keys(row)))];
  const lines = [headers, ...rows.map((row) => headers.map((header) => row[header]))];
  return `\uFEFF${lines.map((cells) => `${cells.map(field).join(',')}\r\n`).join('')}`;
}
