import { setDiagnostics } from '@codemirror/lint';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useEffect, useMemo } from 'react';
import { api } from '../api/client';
import { drawnTask } from '../diagram/cards';
import { buildGraph, valueAt, type Graph } from '../diagram/graph';
import type { Mark } from '../diagram/overlay';
import { capitalize } from '../lib/format';
import { useDebounced } from '../lib/hooks';
import { memoized } from '../lib/memoized';
import { isEqual } from './edit/changes';
import { taskAt, tokenAt, type Range } from './edit/positions';
import { entryAt, nodeAt, type Source } from './edit/source';
import { exitOf, waitingOf } from './edit/waiting';
import type { Editor } from './editor';
import { plainMessage } from './findings';
import { isDesigned } from './model/marker';
import type { Doubt } from './model/process';
import { read } from './model/read';
import { review } from './review';

export const TYPING_PAUSE_MS = 250;

let revisions = 0;

/** Identifies a source in a query's key. With its text there, each render would serialize it. */
export const revisionOf = memoized<Source, number>(() => ++revisions);

export interface Problem extends Mark, Range {
  /** The name of its task. Only a text that cannot be read has a line instead. */
  place: string;
  /** The message for a reader of the YAML. */
  detail: string;
  task?: string;
  reason?: string;
  values?: Record<string, unknown>;
  /** Present if the analyst can accept it. */
  doubts?: Doubt[];
}

export interface Lint {
  /** Those of the previous text until `isCurrent`. */
  problems: Problem[];
  marks: Record<string, Problem[]>;
  isCurrent: boolean;
  error: Error | null;
}

async function lint(source: Source, signal: AbortSignal) {
  const { text } = source;
  const { findings } = await api.post('/v1/authoring/lint', { body: { source: text }, signal });
  // The editor of blocks finds its own problems, so it does not need those that it has saved.
  const shown = findings.filter(({ reason }) => reason !== 'design-problem' || !read(source.value));

  let graph: Graph | undefined;
  const problems = shown.map((finding): Problem => {
    const { severity, message, line, column } = finding;
    const range = tokenAt(text, line, column);
    graph ??= buildGraph(source.value);
    const found = taskAt(source, graph, range.from);
    const waiting = waitingOf(found);
    // The wrappers of a task have no cards.
    const task =
      waiting && found && (found.lists.length > 0 || found.kind === 'wait') && !exitOf(found)
        ? waiting.task
        : found && drawnTask(found);
    const place = source.error ? `Line ${line ?? 1}` : (task?.name ?? 'Workflow');
    const detail = capitalize(message);
    return {
      severity,
      message: plainMessage(finding, task),
      detail,
      place,
      reason: finding.reason,
      values: finding.values,
      ...range,
      task: task?.pointer,
    };
  });
  for (const { task: found, message } of isDesigned(source.value) ? [] : review(source.value)) {
    const task = found && drawnTask(found);
    const [from = 0, to = 0] = entryAt(source, found?.path ?? ['input'])?.key.range ?? [];
    const place = task?.name ?? 'Start form';
    problems.push({
      severity: 'warning',
      message,
      detail: message,
      place,
      from,
      to,
      task: task?.pointer,
    });
  }
  // A new process has no task yet, which the canvas explains.
  const blank = isEqual(valueAt(source.value, ['do']), []) ? nodeAt(source, ['do']) : undefined;
  return { text, problems: problems.filter(({ from }) => from !== blank?.range[0]) };
}

/** Runs pawl's linter after each pause in typing, and marks its findings in the text. */
export function useLint({ view }: Editor, source: Source): Lint {
  const settled = useDebounced(source, TYPING_PAUSE_MS);
  const { data, error } = useQuery({
    queryKey: ['designer', 'lint', revisionOf(settled)],
    queryFn: ({ signal }) => lint(settled, signal),
    placeholderData: keepPreviousData,
    structuralSharing: false,
    staleTime: Infinity,
    gcTime: 0,
  });
  const isCurrent = data?.text === source.text;
  useEffect(() => {
    if (isCurrent && data.text === view.state.doc.toString())
      view.dispatch(
        setDiagnostics(
          view.state,
          data.problems.map((each) => ({ ...each, message: each.detail })),
        ),
      );
  }, [view, data, isCurrent]);
  const marks = useMemo(() => {
    const byTask: Lint['marks'] = {};
    for (const problem of data?.problems ?? []) {
      if (problem.task) (byTask[problem.task] ??= []).push(problem);
    }
    return byTask;
  }, [data]);
  return { problems: data?.problems ?? [], marks, isCurrent, error };
}
