import { invalid } from './errors.js';

/** PEM texts for `https` URLs. */
export interface TlsOptions {
  /** The authorities to trust. Default: those of Node.js and `NODE_EXTRA_CA_CERTS`. */
  ca?: string;
  /** A client certificate and its private key. */
  cert?: string;
  key?: string;
}

export interface ConnectionOptions {
  /** One gateway, or several for failover. Default: `PAWL_URL`, separated by commas. */
  url?: string | readonly string[];
  /** Default: `PAWL_TOKEN`. */
  token?: string;
  /** Default: `PAWL_NAMESPACE`, or `default`. */
  namespace?: string;
  tls?: TlsOptions;
}

export interface Connection {
  urls: string[];
  token: string;
  namespace: string;
  tls: TlsOptions;
}

function checkUrl(text: string): string {
  // The text is not repeated: a pasted connection string contains a secret.
  const expected = 'a gateway URL must look like http://HOST:PORT or https://HOST:PORT';
  if (!/^https?:\/\/[^?#@\s]+$/i.test(text)) throw invalid(expected);
  try {
    return new URL(text).href.replace(/\/+$/, '');
  } catch {
    throw invalid(expected);
  }
}

/** Completes the options from the environment and validates them. */
export function resolveConnection(options: ConnectionOptions): Connection {
  const { PAWL_URL = '', PAWL_TOKEN = '', PAWL_NAMESPACE = '' } = process.env;
  const urls = [options.url ?? PAWL_URL]
    .flat()
    .flatMap((list) => list.split(','))
    .map((url) => url.trim())
    .filter(Boolean)
    .map(checkUrl);
  if (urls.length === 0) throw invalid('no gateway URL; set PAWL_URL or pass the option url');
  const token = (options.token ?? PAWL_TOKEN).trim();
  if (!token) throw invalid('no token; set PAWL_TOKEN (see pawl auth token) or the option token');
  if (!/^[!-~]+$/.test(token)) throw invalid('the token contains invalid characters');
  const namespace = options.namespace ?? (PAWL_NAMESPACE || 'default');
  return { urls, token, namespace, tls: options.tls ?? {} };
}

/** Encodes an ID as one path segment. Proxies remove `.` and `..`, so these get a prefix. */
export function segment(id: string): string {
  if (!id) throw invalid('an ID or name must not be empty');
  if (/\p{Surrogate}/u.test(id)) throw invalid('an ID or name must be valid Unicode');
  return id === '.' || id === '..' ? `;${id}` : encodeURIComponent(id);
}
