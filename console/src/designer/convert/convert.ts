// Turns a definition of plain tasks into a process of blocks, and lists what behaves differently.
import { buildGraph, valueAt } from '../../diagram/graph';
import { writeChecked } from '../blocks/problems';
import { keptKey } from '../data/kept';
import type { Process } from '../model/process';
import { RESERVED } from '../model/tree';
import { schemaOf } from './calls';
import { membersOf, reject, rejectValue, type Conversion } from './conversion';
import { fieldsOf, templateOf } from './data';
import { flowOf } from './flow';

const COMMON_CHANGES = [
  'The output of a run is its whole record, with the outcome.',
  'A required text cannot be blank, a number has at most four decimals, a date must have the ' +
    'form 2030-12-31, and an optional field can be null.',
  'The tasks get new names, which affects scenario files, statistics and the migration of open ' +
    'runs. Comments in the YAML are not copied.',
];

/** Programs start the process with these keys, so they cannot change. */
function addStartForm(at: Conversion, input: unknown): void {
  for (const field of fieldsOf(at, schemaOf(at, input))) {
    const { key } = field;
    if (RESERVED.includes(key) || !/^[a-z]\w*$/.test(key)) rejectValue(at, 'field name', key);

    at.fields.push(field);
    at.names.push(key);
    at.sources.set(`$workflow.input.${key}`, field);
  }
}

function requestOf(at: Conversion, request: unknown): Process['request'] {
  if (request === undefined) return undefined;

  const { title = '' } = membersOf(at, request, ['title', 'outcome']);
  const sources = new Map(at.sources);
  for (const field of at.fields) sources.set(`.${field.key}`, field);

  at.changes.add(
    'Of the result, the requester sees only the outcome. Show more under "The page of a request".',
  );
  return { title: templateOf({ ...at, sources }, title), sees: [], hidesDecisions: true };
}

export interface Converted {
  definition: unknown;
  changes: string[];
}

/** Throws a `ConversionError` that names the first obstacle. `zone` applies if no task has one. */
export function convert(definition: unknown, zone: string): Converted {
  const at: Conversion = {
    fields: [],
    sources: new Map(),
    names: [],
    zones: new Set(),
    changes: new Set(),
    place: 'The workflow',
  };
  const { document, input, use } = membersOf(at, definition, ['document', 'input', 'use', 'do']);
  const pawl = valueAt(document, ['metadata', 'pawl']);
  const settings = membersOf(at, pawl, ['defaults', 'request', 'attributes', 'record']);
  membersOf(at, use, ['secrets']);
  if (settings.defaults === 'standard')
    at.changes.add(
      'A step that fails is retried, and then opens an incident instead of failing the run.',
    );

  const graph = buildGraph(definition);
  addStartForm({ ...at, place: 'The start form' }, input);
  const request = requestOf(at, settings.request);
  const { blocks, exit } = flowOf(at, graph.root.tasks, true);
  if (exit?.kind !== 'finish') reject(at, 'a compensation at its end');

  // A later task would read whichever of the two results was kept last.
  const keys = [...graph.tasks.values()].flatMap((task) => keptKey(task) ?? []);
  if (new Set(keys).size < keys.length) reject(at, 'two results under one name');

  const [own = zone] = at.zones;
  const process = { fields: at.fields, blocks, outcome: exit.outcome, zone: own, request };
  return {
    definition: writeChecked(process, { document }),
    changes: [...at.changes, ...COMMON_CHANGES],
  };
}
