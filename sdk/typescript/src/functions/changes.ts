/** Collects the operations of a replay whose arguments have changed, for an operator to accept. */
import { createHash } from 'node:crypto';

import { stringify } from '../json.js';
import { isRecord } from '../values.js';
import { WorkflowCodeError } from './errors.js';
import type { Difference } from './fields.js';
import type { Command, Json } from './protocol.js';
import type { Rename } from './renames.js';

const OPERATIONS_MAX = 64;
const FIELDS_MAX = 8;
const SHOWN_CHARACTERS_MAX = 80;
/** All entries must fit into the data of one error. */
const ENTRY_BYTES_MAX = 250;

/** Returns a text that does not depend on the order of members. */
function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join()}]`;
  if (!isRecord(value)) return value === undefined ? 'absent' : stringify(value);

  const members = Object.keys(value).map((key) => `${stringify(key)}:${canonical(value[key])}`);
  return `{${members.sort().join()}}`;
}

function cut(text: string): string {
  const start = [...text].slice(0, SHOWN_CHARACTERS_MAX).join('');
  return start === text ? text : `${start}...`;
}

export function clauseOf({ path, now, recorded }: Difference): string {
  const values = `is now ${cut(canonical(now))}, but was ${cut(canonical(recorded))}`;
  return path && `; the field ${cut(path)} ${values}`;
}

/** Identifies a change, so that a further change of the same operation is a new incident. */
export function digestOf({ id }: Command, found: Difference[]): string {
  const text = canonical([id, found.map(({ path, now }) => [path, now])]);
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

export interface FoundRename {
  rename: Rename;
  subject: string;
  fields: string[];
  digest: string;
  message: string;
}

/** Open runs hold these digests, so the formula must not change. */
export function renameDigest(subject: string, { prefix, lost, gained, isByType }: Rename): string {
  const text = canonical([subject, prefix, lost, isByType ? [] : gained]);
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

export class Changes {
  readonly #message: string;
  readonly #entries: Json[] = [];
  readonly #paths = new Set<string>();
  #needsSchema = false;

  constructor(message: string) {
    this.#message = message;
  }

  /** Notes a change. Those that one incident cannot hold are left to the next. */
  add({ id, command, name = command }: Command, found: Difference[], digest: string): void {
    this.#append(
      { operation: id, name, digest },
      found.map(({ path }) => path),
    );
  }

  addRename({ subject, fields, digest }: FoundRename): void {
    this.#append({ name: cut(subject), digest }, fields);
  }

  #append(identity: Json, paths: string[]): void {
    if (this.#entries.length === OPERATIONS_MAX) return;

    const fields = paths.slice(0, FIELDS_MAX).flatMap((path) => cut(path) || []);
    for (const path of fields) this.#paths.add(path);

    const entry = { ...identity, fields };
    while (fields.length > 0 && Buffer.byteLength(stringify(entry)) > ENTRY_BYTES_MAX) fields.pop();
    this.#entries.push(entry);
  }

  /** Notes a change of an operation without a schema, which might have explained it. */
  noteUntyped({ command }: Command, found: Difference[]): void {
    const isOneSided = ({ now, recorded }: Difference) =>
      now === undefined || recorded === undefined;
    this.#needsSchema ||= ['step', 'child'].includes(command) && found.every(isOneSided);
  }

  /** Returns the error of a replay that accepting cannot repair, from its first difference. */
  followedBy(cause: WorkflowCodeError): WorkflowCodeError {
    return new WorkflowCodeError(`${this.#message}; later, ${cause.message}`, { cause });
  }

  error(): WorkflowCodeError {
    const parts = [this.#message];
    if (this.#entries.length > 1) parts.push(`${this.#entries.length} operations differ`);
    if (this.#paths.size > 1) {
      parts.push(`the changed fields include ${[...this.#paths].slice(0, FIELDS_MAX).join(', ')}`);
    }
    if (this.#needsSchema) {
      parts.push('if a type has gained or lost a field, declare its schema with the option fields');
    }
    parts.push(
      'restore the code or make it deterministic, and retry, or accept the recorded arguments',
    );

    const error = new WorkflowCodeError(parts.join('; '));
    error['~data'] = { changedArguments: this.#entries };
    return error;
  }
}
