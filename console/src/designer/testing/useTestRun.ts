import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useMemo, useState } from 'react';
import { api, type Schemas } from '../../api/client';
import { stringAt } from '../../diagram/graph';
import type { Overlay } from '../../diagram/overlay';
import { useDebounced } from '../../lib/hooks';
import type { Source } from '../edit/source';
import { revisionOf, TYPING_PAUSE_MS } from '../useLint';
import { scenarioWithEvents } from './events';
import { mockedTasks, mockOf, type TestSetup } from './setup';

export type TestResult = Schemas['TestResult'];

export interface TestRun {
  results: TestResult[];
  /** The result that the diagram shows. */
  shown?: TestResult;
  show: (scenario: string) => void;
  overlay: Overlay;
  isCurrent: boolean;
  error: Error | null;
}

/** Returns the tasks whose errors were caught: the last of a `try` before its `catch` began. */
function caughtTasks(path: string[]): string[] {
  return [...new Set(path)].flatMap((pointer) =>
    [...pointer.matchAll(/\/catch\/do\/0\//g)].flatMap(({ index }) => {
      const attempt = `${pointer.slice(0, index)}/try/`;
      return (
        path.slice(0, path.indexOf(pointer)).findLast((each) => each.startsWith(attempt)) ?? []
      );
    }),
  );
}

function overlayOf(result: TestResult, document: unknown, setup: TestSetup): Overlay {
  const mocks = new Map(mockedTasks(document, setup).map(({ task, mock }) => [task.pointer, mock]));
  const { status, path, steps, task, error } = result;
  const tasksOf = (list: typeof steps) => list.flatMap((step) => step.task ?? []);
  const isMockedFailure = ({ task = '', type, compensation }: (typeof steps)[number]) =>
    setup.mode === 'mocks' &&
    !compensation &&
    ['fail', 'hang'].includes((mocks.get(task) ?? mockOf(setup, type)).outcome);
  const failedAt = task ?? stringAt(error, ['instance']);
  const current = result.waiting ?? [];
  const failed = [
    ...(failedAt ? [failedAt] : []),
    ...tasksOf(steps.filter(isMockedFailure)),
    ...caughtTasks(path).filter((pointer) => result.unfinished?.includes(pointer)),
  ];
  return {
    path,
    current,
    unfinished: result.unfinished,
    stopped: status === 'incident' && task ? [task] : [],
    failed: failed.filter((pointer) => !current.includes(pointer)),
    compensated: tasksOf(
      steps.filter((step) => step.compensation && result.compensations.includes(step.type)),
    ),
  };
}

async function run(
  { text, value }: Source,
  setup: TestSetup,
  signal: AbortSignal,
): Promise<TestResult[]> {
  if (setup.mode === 'file' && setup.file.trim() === '') return [];
  const test =
    setup.mode === 'file'
      ? { scenarios: setup.file }
      : { scenario: await scenarioWithEvents(value, setup, signal), echoUnmocked: true };
  const { results } = await api.post('/v1/authoring/test', {
    body: { source: text, ...test },
    signal,
  });
  return results;
}

/** Turns what the user has entered into the setup that runs. */
type Prepare = (source: Source, setup: TestSetup, signal: AbortSignal) => Promise<TestSetup>;

/** While it is enabled, runs the test again after each change of the text or the setup. */
export function useTestRun(
  source: Source,
  setup: TestSetup,
  enabled: boolean,
  prepare?: Prepare,
): TestRun {
  const latest = useMemo(() => ({ source, setup }), [source, setup]);
  const settled = useDebounced(latest, TYPING_PAUSE_MS);
  const [chosen, show] = useState<string>();
  const query = useQuery({
    queryKey: ['designer', 'test', revisionOf(settled.source), settled.setup],
    async queryFn({ signal }) {
      const prepared = (await prepare?.(settled.source, settled.setup, signal)) ?? settled.setup;
      return { ...settled, setup: prepared, results: await run(settled.source, prepared, signal) };
    },
    placeholderData: keepPreviousData,
    structuralSharing: false,
    staleTime: Infinity,
    gcTime: 0,
    enabled,
  });
  const data = enabled ? query.data : undefined;
  const results = data?.results ?? [];
  const shown = results.find(({ scenario }) => scenario === chosen) ?? results[0];
  const overlay = useMemo(
    () => (shown && data ? overlayOf(shown, data.source.value, data.setup) : {}),
    [shown, data],
  );
  return {
    results,
    shown,
    show,
    overlay,
    isCurrent: settled === latest && !query.isFetching,
    error: query.error,
  };
}
