/** types.test.ts compiles this program. */
import { type Handler, type Schema, type Step, Worker } from '../dist/index.js';
import type { WorkerHandler, WorkerStep } from '../dist/index.js';
import { makeStep } from '../dist/testing.js';

declare const schema: Schema<string>;
const worker = new Worker();

// Programs written against 0.2.0 construct steps, and call their handlers with them.
const literal: Step<string> = {
  input: 'Ada',
  type: 'greet',
  namespace: 'default',
  workflowId: 'first',
  run: 'run',
  attempt: 1,
  idempotencyKey: 'key',
  fence: '0-1-1-0',
  deadline: undefined,
  traceparent: undefined,
  signal: new AbortController().signal,
};
const declared: Handler<string, number> = async ({ input }) => input.length;
const handlers: Handler<string, number>[] = [
  declared,
  worker.step('declared', declared),
  worker.step('annotated', ({ input }: Step<string>) => input.length),
  worker.step<string, number>('explicit', ({ input }) => input.length),
  worker.step('checked', schema, ({ input }) => input.length),
];
for (const handler of handlers) await handler(makeStep('Ada', literal));
void ((await worker.step('inferred', declared)(literal)) satisfies number);
void ((await worker.step('inline', schema, ({ input }) => input)(literal)) satisfies string);

// Handlers and middleware get the members of WorkerStep, none of which is optional.
worker.step('detach', (step) => step.detach());
worker.step('save', schema, ({ input, save }) => save(input.length));
worker.step('log', ({ input, log }: WorkerStep<string>) => log(input));
worker.use((step, next) => next({ ...step, input: step.checkpoint }));
const reporting: WorkerHandler<string> = ({ input, progress }) => progress(input);
worker.step('progress', reporting);
reporting(makeStep('Ada', { checkpoint: 3 }));
// @ts-expect-error the literal has no progress
reporting(literal);
// @ts-expect-error the input is a string
worker.step('mismatch', schema, ({ input }: Step<number>) => input);
