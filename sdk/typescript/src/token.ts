import { invalid, messageOf } from './errors.js';
import type { Platform } from './platform.js';

/** Returns the current token. It is called before each call and each poll. */
export type TokenFunction = () => string | Promise<string>;

/** A fixed token, or a function that returns a valid one or rejects with a `PawlError`. */
export type Token = string | (() => Promise<string>);

function checked(text: string, origin: string): string {
  const token = text.trim(); // also removes a byte order mark
  if (!token) throw invalid(`${origin} is empty`);
  if (!/^[!-~]+$/.test(token)) throw invalid(`${origin} contains invalid characters`);
  return token;
}

/**
 * Whether several clusters may accept the token, which is then a JWT. A proxy can choose the cluster
 * by the namespace in the URL, so its calls must never go to the route for all namespaces.
 */
export function maySpanClusters(token: string): boolean {
  return token.includes('.');
}

function unreadable(origin: string, error: unknown): Error {
  return invalid(`cannot read ${origin}: ${messageOf(error)}`, error);
}

function fromFunction(read: TokenFunction): Token {
  const origin = "the token function's result";
  return async () => {
    let text;
    try {
      text = await read();
    } catch (error) {
      throw unreadable(origin, error);
    }
    if (typeof text !== 'string') throw invalid(`${origin} is not a string`);
    return checked(text, origin);
  };
}

function fromFile(path: string, platform: Platform): Token {
  const origin = `the token file ${path}`;
  const read = (): string => {
    let text;
    try {
      text = platform.readFile(path);
    } catch (error) {
      throw unreadable(origin, error);
    }
    return checked(text, origin);
  };
  read();
  return () => Promise.resolve().then(read);
}

export function resolveToken(given: string | TokenFunction | undefined, platform: Platform): Token {
  if (typeof given === 'function') return fromFunction(given);
  const text = given ?? platform.variable('PAWL_TOKEN') ?? '';
  if (text.trim()) return checked(text, 'the token');
  const path = given === undefined && platform.variable('PAWL_TOKEN_FILE');
  if (path) return fromFile(path, platform);
  throw invalid(
    'no token; set PAWL_TOKEN (see pawl auth token), PAWL_TOKEN_FILE or the option token',
  );
}
