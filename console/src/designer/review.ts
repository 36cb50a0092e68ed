// The problems that only the designer can know.
import { buildGraph, stringAt, valueAt, type Graph, type Task } from '../diagram/graph';
import { pathWords } from '../diagram/words';
import { formOf } from '../forms/schema';
import { isObject } from '../lib/json';
import { isOrdering } from './data/conditions';
import { conditionsOf, declarationOf } from './data/declarations';
import { parseMoment } from './data/moments';
import { shownName, waitingOf } from './edit/waiting';
import { placeholderOf, REQUEST } from './templates';

export interface Remark {
  /** Absent for the workflow itself. */
  task?: Task;
  message: string;
}

/** Lists the strings in a value with the nearest key, but not those of the tasks inside it. */
function stringsIn(value: unknown, key = ''): [key: string, text: string][] {
  if (typeof value === 'string') return [[key, value]];
  if (Array.isArray(value))
    return ['do', 'try', 'branches'].includes(key)
      ? []
      : value.flatMap((item) => stringsIn(item, key));
  return isObject(value)
    ? Object.entries(value).flatMap(([name, item]) => stringsIn(item, name))
    : [];
}

function* textRemarks(value: unknown): Generator<string> {
  const strings = stringsIn(value);
  const left = new Set(strings.flatMap(([key, text]) => placeholderOf(key, text) ?? []));
  // The placeholder of release 0.3.0 may be a real group, but hardly beside a picked person.
  const has = (key: string, pattern: RegExp) =>
    strings.some((each) => each[0] === key && pattern.test(each[1]));
  if (has('groups', /^approvers$/) && has('users', /^\$\{/)) left.add('group "approvers"');
  if (left.size > 0) yield `Replace the example ${new Intl.ListFormat('en').format(left)}.`;
  const picked = /^https?:\/\/[^/]*\/.*\$\{ \$(workflow\.input|context|output)\.[\w.]+ \}/;
  const undo = stringsIn(valueAt(value, ['metadata', 'pawl', 'compensate']));
  if (undo.some(([key, text]) => ['endpoint', 'uri'].includes(key) && picked.test(text)))
    yield 'A field in the URL of the undo is not escaped. Remove it, and pick it again.';
}

function* conditionRemarks(document: unknown, graph: Graph, task: Task): Generator<string> {
  const clauses = conditionsOf(task).flatMap((condition) => condition.clauses);
  for (const { field, comparison, value, ignoresCase } of clauses) {
    const path = declarationOf(graph, task, field);
    const isTime = path && stringAt(document, [...path, 'format']) === 'date-time';
    const isEquality = ['is', 'is not'].includes(comparison) && value !== 'null';
    if (isTime && (isOrdering(comparison) || isEquality))
      yield `${pathWords(field, task)} is compared as text, which ignores time zones. Choose the comparison again.`;
    if (value === '""' && (!isEquality || ignoresCase))
      yield `Enter the value with which ${pathWords(field, task)} is compared.`;
    const schema = path && valueAt(document, path);
    if (!path || !schema) continue;
    if (ignoresCase && !['string', 'json'].includes(formOf(schema).kind))
      yield `${pathWords(field, task)} is no longer a text. Remove the comparison, and add it again.`;
  }
}

function* exitRemarks(task: Task): Generator<string> {
  const waiting = waitingOf(task);
  if (waiting?.task !== task) return;
  const { rejected } = waiting;
  const next = rejected?.list.tasks[rejected.index + 1];
  if (next && (rejected?.body.then === next.name || (next.kind === 'compensate' && !next.body.if)))
    yield `"${shownName(next)}" runs after an approval too. If it is only for a rejection, move it into "${rejected?.name}".`;
}

/** Returns the least length of a period that the forms write, or NaN. */
function daysOf(period: unknown): number {
  const moment = parseMoment(period);
  if (moment)
    return moment.from === 'now' ? moment.count * (moment.unit === 'months' ? 28 : 1) : NaN;
  const [, count, unit = ''] = /^P?T?(\d+)([DHMS])$/.exec(String(period).toUpperCase()) ?? [];
  return Number(count) / ({ H: 24, M: 1440, S: 86_400 }[unit] ?? 1);
}

/** The linter compares fixed durations, but not working days or months. */
function* reminderRemarks(task: Task): Generator<string> {
  const waiting = waitingOf(task);
  if (waiting?.task !== task || !waiting.reminders) return;
  const { wait } = waiting.reminders.interval.body;
  const deadlines = [task, waiting.escalation?.second].flatMap((each) =>
    each ? [valueAt(each.body, ['timeout', 'after'])] : [],
  );
  const days = deadlines.map(daysOf).reduce((sum, each) => sum + each);
  if (daysOf(wait) <= 0) yield 'The reminders are sent without a pause. Enter a longer interval.';
  if ([wait, ...deadlines].some(parseMoment) && daysOf(wait) >= days)
    yield 'The first reminder comes too late. Remind sooner, or extend the deadline.';
}

function leavesOutcome(task?: Task): boolean {
  if (!task) return false;
  const { kind, body, list, lists, index } = task;
  if (kind === 'set' || kind === 'raise' || valueAt(body, ['output', 'as'])) return true;
  if (kind === 'compensate') return leavesOutcome(list.tasks[index - 1]);
  return ['do', 'try'].includes(kind) && leavesOutcome(lists[0]?.tasks.at(-1));
}

/** Reports whether the run can end at this task, with a result that no Set has made. */
function endsWithoutOutcome(task: Task): boolean {
  const { list, transitions } = task;
  const ends = transitions.filter(({ to }) => to === 'end' || (to === 'exit' && !list.owner));
  if (ends.some(({ cause }) => cause === 'skipped')) return true;
  return ends.length > 0 && !leavesOutcome(task);
}

export function review(document: unknown): Remark[] {
  const graph = buildGraph(document);
  const tasks = [...graph.tasks.values()];
  const needsOutcome =
    valueAt(document, [...REQUEST, 'outcome']) && !valueAt(document, ['output', 'as']);
  const ofTask = (task: Task) => [
    ...textRemarks(task.body),
    ...conditionRemarks(document, graph, task),
    ...exitRemarks(task),
    ...reminderRemarks(task),
    ...(needsOutcome && endsWithoutOutcome(task)
      ? ['The run can end here without an outcome for the requester. Add an Outcome.']
      : []),
  ];
  return [
    ...[...textRemarks(valueAt(document, ['input']))].map((message) => ({ message })),
    ...tasks.flatMap((task) => ofTask(task).map((message) => ({ task, message }))),
  ];
}
