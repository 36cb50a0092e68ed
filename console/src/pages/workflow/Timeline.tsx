import { useContext } from 'react';
import type { Schemas } from '../../api/client';
import { capitalize, formatDuration } from '../../lib/format';
import { useNow } from '../../lib/hooks';
import { BlocksContext, useTaskName } from '../../process/context';
import { Empty, Facts, JsonView, type Tone } from '../../ui';
import { detailOf } from './history/history';
import { HumanTask } from './HumanTasks';
import type { Span } from './history/progress';
import { Rows } from './Rows';

type Workflow = Schemas['Workflow'];

function toneOf({ kind, state }: Span): Tone {
  if (state === 'failed' || kind === 'incident') return 'danger';
  if (kind === 'compensation' || kind === 'backoff' || state === 'overdue') return 'warning';
  if (state === 'open' || kind === 'operator') return 'accent';
  if (state === 'settled') return 'success';
  return kind === 'step' && state === 'completed' ? 'success' : 'neutral';
}

/** Says in words what the colour of the bar says. */
function noteOf({ kind, state, first, last, opened }: Span): string {
  if (opened && last?.event === 'step-completed') return `decided by ${last.actor}`;
  if (state === 'overdue') return 'deadline passed';
  if (state === 'settled') return 'settled as done';
  if (kind === 'operator') return first.actor ?? '';
  if (kind === 'task') return detailOf(first) ? `→ ${detailOf(first)}` : '';
  const attempt = kind === 'step' && (first.attempt ?? 1) > 1 && `attempt ${first.attempt}`;
  const outcome = (state === 'failed' || state === 'abandoned') && state;
  const remark = last?.event === 'step-abandoned' && last.detail;
  return [kind !== 'step' && kind, opened && 'human task', attempt, outcome, remark]
    .filter(Boolean)
    .join(', ');
}

function Details({ span, workflow, now }: { span: Span; workflow: Workflow; now: number }) {
  const { first, last, start, dispatched, end = now } = span;
  const blocks = useContext(BlocksContext);
  const isStep = first.step !== undefined;
  const input =
    span.state === 'open'
      ? workflow.steps.find(({ step }) => step === first.step)?.input
      : undefined;
  const resultLabel = span.state === 'failed' ? 'Error' : isStep ? 'Output' : 'Value';
  return (
    <>
      <Facts
        items={[
          ['Task', !blocks && first.task],
          ['Type', first.type],
          ['Started', first.time],
          ['Queued for', isStep && formatDuration((dispatched ?? end) - start)],
          ['Ran for', dispatched && formatDuration(end - dispatched)],
          ['Due', first.dueAt],
          ['Detail', !isStep && detailOf(first)],
          [
            'Arguments',
            isStep && input === undefined && (
              <span className="muted">Not stored after a step has finished</span>
            ),
          ],
        ]}
      />
      {input !== undefined && (
        <>
          <h3>Arguments</h3>
          <JsonView label="Arguments" value={input} />
        </>
      )}
      {last?.value !== undefined && (
        <>
          <h3>{resultLabel}</h3>
          <JsonView label={resultLabel} value={last.value} />
        </>
      )}
    </>
  );
}

const keyOf = (span: Span) => span.first.key;

export function Timeline({ workflow, spans }: { workflow: Workflow; spans: readonly Span[] }) {
  const now = useNow();
  const taskName = useTaskName();
  const from = spans[0]?.start;
  if (from === undefined) return <Empty icon="clock" title="No task has run here" />;
  const total = Math.max(
    1,
    spans.reduce((latest, span) => Math.max(latest, span.end ?? now), from) - from,
  );
  const bar = (start: number, end: number) => ({
    left: `${(100 * (start - from)) / total}%`,
    width: `${(100 * Math.max(0, end - start)) / total}%`,
  });
  return (
    <>
      <div className="timeline-axis muted small" aria-hidden="true">
        <span className="span-name">Task</span>
        <span className="span-track">
          {[0, 0.5, 1].map((share) => (
            <span key={share}>{share ? formatDuration(total * share) : 0}</span>
          ))}
        </span>
        <span className="span-time">Duration</span>
      </div>
      <Rows
        label="Timeline"
        rows={spans}
        keyOf={keyOf}
        summary={(span) => {
          const { first, start, end = now } = span;
          const busyFrom = first.step === undefined ? start : (span.dispatched ?? end);
          const isInstant = span.first === span.last;
          return (
            <>
              <span className="span-name truncate">
                {span.kind === 'operator'
                  ? capitalize(first.type ?? '')
                  : taskName(first.task ?? '')}{' '}
                <span className="muted small">{noteOf(span)}</span>
              </span>
              <span className={`span-track tone-${toneOf(span)}`}>
                {busyFrom > start && <span className="bar queued" style={bar(start, busyFrom)} />}
                <span
                  className={isInstant ? 'bar instant' : 'bar'}
                  style={isInstant ? { left: bar(start, end).left } : bar(busyFrom, end)}
                />
              </span>
              <span className="span-time muted small">
                {!isInstant && formatDuration(end - start)}
              </span>
            </>
          );
        }}
        details={(span) =>
          span.opened ? (
            <HumanTask span={span} />
          ) : (
            <Details span={span} workflow={workflow} now={now} />
          )
        }
      />
    </>
  );
}
