/**
 * Notices a workflow function that blocks the event loop. The blocked thread can send no message,
 * so it notes its work in shared memory beforehand, and the session thread reads that.
 */
import { writeSync } from 'node:fs';

import { StepError } from '../errors.js';
import { CODE_ERROR, runtime } from '../functions/protocol.js';
import { LARGE_BODY_BYTES } from '../platform.js';
import { type Ending, failed } from './step.js';

const CHECKS_PER_TIMEOUT = 10;
/** A slow function may still finish, so it keeps its turn for this many timeouts. */
const TIMEOUTS_MAX = 6;
/** The header counts the starts and ends of work, and has the size of the note that follows. */
const [COUNT, SIZE, HEADER_BYTES] = [0, 1, 8];
/** No function runs for a larger result before that is reported. */
const NOTE_BYTES_MAX = LARGE_BODY_BYTES + 4096;

/** The step for which a function runs. */
export interface Occasion {
  fence: string;
  run: string;
  /** The name and version of the function. */
  type: string;
  /** The members of the step's report if its handler has completed, and otherwise empty. */
  members: string;
}

export interface WatchdogOptions {
  memory: SharedArrayBuffer;
  timeoutMs: number;
}

/** The side of the thread that runs the functions, one at a time. */
export class TurnMarker {
  readonly memory = new SharedArrayBuffer(HEADER_BYTES + NOTE_BYTES_MAX);
  readonly #header = new Int32Array(this.memory, 0, 2);
  readonly #note = Buffer.from(this.memory, HEADER_BYTES);

  enter({ fence, run, type, members }: Occasion): void {
    // Joining the two would copy a large result once more.
    const start = this.#note.write(`${fence}\n${run}\n${type}\n`);
    this.#header[SIZE] = start + this.#note.write(members, start);
    Atomics.add(this.#header, COUNT, 1);
  }

  leave(): void {
    Atomics.add(this.#header, COUNT, 1);
  }
}

/** The worker's logger and `process.stderr` both need the blocked thread. */
function log(message: string): void {
  try {
    writeSync(2, `pawl: ${message}\n`);
  } catch {
    // A full or closed pipe must not prevent the incident.
  }
}

/** The side of the session thread. */
export class Watchdog {
  readonly #options: WatchdogOptions;
  readonly #header: Int32Array;
  readonly #report: (fence: string, ending: Ending) => void;
  readonly #timer: NodeJS.Timeout;
  #count = 0;
  /** Checks are counted instead of time, so that a suspended process blames no function. */
  #checks = 0;

  constructor(options: WatchdogOptions, report: (fence: string, ending: Ending) => void) {
    this.#options = options;
    this.#header = new Int32Array(options.memory, 0, 2);
    this.#report = report;
    this.#timer = setInterval(() => this.#check(), options.timeoutMs / CHECKS_PER_TIMEOUT).unref();
  }

  /** A `stalled` worker takes no new steps, and an `abandoned` one also lets its lease expire. */
  get state(): 'healthy' | 'stalled' | 'abandoned' {
    if (this.#checks < CHECKS_PER_TIMEOUT) return 'healthy';
    return this.#checks < CHECKS_PER_TIMEOUT * TIMEOUTS_MAX ? 'stalled' : 'abandoned';
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #check(): void {
    const before = this.state;
    const count = Atomics.load(this.#header, COUNT);
    const isRunning = count % 2 !== 0;
    this.#checks = isRunning && count === this.#count ? this.#checks + 1 : 0;
    this.#count = count;

    if (this.state === before) return;
    if (this.state === 'healthy') log('no function blocks the worker any more');
    else this.#escalate();
  }

  #escalate(): void {
    const { memory, timeoutMs } = this.#options;
    const note = Buffer.from(memory, HEADER_BYTES, this.#header[SIZE]).toString();
    if (Atomics.load(this.#header, COUNT) !== this.#count) return; // The note may be another's.

    const [fence = '', run, type, members] = note.split('\n');
    const blockedMs = (timeoutMs * this.#checks) / CHECKS_PER_TIMEOUT;
    const problem = `the function ${type} has blocked the event loop for ${blockedMs} ms`;
    if (this.state === 'stalled') {
      return log(`run ${run}: ${problem}; the worker takes no new steps`);
    }

    log(`run ${run}: ${problem}; the worker gives up its steps, and needs a restart`);
    const error = new StepError(`${problem}; end its loop or move the work to a step, and retry`, {
      type: CODE_ERROR,
      title: 'Error in workflow code',
      retryable: false,
      effect: 'none',
      data: { runtime: runtime() },
    });
    // A completed step must not be repeated. The turn step that follows it opens the incident.
    this.#report(fence, members ? { outcome: 'completed', members } : failed(error));
  }
}
