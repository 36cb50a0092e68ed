import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { api } from '../../api/client';
import { buildGraph, lineage, valueAt, type Members, type Task } from '../../diagram/graph';
import { formOf } from '../../forms/schema';
import { useDebounced } from '../../lib/hooks';
import { stringifyJson } from '../../lib/json';
import { useDesigner } from '../context';
import { applyToValue, type Change } from '../edit/changes';
import { parseSource } from '../edit/source';
import { waitingOf } from '../edit/waiting';
import { findSample, type Place } from '../inspector/sample';
import { inputText, START_FORM, type TestSetup } from '../testing/setup';
import { TYPING_PAUSE_MS } from '../useLint';
import { availableFields, type DataField } from './available';
import { isBoundary, PASS, withTaskAt, type Boundary } from './boundaries';
import { declarationOf } from './declarations';
import { resourceOf } from './resources';
import { resultsBefore } from './results';

const TEXT = { type: 'string' };
const ITEM_ERROR = {
  type: 'object',
  properties: { type: TEXT, status: { type: 'integer' }, title: TEXT, detail: TEXT },
};

/** A new loop is invalid while it has no task, but its list is chosen first. */
function withFilledLists(document: unknown): unknown {
  return buildGraph(document)
    .lists.filter(({ tasks, role }) => tasks.length === 0 && role !== 'catch')
    .map(({ path }): Change => ({ op: 'set', path, value: [{ pass: PASS }] }))
    .reduce(applyToValue, document);
}

async function inferScope(document: unknown, task: Task, place: Place, signal: AbortSignal) {
  const infer = (value: unknown) =>
    api.post('/v1/authoring/shapes', { body: { source: stringifyJson(value) }, signal });
  let root = await infer(document);
  if (!root.valid && (place === 'start' || place === 'task')) {
    // The error is often in the value that the user is about to replace.
    const value = { ...PASS, input: place === 'task' ? task.body.input : undefined };
    root = await infer(applyToValue(document, { op: 'set', path: task.path, value }));
  }
  const found = root.tasks.find((each) => each.task === task.pointer);
  if (!found) return undefined;
  const scopes: Record<Place, Members> = {
    start: found.before,
    task: found.body,
    error: { ...found.body, '.': {} },
    output: found.output,
    export: found.export,
    compensation: { ...found.body, $output: found.export.$output },
  };
  return { root, shapes: scopes[place] };
}

function followsReceipt(task: Task): boolean {
  const above = lineage(task).find(({ list, index }) => index > 0 && list.role !== 'branches');
  const before = above?.list.tasks[above.index - 1];
  if (!before || task.body.input || valueAt(before.body, ['output', 'as'])) return false;
  return resourceOf(before.body) === 'mail' || waitingOf(before)?.key !== undefined;
}

async function findFields(
  original: unknown,
  owner: Task | undefined,
  where: Place | Boundary,
  setup: TestSetup,
  signal: AbortSignal,
): Promise<{ fields: DataField[]; note?: string }> {
  const { document, pointer } = isBoundary(where)
    ? withTaskAt(original, where, owner)
    : { document: original, pointer: owner?.pointer ?? '' };
  const place = isBoundary(where) ? 'start' : where;
  const graph = buildGraph(document);
  const task = graph.tasks.get(pointer) as Task;
  // Collect gets no result from inside its loop: a failed item would report that of the last one.
  const results = resultsBefore(graph, graph.tasks.get(owner?.pointer ?? '') ?? task);
  const copy = withFilledLists(
    results.flatMap(({ changes }) => changes).reduce(applyToValue, document),
  );
  const [scope, sample] = await Promise.all([
    inferScope(copy, task, place, signal),
    // The test result reports why a run fails; the fields are useful without their examples.
    findSample(copy, task, place, setup, signal).catch(() => undefined),
  ]);
  const form = valueAt(document, START_FORM);
  const input = parseSource(inputText(document, setup)).value;
  const { root, shapes } = scope ?? { root: form, shapes: { '$workflow.input': form } };
  // A shape does not list the options of a `oneOf`.
  const keeping = buildGraph(copy);
  const withCodes = (field: DataField): DataField => {
    const path = declarationOf(keeping, task, field.path);
    if (!path || !valueAt(copy, [...path, 'oneOf'])) return field;
    const { choices, choiceLabels } = formOf(valueAt(copy, path));
    return choices.length > 0 ? { ...field, choices, choiceLabels } : field;
  };
  const fields = availableFields({
    root,
    shapes: where === 'item-end' ? { ...shapes, $error: ITEM_ERROR } : shapes,
    sample: sample ?? { input: undefined, variables: { workflow: { input } } },
    results,
    isOwnData: ['error', 'output', 'export', 'item-end'].includes(where),
    hidesData: followsReceipt(task),
  }).map(withCodes);
  if (!scope)
    return {
      fields,
      note: 'Some fields are missing: the definition has an error, or no path leads here.',
    };
  return {
    fields,
    note: sample ? undefined : 'Some examples are missing: the test run does not get here.',
  };
}

/** Returns the fields at a place. With `isPlaceholderData`, they may be stale. */
export function useFields(task: Task | undefined, place: Place | Boundary) {
  const { source, setup } = useDesigner();
  const settled = useDebounced(source, TYPING_PAUSE_MS);
  return useQuery({
    queryKey: ['designer', 'fields', source.text, task?.pointer, place, setup],
    queryFn: ({ signal }) => findFields(source.value, task, place, setup, signal),
    enabled: settled === source,
    placeholderData: keepPreviousData,
    structuralSharing: false,
    staleTime: Infinity,
    gcTime: 0,
  });
}
