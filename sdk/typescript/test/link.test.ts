import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import https from 'node:https';

import { expect, onTestFinished, test } from 'vitest';

import { Client } from '../dist/index.js';
import { ResponseReader } from '../dist/link.js';

const OK = 'HTTP/1.1 200 OK\r\n';
const CHUNKS = '1;name=value\r\n"\r\n3\r\né"\r\n0\r\nTrailer: 1\r\n\r\n';

test.each([
  ['a length', `${OK}content-LENGTH: 4\r\n\r\n"é"`, '"é"', true],
  ['chunks', `${OK}Transfer-Encoding: chunked\r\n\r\n${CHUNKS}`, '"é"', true],
  ['an interim response', `HTTP/1.1 103 Hints\r\n\r\n${OK}Content-Length: 1\r\n\r\n1`, '1', true],
  ['no content', 'HTTP/1.1 204 No Content\r\n\r\n', '', true],
  ['an empty body', `${OK}Connection: close\r\nContent-Length: 0\r\n\r\n`, '', false],
])('a response with %s is complete with its last byte', (_, response, text, reusable) => {
  const bytes = Buffer.from(response);
  for (const size of [1, 2, 7, bytes.length]) {
    const reader = new ResponseReader();
    let at = 0;
    for (; at + size < bytes.length; at += size) {
      expect(reader.push(bytes.subarray(at, at + size))).toBeUndefined();
      expect(reader.end()).toBeUndefined();
    }
    expect(reader.push(bytes.subarray(at))?.text).toBe(text);
    expect(reader.reusable).toBe(reusable);
  }
});

test('a body without a length ends with the connection', () => {
  const reader = new ResponseReader();
  expect(reader.push(Buffer.from('HTTP/1.0 502 Bad Gateway\r\n\r\ndown'))).toBeUndefined();
  expect(reader.end()).toMatchObject({ status: 502, text: 'down' });
});

test.each(['SSH-2.0\r\n\r\n', 'x'.repeat(70_000), `${OK}Transfer-Encoding: chunked\r\n\r\n-1\r\n`])(
  'malformed response %# is an error',
  (response) => {
    expect(() => new ResponseReader().push(Buffer.from(response))).toThrow(/HTTP|chunk/);
  },
);

test('TLS verifies the server, and a path cannot add a header', { timeout: 60_000 }, async () => {
  const words = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=t
    -addext subjectAltName=IP:127.0.0.1`;
  const pem = execFileSync('openssl', words.split(/\s+/), { stdio: 'pipe' }).toString();
  const paths: unknown[] = [];
  const server = https.createServer({ key: pem, cert: pem }, (request, response) => {
    response.write(String(paths.push(request.url)));
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close();
    server.closeAllConnections();
  });
  const options = { url: `https://127.0.0.1:${server.address().port}/prefix`, token: 't' };

  const refusal = new Client({ ...options, timeoutMs: 3000 }).request('POST', '/a');
  await expect(refusal).rejects.toMatchObject({ code: 'NETWORK', outcome: 'none' });
  const client = new Client({ ...options, tls: { ca: pem } });
  expect([await client.request('GET', '/a'), await client.request('POST', '/b')]).toEqual([1, 2]);
  await expect(client.request('GET', '/c\r\nHost: x')).rejects.toThrow('percent-encoded');
  expect(paths).toEqual(['/prefix/a', '/prefix/b']);
});
