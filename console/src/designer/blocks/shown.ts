// The fields that a task shows until the analyst chooses others.
import { isEqual } from '../edit/changes';
import { entriesBefore } from '../model/decisions/unseen';
import { inputsOf } from '../model/formula';
import { isComputed, REQUEST, type Field, type Process, type Ref } from '../model/process';
import { allBlocks, isApproval, mapBlocks, replaceBlock } from '../model/tree';
import { designOf, namedFields, type Design } from './context';

/** Returns the stored fields that the page omits, and from which this field is computed. */
function hiddenInputs(key: string, { fields, request }: Process): Field[] {
  const hidden = fields.filter((field) => request && !request.sees.includes(field.key));
  const sources = new Set(fields.filter((field) => field.key === key && isComputed(field)));
  for (const source of sources) {
    const inputs = inputsOf(source, fields);
    for (const field of hidden) if (inputs.includes(field.key)) sources.add(field);
  }
  return [...sources].filter((field) => !isComputed(field));
}

/** Returns the fields of the task's request or item that can have a value by then. */
function defaultShown(id: string, design: Design): Ref[] {
  const { block, records = [] } = design.places.get(id) ?? {};
  const record = records.at(-1) ?? REQUEST;
  const page = record === REQUEST ? design.process.request : undefined;
  const isForRequester = block?.kind === 'ask' && block.requester;
  const available = design.availability.blocks.get(id)?.before;

  const shown = namedFields(design, [record]).filter(({ ref, field }) => {
    const isAnswer = field.key.includes('.');
    const isHidden = block?.kind === 'ask' && block.hides?.includes(ref);
    if (isAnswer || isHidden || !available?.has(ref)) return false;

    const inputs = page ? hiddenInputs(field.key, design.process) : [];
    const isLater = field.later || (inputs.length > 0 && inputs.every(({ later }) => later));

    // The page has the other fields, unless the analyst has hidden them.
    if (!isLater) return !page;
    // What colleagues and services fill in may be confidential.
    return !isForRequester && !page?.sees.includes(field.key);
  });
  return shown.map(({ ref }) => ref);
}

/** Makes the tasks with these IDs show their default fields. */
export function showDefaults(process: Process, ids: string[]): Process {
  if (ids.length === 0) return process;

  const design = designOf(process);
  return ids.reduce((next, id) => {
    const block = design.places.get(id)?.block;
    const show = defaultShown(id, design);
    const isOutdated = block?.kind === 'ask' && !isEqual(block.show, show);
    return isOutdated ? replaceBlock(next, { ...block, show }) : next;
  }, process);
}

/**
 * Returns the tasks that show their default fields, and whose choice the edit leaves alone. Outer
 * tasks come first, so that replacing one in this order discards no change inside it.
 */
export function showingDefaults(
  old: Design,
  next: Process,
  isNew: (id: string) => boolean = () => true,
): string[] {
  return allBlocks(next.blocks).flatMap((block) => {
    const previous = old.places.get(block.id)?.block;
    if (block.kind !== 'ask' || previous?.kind !== 'ask' || block.custom || !isNew(block.id))
      return [];

    const isDefault = !previous.hides && isEqual(previous.show, defaultShown(block.id, old));
    return isDefault && isEqual(block.show, previous.show) ? block.id : [];
  });
}

/** Returns the fields that have a value somewhere in the process. */
export const filledIn = ({ availability: { blocks, end } }: Design): ReadonlySet<Ref> =>
  new Set([end, ...[...blocks.values()].map(({ before }) => before)].flatMap((refs) => [...refs]));

/**
 * Shows each approver the entries that the edit has put before the approval. A `deployed` field
 * that a task omits may be confidential, so only the analyst can add it.
 */
export function showNewEntries(old: Design, next: Process, deployed: ReadonlySet<Ref>): Process {
  const entriesAt = (id: string, design: Design) => {
    const place = design.places.get(id);
    return place ? entriesBefore(place, design).filter((ref) => !deployed.has(ref)) : [];
  };

  const design = designOf(next);
  return mapBlocks(next, (block) => {
    if (block.kind !== 'ask' || block.custom || !isApproval(block) || !old.places.has(block.id))
      return block;

    const [before, after] = [entriesAt(block.id, old), entriesAt(block.id, design)];
    if (isEqual(before, after)) return block;

    const showable = defaultShown(block.id, design);
    const kept = block.show.filter((ref) => !before.includes(ref) || showable.includes(ref));
    const added = after.filter((ref) => !before.includes(ref) && showable.includes(ref));
    return { ...block, show: [...new Set([...kept, ...added])] };
  });
}

/**
 * `Balance - Total` would reveal a hidden balance to the requester. If the edit makes a new field
 * depend on such a value, the field moves from the page into the tasks of the colleagues.
 */
export function hideDerived(old: Process, next: Process, deployed: ReadonlySet<Ref>): Process {
  const { request } = next;
  if (!request || (old.request && old.fields === next.fields)) return next;

  const reveals = (key: string, process: Process) =>
    hiddenInputs(key, process).some(({ later }) => later);
  const key = request.sees.find(
    (each) => !deployed.has(`${REQUEST}.${each}`) && reveals(each, next) && !reveals(each, old),
  );
  if (key === undefined) return next;

  const ref = `${REQUEST}.${key}`;
  const inputs = hiddenInputs(key, next).map((input) => `${REQUEST}.${input.key}`);
  const { availability } = designOf(next);
  const moved = mapBlocks(next, (block) => {
    if (block.kind !== 'ask' || block.custom || block.requester || block.show.includes(ref))
      return block;

    const hasValue = availability.blocks.get(block.id)?.before.has(ref);
    const isHidden = inputs.some((input) => block.hides?.includes(input));
    return hasValue && !isHidden ? { ...block, show: [...block.show, ref] } : block;
  });

  // Another field may be computed from this one.
  const sees = request.sees.filter((each) => each !== key);
  return hideDerived(old, { ...moved, request: { ...request, sees } }, deployed);
}
