import type { Schemas } from '../../api/client';
import { plural } from '../../lib/format';
import { useTaskName } from '../../process/context';
import { useDenial } from '../../shell/session';
import { JsonView } from '../../ui';

interface PayloadProps {
  label: string;
  note?: string;
  value: unknown;
  omitted?: boolean;
}

function Payload({ label, note, value, omitted }: PayloadProps) {
  if (value === undefined && !omitted) return null;
  return (
    <div className="payload">
      <h3 className="wrap">
        {label} <span className="muted">{note}</span>
      </h3>
      {omitted ? (
        <p className="muted">The value is too large to be shown here.</p>
      ) : (
        <JsonView label={label} value={value} />
      )}
    </div>
  );
}

export function Data({ workflow }: { workflow: Schemas['Workflow'] }) {
  const taskName = useTaskName();
  const { steps, compensations, omitted } = workflow;
  const denial = useDenial('read');
  return (
    <div className="panel-scroll stack">
      {denial && <p className="muted">Payloads are hidden. {denial}</p>}
      <Payload label="Error" value={workflow.error} />
      <Payload label="Output" value={workflow.output} />
      <Payload label="Input" value={workflow.input} />
      <Payload
        label="Variables"
        note="$context"
        value={workflow.variables}
        omitted={workflow.variablesOmitted}
      />
      {steps.map(({ step, task, type, state, input, inputOmitted }) => (
        <Payload
          key={step}
          label={`Arguments of ${taskName(task)}`}
          note={`${type}, ${state}`}
          value={input}
          omitted={inputOmitted}
        />
      ))}
      {compensations.map(({ task, type, input, inputOmitted }, index) => (
        <Payload
          key={index}
          label={`Compensation of ${taskName(task)}`}
          note={type}
          value={input}
          omitted={inputOmitted}
        />
      ))}
      {omitted?.compensations ? (
        <p className="muted">{plural(omitted.compensations, 'more compensation')}</p>
      ) : null}
      <Payload label="Signals that no task has consumed" value={workflow.pendingEvents} />
    </div>
  );
}
