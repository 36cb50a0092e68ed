/**
 * The variables `http_proxy`, `https_proxy` and `no_proxy`.
 *
 * The option `proxyEnv` of Node.js's agents cannot replace this. Its `no_proxy` knows neither CIDR
 * ranges nor the subdomains of a plain name, it sends no server name to an `https` proxy, and it
 * waits forever for the TLS handshake in a tunnel.
 */
import http from 'node:http';
import https from 'node:https';
import { BlockList, isIP } from 'node:net';
import { unescape } from 'node:querystring';
import type { Duplex } from 'node:stream';
import tls from 'node:tls';

import { invalid } from '../errors.js';
import type { HeaderMap } from '../platform.js';

export const CONNECT_TIMEOUT_MS = 5000;

export function hostOf(url: URL): string {
  return url.hostname.replace(/^\[|\]$/g, '');
}

export function portOf(url: URL): number {
  return Number(url.port || (url.protocol === 'https:' ? 443 : 80));
}

function isInRange(address: string, range: string): boolean {
  const [first = '', bits] = range.split('/');
  const family = isIP(first) === 6 ? 'ipv6' : 'ipv4';
  const list = new BlockList();
  try {
    list.addSubnet(first, Number(bits ?? (family === 'ipv6' ? 128 : 32)), family);
  } catch {
    return false; // a domain, or malformed
  }
  return list.check(address, isIP(address) === 6 ? 'ipv6' : 'ipv4');
}

function matches(gateway: URL, entry: string): boolean {
  if (entry === '*') return true;
  const [, named = entry, port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? [];
  if (port && Number(port) !== portOf(gateway)) return false;
  const [host, name] = [hostOf(gateway).replace(/\.$/, ''), named.replace(/^[[*.]+|[\].]$/g, '')];
  return isIP(host) ? isInRange(host, name) : host === name || host.endsWith(`.${name}`);
}

/** Returns the proxy that the environment specifies for a gateway. */
export function proxyFor(gateway: URL): URL | undefined {
  const variable = (name: string): string =>
    process.env[name]?.trim() || process.env[name.toUpperCase()]?.trim() || '';
  const name = gateway.protocol.replace(':', '_proxy');
  const text = variable(name);
  const exempt = `localhost,127.0.0.0/8,::1,${variable('no_proxy')}`.toLowerCase().split(',');
  if (!text || exempt.some((entry) => matches(gateway, entry.trim()))) return undefined;
  try {
    const proxy = new URL(text.includes('://') ? text : `http://${text}`);
    if (/^https?:$/.test(proxy.protocol)) return proxy;
  } catch {
    // The error would repeat the text, which can contain a password.
  }
  throw invalid(`${name} must look like http://HOST:PORT; correct it or set no_proxy`);
}

export function proxyHeaders({ username, password }: URL): HeaderMap {
  if (!username && !password) return {};
  const credentials = Buffer.from(unescape(`${username}:${password}`)).toString('base64');
  return { 'Proxy-Authorization': `Basic ${credentials}` };
}

/** The options of a request to a proxy. The `Host` header names the gateway, but TLS must not. */
export function proxyAddress(proxy: URL): https.RequestOptions {
  const host = hostOf(proxy);
  return { host, port: portOf(proxy), servername: isIP(host) ? '' : host };
}

/** Reaches an `https` gateway through `CONNECT`. */
export class TunnelAgent extends https.Agent {
  readonly #proxy: URL;
  readonly #target: string;

  constructor(options: https.AgentOptions, proxy: URL, gateway: URL) {
    super(options);
    this.#proxy = proxy;
    this.#target = `${gateway.hostname}:${portOf(gateway)}`;
  }

  override createConnection(
    options: https.RequestOptions,
    done?: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    const request = (this.#proxy.protocol === 'https:' ? https : http).request({
      ...proxyAddress(this.#proxy),
      method: 'CONNECT',
      path: this.#target,
      headers: { Host: this.#target, ...proxyHeaders(this.#proxy) },
      agent: false,
    });
    let pending: { destroy(): void } | undefined = request;
    const settle = (error: Error | null, socket?: Duplex): void => {
      if (!pending) return;
      if (error) pending.destroy();
      pending = undefined;
      clearTimeout(timer);
      done?.(error, socket as Duplex);
    };
    const timer = setTimeout(() => {
      settle(new Error('connecting through the proxy timed out'));
    }, CONNECT_TIMEOUT_MS);
    request.on('error', settle).on('connect', ({ statusCode = 0 }, socket) => {
      pending = socket.on('error', settle);
      if (statusCode < 200 || statusCode > 299) {
        return settle(new Error(`the proxy answered CONNECT with HTTP ${statusCode}`));
      }
      const through = { ...(options as tls.ConnectionOptions), socket };
      const secured = tls.connect(through, () => settle(null, secured));
      secured.on('error', settle);
    });
    request.end();
  }
}
