import type { Schemas } from '../api/client';
import { usedBy } from '../designer/model/decisions/uses';
import { isComputed, isScalar, REQUEST, type Block, type Field } from '../designer/model/process';
import { read } from '../designer/model/read';
import { allBlocks, isApproval, placesOf, recordsOf } from '../designer/model/tree';
import { taskName } from '../lib/format';
import { stringifyJson, valueAt } from '../lib/json';
import { formatMoney, isNumeric } from '../lib/numbers';
import { Notice } from '../ui';
import { ownerOf } from './names';

interface RecordChangesProps {
  /** The version under which the request has run so far. */
  document: unknown;
  variables: Schemas['ValueChange'];
  events: Schemas['HistoryEvent'][];
  current: readonly string[];
}

function textOf({ currency }: Field, value: unknown): string {
  if (value === null) return 'empty';
  return currency && isNumeric(value) ? formatMoney(value, currency) : stringifyJson(value);
}

/** A form only displays a value, and the blocks in a loop answer for themselves. */
const actsOnValues = (block: Block) =>
  block.kind === 'ask' ? isApproval(block) : block.kind !== 'each';

/** Shows the computed values that change, and names the blocks that have used the old values. */
export default function RecordChanges({
  document,
  variables,
  events,
  current,
}: RecordChangesProps) {
  const process = read(document);
  if (!process) return null;

  const changed = process.fields.flatMap((field) => {
    const [before, after] = [variables.before, variables.after].map((all) =>
      textOf(field, valueAt(all, REQUEST, field.key) ?? null),
    );
    return before === after ? [] : { field, text: `${field.label}: ${before} → ${after}` };
  });
  const computed = changed.filter(({ field }) => isComputed(field) && isScalar(field));

  const around = { process, records: recordsOf(process), places: placesOf(process) };
  const keyOf = (ref: string): string | undefined => {
    const [record = '', key] = ref.split('.');
    const loop = around.places.get(record);
    return loop?.block.kind === 'each' ? keyOf(`${loop.records.at(-1)}.${loop.block.list}`) : key;
  };
  const passed = new Set(events.map(({ task }) => ownerOf(document, task ?? '')?.id));
  const open = new Set(current.map((task) => ownerOf(document, task)?.id));

  // The block at which a loop stands has also run for the earlier items.
  const ofItems = new Set(
    events
      .filter(({ event, items }) => event === 'step-completed' && items?.length)
      .map(({ task = '' }) => taskName(task)),
  );
  const users = allBlocks(process.blocks).filter(
    (block) =>
      (open.has(block.id) ? ofItems : passed).has(block.id) &&
      actsOnValues(block) &&
      usedBy(block, around).some((ref) => changed.some(({ field }) => field.key === keyOf(ref))),
  );

  if (computed.length + users.length === 0) return null;
  return (
    <Notice tone={users.length > 0 ? 'warning' : 'neutral'}>
      {computed.map(({ field, text }) => (
        <p key={field.key}>{text}</p>
      ))}
      {users.length > 0 && (
        <p>
          Already done with the old values, and not repeated:{' '}
          {users
            .map(({ id, title }) => `“${title}”${open.has(id) ? ' for earlier items' : ''}`)
            .join(', ')}
          .
        </p>
      )}
    </Notice>
  );
}
