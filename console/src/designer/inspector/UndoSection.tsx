// A compensation is a call, so it has the forms of a task.
import { stringAt, valueAt, type Members, type Task } from '../../diagram/graph';
import { isObject } from '../../lib/json';
import { useDesigner } from '../context';
import { isServiceRequest, resourceOf } from '../data/resources';
import { clearValue, setValue, type Action } from '../edit/actions';
import { applyToValue } from '../edit/changes';
import { undoCalls } from '../templates';
import { ChoiceField, FlagField, Section, ValueField } from './fields';
import { Arguments } from './kinds';
import { RetryFields } from './policies';

const KINDS = [
  ['', 'Nothing'],
  ['service', 'A named service'],
  ['http', 'An HTTP request'],
  ['mail', 'A mail'],
  ['sql', 'SQL'],
  ['step', 'A step of a worker'],
] as const;

function kindOf(call: Members): string {
  if (call.call === 'http') return 'http';
  return isServiceRequest(call) ? 'service' : (resourceOf(call) ?? 'step');
}

export function UndoSection({ task }: { task: Task }) {
  const { source, stepTypes } = useDesigner();
  const base = [...task.path, 'metadata', 'pawl', 'compensate'];
  const found = valueAt(source.value, base);
  const body = isObject(found) ? found : undefined;
  const choose = (kind: string): Action => {
    if (kind !== '')
      return setValue(base, {
        ...undoCalls(task.body, stepTypes)[kind],
        ...(body?.retry !== undefined && { retry: body.retry }),
      });
    const first = clearValue(source.value, base.with(-1, 'compensateOn'), base.length);
    const rest = first.reduce(applyToValue, source.value);
    return { changes: [...first, ...clearValue(rest, base, task.path.length)] };
  };
  return (
    <Section title="Undo" isUsed={Boolean(body)}>
      <ChoiceField
        label="Undo with"
        value={body ? kindOf(body) : ''}
        options={KINDS}
        toAction={choose}
        hint="It runs when an exit undoes what was done, or when the run is cancelled."
      />
      {body && (
        <div className="stack" role="group" aria-label="Undo">
          {stringAt(body, ['call']) !== 'http' && (
            <ValueField
              label={isServiceRequest(body) ? 'Service' : 'Step type'}
              base={base}
              path={['call']}
              suggestions={stepTypes}
              isRequired
            />
          )}
          <Arguments task={{ ...task, path: base, body }} place="compensation" />
          <FlagField
            label="Also undo if it is unknown whether the task took effect"
            base={task.path}
            path={['metadata', 'pawl', 'compensateOn']}
            on={['completed', 'unknown']}
            isOn={(value) => Array.isArray(value) && value.includes('unknown')}
          />
          <RetryFields base={base} absent="Default (ten attempts)" />
        </div>
      )}
    </Section>
  );
}
