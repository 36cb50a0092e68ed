/** types.test.ts compiles this program. */
import { plain, step, Worker } from '../dist/index.js';

declare const scale: { weigh(name: string): Promise<number> };

const weigh = step('weigh', plain(scale.weigh.bind(scale)));
const ping = step(
  'ping',
  plain(() => 'pong'),
);
export const results: [number, string] = [await weigh('Ada'), await ping()];
// @ts-expect-error: the input is a string
await weigh(1);

const worker = new Worker();
worker.step(
  weigh,
  plain((name, { attempt }) => name.length + attempt),
);
const echo = plain((name: string) => name);
// @ts-expect-error: the result is a number
worker.step(weigh, echo);
