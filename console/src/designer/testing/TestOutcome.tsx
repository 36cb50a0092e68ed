import { stringAt } from '../../diagram/graph';
import { FieldValues } from '../../forms/FieldValue';
import type { FormField } from '../../forms/schema';
import { capitalize, formatDuration, taskName } from '../../lib/format';
import { Badge, ErrorState, Facts, JsonView, type Tone } from '../../ui';
import { useDesigner } from '../context';
import { rejectionText } from './rejection';
import type { TestResult, TestRun } from './useTestRun';

const PATH_TASKS_MAX = 200;

const STATUSES: Record<TestResult['status'], [Tone, string]> = {
  completed: ['success', 'Completed'],
  failed: ['danger', 'Failed'],
  incident: ['warning', 'Paused with an incident'],
  unanswered: ['warning', 'A step has no response'],
  blocked: ['warning', 'Waits forever'],
  endless: ['danger', 'Does not finish'],
  rejected: ['danger', 'Rejected'],
  cancelled: ['neutral', 'Cancelled'],
  open: ['accent', 'Still open'],
};

interface Wording {
  /** Names the blocks on a path. Without it, a path is shown as its tasks. */
  titlesOf?: (path: string[]) => string[];
  /** Describes the output. Without it, the output is shown as JSON. */
  fields?: FormField[];
  /** Explains a failure. Without it, the cluster's messages and error are shown. */
  failureOf?: (result: TestResult) => string | undefined;
}

function Result({ result, titlesOf, fields, failureOf }: Wording & { result: TestResult }) {
  const { mode } = useDesigner().setup;
  const { status, path, steps } = result;
  const [tone, label] = STATUSES[status];
  const failure = mode === 'mocks' ? failureOf?.(result) : undefined;
  // Mocked steps come without expectations, so a failure only explains why a run did not finish.
  const isExplained =
    mode === 'mocks' &&
    (failure !== undefined || ['completed', 'failed', 'incident'].includes(status));
  const all = titlesOf?.(path) ?? path.map(taskName);
  const names = all.slice(0, PATH_TASKS_MAX);
  const undone = titlesOf?.(
    steps.flatMap(({ compensation, task }) => (compensation && task) || []),
  );
  return (
    <>
      <div className="stack">
        <div className="row">
          <Badge tone={tone} dot>
            {label}
          </Badge>
          <span className="muted">after {formatDuration(result.durationMs)} of virtual time</span>
        </div>
        {failure && <p className="field-error wrap">{failure}</p>}
        {!isExplained &&
          result.failures.map(({ message, line }, index) => (
            <p key={index} className="field-error">
              {line !== undefined && `Line ${line}: `}
              {capitalize(message)}
            </p>
          ))}
        <Facts
          items={[
            ['Outcome', titlesOf && stringAt(result.output, ['outcome'])],
            ['Incident', status === 'incident' && !failure && result.message],
            ['Path', [...names, ...(all.length > names.length ? ['…'] : [])].join(' → ')],
            undone
              ? ['Undone', undone.join(' → ')]
              : ['Compensations', result.compensations.join(' → ')],
            ['Emitted', result.emitted.join(', ')],
          ]}
        />
        {steps.length > 0 && (
          <details>
            <summary className="muted">Arguments of the steps</summary>
            <JsonView label="Steps" value={steps.map(({ type, input }) => ({ [type]: input }))} />
          </details>
        )}
      </div>
      {status === 'completed' && fields && <FieldValues fields={fields} value={result.output} />}
      {status === 'completed' && !fields && <JsonView label="Output" value={result.output} />}
      {status === 'failed' && !failure && <JsonView label="Error" value={result.error} />}
    </>
  );
}

export function TestOutcome({ run, ...wording }: Wording & { run: TestRun }) {
  const { shown, error, isCurrent } = run;
  return (
    <section
      className="test-result"
      aria-label="Test result"
      aria-live="polite"
      aria-busy={!isCurrent}
      tabIndex={0}
    >
      {error && <ErrorState error={rejectionText(error)} title="The test cannot run" />}
      {shown && <Result result={shown} {...wording} />}
      {!shown && !error && (
        <span className="muted">
          {isCurrent ? 'Paste or import a scenario file.' : 'Running the test…'}
        </span>
      )}
    </section>
  );
}
