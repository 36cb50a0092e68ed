/** Names a value that is too large. The cluster does so for a turn that a request can carry. */
import { StepError } from '../errors.js';
import { CutTextError, stringify } from '../json.js';
import { WorkflowCodeError } from './errors.js';
import type { Command } from './protocol.js';
import { checked } from './values.js';

/** JSON has at most six bytes for each byte that the cluster stores. */
const COMMAND_BYTES_MAX = 6 << 20;
const OUTPUT_BYTES_MAX = COMMAND_BYTES_MAX - (64 << 10);
const VALUE_BYTES_MAX = 1 << 20;
const VALUE_PARTS_MAX = 131_072;

const SUBJECTS: Partial<Record<string, string>> = {
  continue: 'the input of the continuation',
  reply: 'the reply to an update',
  attributes: 'the change of the attributes',
};

/** Returns the members of a `return`. The cluster fails a job, and stops any other function. */
export function outputMembers(output: unknown): { value: unknown } | { undeliverable: string } {
  let cause: string;
  try {
    const value = checked('the output', output);
    const size = Buffer.byteLength(stringify(value));
    if (size <= OUTPUT_BYTES_MAX) return { value };
    cause = `${size} bytes, and the limit is 1 MiB; pass large data by reference`;
  } catch (error) {
    if (!(error instanceof CutTextError)) throw error;
    cause = 'a string that is cut inside a character; cut text between characters';
  }
  return { undeliverable: `the output of the function has ${cause}` };
}

export function undeliverableInput(detail: string): StepError {
  return new StepError(detail, { type: 'validation', status: 400, title: 'Undeliverable input' });
}

/** Compares a lower bound, because a replay must repeat every value that a cluster has stored. */
function isTooLarge(value: unknown): boolean {
  const parts = [value];
  let size = 0;
  for (const part of parts) {
    if (typeof part === 'string') {
      size += Buffer.byteLength(part);
    } else if (Array.isArray(part)) {
      for (const item of part) parts.push(item);
    } else if (typeof part === 'object' && part !== null) {
      for (const [key, member] of Object.entries(part)) parts.push(key, member);
    }
    if (parts.length > VALUE_PARTS_MAX || size + parts.length > VALUE_BYTES_MAX) return true;
  }
  return false;
}

/** Throws the error that fails a job if the cluster cannot store the input of its operation. */
export function checkJobInput({ command, name, source, arguments: input }: Command): void {
  if (!['step', 'child', 'signal'].includes(command) || !isTooLarge(input)) return;

  throw undeliverableInput(
    `${source ? `${source}: ` : ''}the input of ${name ?? command} has more than 1 MiB or ` +
      '131,072 values; pass large data by reference',
  );
}

/** Throws if a command with `size` bytes of JSON cannot be stored. */
export function checkSize({ command, name, source }: Command, size: number): void {
  if (size <= COMMAND_BYTES_MAX) return;

  const subject = SUBJECTS[command] ?? `the input of ${name ?? command}`;
  throw new WorkflowCodeError(
    `${source ? `${source}: ` : ''}${subject} has ${size} bytes, and the limit is 1 MiB; ` +
      'pass large data by reference, and retry',
  );
}

export function oversizedState(source: string, size: number): string {
  return (
    `${source}: the state of ctx.expose has ${size} bytes, and the limit is 16 KiB; ` +
    'clients cannot read it until it fits'
  );
}
