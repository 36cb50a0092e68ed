// The caller's HTTP client, TLS and proxies. The conformance suite has the rules that SDKs share.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import net from 'node:net';

import { afterEach, expect, onTestFinished, test, vi } from 'vitest';

import { Client as FetchClient } from '../dist/fetch.js';
import { Client, Worker } from '../dist/index.js';
import { proxyFor } from '../dist/node/proxy.js';

vi.setConfig({ testTimeout: 60_000 });
afterEach(() => void vi.unstubAllEnvs());

const RECEIPT = { id: '1', source: 's', duplicate: false };
const pem = execFileSync(
  'openssl',
  `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=t
    -addext subjectAltName=IP:127.0.0.1,DNS:gateway.example`.split(/\s+/),
  { stdio: 'pipe' },
).toString();

async function listen(server: http.Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close();
    server.closeAllConnections();
  });
  return (server.address() as net.AddressInfo).port;
}

const echoPath: http.RequestListener = (request, response) => {
  response.setHeader('Pawl-Api', '1');
  response.write(JSON.stringify({ path: request.url }));
  response.end();
};

test('TLS verifies the server, and a path cannot add a header', async () => {
  const port = await listen(https.createServer({ key: pem, cert: pem }, echoPath));
  // An untrusted certificate is not retried until the timeout.
  const options = { url: `https://127.0.0.1:${port}/prefix`, token: 't', timeoutMs: 3_600_000 };
  const untrusted = { code: 'NETWORK', outcome: 'none', cause: expect.any(Error) };
  await expect(new Client(options).request('POST', '/a')).rejects.toMatchObject(untrusted);
  await expect(new FetchClient(options).request('POST', '/a')).rejects.toMatchObject(untrusted);
  const worker = new Worker(options);
  worker.step('any', () => null);
  await expect(worker.run()).rejects.toMatchObject(untrusted);
  expect([worker.state, worker.error?.message]).toEqual(['failed', expect.stringMatching(/cert/)]);

  const client = new Client({ ...options, tls: { ca: pem } });
  expect(await client.request('GET', '/a%2Fb')).toEqual({ path: '/prefix/a%2Fb' });
  await expect(client.request('GET', '/c\r\nHost: x')).rejects.toThrow('percent-encoded');
});

test('the forms of the proxy variables', () => {
  vi.stubEnv('http_proxy', 'lower:1');
  vi.stubEnv('HTTP_PROXY', 'http://upper:2');
  vi.stubEnv('https_proxy', '');
  vi.stubEnv('HTTPS_PROXY', 'https://secure:3');
  vi.stubEnv('no_proxy', ' Corp.example, .dot.example,port.example:81,10.0.0.0/8,[fd00::1]:80,');
  const proxyOf = (host: string) => proxyFor(new URL(`http://${host}`))?.host;
  const proxied = 'a.example notcorp.example port.example 192.0.2.1 [fd00::1]:81';
  for (const host of proxied.split(' ')) expect(proxyOf(host), host).toBe('lower:1');
  const exempt = `localhost:1 a.localhost 127.9.9.9 [::1]:1 corp.example a.CORP.example. dot.example
    port.example:81 10.1.2.3 [fd00::1]`;
  for (const host of exempt.split(/\s+/)) expect(proxyOf(host), host).toBeUndefined();
  expect(proxyFor(new URL('https://a.example'))?.host).toBe('secure:3');

  vi.stubEnv('http_proxy', 'ftp://user:hush@proxy');
  expect(() => proxyOf('a.example')).toThrow(/^(?!.*hush).*http_proxy/);
  vi.stubEnv('no_proxy', '*');
  expect(proxyOf('a.example')).toBeUndefined();
});

test('https goes through a tunnel, and the proxy does not see the token', async () => {
  const port = await listen(https.createServer({ key: pem, cert: pem }, echoPath));
  const seen: unknown[] = [];
  const proxy = http.createServer().on('connect', ({ url, headers }, socket) => {
    if (seen.push([url, headers['proxy-authorization'], headers.authorization]) === 1) {
      return socket.end('HTTP/1.1 503 Busy\r\n\r\n');
    }
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    const upstream = net.connect(port, '127.0.0.1').on('error', () => socket.destroy());
    socket.on('error', () => upstream.destroy());
    socket.pipe(upstream).pipe(socket);
  });
  vi.stubEnv('https_proxy', `http://me:a%40b@127.0.0.1:${await listen(proxy)}`);
  vi.stubEnv('no_proxy', 'other.example');
  const client = new Client({ url: 'https://gateway.example', token: 't', tls: { ca: pem } });
  for (const path of ['/a', '/b']) expect(await client.request('GET', path)).toEqual({ path });
  const tunnel = ['gateway.example:443', `Basic ${btoa('me:a@b')}`, undefined];
  expect(seen).toEqual([tunnel, tunnel]);
});

test("the caller's agent provides the connections, and keeps them", async () => {
  const url = `http://127.0.0.1:${await listen(http.createServer(echoPath))}`;
  const agent = new http.Agent({ keepAlive: true });
  const connect = vi.spyOn(agent as http.Agent & { createConnection(): void }, 'createConnection');
  const client = new Client({ url, token: 't', agent });
  await client.request('GET', '/a');
  client.close();
  await client.request('GET', '/b');
  expect(connect).toHaveBeenCalledOnce();
  const mismatched = new Client({ url, token: 't', agent: new https.Agent() });
  await expect(mismatched.request('POST', '/a')).rejects.toMatchObject({ code: 'INVALID' });
});

test('the fetch client follows no redirect, and repeats a call under its key', async () => {
  const seen: string[] = [];
  const server = http.createServer(({ url, headers, socket }, response) => {
    const count = seen.push(`${url} ${String(headers['idempotency-key'])}`);
    if (count === 1) response.writeHead(307, { Location: '/login' }).end();
    else if (count === 2) socket.destroy();
    else response.end(JSON.stringify(count === 3 ? { status: 'maintenance' } : RECEIPT));
  });
  const url = `http://127.0.0.1:${await listen(server)}`;
  expect(await new FetchClient({ url, token: 't' }).publish('news')).toEqual(RECEIPT);
  expect(seen).toEqual(Array(4).fill(seen[0]));
});

test("a failure of the caller's fetch is the cause, and may have had an effect", async () => {
  const cause = Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
  const options = { url: 'http://gateway.example', token: 't', timeoutMs: 100 };
  const client = new FetchClient({ ...options, fetch: () => Promise.reject(cause) });
  const failure = { code: 'NETWORK', outcome: 'unknown', cause };
  await expect(client.publish('news')).rejects.toMatchObject(failure);

  vi.stubEnv('PAWL_TOKEN', '');
  vi.stubEnv('PAWL_TOKEN_FILE', 'token');
  expect(() => new FetchClient({ url: options.url })).toThrow('pass a function');
});

test.each([
  ['7', 7000],
  ['Sun, 06 Nov 1994 08:49:40 GMT', 3000],
  ['Sun Nov  6 08:49:40 1994', 3000],
  ['Sun, 06 Nov 1994 08:00:00 GMT', undefined],
  ['-1', undefined],
  ['soon', undefined],
])('Retry-After: %s', async (text, retryAfterMs) => {
  const headers = { 'Retry-After': text, Date: 'Sun, 06 Nov 1994 08:49:37 GMT' };
  const body = JSON.stringify({ code: 'QUOTA', outcome: 'none', retryable: true });
  const fetch = async () => new Response(body, { status: 429, headers });
  const client = new FetchClient({ url: 'http://gateway.example', token: 't', fetch });
  await expect(client.publish('news')).rejects.toMatchObject({ code: 'QUOTA', retryAfterMs });
});
