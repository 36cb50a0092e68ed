/** A real cluster with its gateway, run by `pawl dev`. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { parseJson, stringifyJson } from '../../src/lib/json';

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
export const BUILD = resolve(ROOT, process.env.PAWL_BUILD ?? 'build/sim');

export interface Cluster {
  url: string;
  /** Has the admin permission. */
  token: string;
  /** Logs in once. */
  loginUrl: string;
  connection: string;
  /** Sends a string as YAML and any other body as JSON. Rejects unless the status is 2xx. */
  api: <T = unknown>(method: string, path: string, body?: unknown) => Promise<T>;
  /** Kills the gateway or a node by name. It stays down until the returned function is called. */
  kill: (name: string) => () => void;
  stop: () => Promise<void>;
}

function childrenOf(pid: number): { pid: number; words: string[] }[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => {
      try {
        if (!readFileSync(`/proc/${name}/status`, 'utf8').includes(`\nPPid:\t${pid}\n`)) return [];
        return {
          pid: Number(name),
          words: readFileSync(`/proc/${name}/cmdline`, 'utf8').split('\0'),
        };
      } catch {
        return []; // The process has exited.
      }
    });
}

/**
 * Returns a `pawl` whose nodes keep their leader and their workers' leases on a slow machine.
 * `pawl dev` takes no node settings, but it prefers the `pawld` in its own folder.
 */
function installWithLongTimeouts(folder: string, settings: string): string {
  const timing = 'PAWLD_WORKER_LEASE=10m PAWLD_ELECTION_TIMEOUT=3s';
  const script = `#!/bin/sh\n${timing} ${settings} exec '${join(BUILD, 'bin/pawld')}' "$@"\n`;
  writeFileSync(join(folder, 'pawld'), script, { mode: 0o755 });
  const pawl = join(folder, 'pawl-dev');
  cpSync(join(BUILD, 'bin/pawl'), pawl, { dereference: true });
  return pawl;
}

export const startCluster = (...options: string[]) => startClusterWith('', options);

/** `settings` are environment variables for the nodes, as a shell takes them. */
export async function startClusterWith(settings: string, options: string[] = []): Promise<Cluster> {
  const home = mkdtempSync(join(tmpdir(), 'pawl-console-'));
  const PATH = [join(BUILD, 'bin'), process.env.PATH].join(delimiter);
  const dev = spawn(
    installWithLongTimeouts(home, settings),
    ['dev', '--listen', '127.0.0.1:0', '-o', 'json', ...options],
    {
      env: { ...process.env, PATH, XDG_CONFIG_HOME: home },
      stdio: ['ignore', 'pipe', 'pipe'],
    },
  );
  let log = '';
  dev.stderr.on('data', (chunk) => (log += String(chunk)));
  const closed = once(dev, 'close');
  const terminate = () => dev.kill('SIGTERM') && dev.kill('SIGCONT');
  process.once('exit', terminate);
  const [line] = (await Promise.race([
    once(createInterface(dev.stdout), 'line'),
    closed,
  ])) as unknown[];
  if (typeof line !== 'string') throw new Error(`pawl dev exited: ${log}`);
  const ready = JSON.parse(line) as Pick<Cluster, 'url' | 'token' | 'loginUrl' | 'connection'>;
  return {
    ...ready,
    async api<T>(method: string, path: string, body?: unknown) {
      const isText = typeof body === 'string';
      const response = await fetch(ready.url + path, {
        method,
        headers: {
          Authorization: `Bearer ${ready.token}`,
          'Content-Type': `application/${isText ? 'yaml' : 'json'}`,
        },
        body: isText || body === undefined ? body : stringifyJson(body),
      });
      const text = await response.text();
      if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
      return (text ? parseJson(text) : undefined) as T;
    },
    kill(name) {
      const child = childrenOf(dev.pid as number).find(({ words }) => words.includes(name));
      if (!child) throw new Error(`pawl dev runs no ${name}`);
      // While pawl dev is stopped, it cannot restart the child, and its workers are stopped too.
      dev.kill('SIGSTOP');
      process.kill(child.pid, 'SIGKILL');
      return () => void dev.kill('SIGCONT');
    },
    async stop() {
      terminate();
      await closed;
      rmSync(home, { recursive: true });
    },
  };
}
