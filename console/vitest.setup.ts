import * as fc from 'fast-check';
import { setImmediate } from 'node:timers/promises';
import { afterEach } from 'vitest';

// Vitest fails a run whose synchronous tests together block the event loop for a minute.
afterEach(() => setImmediate());

// The verdict of a test must depend on the source alone.
fc.configureGlobal({ seed: 1 });
