import { keepPreviousData, useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { api, ApiError } from '../../api/client';
import type { Task } from '../../diagram/graph';
import { capitalize } from '../../lib/format';
import { useDebounced } from '../../lib/hooks';
import { JsonView } from '../../ui';
import { useDesigner } from '../context';
import { TYPING_PAUSE_MS } from '../useLint';
import { findSample, type Place } from './sample';

const CACHING = {
  staleTime: Infinity,
  gcTime: 0,
  structuralSharing: false,
  placeholderData: keepPreviousData,
};

/** Shows the value of a jq program with the data that the task gets in the test run. */
export function Preview({ task, place, program }: { task: Task; place: Place; program: string }) {
  const { source, setup } = useDesigner();
  const expression = useDebounced(program, TYPING_PAUSE_MS);
  const sampleKey = [source.text, task.pointer, place, setup];
  const sample = useQuery({
    queryKey: ['designer', 'sample', ...sampleKey],
    queryFn: async ({ signal }) =>
      (await findSample(source.value, task, place, setup, signal)) ?? null,
    ...CACHING,
  });
  const result = useQuery({
    queryKey: ['designer', 'preview', ...sampleKey, expression],
    queryFn: ({ signal }) =>
      api.post('/v1/authoring/expression', { body: { expression, ...sample.data }, signal }),
    enabled: Boolean(sample.data) && !sample.isPlaceholderData,
    ...CACHING,
  });

  const error = sample.error ?? result.error;
  let content: ReactNode = <span className="muted">Evaluating…</span>;
  if (sample.error instanceof ApiError && sample.error.code === 'INVALID') {
    content = (
      <span className="muted">
        Fix the errors in the definition and in the test setup to see a preview.
      </span>
    );
  } else if (error) {
    content = <span className="field-error">{capitalize(error.message)}</span>;
  } else if (sample.data === null) {
    content = (
      <span className="muted">
        The test run does not get here. Change its input or mocked steps to see a preview.
      </span>
    );
  } else if (result.data?.error) {
    content = <span className="field-error">{capitalize(result.data.error.message)}</span>;
  } else if (result.data) {
    content = <JsonView label="Value" value={result.data.outputs[0]} />;
  }
  return (
    <div className="preview" role="group" aria-label="Preview">
      <span className="muted">Preview with the data of the test run</span>
      <div aria-live="polite">{content}</div>
      {sample.data && (
        <details>
          <summary className="muted">
            Show the input (<code>.</code>)
          </summary>
          <JsonView label="Input of the expression" value={sample.data.input} />
        </details>
      )}
    </div>
  );
}
