/** Names a value that is too large. The cluster does so for a turn that a request can carry. */
import { StepError } from '../errors.js';
import { CutTextError, stringify } from '../json.js';
import { WorkflowCodeError } from './errors.js';
import type { Command } from './protocol.js';
import { checked } from './values.js';

const VALUE_BYTES_MAX = 64 << 20;
const COMMAND_BYTES_MAX = VALUE_BYTES_MAX + (64 << 10);

const SUBJECTS: Partial<Record<string, string>> = {
  continue: 'the input of the continuation',
  reply: 'the reply to an update',
  attributes: 'the change of the attributes',
};

function excess(size: number): string {
  return `${size} bytes, and the limit is 64 MiB; store the data in a file`;
}

/** Returns the members of a `return`. The cluster fails a job, and stops any other function. */
export function outputMembers(output: unknown): { value: unknown } | { undeliverable: string } {
  let cause: string;
  try {
    const value = checked('the output', output);
    const size = Buffer.byteLength(stringify(value));
    if (size <= VALUE_BYTES_MAX) return { value };
    cause = excess(size);
  } catch (error) {
    if (!(error instanceof CutTextError)) throw error;
    cause = 'a string that is cut inside a character; cut text between characters';
  }
  return { undeliverable: `the output of the function has ${cause}` };
}

export function undeliverableInput(detail: string): StepError {
  return new StepError(detail, { type: 'validation', status: 400, title: 'Undeliverable input' });
}

/** Throws the error that fails a job if the cluster cannot store the input of its operation. */
export function checkJobInput({ command, name, source, arguments: input }: Command): void {
  if (!['step', 'child', 'signal'].includes(command)) return;
  const size = Buffer.byteLength(stringify(input));
  if (size <= VALUE_BYTES_MAX) return;

  throw undeliverableInput(
    `${source ? `${source}: ` : ''}the input of ${name ?? command} has ${excess(size)}`,
  );
}

/** Throws if a command with `size` bytes of JSON cannot be stored. */
export function checkSize({ command, name, source }: Command, size: number): void {
  if (size <= COMMAND_BYTES_MAX) return;

  const subject = SUBJECTS[command] ?? `the input of ${name ?? command}`;
  throw new WorkflowCodeError(
    `${source ? `${source}: ` : ''}${subject} has ${excess(size)}, and retry`,
  );
}

export function oversizedState(source: string, size: number): string {
  return (
    `${source}: the state of ctx.expose has ${size} bytes, and the limit is 16 KiB; ` +
    'clients cannot read it until it fits'
  );
}
