// The settings that follow from others. Each edit updates those that the analyst has not chosen.
import { revoke } from './acceptance';
import { isAsked, REQUEST, type Field, type Process, type Template } from './process';
import { namesPeople } from './recipients';
import { isRequired } from './record';
import { mapBlocks, placesOf, recordsOf } from './tree';

/** A title keeps its first values, so it has no amount, which a correction often changes. */
export function defaultTitle(name: string, { fields, request }: Process): Template {
  const shown = fields.filter(
    (field) => isAsked(field) && isRequired(field) && request?.sees.includes(field.key),
  );
  const first = (...types: Field['type'][]) => shown.find(({ type }) => types.includes(type));
  const details = [first('text', 'choice', 'person', 'email'), first('date')].flatMap((field) =>
    field ? `{${REQUEST}.${field.key}}` : [],
  );
  return details.length > 0 ? `${name.replace(/[{}]/g, '')}: ${details.join(', ')}` : '';
}

export function withTitle(old: Process, oldName: string, next: Process, name: string): Process {
  const title = old.request?.title ?? '';
  if (next.request?.title !== title || title !== defaultTitle(oldName, old)) return next;

  return { ...next, request: { ...next.request, title: defaultTitle(name, next) } };
}

export function withLookups(process: Process): Process {
  const records = recordsOf(process);
  return mapBlocks(process, (block) => {
    if (block.kind !== 'step' || block.action.type !== 'mail' || block.custom) return block;

    const findsPeople = namesPeople(block.action, records) || undefined;
    if (findsPeople === block.action.findsPeople) return block;
    return { ...block, action: { ...block.action, findsPeople } };
  });
}

/** A new block can get the ID of a removed one, but must not inherit what was accepted for it. */
export function withoutOrphans(old: Process, next: Process): Process {
  if (!next.accepted) return next;

  const [before, after] = [placesOf(old), placesOf(next)];
  const isRemoved = (id: string) => before.has(id) && !after.has(id);
  return revoke(
    next,
    next.accepted.filter(({ id, about }) => [id, ...about].some(isRemoved)),
  );
}
