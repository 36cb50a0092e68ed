// Blocks and their parts as an analyst reads them.
import type { Kind } from '../../diagram/graph';
import { capitalize, plural, taskName } from '../../lib/format';
import { formatMoney } from '../../lib/numbers';
import type { Offered } from '../model/palette';
import type { Block, Branch, Comparison, Condition, Exit, Template, Time } from '../model/process';
import { blockAt } from '../model/read';
import { parseName, partName } from '../model/taskNames';
import { literalOf, partsOf } from '../model/values';
import type { Design, Named } from './context';

export const ICONS: Record<Offered | 'Custom', { kind: Kind; role?: 'human' | 'mail' }> = {
  Approval: { kind: 'call', role: 'human' },
  Form: { kind: 'call', role: 'human' },
  Mail: { kind: 'call', role: 'mail' },
  Service: { kind: 'call' },
  SQL: { kind: 'run' },
  Worker: { kind: 'call' },
  Choice: { kind: 'switch' },
  Parallel: { kind: 'fork' },
  'For each': { kind: 'for' },
  Group: { kind: 'do' },
  Wait: { kind: 'wait' },
  Event: { kind: 'listen' },
  Update: { kind: 'set' },
  Custom: { kind: 'unknown' },
};

/** What each type of action calls, and the prefix of its step type. */
export const TARGETS = {
  service: ['Service', 'api.'],
  sql: ['Database', 'sql.'],
  mail: ['Mail server', 'mail.'],
  worker: ['Step type', ''],
} as const;

export const COMPARISONS: Record<Comparison, string> = {
  '=': 'is',
  '!=': 'is not',
  '>': 'is above',
  '>=': 'is at least',
  '<': 'is below',
  '<=': 'is at most',
  has: 'includes',
  empty: 'is empty',
  filled: 'is not empty',
};

const nameOf = (ref: string, fields: Named[]) =>
  fields.find((each) => each.ref === ref)?.name ?? ref;

/** Shows a template with the names of its fields in braces. */
export const withNames = (template: Template, fields: Named[]) =>
  partsOf(template)
    .map((part, at) => (at % 2 ? `{${nameOf(part, fields)}}` : part))
    .join('');

export const withRefs = (text: string, fields: Named[]): Template =>
  text.replace(/\{([^{}]+)\}/g, (whole, typed: string) => {
    const found = fields.find(({ name }) => name.toLowerCase() === typed.trim().toLowerCase());
    return found ? `{${found.ref}}` : whole;
  });

const plainText = (template: Template, fields: Named[]) =>
  partsOf(template)
    .map((part, at) => (at % 2 ? `‹${nameOf(part, fields)}›` : part))
    .join('');

function valueWords(ref: string, value: Template, fields: Named[]): string {
  const field = fields.find((each) => each.ref === ref)?.field;
  const amount = field && literalOf(field, value);
  return field?.currency && typeof amount === 'number'
    ? formatMoney(amount, field.currency)
    : plainText(value, fields);
}

export function timeWords({ amount, unit, from }: Time, fields: Named[]): string {
  const span = plural(Math.abs(amount), unit.slice(0, -1));
  if (!from) return span;
  const date = nameOf(from, fields);
  return amount === 0 ? `on ${date}` : `${span} ${amount < 0 ? 'before' : 'after'} ${date}`;
}

export function branchWords(branch: Branch, fields: Named[]): string {
  if (branch.on === 'reminder') return `Every ${timeWords(branch.time, fields)}`;
  if (branch.on === 'time') {
    const words = timeWords(branch.time, fields);
    return branch.time.from ? capitalize(words) : `After ${words}`;
  }
  return branch.on === 'case' ? conditionWords(branch.when, fields) : branch.label;
}

/** Without an exit, a deadline would look like a setting, and not like a way past the block. */
export function markWords({ kind }: Block, branch: Branch, fields: Named[]): string {
  const words = branchWords(branch, fields);
  const skipsAnswer = kind === 'ask' && branch.on === 'time' && !branch.exit;
  return skipsAnswer ? `${words} → Continue without an answer` : words;
}

export function conditionWords({ any, tests }: Condition, fields: Named[]): string {
  const words = tests.map(({ field, is, value }) => {
    const other = is === 'empty' || is === 'filled' ? '' : ` ${valueWords(field, value, fields)}`;
    return `${nameOf(field, fields)} ${COMPARISONS[is]}${other}`;
  });
  return words.join(any ? ' or ' : ' and ') || 'No condition yet';
}

export function exitWords(exit: Exit, { places }: Design, fields: Named[]): string {
  if (exit.kind !== 'back') {
    const whole = exit.endsRequest ? ' the request' : '';
    return `${capitalize(exit.kind)}${whole}: ${plainText(exit.outcome, fields)}`;
  }
  const target = places.get(exit.to)?.block.title ?? 'a removed block';
  return `${exit.correct ? 'Correct, then back' : 'Back'} to ${target}`;
}

/** Returns the line below the title of a card. */
export function summaryOf(block: Block, { places, records }: Design, fields: Named[]): string {
  const record = places.get(block.id)?.records.at(-1) ?? '';
  const labelOf = (key: string) => records.get(record)?.find((each) => each.key === key)?.label;
  if (block.custom) return 'Written in YAML';
  switch (block.kind) {
    case 'ask': {
      const people = [...(block.requester ? ['The requester'] : []), ...block.groups];
      return plainText([...people, ...block.users].join(', '), fields);
    }
    case 'step': {
      const { action } = block;
      if (action.type === 'mail') {
        const to = [action.to, ...(action.groups ?? [])].filter(Boolean).join(', ');
        return to && `To ${plainText(to, fields)}`;
      }
      return action.call.replace(/^(api|sql)\./, '') + (block.undo ? ' · can be undone' : '');
    }
    case 'each':
      return (
        (labelOf(block.list) ?? '') +
        ((block.atATime ?? 1) > 1 ? `, ${block.atATime} at a time` : '') +
        (block.until ? `, until ${conditionWords(block.until, fields)}` : '')
      );
    case 'set':
      return Object.keys(block.values).map(labelOf).join(', ');
    default:
      return '';
  }
}

/** Names a task on the path of a test run, if it is a call or the end of a wait. */
export function pathWords(pointer: string, { places }: Design): string | undefined {
  const name = taskName(pointer);
  const { form, part, tail } = parseName(name);
  if (form !== undefined && !part && !tail) return 'Correction';

  const block = places.get(blockAt(pointer, places) ?? '')?.block;
  if (!block) return undefined;
  if (pointer.endsWith(`/${block.id}`)) return block.title;

  const winner = block.branches.find((_, at) => name === partName(block.id, 'won', at));
  return winner && winner.on !== 'body' ? `${block.title}: ${winner.label}` : undefined;
}
