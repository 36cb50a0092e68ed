/** Talks to `pawl def simulate`: the engine in virtual time, with one line for each request. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';

import { PawlError, type Problem } from '../errors.js';
import { parse } from '../json.js';
import type { Schemas } from '../types.js';

export interface OpenedTask {
  id: string;
  run: string;
  arguments: Record<string, unknown>;
}

/** What has happened in the engine since the previous response. */
export interface News {
  now: number;
  steps: Schemas['AssignedStep'][];
  revoked: string[];
  tasks: OpenedTask[];
  warnings?: { source: string; message: string }[];
}

interface Response extends News {
  answer?: unknown;
  error?: Problem & { code: string };
}

export class Simulator {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #exited: Promise<void>;
  readonly #pending: { resolve(answer: unknown): void; reject(error: Error): void }[] = [];
  #failure: Error | undefined;

  constructor(program: string, onNews: (news: News) => void) {
    const child = (this.#child = spawn(program, ['def', 'simulate']));
    let output = '';
    child.stderr.on('data', (chunk: Buffer) => (output = (output + chunk.toString()).slice(-4096)));
    child.on('error', (error) => (output = `${error.message}; install pawl or add it to PATH`));
    child.stdin.on('error', () => undefined); // `close` reports the cause.
    this.#exited = new Promise((resolve) => {
      child.on('close', (code, signal) => {
        this.#failure = new Error(
          `pawl def simulate has ended: ${output.trim() || (signal ?? code)}`,
        );
        for (const request of this.#pending.splice(0)) request.reject(this.#failure);
        resolve();
      });
    });

    createInterface(child.stdout).on('line', (line) => {
      const { answer, error, ...news } = parse(line) as Response;
      const request = this.#pending.shift();
      this.#keepAlive(this.#pending.length > 0);
      onNews(news);
      if (!error) request?.resolve(answer);
      else
        request?.reject(new PawlError(error.detail ?? '', { code: error.code, response: error }));
    });
  }

  /** Sends the JSON text of a request, and returns the answer. */
  send(text: string): Promise<unknown> {
    if (this.#failure) return Promise.reject(this.#failure);
    this.#keepAlive(true);
    this.#child.stdin.write(`${text}\n`);
    return new Promise((resolve, reject) => this.#pending.push({ resolve, reject }));
  }

  close(): Promise<void> {
    this.#keepAlive(true);
    this.#child.stdin.end();
    return this.#exited;
  }

  /** A test that fails before `close` must still let its process exit. */
  #keepAlive(isNeeded: boolean): void {
    const { stdin, stdout, stderr } = this.#child;
    for (const handle of [this.#child, stdin, stdout, stderr] as Partial<Socket>[]) {
      if (isNeeded || stdin.writableEnded) handle.ref?.();
      else handle.unref?.();
    }
  }
}
