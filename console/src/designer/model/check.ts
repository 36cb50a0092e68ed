// The mistakes in the designer's forms: a missing setting, or a field of the wrong type or scope.
// What a process does is the linter's business.
import { doubtful } from './acceptance';
import { hasBody, hasFile, namesIn, sentField } from './bodies';
import { hasLinks, REQUEST_OUTCOME } from './facts';
import { checkFormula, currencyOf, FormulaError } from './formula';
import {
  DONE,
  FIELD_TYPES,
  isAsked,
  isComputed,
  isDownload,
  isNumeric,
  isOrdered,
  isScalar,
  REQUEST,
  type Action,
  type Block,
  type Branch,
  type Condition,
  type Doubt,
  type Field,
  type Process,
  type Ref,
  type Template,
  type Time,
} from './process';
import { namesPeople, recipientsOf } from './recipients';
import { computedInOrder } from './record';
import { SEARCHABLE_MAX } from './tasks';
import {
  endingsOf,
  fieldAt,
  isClosing,
  placesOf,
  recordsOf,
  writtenBy,
  type Place,
  type Records,
} from './tree';
import { cellOf, literalOf, onlyRef, refsIn } from './values';

export interface Mistake {
  /** Undefined for the request's fields and settings. */
  block?: string;
  message: string;
  /** The analyst can silence it by accepting all of these. */
  doubts?: Doubt[];
}

type Report = (message: string) => void;

interface Checker {
  records: Records;
  places: Map<string, Place>;
  mistakes: Mistake[];
}

/** A block while it is checked. */
interface At extends Pick<Place, 'records'> {
  checker: Checker;
  report: Report;
  hasOutcome: boolean;
}

const isBlank = (text: string) => text.trim() === '';
const repeated = (texts: string[]) => texts.find((text, at) => texts.indexOf(text) < at);

/** As text, 80 is above 500. */
const unordered = ({ label, type }: Field) =>
  `${label} has the type ${FIELD_TYPES[type]}, so it cannot be above or below a value.`;

/** For a text, such a cell would match only its own characters. */
const RANGE = /^\s*([<>]=?\s*-?\d|-?[\d.]+ to -?[\d.]+\s*$)/;

function checkTable(field: Field, fields: Field[], report: Report): void {
  if (!field.table) return;
  const { inputs, rows, otherwise } = field.table;
  const columns = inputs.flatMap((input) => fields.find(({ key }) => key === input) ?? []);
  if (columns.length < inputs.length) return report('Its table uses a field that was removed.');
  if (inputs.length === 0) return report('Choose the fields on which its table depends.');

  const isText = (column: Field) => !isOrdered(column) && !column.options && !column.optionsFrom;
  for (const [at, column] of columns.entries())
    if (isText(column) && rows.some(({ cells }) => RANGE.test(cells[at] ?? '')))
      report(unordered(column));

  const parsed = rows.map(({ cells }) => columns.map((each, at) => cellOf(each, cells[at] ?? '')));
  parsed.forEach((cells, index) => {
    const wrong = columns[cells.indexOf(undefined)];
    if (wrong) report(`In row ${index + 1}, the cell for ${wrong.label} cannot be read.`);
  });
  [...rows.map(({ value }) => value), otherwise].forEach((value, index) => {
    if (isBlank(value) || literalOf(field, value) === undefined)
      report(`Give ${index < rows.length ? `row ${index + 1}` : '"Otherwise"'} a valid result.`);
  });
}

/** Fields of the same kind can be compared and copied. */
export const kindOf = (field: Field) =>
  isNumeric(field) ? 'number' : /date|time|boolean|list|file|choices/.exec(field.type)?.[0];

/** The start form cannot compare with a field that it does not have. */
export const isComparable = (field: Field, other: Field) =>
  isScalar(field) &&
  kindOf(other) === kindOf(field) &&
  other.currency === field.currency &&
  (isAsked(other) || !isAsked(field));

function checkOptions(field: Field, { fields }: Process, report: Report): void {
  const { type, options, optionsFrom } = field;
  if (type !== 'choice' && type !== 'choices') return;
  if (!optionsFrom) return options?.length ? undefined : report('List its options.');

  const columns = fields.find(({ key }) => key === optionsFrom.list)?.columns;
  if (!columns?.some((each) => each.key === optionsFrom.column && isScalar(each)))
    report('Its options come from a column that was removed.');
  if (!field.later) report('Its options come from a list, so a later block must fill it in.');
}

function checkFields(fields: Field[], process: Process, outer: Report): void {
  const twice = repeated(fields.map(({ label }) => label.toLowerCase()));
  if (twice !== undefined) outer(`Two fields are named "${twice}".`);

  const ordered = computedInOrder(fields);
  for (const field of fields) {
    const report = (message: string) => outer(`${field.label}: ${message}`);
    const { type, min = -Infinity, max = Infinity, askIf } = field;
    checkOptions(field, process, report);
    if (type === 'list' && !field.columns?.length) report('Add its columns.');
    if (type === 'money' && !/^[A-Z]{3}$/.test(field.currency ?? ''))
      report('Enter its currency as three letters, such as EUR.');
    if (min > max) report('Its minimum is above its maximum.');

    const limit = fields.find(({ key }) => key === field.compare?.key);
    if (field.compare && (!limit || !isComparable(field, limit)))
      report('It is compared with a field that was removed or does not fit.');

    const other = fields.find(({ key }) => key === askIf?.key);
    if (askIf && (!other || literalOf(other, askIf.value) === undefined))
      report('It is asked for on a condition that never holds.');
    if (isComputed(field) && !ordered.includes(field)) report('It is computed from itself.');
    try {
      if (field.formula !== undefined) checkFormula(field, fields, process.zone);
    } catch (error) {
      if (!(error instanceof FormulaError)) throw error;
      report(error.message);
    }
    checkTable(field, fields, report);
    checkFields(field.columns ?? [], process, report);
  }
}

const isInReach = (ref: Ref, { records }: At) => records.includes(ref.slice(0, ref.indexOf('.')));

function reach(ref: Ref, at: At): Field | undefined {
  const field = fieldAt(at.checker.records, ref);
  if (!field) at.report('It uses a field or an answer that was removed.');
  else if (!isInReach(ref, at))
    at.report(`${field.label} belongs to an item, so it can be used only inside that loop.`);
  else if (field.key === REQUEST_OUTCOME.key && !at.hasOutcome)
    at.report('Only a step that runs after every outcome can use the outcome.');
  return field;
}

function checkTemplate(template: Template, at: At, isText = true): void {
  for (const ref of refsIn(template)) {
    const field = reach(ref, at);
    if (field?.type === 'list' && (isText || !onlyRef(template)))
      at.report(
        `${field.label} is a list, which cannot be part of a text. A mail can show it as a table.`,
      );
  }
  const unknown = /\{([^{}"]+)\}/.exec(template.replace(/\{\w+(\.\w+)+\}/g, ''))?.[1];
  if (unknown !== undefined) at.report(`There is no field named "${unknown}".`);
  if (!isText && /\}\s*[*+/]\s*[{\d]/.test(template))
    at.report('A value is not calculated. Add a field with a formula, and use that.');
}

function checkValue(field: Field, value: Template, at: At): void {
  const ref = onlyRef(value);
  const other = ref ? reach(ref, at) : undefined;
  if (other && kindOf(other) !== kindOf(field))
    at.report(`${field.label} and ${other.label} have different types.`);
  else if (other?.currency && field.currency && other.currency !== field.currency)
    at.report(`It mixes ${field.currency} and ${other.currency}.`);
  else if (!ref && (isBlank(value) || literalOf(field, value) === undefined))
    at.report(`Enter a valid value for ${field.label}.`);
}

function checkCondition({ tests }: Condition, at: At): void {
  if (tests.length === 0) at.report('A case has no condition.');
  for (const { field: ref, is, value } of tests) {
    const field = reach(ref, at);
    if (!field || is === 'empty' || is === 'filled') continue;

    if (/[<>]/.test(is) && !isOrdered(field)) at.report(unordered(field));
    else if ((is === 'has') !== (field.type === 'choices'))
      at.report(`Choose a comparison that fits ${field.label}.`);
    else checkValue(is === 'has' ? { ...field, type: 'choice' } : field, value, at);
  }
}

function checkTime({ amount, from, at: clock }: Time, at: At): void {
  if (clock && reach(clock, at)?.type !== 'time') at.report('Choose a time of day.');
  if (from) reach(from, at);
  if (!Number.isInteger(amount) || (!from && amount < 1))
    at.report('Enter a whole, positive time.');
}

const CALLED: Record<Action['type'], string> = {
  service: 'service',
  sql: 'database',
  mail: 'mail server',
  worker: 'step type',
};

function checkBody(action: Action & { type: 'service' }, at: At): void {
  const sent = Object.values(action.values).map((value) => sentField(value, at.checker.records));
  if (!hasBody(action)) {
    if (sent.some(hasFile)) at.report('A file can be sent only with POST, PUT or PATCH.');
    return;
  }

  const names = Object.keys(action.values);
  for (const name of names) {
    if (namesIn(name).includes('')) at.report(`The name "${name}" has an empty part.`);
    if (names.some((other) => other.startsWith(`${name}.`)))
      at.report(`"${name}" cannot have both a value and members.`);
  }

  const isNested =
    names.some((name) => namesIn(name).length > 1) || sent.some((each) => each?.columns);
  if (action.multipart && sent.some(hasFile) && isNested)
    at.report('A form upload cannot have lists or nested names.');
}

/** An undo that is the same for every request would reverse nothing, or everything. */
function checkTarget(undo: Action, at: At): void {
  if (undo.type !== 'service') return;

  const hasField = [undo.path, ...Object.values(undo.values)].flatMap(refsIn).length > 0;
  if (!hasField && (undo.method === 'delete' || undo.path.length <= 1))
    at.report('Its undo has no target. Insert a field into its path, or send one.');
}

const STEP_TYPE = /^[\w-]+(\.[\w-]+)*$/;

function checkAction(action: Action, at: At): void {
  if (!STEP_TYPE.test(action.call)) at.report(`Enter a valid name for the ${CALLED[action.type]}.`);

  const values =
    action.type === 'sql' ? action.parameters : action.type === 'mail' ? [] : action.values;
  for (const value of Object.values(values)) checkTemplate(value, at, false);

  if (action.type === 'service') {
    if (!/^(\/[^\s#\\]*)?$/.test(action.path)) at.report('Begin the path with /, without spaces.');
    checkTemplate(action.path, at);
    checkBody(action, at);
  } else if (action.type === 'sql') {
    if (isBlank(action.sql)) at.report('Enter the statement.');
  } else if (action.type === 'mail') {
    if ((isBlank(action.to) && !action.groups) || isBlank(action.subject))
      at.report('Enter a recipient and a subject.');
    else if (recipientsOf(action).some((each) => !/@|\{/.test(each)))
      at.report('A recipient is not an email address.');
    for (const text of [action.to, ...(action.groups ?? []), action.subject, action.text])
      checkTemplate(text, at);
    if (action.table) reach(action.table, at);
    if (action.attachments?.some((ref) => !hasFile(reach(ref, at))))
      at.report('An attachment is not a file.');
  }
}

function checkSettings(block: Block, at: At): void {
  const { records, places } = at.checker;
  const record = at.records.at(-1) ?? REQUEST;
  for (const key of writtenBy(block)) {
    const field = fieldAt(records, `${record}.${key}`);
    if (!field && block.kind === 'each') at.report('Choose a list of this request or item.');
    else if (!field) at.report('It changes a field that is not part of its request or item.');
    else if (isComputed(field)) at.report(`${field.label} is computed, so it cannot be changed.`);
    else if (block.kind === 'set') checkValue(field, block.values[key] ?? '', at);
  }
  if (block.kind === 'ask') {
    if (!block.requester && block.groups.length + block.users.length === 0)
      at.report('Choose who gets this task.');
    if (block.except.some((id) => id !== 'requester' && !places.has(id)))
      at.report('It excludes the person from a block that was removed.');
    for (const ref of [...block.groups, ...block.users].flatMap(refsIn)) reach(ref, at);
    checkTemplate(block.subject, at);
    if (block.notify !== undefined && !STEP_TYPE.test(block.notify))
      at.report('Enter a valid name for the mail server.');
    for (const ref of block.show) reach(ref, at);
  } else if (block.kind === 'step') {
    checkAction(block.action, at);
    const isWholeFile = ([key, path]: [string, string]) =>
      path === '' && fieldAt(records, `${record}.${key}`)?.type === 'file';
    if (isDownload(block.action) && !Object.entries(block.results).every(isWholeFile))
      at.report('Its response is a document, so the whole result can fill only a File field.');
    if (block.undo) checkAction(block.undo, at);
    if (block.undo) checkTarget(block.undo, at);
  } else if (block.kind === 'each' && block.until) {
    checkCondition(block.until, at);
  } else if (block.kind === 'set') {
    for (const value of Object.values(block.values)) checkTemplate(value, at, false);
  }

  const labels = endingsOf(block).map(({ label }) => label);
  if (labels.some(isBlank)) at.report('Name each answer and exit.');
  const isDecided = block.kind === 'wait' || block.branches.some(({ on }) => on === 'answer');
  const twice = repeated(isDecided ? labels : [DONE, ...labels]);
  if (twice) at.report(`Two answers or exits are named "${twice}".`);
}

function checkExit({ exit }: Branch, targets: Block[], at: At): void {
  if (!exit) return;
  if (exit.kind !== 'back') {
    if (isBlank(exit.outcome)) at.report('Enter the outcome of each exit.');
    return checkTemplate(exit.outcome, at);
  }
  if (!targets.some(({ id }) => id === exit.to))
    at.report('It can send back only to an earlier block of the same request or item.');
  const fields = exit.correct?.map((key) => reach(`${at.records.at(-1)}.${key}`, at)) ?? [];
  if (fields.some((field) => field && isComputed(field)))
    at.report('The requester cannot correct a computed field.');
}

function checkBlock({ block, records, targets }: Place, checker: Checker): void {
  const report = (message: string) => void checker.mistakes.push({ block: block.id, message });
  const at: At = { checker, records, report, hasOutcome: isClosing(block) };
  if (!block.custom) checkSettings(block, at);

  for (const branch of block.branches) {
    if (branch.on === 'case') checkCondition(branch.when, at);
    if ('time' in branch) checkTime(branch.time, at);
    if (branch.on === 'signal' && !/^[\w-]+(\.[\w-]+)*$/.test(branch.signal))
      report('Name the event with letters, digits, dots and hyphens.');
    if (branch.on === 'reminder' && branch.blocks.length === 0)
      report('Its reminder does nothing.');
    checkExit(branch, targets, at);
  }
}

export function mistakesOf(process: Process): Mistake[] {
  const { fields, request } = process;
  const records = recordsOf(process);
  const mistakes: Mistake[] = [];
  const checker = { records, places: placesOf(process), mistakes };
  const report = (message: string) => void mistakes.push({ message });
  const at: At = { checker, records: [REQUEST], report, hasOutcome: false };
  checkFields(records.get(REQUEST)?.slice(0, fields.length) ?? [], process, report);

  if (fields.filter(({ searchable }) => searchable).length > SEARCHABLE_MAX)
    report(`At most ${SEARCHABLE_MAX} fields can be searchable.`);
  if (request?.withdrawUntil && checker.places.get(request.withdrawUntil)?.records.length !== 1)
    report('Withdrawal ends at a block that was removed or is inside a loop.');
  if (hasLinks(process) && !/^https?:\/\/[^\s?#]+$/.test(process.origin ?? ''))
    report('Enter the address of the console, such as https://pawl.example.com.');

  for (const ref of refsIn(request?.title ?? ''))
    if (!fields.some((field) => ref === `${REQUEST}.${field.key}` && isAsked(field)))
      report('The title of a request can use only the fields of the start form.');

  checkTemplate(request?.title ?? '', at);
  for (const place of checker.places.values()) checkBlock(place, checker);
  checkTemplate(process.outcome, at);

  return [...new Map(mistakes.map((each) => [`${each.block} ${each.message}`, each])).values()];
}

/** Returns the whole numbers whose formulas drop the cents of an amount. */
export function roundedAmounts({ records, process }: { records: Records; process: Process }) {
  const inFields = (fields: Field[]): Mistake[] =>
    fields.flatMap((field) => {
      const currency =
        field.type === 'integer' && field.formula && currencyOf(field, fields, process.zone);
      if (!currency) return inFields(field.columns ?? []);

      const message = `${field.label}: It rounds an amount to whole ${currency}. To keep the cents, give it the type Money.`;
      return { ...doubtful('', 'rounded', [field.key], message), block: undefined };
    });
  return inFields(records.get(REQUEST) ?? []);
}

/** Returns the settings of steps that work only with an unusual service or unusual user names. */
export function doubtfulSteps({ places, records }: Omit<Checker, 'mistakes'>): Mistake[] {
  return [...places.values()].flatMap(({ block, records: names }) => {
    if (block.kind !== 'step' || block.custom) return [];

    const { id, action, undo, results } = block;
    const found: Mistake[] = [];
    for (const key of action.type === 'service' && !action.download ? Object.keys(results) : []) {
      const field = fieldAt(records, `${names.at(-1)}.${key}`);
      const message = `${field?.label} gets data instead of a file. Check "The response is a document".`;
      if (field?.type === 'file') found.push(doubtful(id, 'no-document', [key], message));
    }
    if (undo?.type === 'mail' && namesPeople(undo, records))
      found.push(doubtful(id, 'no-address', [], 'Its undo needs an address in To, not a person.'));
    return found;
  });
}
