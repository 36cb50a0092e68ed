/**
 * Large results pass through the session thread as bytes. As strings, they would be copied several
 * times, and cause a full collection of its small heap every few steps.
 */
import { type Ending, reportParts } from './step.js';

/** A buffer of its own costs a shorter text more than it saves. */
const TEXT_LENGTH_MAX = 16 << 10;

type Json = string | Uint8Array;
export type EncodedEnding = Ending<Json>;

function encode(text: string): Json {
  if (text.length <= TEXT_LENGTH_MAX) return text;
  const bytes = Buffer.allocUnsafeSlow(Buffer.byteLength(text));
  bytes.write(text);
  return bytes;
}

/** Each large part of the result has its own buffer, which can move to another thread. */
export function encoded({ outcome, members, turn }: Ending): EncodedEnding {
  return { outcome, members: encode(members), ...(turn !== undefined && { turn: encode(turn) }) };
}

export interface Report {
  fence: string;
  run: string;
  step: number;
  ending: EncodedEnding;
}

/** Returns the body of a request with these reports. */
export function reportsBody(reports: readonly Report[]): Json {
  const parts: Json[] = ['{"reports":['];
  for (const report of reports) {
    if (parts.length > 1) parts.push(',');
    parts.push(...reportParts(report, report.ending));
  }
  parts.push(']}');

  if (parts.every((part) => typeof part === 'string')) return parts.join('');
  return Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : part)));
}
