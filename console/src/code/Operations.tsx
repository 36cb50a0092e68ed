import { useMemo } from 'react';
import { capitalize, plural } from '../lib/format';
import type { HistoryEvent } from '../pages/workflow/history/history';
import { Rows } from '../pages/workflow/Rows';
import { Badge, Empty, Facts, JsonView, type Tone } from '../ui';
import { operationsOf, type Operation } from './turns';

const TONES: Record<Operation['state'], Tone> = {
  open: 'accent',
  completed: 'success',
  failed: 'danger',
  cancelled: 'neutral',
  compensated: 'warning',
};

const keyOf = ({ id }: Operation) => id;

function Details({ operation }: { operation: Operation }) {
  const { kind, line, time, state, outcome, failures } = operation;
  const values: [string, unknown][] = [
    ['Arguments', operation.arguments],
    [state === 'failed' ? 'Error' : 'Result', outcome],
    ['Last error', state === 'open' ? failures?.error : undefined],
  ];
  return (
    <>
      <Facts
        items={[
          ['Kind', capitalize(kind)],
          ['Line', line],
          ['Started', time],
        ]}
      />
      {values
        .filter(([, value]) => value !== undefined)
        .map(([label, value]) => (
          <div key={label}>
            <h3>{label}</h3>
            <JsonView label={label} value={value} />
          </div>
        ))}
    </>
  );
}

/** Lists what a function has awaited, with its source lines. */
export function Operations(props: { events: readonly HistoryEvent[]; isOpen: boolean }) {
  const { events, isOpen } = props;
  const operations = useMemo(() => operationsOf(events), [events]);
  if (operations.length === 0) return <Empty icon="clock" title="The function has no operations" />;
  return (
    <Rows
      label="Operations"
      rows={operations}
      keyOf={keyOf}
      summary={({ name, line, state, failures }) => (
        <>
          <span className="grow truncate">
            {name} <span className="muted small">{line}</span>
          </span>
          {state === 'open' && !isOpen ? (
            <Badge tone="neutral">Ended with the run</Badge>
          ) : state === 'open' && failures ? (
            <Badge tone="warning">{plural(failures.count, 'failed attempt')}</Badge>
          ) : (
            <Badge tone={TONES[state]}>{capitalize(state)}</Badge>
          )}
        </>
      )}
      details={(operation) => <Details operation={operation} />}
    />
  );
}
