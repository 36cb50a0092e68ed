// Finds the entries that an approval releases although its approver does not see them.
import { doubtful } from '../acceptance';
import type { Mistake } from '../check';
import { isAsked, REQUEST, type Ask, type Block, type Ref } from '../process';
import { blocksBefore, fieldAt, isApproval, writtenBy, type Place } from '../tree';
import type { Subject } from './approvals';
import { cellsOf } from './cells';
import { recordOf, releasedBy, seenIn } from './uses';

/** Returns the fields of the place's record that a form or an event can have filled by then. */
export function entriesBefore(place: Place, subject: Subject): Ref[] {
  const record = recordOf(place.block, subject);
  const entered = blocksBefore(place)
    .filter((block) => ['ask', 'wait'].includes(block.kind) && recordOf(block, subject) === record)
    .flatMap(writtenBy);

  // The page shows the start form, except for what the analyst has hidden.
  const hasPage = record === REQUEST && subject.process.request !== undefined;
  return (subject.records.get(record) ?? [])
    .filter((field) => (isAsked(field) ? !hasPage && !field.source : entered.includes(field.key)))
    .map(({ key }) => `${record}.${key}`);
}

const isApprovalTask = (block: Block): block is Block & Ask => isApproval(block) && !block.custom;

/** Returns the block with those inside it that no condition or answer can skip. */
const alwaysRun = (block: Block): Block[] => [
  block,
  ...block.branches.flatMap(({ on, blocks }) => (on === 'body' ? blocks.flatMap(alwaysRun) : [])),
];

export function unseenEntries(subject: Subject): Mistake[] {
  const { process, places, records } = subject;
  const cells = cellsOf(process, places);
  const storedIn = (refs: Ref[]) => refs.flatMap(cells.sent).map(({ stored }) => stored);

  const approvals = [...places.values()].flatMap((place) => {
    const { block } = place;
    if (!isApprovalTask(block)) return [];

    const entries = entriesBefore(place, subject);
    const filled = storedIn([
      ...entries,
      ...block.fields.map((key) => `${recordOf(block, subject)}.${key}`),
    ]);
    const seen = storedIn(seenIn(block, subject)).filter((path) => filled.includes(path));
    return { block, seen, entries: entries.filter((ref) => !block.hides?.includes(ref)) };
  });

  const found = new Map<string, Mistake>();
  for (const place of places.values()) {
    const sent = storedIn(releasedBy(place.block, subject));
    if (sent.length === 0) continue;

    // One approver who always sees the entry is enough.
    const chain = [...place.records.flatMap((loop) => places.get(loop) ?? []), place];
    const earlier = chain.flatMap(blocksBefore);
    const certain = chain.flatMap(({ targets }) => targets.flatMap(alwaysRun));
    const passed = approvals.filter(({ block }) => earlier.includes(block));
    const covered = passed.flatMap(({ block, seen }) => (certain.includes(block) ? seen : []));

    for (const { block, seen, entries } of passed)
      for (const ref of entries) {
        const paths = storedIn([ref]).filter((path) => sent.includes(path));
        const isSeen = paths.some((path) => seen.includes(path) || covered.includes(path));
        if (paths.length === 0 || isSeen || found.has(`${block.id} ${ref}`)) continue;

        const message =
          `The approver does not see ${fieldAt(records, ref)?.label}, which then reaches ` +
          `"${place.block.title}". Show that field in this task.`;
        found.set(`${block.id} ${ref}`, doubtful(block.id, 'unseen', [ref], message));
      }
  }
  return [...found.values()];
}
