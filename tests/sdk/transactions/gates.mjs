// The points at which test_transactions.py can hold or fail a handler of the Node.js services.
import { existsSync, writeSync } from 'node:fs';
import { env } from 'node:process';

export function reach(point) {
  writeSync(1, `reached ${point}\n`);
  while (existsSync(`${env.GATES}/${point}`)) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
  }
}

export async function aroundHandler(_, next) {
  reach('begun');
  const output = await next();
  reach('committed');
  return output;
}

export function interrupt(failure) {
  if (failure === 'abort') globalThis.AbortSignal.abort().throwIfAborted();
  throw { error: new Error('declined'), string: 'declined', undefined }[failure];
}
