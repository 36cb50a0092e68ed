// The tasks by which a block calls a person or a system, or waits.
import { bodyArguments, filesOf, hasBody, sentValue } from './bodies';
import { REQUESTER } from './facts';
import {
  isScalar,
  isAsked,
  isDownload,
  isHarmless,
  REQUEST,
  type Action,
  type Ask,
  type Block,
  type Field,
  type Process,
  type Results,
  type Step,
  type Time,
} from './process';
import {
  formSchema,
  isRequired,
  shownSchema,
  SQL_ROW,
  sqlName,
  storedJq,
  whenOneOf,
  withDefinitions,
  type Members,
  type Origin,
} from './record';
import { previewOf } from './previews';
import { addressesJq } from './recipients';
import type { Reversals } from './reversals';
import { isCorrection } from './stages';
import { fieldAt, ownBlocks, writtenBy, type Records } from './tree';
import { escaped, marking, readerOf, textOf, type Reader } from './values';

/** Where a block is: `record` is the name of its own record, and `blocks` are that record's. */
export interface Scope {
  process: Process;
  records: Records;
  reversals: Reversals;
  record: string;
  blocks: Block[];
}

const STARTER = '$workflow.startedBy';

export const expression = (jq: string) => `\${ ${withDefinitions(jq)} }`;

export const mapValues = <T, U>(object: Record<string, T>, map: (value: T, key: string) => U) =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(value, key)]));

export const ownField = ({ records, record }: Scope, key: string) =>
  fieldAt(records, `${record}.${key}`);

export function durationOf({ amount, unit, from, at }: Time, zone: string): string {
  if (!from && unit !== 'working days')
    return unit === 'days' ? `P${amount}D` : `PT${amount}${unit === 'hours' ? 'H' : 'M'}`;

  const inZone = JSON.stringify(zone);
  const clock = at ? `$context.${at} // "09:00"` : '"09:00"';
  const start = from ? `$context.${from} | at_time(${clock}; ${inZone})` : 'now';
  const end = unit.endsWith('days')
    ? `add_${unit === 'days' ? '' : 'work'}days(${amount}; ${inZone}) | fromdate`
    : `fromdate + ${amount * (unit === 'hours' ? 3600 : 60)}`;
  return expression(`[(${start} | ${end}) - now | ceil, 0] | "PT\\(max)S"`);
}

function resultJq(field: Field, path: string, origin: Origin, zone: string): string {
  if (origin !== 'sql') {
    const steps = path.split('.').filter((step) => step !== '');
    const members = steps.map((step) => `[${/^\d+$/.test(step) ? step : JSON.stringify(step)}]`);
    return storedJq(field, `.${members.join('')}`, origin, zone);
  }
  const rows = '.results[0].rows';
  const cell = `${rows}[0] // {} | ${SQL_ROW} | ."${sqlName(path)}"`;
  return storedJq(field, field.type === 'list' ? rows : cell, origin, zone);
}

/** By key, the expressions that take the fields from the result of a call or a signal. */
export function resultsJq(results: Results, origin: Origin, scope: Scope): Record<string, string> {
  return mapValues(results, (path, key) => {
    const field = ownField(scope, key);
    return field ? resultJq(field, path, origin, scope.process.zone) : 'null';
  });
}

export const originOf = (action: Action): Origin =>
  action.type === 'sql' ? 'sql' : isDownload(action) ? 'download' : 'service';

const PATH_PART =
  'if . == null or . == "" then error("a field in the path is empty") else @uri end';

/** `@uri` would write an empty optional field as "null". */
function inQuery(reader: Reader): Reader {
  const jq = (ref: string) => {
    const path = reader.jq(ref);
    if (!path.endsWith('?')) return path;
    const isBoolean = fieldAt(reader.records, ref)?.type === 'boolean';
    return isBoolean ? `(${path} | if . == null then "" else . end)` : `(${path} // "")`;
  };
  return { ...reader, jq };
}

/** With an empty field, `/orders/{id}` would address all orders. A query may have empty values. */
function pathOf(path: string, reader: Reader, sent: Reader): string {
  const end = path.search(/\?|$/);
  return (
    textOf(path.slice(0, end), reader, PATH_PART) + textOf(path.slice(end), inQuery(sent), '@uri')
  );
}

function argumentsOf(action: Action, reader: Reader, process: Process): Members {
  const { format } = process;
  const sent = action.type === 'mail' ? reader : marking(reader, process);
  const value = (template: string) => sentValue(template, sent);
  const text = (template: string) => textOf(template, reader);
  switch (action.type) {
    case 'worker':
      return mapValues(action.values, value);
    case 'service': {
      const { method, path, values } = action;
      const place = hasBody(action) ? 'body' : 'query';
      const flat = Object.keys(values).length > 0 && { [place]: mapValues(values, value) };
      return {
        method,
        ...(path !== '' && {
          path: format === 1 ? textOf(path, reader, '@uri') : pathOf(path, reader, sent),
        }),
        ...(hasBody(action) && format !== 1 ? bodyArguments(action, sent) : flat),
        ...(action.download && { output: 'file' }),
      };
    }
    case 'sql': {
      // No field becomes part of the statement's text.
      const sql = escaped(action.sql);
      const parameters = action.parameters.map(value);
      return { statements: [{ sql, ...(parameters.length > 0 && { parameters }) }] };
    }
    case 'mail': {
      const list = action.table === undefined ? undefined : fieldAt(reader.records, action.table);
      const columns = list?.columns
        ?.filter(isScalar)
        .map(({ key, name = key, label, currency }) => ({
          field: name,
          title: escaped(label),
          ...(currency && { currency }),
        }));
      return {
        to: action.findsPeople
          ? expression(addressesJq(action, reader))
          : action.to.split(',').map((address) => text(address.trim())),
        subject: text(action.subject),
        text: text(action.text),
        ...(columns && { table: { rows: value(`{${action.table}}`), columns } }),
        ...(action.attachments && { attachments: filesOf(action.attachments, reader) }),
      };
    }
  }
}

/**
 * A refusal of a second attempt says nothing about a first one whose answer was lost, so a write
 * with an error exit gets no such attempt. A SQL step finds out by itself whether it has committed,
 * and a mail may always repeat.
 */
export function isAtMostOnce(block: Block): boolean {
  if (block.kind !== 'step' || isHarmless(block)) return false;

  const hasErrorExit = block.branches.some(({ on }) => on === 'error');
  return hasErrorExit && (block.action.type === 'service' || block.action.type === 'worker');
}

export function stepCall(block: Block & Step, scope: Scope): Members {
  const { action, undo, results } = block;
  const reader = readerOf(scope.records);

  // The arguments of an undo are computed before the record has the result of its step.
  const received = resultsJq(results, originOf(action), scope);
  const undoReader: Reader = {
    ...reader,
    jq(ref) {
      const key = Object.keys(received).find((each) => ref === `${scope.record}.${each}`);
      if (!key) return reader.jq(ref);

      const zero = ownField(scope, key)?.emptyIsZero ? ' // 0' : '';
      return `(${withDefinitions(`$output | ${received[key]}${zero}`)})`;
    },
  };
  const pawl = {
    ...(undo && {
      compensate: { call: undo.call, with: argumentsOf(undo, undoReader, scope.process) },
    }),
    ...(action.type === 'mail' && { atMostOnce: false }),
    ...(isAtMostOnce(block) && { atMostOnce: true }),
    ...(block.harmless && { harmless: true }),
  };
  return {
    call: action.call,
    with: argumentsOf(action, reader, scope.process),
    ...(Object.keys(pawl).length > 0 && { metadata: { pawl } }),
  };
}

const MIRRORED = { '=': '=', '!=': '!=', '<': '>', '<=': '>=', '>': '<', '>=': '<=' } as const;

/** A form that changes only a start must still keep it before the end. */
function editedFields({ fields }: Ask, scope: Scope): Field[] {
  const others = scope.records
    .get(scope.record)
    ?.filter((each) => isAsked(each) && !fields.includes(each.key));
  return fields.flatMap((key) => {
    const field = ownField(scope, key);
    const other = others?.find(({ compare }) => compare?.key === key);
    if (!field || field.compare || !other?.compare) return field ?? [];
    return { ...field, compare: { is: MIRRORED[other.compare.is], key: other.key } };
  });
}

function formOf(block: Block & Ask, shown: Members, scope: Scope): Members {
  const form = formSchema(editedFields(block, scope), scope.process.zone);
  const properties = { ...shown, ...form.properties };
  const answers = block.branches.filter((branch) => branch.on === 'answer');
  if (answers.length === 0) return { ...form, properties };

  const requiredFor = (chosen: typeof answers, required: string[]) => {
    const labels = chosen.map(({ label }) => label);
    const isEmpty = labels.length === 0 || required.length === 0;
    return isEmpty ? [] : [{ if: whenOneOf('answer', labels), then: { required } }];
  };
  const continuing = answers.filter(({ exit }) => !exit);
  const explained = answers.filter(({ needsReason }) => needsReason);
  // Nobody has to complete a form in order to reject it.
  const isAlwaysRequired = continuing.length === answers.length;
  const allOf = [
    ...(form.allOf ?? []),
    ...requiredFor(isAlwaysRequired ? [] : continuing, form.required),
    ...requiredFor(explained, ['reason']),
  ];
  const oneOf = answers.map(({ label }) => ({ const: label, title: label }));
  return {
    type: 'object',
    required: ['answer', ...(isAlwaysRequired ? form.required : [])],
    properties: {
      ...properties,
      answer: { 'x-buttons': true, oneOf },
      ...(explained.length > 0 && { reason: { title: 'Reason', type: 'string', pattern: '\\S' } }),
    },
    ...(allOf.length > 0 && { allOf }),
  };
}

function exceptOf({ except }: Ask, { process, records }: Scope): unknown {
  // A scheduled run has no requester.
  const starter = except.includes('requester') && !process.schedule ? [STARTER] : [];
  const earlier = except.flatMap((id) =>
    [...records.keys()].map((name) => `${name}.${id}.by`).filter((ref) => fieldAt(records, ref)),
  );
  if (earlier.length === 0) return starter.length > 0 ? starter.map(expression) : undefined;
  // An earlier block may have been skipped.
  const names = [...starter, ...earlier.map((ref) => `($context.${ref} // empty)`)];
  return expression(`[${names.join(', ')}]`);
}

const DETAIL_LENGTH_MAX = 60;

/** Without a title of its own, a task names what distinguishes it from others in the inbox. */
function titleOf(block: Block & Ask, scope: Scope): string {
  const { process, records, record, blocks } = scope;
  const reader = readerOf(records);
  const title = textOf(block.subject || block.title, reader);
  if (block.subject || process.format === 1) return title;

  // The page of a request lists the titles of its decisions, so it must have the field already.
  const page = process.request;
  const isOnPage = (key: string) => page?.sees.includes(key);
  const isSeen = (key: string) => {
    if (!page) return block.show.includes(`${record}.${key}`);
    if (record === REQUEST) return isOnPage(key);
    return ownBlocks(process.blocks).some(
      (loop) => loop.kind === 'each' && loop.id === record && isOnPage(loop.list),
    );
  };

  // Another branch may be changing a field that a block writes.
  const detail = records
    .get(record)
    ?.find(
      (field) =>
        ['text', 'choice', 'person', 'email'].includes(field.type) &&
        isAsked(field) &&
        isRequired(field) &&
        isSeen(field.key) &&
        !ownBlocks(blocks).some((each) => writtenBy(each).includes(field.key)),
    );
  const details = [
    ...(detail ? [`{${record}.${detail.key}}`] : []),
    ...(page && !block.requester ? [`{${REQUEST}.${REQUESTER.key}}`] : []),
  ];
  if (details.length === 0) return title;
  return `${title}: ${textOf(details.join(', '), reader, `.[:${DETAIL_LENGTH_MAX}]`)}`;
}

/** Returns what a form starts with: the entry of the previous round, or else the current value. */
function prefillJq(block: Block, { key, columns, emptyIsZero }: Field, scope: Scope): string {
  const { record, records, reversals } = scope;
  const ref = `${record}.${key}`;
  const current = emptyIsZero ? `$context.${ref}` : readerOf(records).jq(ref);
  const isRepeated = reversals.repeated.has(block.id) || isCorrection(block);
  const value =
    isRepeated && reversals.prefilled.has(key)
      ? `($context.${record}.${key}_entry // [${current}])[0]`
      : current;

  const asked = columns?.filter(isAsked).map((column) => column.key);
  return asked ? `${value} // [] | map({${asked.join(', ')}})` : value;
}

function choicesOf(fields: Field[], reader: Reader): Members {
  const choices = fields.flatMap(({ key, optionsFrom }) => {
    if (!optionsFrom) return [];
    const items = reader.jq(`${REQUEST}.${optionsFrom.list}`);
    const jq = `${items} // [] | map(.${optionsFrom.column} | values | tostring) | unique`;
    return [[key, expression(jq)] as const];
  });
  return choices.length > 0 ? { choices: Object.fromEntries(choices) } : {};
}

/** `members` has, by key, the names under which the form shows the fields of its own record. */
function askPreview(block: Ask, members: Record<string, string>, scope: Scope) {
  const { process, records, record } = scope;
  const fields = (records.get(record) ?? []).filter(({ key }) => !key.includes('.'));
  const onPage = (record === REQUEST && process.request?.sees) || [];
  const visible = fields
    .map(({ key }) => key)
    .filter((key) => block.show.includes(`${record}.${key}`) || onPage.includes(key));
  const entries = { entered: block.fields, visible };
  return previewOf(process, fields, entries, record === REQUEST ? undefined : members);
}

export function askCall(block: Block & Ask, scope: Scope): Members {
  const reader = readerOf(scope.records);
  const texts = (templates: string[]) => templates.map((each) => textOf(each, reader));
  const users = [...(block.requester ? [expression(STARTER)] : []), ...texts(block.users)];
  const except = exceptOf(block, scope);

  const shown: Members = {};
  const defaults: Members = {};
  const members: Record<string, string> = {};
  const edited = editedFields(block, scope);

  // The cluster compares an entry with another member of the same form.
  const compared = edited.flatMap(({ compare }) =>
    compare ? `${scope.record}.${compare.key}` : [],
  );
  for (const ref of [...block.show, ...compared]) {
    const field = fieldAt(scope.records, ref);
    if (!field || block.fields.some((key) => ref === `${scope.record}.${key}`)) continue;
    const name = compared.includes(ref)
      ? field.key
      : ref.replace(`${REQUEST}.`, '').replaceAll('.', '_');
    shown[name] = { ...shownSchema(field), readOnly: true };
    defaults[name] = expression(reader.jq(ref));
    if (ref === `${scope.record}.${field.key}`) members[field.key] = name;
  }
  for (const field of edited) defaults[field.key] = expression(prefillJq(block, field, scope));

  return {
    call: 'pawl.human',
    with: {
      title: titleOf(block, scope),
      ...(users.length > 0 && { users }),
      ...(block.groups.length > 0 && { groups: texts(block.groups) }),
      ...(except !== undefined && { except }),
      form: { ...formOf(block, shown, scope), ...askPreview(block, members, scope) },
      ...(Object.keys(defaults).length > 0 && { defaults }),
      ...choicesOf(edited, reader),
    },
  };
}

/** By key, the expressions that take the fields from a completed form. */
export function enteredJq(block: Ask, scope: Scope): Record<string, string> {
  const entered = editedFields(block, scope).map((field) => {
    const source = `.value.${field.key}`;
    const stored = storedJq(field, source, 'form', scope.process.zone);
    const kept = `if ${source} == null then $context.${scope.record}.${field.key} else ${stored} end`;
    return [field.key, isRequired(field) ? kept : stored] as const;
  });
  return Object.fromEntries(entered);
}
