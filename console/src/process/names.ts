// Names the tasks of a designed process by their blocks. It reads only the blocks' settings, so
// that the first page does not have to load the designer's model.
import { isDesigned, settingsOf } from '../designer/model/marker';
import type { Block } from '../designer/model/process';
import { buildGraph } from '../diagram/graph';
import { capitalize, taskName } from '../lib/format';
import { isObject, valueAt } from '../lib/json';

/** The branches have no `blocks` here. */
export type BlockTask = Block & { pointer: string };

const known = new WeakMap<object, Map<string, BlockTask>>();

/** Returns the blocks by the names of their tasks; none for any other definition. */
export function blocksOf(document: unknown): ReadonlyMap<string, BlockTask> {
  if (!isDesigned(document)) return new Map();
  let blocks = known.get(document as object);
  if (blocks) return blocks;

  blocks = new Map();
  for (const { name, pointer, body } of buildGraph(document).tasks.values()) {
    const block = valueAt(body, 'metadata', 'designer') as Block | undefined;
    if (typeof block?.title === 'string' && Array.isArray(block.branches))
      blocks.set(name, { ...block, pointer });
  }
  known.set(document as object, blocks);
  return blocks;
}

/** Reports whether a task can belong to a designed process, without reading its definition. */
export const mayBeInBlock = (pointer = '') => /^\/do\/\d+\/request-/.test(pointer);

/** Returns the block for which the designer has generated a task, such as `ID` or `ID-PART`. */
export function ownerOf(document: unknown, pointer: string): BlockTask | undefined {
  const id = /^[a-z\d]*/i.exec(taskName(pointer))?.[0];
  return blocksOf(document).get(`${id}-block`);
}

/** Returns the branch of `block` that a name such as `ID-2` or `ID-on2` refers to. */
export const branchOf = (block: Block | undefined, name: string) =>
  block?.branches[Number(/^[a-z\d]+-(?:on|won)?(\d+)(\[|$)/i.exec(name)?.[1])];

/** Like `taskName`, but with the title of the block. `pointer` can end with loop items. */
export function titleOf(document: unknown, pointer: string): string {
  const name = taskName(pointer);
  const block = ownerOf(document, pointer);
  if (!block) {
    if (!isDesigned(document) || !name.startsWith('request-')) return name;
    return name === 'request-open' ? 'Start' : 'End';
  }

  const part = /[-_]correction\d/.test(name) ? 'Correction' : branchOf(block, name)?.label;
  if (/-mail(\[|$)/.test(name)) return `${block.title}: Notice`;

  const items = [...name.matchAll(/\[(\d+)\]/g)].map(([, index]) => Number(index) + 1);
  const title = part ? `${block.title}: ${part}` : block.title;
  return items.length > 0 ? `${title}, item ${items.join('.')}` : title;
}

/** Reports whether a task only stores, routes or cleans up, and is no work that a block stands for. */
export function isGenerated(document: unknown, pointer: string): boolean {
  const name = taskName(pointer);
  const block = ownerOf(document, pointer);
  if (!block) return isDesigned(document) && name.startsWith('request-');
  if (block.kind === 'choice') return !name.endsWith('-switch');
  return name.includes('-') && !/-(block|on\d+)$/.test(name);
}

/** Reports whether the task is the wait by which a sent notice outlasts its human task. */
export const isSentNotice = (pointer = '') =>
  mayBeInBlock(pointer) && /-notified(\[|$)/.test(taskName(pointer));

/** Reports whether entering the task starts a block from its beginning. */
export function startsBlock(document: unknown, pointer: string): boolean {
  if (!ownerOf(document, pointer)) return !isGenerated(document, pointer);

  // The target of "Send back" starts with its stage.
  const name = taskName(pointer);
  const stage = name.replace(/-block$/, '-stage');
  return name.endsWith('-stage') || (name !== stage && !pointer.includes(`/${stage}/`));
}

/** Replaces the paths in a message of the cluster, and the name that starts it, by titles. */
export function withTitles(document: unknown, message: string): string {
  if (!isDesigned(document)) return message;
  const named = message.replace(/^'([\w-]+)'/, (quoted, name: string) =>
    ownerOf(document, name) ? `“${titleOf(document, name)}”` : quoted,
  );
  return named.replace(
    /\/do\/\d+\/request-[\w/-]+(\[\d+\])*/g,
    (pointer) => `“${titleOf(document, pointer)}”`,
  );
}

/** Returns the label of the request's field with this key, or else the key. */
export function fieldLabel(document: unknown, key: string): string {
  const fields = valueAt(settingsOf(document), 'fields');
  if (!Array.isArray(fields)) return key;

  const label = valueAt(
    fields.find((field) => valueAt(field, 'key') === key),
    'label',
  );
  return typeof label === 'string' ? label : capitalize(key);
}

/** Like `withTitles`, and also replaces the paths of fields by their labels. */
export function withLabels(document: unknown, message: string): string {
  if (!isDesigned(document)) return message;
  return withTitles(document, message).replace(
    /\$context\.\w+\.(\w+)(\.\w+)*/g,
    (_, key: string) =>
      blocksOf(document).has(`${key}-block`)
        ? `the answer of “${titleOf(document, key)}”`
        : fieldLabel(document, key),
  );
}

/** Returns the first text among the outcome fields of a request. */
export const outcomeText = (outcome: unknown) =>
  Object.values(isObject(outcome) ? outcome : {}).find((value) => typeof value === 'string');
