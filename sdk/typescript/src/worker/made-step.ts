/** A step that no cluster has assigned, for tests. */
import { randomUUID } from 'node:crypto';

import { parse } from '../json.js';
import { appendLine, checkpointText, chunker, progressText } from './progress.js';
import type { StreamingStep } from './step.js';

/** The last progress value, the log, the last checkpoint and the chunks of a handler. */
export interface Reported {
  progress?: unknown;
  log: string;
  checkpoint?: unknown;
  chunks?: unknown[];
}

/** Returns a step with which a test can call a handler. `reported` has what the handler reports. */
export function makeStep<Input>(
  input: Input,
  members: Partial<StreamingStep<Input>> = {},
): StreamingStep<Input> & { reported: Reported } {
  const reported: Reported = { log: '' };
  return {
    reported,
    checkpoint: undefined,
    progress(value) {
      reported.progress = parse(progressText(value));
    },
    log(text) {
      reported.log = appendLine(reported.log, text);
    },
    stream: chunker((chunk) => void (reported.chunks ??= []).push(parse(chunk))),
    save: (value) =>
      new Promise((resolve) => {
        reported.checkpoint = parse(checkpointText(value));
        resolve();
      }),
    input,
    type: 'test',
    namespace: 'default',
    workflowId: 'test',
    run: randomUUID(),
    attempt: 1,
    idempotencyKey: randomUUID(),
    fence: '0-1-1-0',
    deadline: undefined,
    traceparent: undefined,
    baggage: {},
    signal: new AbortController().signal,
    detach: () => undefined,
    ...members,
  };
}
