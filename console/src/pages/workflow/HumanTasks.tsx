/** The human tasks of a run: the candidates, what they were shown, and the decision. */

import { Shown } from '../../inbox/Shown';
import { displayValue, valueAt } from '../../lib/json';
import { useTaskName } from '../../process/context';
import { Badge, Facts, Time, type Tone } from '../../ui';
import type { Span } from './history/progress';

function namesOf(args: unknown, key: string): string {
  const names = valueAt(args, key);
  return Array.isArray(names) ? names.map(displayValue).join(', ') : '';
}

/** `args` are the arguments of `pawl.human`. */
export function Candidates({ args }: { args: unknown }) {
  return (
    <Facts
      inline
      items={[
        ['Title', displayValue(valueAt(args, 'title') ?? '')],
        ['Users', namesOf(args, 'users')],
        ['Groups', namesOf(args, 'groups')],
        ['Except', namesOf(args, 'except')],
      ]}
    />
  );
}

function stateOf({ state, last }: Span): [Tone, string] {
  if (state === 'open') return ['accent', 'Open'];
  if (state === 'overdue') return ['warning', 'Deadline passed'];
  if (last?.event === 'step-completed') return ['success', `Decided by ${last.actor}`];
  return ['neutral', last?.event === 'step-skipped' ? 'Skipped' : 'Closed without a decision'];
}

export function HumanTask({ span }: { span: Span }) {
  const { opened, reassigned, last } = span;
  const taskName = useTaskName();
  const [tone, state] = stateOf(span);
  const shown = valueAt(opened?.value, 'show');
  return (
    <section className="stack human-task" aria-label={taskName(opened?.task ?? '')}>
      <div className="row">
        <Badge tone={tone}>{state}</Badge>
        <span className="muted">
          {taskName(opened?.task ?? '')}, <Time value={(last ?? opened)?.time} />
        </span>
      </div>
      <Candidates args={Object.assign({}, opened?.value, reassigned?.value)} />
      {reassigned && (
        <p className="muted wrap">
          Reassigned by {reassigned.actor}
          {reassigned.detail && `: ${reassigned.detail}`}
        </p>
      )}
      {shown !== undefined && (
        <>
          <h3>Shown</h3>
          <Shown value={shown} />
        </>
      )}
      {last?.event === 'step-completed' && (
        <>
          <h3>Decision</h3>
          <Shown value={valueAt(last.value, 'value') ?? null} />
        </>
      )}
    </section>
  );
}

const SHOWN_MAX = 100;

/** The newest task comes first. */
export function HumanTasks({ spans }: { spans: readonly Span[] }) {
  return (
    <div className="panel-scroll stack" tabIndex={0}>
      {spans
        .slice(-SHOWN_MAX)
        .reverse()
        .map((span) => (
          <HumanTask key={span.first.key} span={span} />
        ))}
      {spans.length > SHOWN_MAX && <p className="muted">The timeline has the earlier ones.</p>}
    </div>
  );
}
