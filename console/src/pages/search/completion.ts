/** Completion for the query language of docs/reference/searching.md. */

export interface Suggestion {
  text: string;
  note?: string;
}

/** The names that the namespace uses: attributes, and sample values by field. */
export type Vocabulary = ReadonlyMap<string, readonly string[]>;

export interface Completion {
  /** The suggestions replace the text from here to the cursor. */
  from: number;
  suggestions: Suggestion[];
}

/** Quotes a value so that it matches only itself. */
export function literal(value: unknown): string {
  return typeof value === 'string' ? `"${value.replace(/["\\*]/g, '\\$&')}"` : String(value);
}

const TIMES = ['15m ago', '1h ago', '1d ago', '7d ago'];
const STATUSES = [
  'running',
  'waiting',
  'paused',
  'completed',
  'faulted',
  'cancelled',
  'terminated',
];

const FIELDS = new Map<string, { note: string; values?: string[] }>([
  ['status', { note: 'running, faulted, …', values: STATUSES }],
  ['definition', { note: 'name of the definition' }],
  ['version', { note: 'version of the definition' }],
  ['@workflowId', { note: 'workflow ID; * matches any suffix' }],
  ['@startedAt', { note: 'timestamp', values: TIMES }],
  ['@finishedAt', { note: 'timestamp', values: TIMES }],
  ['incident', { note: 'has an open incident', values: ['true', 'false'] }],
  ['@unsettled', { note: 'finished, but effects may remain', values: ['true', 'false'] }],
  ['@pendingCompensations', { note: 'failed without compensating', values: ['true', 'false'] }],
  ['@unknownOutcomes', { note: 'a step may have taken effect', values: ['true', 'false'] }],
  ['@postponed', { note: 'a worker has put off a retry', values: ['true', 'false'] }],
  ['@failing', { note: 'a step has failed five times or more', values: ['true', 'false'] }],
  ['@waitsForPerson', { note: 'has an open human task', values: ['true', 'false'] }],
  ['@assignedAt', { note: 'start of the oldest running step', values: TIMES }],
  ['@task', { note: 'name or path of a current task' }],
  ['@cause', { note: 'ID of the cause or error of an incident' }],
  ['@error', { note: 'error or open incident' }],
  ['@parent', { note: 'workflow ID or run ID of the parent' }],
  ['@run', { note: 'run ID' }],
  ['@request', { note: 'part of the title or requester, or reference' }],
]);

type Expected = 'field' | 'operator' | 'value' | 'list' | 'connective';

function advance(expected: Expected, token: string): Expected {
  switch (expected) {
    case 'field':
      return token === 'not' || token === '(' ? 'field' : 'operator';
    case 'operator':
      return token === 'not' ? 'operator' : token === 'in' ? 'list' : 'value';
    case 'value':
      return 'connective';
    case 'list':
      return token === ')' ? 'connective' : 'list';
    case 'connective':
      return token === 'and' || token === 'or' ? 'field' : 'connective';
  }
}

function operators(field: string): string[] {
  if (field === '@startedAt' || field === '@finishedAt') return ['>', '<'];
  if (field === 'incident') return ['='];
  return ['=', '!=', ...(FIELDS.has(field) ? [] : ['>', '>=', '<', '<=']), 'in (', 'not in ('];
}

function candidates(expected: Expected, field: string, vocabulary: Vocabulary): Suggestion[] {
  const plain = (texts: readonly string[]) => texts.map((text) => ({ text }));
  switch (expected) {
    case 'field':
      return [...new Set([...FIELDS.keys(), ...vocabulary.keys()])].map((text) => ({
        text,
        note: FIELDS.get(text)?.note ?? 'attribute',
      }));
    case 'operator':
      return plain(operators(field));
    case 'value':
    case 'list':
      return plain(FIELDS.get(field)?.values ?? vocabulary.get(field) ?? []);
    case 'connective':
      return plain(['and', 'or']);
  }
}

const TOKEN = /"(?:[^"\\]|\\.?)*"?|[<>!]=?|[=(),]|[^\s"<>!=(),]+/g;

/** Suggests what can follow `text`, which is the query up to the cursor. */
export function complete(text: string, vocabulary: Vocabulary): Completion {
  const tokens = [...text.matchAll(TOKEN)];
  const last = tokens.at(-1);
  const isTyping =
    last && last.index + last[0].length === text.length && !/^[<>!=(),]/.test(last[0]);
  const prefix = isTyping ? last[0] : '';
  let expected: Expected = 'field';
  let field = '';
  for (const [token] of isTyping ? tokens.slice(0, -1) : tokens) {
    if (expected === 'field') field = token;
    expected = advance(expected, token.toLowerCase());
  }
  const bare = (word: string) => word.replace(/^"/, '').toLowerCase();
  const matches = (word: string) => bare(word).startsWith(bare(prefix));
  const suggestions = candidates(expected, field, vocabulary).filter(
    ({ text }) => text !== prefix && (matches(text) || matches(text.replace(/^@/, ''))),
  );
  return { from: text.length - prefix.length, suggestions: suggestions.slice(0, 12) };
}

/** Reads a single word as a workflow ID, and anything else as a query. */
export function queryOf(text: string): string {
  if (!/^[^\s"<>!=()]+$/.test(text)) return text;
  return `@workflowId = ${literal(text).replace(/\\\*"$/, '*"')}`;
}
