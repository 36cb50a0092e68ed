// Derives the process from a definition. Nothing is lost on the way: the result is accepted only if
// writing it gives the same definition.
import { isObject, valueAt } from '../../lib/json';
import { isEqual } from '../edit/changes';
import { isDesigned, settingsOf } from './marker';
import { withoutOnMigrate } from './migration';
import { withBackgroundNotices } from './notices';
import { REQUEST, type Block, type Process } from './process';
import { withoutOldCatchUp } from './schedule';
import { idOfPart, keepsRecord, parseName, partName } from './taskNames';
import type { Task } from './tasks';
import { allBlocks } from './tree';
import { FORMAT, write } from './write';

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);

/** Visits a list of tasks and all lists inside it, until `visit` returns true. */
function someTask(tasks: unknown, visit: (name: string, body: unknown) => boolean): boolean {
  return listOf(tasks).some((item) =>
    Object.entries(isObject(item) ? item : {}).some(
      ([name, body]) =>
        visit(name, body) ||
        [['do'], ['try'], ['fork', 'branches']].some((path) =>
          someTask(valueAt(body, ...path), visit),
        ),
    ),
  );
}

function heldBy(tasks: unknown, holder: string): Block[] {
  let list: unknown;
  someTask(tasks, (name, body) => {
    if (name === holder) list = valueAt(body, 'do') ?? valueAt(body, 'try');
    return name === holder;
  });
  return blocksOf(list);
}

function blocksOf(tasks: unknown): Block[] {
  return listOf(tasks).flatMap((item): Block | Block[] => {
    const [[name, body] = ['']] = Object.entries(item as Task);
    const settings = valueAt(body, 'metadata', 'designer') as Block | undefined;
    const parsed = parseName(name);
    if (idOfPart(name, 'exit') || keepsRecord(parsed)) return [];
    if (idOfPart(name, 'stage')) return heldBy([item], partName(parsed.id, 'round'));
    if (!settings)
      return { kind: 'custom', id: name, title: name, branches: [], custom: item as Task };

    const branches = settings.branches.map((branch, at) => ({
      ...branch,
      blocks: heldBy([item], partName(settings.id, 'branch', at)),
    }));
    return { ...settings, branches };
  });
}

function tasksByName(definition: unknown): Map<string, unknown> {
  const tasks = new Map<string, unknown>();
  someTask(valueAt(definition, 'do'), (name, body) => !tasks.set(name, body));
  return tasks;
}

/** The editor needs a zone that the browser knows. */
function isUsable({ zone }: Process): boolean {
  try {
    return Boolean(new Intl.DateTimeFormat('en', { timeZone: zone }));
  } catch {
    return false;
  }
}

function readOrThrow(definition: unknown): Process | undefined {
  // The problems are not part of the format: a later release may find or word them differently.
  const { format, problems, ...settings } = settingsOf(definition) as Omit<Process, 'format'> & {
    format: unknown;
    problems?: string[];
  };
  if (format !== FORMAT && format !== 1) return undefined;
  const process: Process = {
    ...settings,
    ...(format === 1 && { format }),
    blocks: [0, 1].flatMap((at) =>
      heldBy(valueAt(definition, 'do'), partName(REQUEST, 'branch', at)),
    ),
  };
  const blocks = allBlocks(process.blocks);
  if (new Set(blocks.map(({ id }) => id)).size < blocks.length) return undefined;

  // Each pass makes the innermost blocks that were changed by hand custom.
  for (;;) {
    const written = write(process, definition, problems);
    if (isEqual(withoutOnMigrate(written), withoutOnMigrate(definition)))
      return isUsable(process) ? process : undefined;

    const [actual, expected] = [tasksByName(definition), tasksByName(written)];
    const differs = ({ id, custom }: Block) =>
      !custom && !isEqual(actual.get(partName(id, 'block')), expected.get(partName(id, 'block')));
    const changed = blocks.filter((block) => {
      const [, ...inner] = allBlocks([block]);
      return differs(block) && !inner.some(differs);
    });
    if (changed.length === 0) return undefined;
    for (const block of changed)
      block.custom = { [partName(block.id, 'block')]: actual.get(partName(block.id, 'block')) };
  }
}

// Reading costs as much as writing, so each definition is read once.
const known = new WeakMap<object, Process | undefined>();

/** Notes that a source was written from this process. */
export function remember<T extends { value: unknown }>(source: T, process: Process): T {
  known.set(source.value as object, process);
  return source;
}

/** Returns undefined for a definition that only the editor of plain tasks can show. */
export function read(definition: unknown): Process | undefined {
  if (!isObject(definition) || !isDesigned(definition)) return undefined;
  try {
    if (!known.has(definition))
      known.set(definition, readOrThrow(withoutOldCatchUp(withBackgroundNotices(definition))));
  } catch (error) {
    // The settings are text that anyone can edit, so they may have any shape.
    if (!(error instanceof TypeError)) throw error;
  }
  return known.get(definition);
}

/** Returns the ID of the innermost block on the path of a task. */
export function blockAt(
  pointer: string,
  ids: { has: (id: string) => boolean },
): string | undefined {
  const names = pointer.split('/').map((name) => idOfPart(name, 'block', 'correction') ?? name);
  return names.findLast((name) => ids.has(name));
}
