/** An identity provider, `pawl sso`, and a gateway that uses them. */

import { execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import Provider from 'oidc-provider';
import { BUILD, type Cluster } from './cluster';

// tests/gateway/test_sso_providers.py has the same people and client in Keycloak.
const GROUPS: Record<string, string[]> = {
  requester: ['staff', 'finance'],
  approver: ['staff', 'finance'],
  bystander: ['staff'],
};
const CLIENT_SECRET = 'a secret: 100%+';

type Defer = (cleanUp: () => unknown) => void;

/** Its host is `localhost` and the gateway's `127.0.0.1`, so the browser treats them as two sites. */
async function listen(defer: Defer) {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  defer(() => {
    server.close();
    server.closeAllConnections();
  });
  const url = `http://localhost:${(server.address() as AddressInfo).port}`;
  const serve = (redirectUrl: string) => {
    const provider = new Provider(url, {
      clients: [
        {
          client_id: 'pawl',
          client_secret: CLIENT_SECRET,
          redirect_uris: [redirectUrl],
          post_logout_redirect_uris: [new URL('/', redirectUrl).href],
        },
      ],
      claims: { profile: ['preferred_username', 'groups'] },
      pkce: { required: () => true },
      findAccount: (_: unknown, sub: string) => ({
        accountId: sub,
        claims: () => ({ sub, preferred_username: sub, groups: GROUPS[sub] ?? [] }),
      }),
    });
    server.on('request', provider.callback());
  };
  return { url, serve };
}

/** Returns the URL of the gateway. `PAWL_TEST_ISSUER` names a provider that is already running. */
export async function startSso(cluster: Cluster, defer: Defer): Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), 'pawl-sso-'));
  defer(() => rmSync(cwd, { recursive: true }));
  const pawl = join(BUILD, 'bin/pawl');
  const env = { ...process.env, PAWL_CONNECTION: cluster.connection, CLIENT_SECRET };
  const start = async (words: string) => {
    const child = spawn(pawl, [...words.split(' '), '-o', 'json'], { cwd, env });
    let log = '';
    child.stderr.on('data', (chunk) => (log += String(chunk)));
    const closed = once(child, 'close');
    const stop = () => child.kill() && closed;
    defer(stop);
    const printed = once(createInterface(child.stdout), 'line');
    const [line] = (await Promise.race([printed, closed])) as unknown[];
    if (typeof line !== 'string') throw new Error(`pawl ${words} exited: ${log}`);
    return { ...(JSON.parse(line) as { url: string; address: string }), stop };
  };
  for (const name of ['sso.key', 'identity.key'])
    writeFileSync(join(cwd, name), randomBytes(32).toString('base64'));
  const create =
    'auth create sso --can issue:sso:*,shop/work,shop/start,shop/request --groups finance';
  execFileSync(pawl, create.split(' '), { cwd, env, stdio: 'pipe' });

  const external = process.env.PAWL_TEST_ISSUER;
  // The rules name the gateway, which names pawl sso. So the first pawl sso only picks a port.
  const startService = (address: string, url: string, gateway: string) => {
    const issuer = {
      url,
      audience: 'pawl',
      name: 'sso:${ .preferred_username }',
      groups: '${ .groups }',
      login: {
        label: 'Shop account',
        redirectUrl: `${gateway}/v1/sso/callback`,
        clientSecret: { env: 'CLIENT_SECRET' },
        userInfo: !external,
        logout: !external,
      },
      rules: [
        {
          if: '${ any(.groups[]; . == "staff") }',
          can: ['shop/work', 'shop/start', 'shop/request'],
        },
      ],
    };
    writeFileSync(join(cwd, 'rules.yaml'), JSON.stringify({ issuers: [issuer] }));
    const keys = '--key sso.key --identity-key identity.key';
    return start(`sso rules.yaml ${keys} --connection sso.pawl --listen ${address}`);
  };
  const provider = external ? { url: external, serve: () => undefined } : await listen(defer);
  const first = await startService('127.0.0.1:0', provider.url, 'http://localhost');
  const gateway = await start(
    `gateway --listen 127.0.0.1:0 --sso ${first.address} --sso-key sso.key`,
  );
  provider.serve(`${gateway.url}/v1/sso/callback`);
  await first.stop();
  await startService(first.address, provider.url, gateway.url);
  return gateway.url;
}
