/** What a handler reports while it runs: its progress, its log and its checkpoints. */
import { invalid, messageOf, PawlError } from '../errors.js';
import { stringify, stringifyRepaired } from '../json.js';

const PROGRESS_BYTES_MAX = 1024;
const LOG_BYTES_MAX = 8192;
const CHECKPOINT_BYTES_MAX = 16384;
const CHUNK_BYTES_MAX = 65536;
/** It fits into a chunk, even with six bytes of JSON for each character. */
const PIECE = /.{1,8192}/gsu;
/** Readers get a gap for it. */
const OMITTED = '{"pawl.omitted":true}';

/** `value` is JSON text. */
export interface Progress {
  value?: string;
  log?: string;
}

function serialised(what: string, value: unknown, write = stringify): string {
  try {
    return write(value);
  } catch (error) {
    throw invalid(`the ${what} cannot be serialised: ${messageOf(error)}`, error);
  }
}

function checked(what: string, value: unknown, bytesMax: number): string {
  const text = serialised(what, value);
  const size = Buffer.byteLength(text);
  if (size <= bytesMax) return text;
  throw new PawlError(
    `the ${what} has ${size} bytes as JSON; the limit is ${bytesMax}; the previous one remains`,
    { code: 'LIMIT' },
  );
}

export function progressText(value: unknown): string {
  return checked('progress value', value, PROGRESS_BYTES_MAX);
}

export function checkpointText(value: unknown): string {
  return checked('checkpoint', value, CHECKPOINT_BYTES_MAX);
}

/** Returns the `stream` of one attempt, which passes the JSON of each chunk to `send`. */
export function chunker(send: (text: string) => void): (chunk: unknown) => void {
  let half = ''; // of the character in which the last text has ended

  return (chunk) => {
    if (typeof chunk === 'string') {
      const joined = half + chunk;
      half = /[\ud800-\udbff]/.test(joined.slice(-1)) ? joined.slice(-1) : '';
      chunk = joined.slice(0, joined.length - half.length);
      if (half && !chunk) return;
    }

    const text = serialised('chunk', chunk, stringifyRepaired);
    if (Buffer.byteLength(text) <= CHUNK_BYTES_MAX) send(text);
    else if (typeof chunk !== 'string') send(OMITTED);
    else for (const [piece] of chunk.matchAll(PIECE)) send(stringifyRepaired(piece));
  };
}

/** Returns the end of the log with another line, as valid Unicode without NUL. */
export function appendLine(log: string | undefined, text: unknown): string {
  const line = String(text).slice(-LOG_BYTES_MAX).replaceAll('\0', '\uFFFD');
  const bytes = Buffer.from(`${log ?? ''}${line}${line.endsWith('\n') ? '' : '\n'}`);
  let begin = Math.max(bytes.length - LOG_BYTES_MAX, 0);
  while (((bytes[begin] ?? 0) & 0xc0) === 0x80) begin++;
  return bytes.toString('utf8', begin);
}
