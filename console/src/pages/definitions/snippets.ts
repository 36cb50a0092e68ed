import { stringifyJson } from '../../lib/json';

/** Quotes a word for a POSIX shell. */
export function shellWord(word: string): string {
  return /^[\w./:@=-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Returns the command that makes the same start as the form. */
export function curlCommand(url: string, body: unknown): string {
  return [
    `curl ${shellWord(url)}`,
    '-H "Authorization: Bearer $PAWL_TOKEN"',
    "-H 'Content-Type: application/json'",
    `-d ${shellWord(stringifyJson(body))}`,
  ].join(' \\\n  ');
}
