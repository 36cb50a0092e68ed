// Puts paths, conditions and times into words. Other jq stays as it is, without its `${ }`.
import {
  hasValue,
  isPath,
  parseCondition,
  splitPath,
  type Clause,
} from '../designer/data/conditions';
import { keptKey } from '../designer/data/kept';
import { MOMENT_UNITS, parseMoment } from '../designer/data/moments';
import { shownName } from '../designer/edit/waiting';
import { plural, sentence } from '../lib/format';
import { isObject } from '../lib/json';
import { lineage, type Task, type TaskList } from './graph';

export const RUN_FIELDS: Record<string, string> = {
  '$workflow.workflowId': 'Workflow ID',
  '$workflow.startedBy': 'Started by',
  '$workflow.startedAt.iso8601': 'Started at',
  '$task.startedAt.iso8601': 'Now',
};

/** What the picker appends to a path. */
const CONVERSIONS =
  /( \/\/ ""| \| if \. == null then "" else \. end)?( \| (@uri|@html|@sh|tostring))?$/;

const tasksIn = (list: TaskList): Task[] =>
  list.tasks.flatMap((task) => [task, ...task.lists.flatMap(tasksIn)]);

/** `reader` is any task of the definition; with it, a result has the current name of its task. */
export function pathWords(path: string, reader?: Task): string {
  if (!isPath(path)) return path;
  const [root, ...all] = splitPath(path);
  const keys = all
    .filter((key) => key !== 0)
    .map((key) => (typeof key === 'number' ? `item ${key + 1}` : key));
  if (root === '$context') {
    const top = lineage(reader).at(-1);
    const owner = top && tasksIn(top.list).find((task) => keptKey(task) === keys[0]);
    if (owner) keys[0] = shownName(owner);
    if (keys[1] === 'value' && keys.length > 2) keys.splice(1, 1);
  } else if (root === '$workflow') {
    if (keys[0] === 'input' && keys.length > 1) keys.shift();
  } else if (root !== '.') keys.unshift(root === '$output' ? 'result' : String(root).slice(1));
  return RUN_FIELDS[path] ?? (keys.map(sentence).join(' › ') || 'Current data');
}

/** Splits a text into its plain parts and, at the odd positions, the names of its fields. */
export function textParts(text: string, reader?: Task): string[] {
  return text
    .split(/\$\{\s*((?:[^{}]|\{[^{}]*\})*?)\s*\}/)
    .map((part, index) => (index % 2 ? pathWords(part.replace(CONVERSIONS, ''), reader) : part));
}

export function textWords(text: string, reader?: Task): string {
  return textParts(text, reader)
    .map((part, index) => (index % 2 ? `‹${part}›` : part))
    .join('');
}

/** In words, these would push the value off a card. */
const SIGNS: Record<string, string> = {
  'is greater than': '>',
  'is at least': '≥',
  'is less than': '<',
  'is at most': '≤',
};

export function conditionWords(expression: string, reader?: Task): string {
  if (expression === 'false') return 'never';
  const condition = parseCondition(expression);
  const words = ({ field, comparison, value }: Clause) => {
    const operand =
      { true: 'yes', false: 'no', null: 'missing' }[value] ?? pathWords(value, reader);
    const verb = SIGNS[comparison] ?? comparison;
    return `${pathWords(field, reader)} ${verb}${hasValue(comparison) ? ` ${operand}` : ''}`;
  };
  return condition?.clauses.map(words).join(` ${condition.join} `) ?? textWords(expression, reader);
}

const DURATION = /^P(?:(\d+)W)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?)?$/;
const DURATION_UNITS = ['week', 'day', 'hour', 'minute', 'second'];

/** Describes a duration, a timestamp or a moment. `prefix` precedes those that are not a period. */
export function timeWords(value: unknown, reader?: Task, prefix = ''): string {
  if (isObject(value)) {
    const amounts = Object.entries(value).map(([unit, amount]) => `${String(amount)} ${unit}`);
    return textWords(amounts.join(' '), reader);
  }
  if (typeof value !== 'string') return '';
  const moment = parseMoment(value);
  if (moment) {
    const { from, count, unit, time, use } = moment;
    const period = plural(Math.abs(count), MOMENT_UNITS[unit]);
    const at = time && use !== 'day' ? ` at ${time}` : '';
    if (from === 'now' && count > 0 && use !== 'day') return period + at;
    const offset = count === 0 ? '' : `${period} ${count < 0 ? 'before' : 'after'} `;
    return prefix + offset + (from === 'now' ? 'today' : pathWords(from, reader)) + at;
  }
  if (/^\d{4}-/.test(value))
    return prefix + value.replace('T', ' ').replace(/(:\d\d)(:00)?(\.0+)?Z$/, '$1 UTC');
  const counts = DURATION.exec(value)?.slice(1) ?? [];
  const parts = DURATION_UNITS.flatMap((unit, at) =>
    counts[at] ? plural(Number(counts[at]), unit) : [],
  );
  return parts.join(' ') || textWords(value, reader);
}
