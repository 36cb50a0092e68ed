// What employees see: the start form, the outcome, and the options of a task's form.
import { valueAt, type Task } from '../../diagram/graph';
import { fieldsOf } from '../../forms/schema';
import { sentence } from '../../lib/format';
import { Checkbox } from '../../ui';
import { useDesigner } from '../context';
import { requiredOf } from '../data/schemas';
import { clearValue, setValue } from '../edit/actions';
import { isApproval, isOutcome } from '../edit/waiting';
import { REQUEST } from '../templates';
import { AS_TEXT, FlagField, ValueField } from './fields';

const toggled = (names: unknown[], name: string) =>
  names.includes(name) ? names.filter((other) => other !== name) : [...names, name];

export function OutcomeFields() {
  const { source, graph, attempt } = useDesigner();
  if (!valueAt(source.value, REQUEST)) return null;
  const path = [...REQUEST, 'outcome'];
  const shown = [valueAt(source.value, path)].flat().filter((name) => typeof name === 'string');
  const set = [...graph.tasks.values()]
    .filter(isOutcome)
    .flatMap(({ body }) => Object.keys(body.set ?? {}));
  const write = (names: unknown[]) =>
    names.length > 0
      ? setValue(path, names)
      : { changes: clearValue(source.value, path, REQUEST.length) };
  return (
    <div className="field" role="group" aria-label="The requester sees">
      <span className="builder-label">The requester sees</span>
      {[...new Set(['outcome', ...set, ...shown])].map((name) => (
        <Checkbox
          key={name}
          label={sentence(name)}
          checked={shown.includes(name)}
          onChange={() => attempt(() => write(toggled(shown, name)))}
        />
      ))}
      <div className="field-hint">These are fields of the Outcome task that ends the run.</div>
    </div>
  );
}

export function RequestFields() {
  const isOffered = Boolean(valueAt(useDesigner().source.value, REQUEST));
  return (
    <>
      <FlagField
        label="Employees can start this from a form"
        base={['document']}
        path={REQUEST.slice(1)}
        on={{ outcome: ['outcome'] }}
        isOn={Boolean}
      />
      {isOffered && (
        <div className="stack builder-nested">
          <ValueField label="Description" base={['document']} path={['summary']} />
          <ValueField
            label="Title of a request"
            base={REQUEST}
            path={['title']}
            place="workflow-start"
            picking={AS_TEXT}
          />
          <OutcomeFields />
        </div>
      )}
    </>
  );
}

/** The options of one field of a human task's form. */
export function FieldOptions({ task, name }: { task: Task; name: string }) {
  const { source, attempt } = useDesigner();
  const base = [...task.path, 'with'];
  const member = (...path: string[]) => valueAt(source.value, [...base, ...path]);
  const kind = fieldsOf(member('form')).find((field) => field.name === name)?.kind ?? '';
  const type = member('form', 'properties', name, 'type');
  const always = requiredOf(member('form')).filter((other) => other !== 'approved');
  const toReject = [member('requiredToReject') ?? always].flat();
  return (
    <details>
      <summary className="muted small">More options</summary>
      <div className="stack">
        <ValueField
          label="Default"
          base={base}
          path={['defaults', name]}
          type={type === 'string' ? 'text' : 'literal'}
          place="task"
          picking={{
            types: typeof type === 'string' ? [type.replace('integer', 'number')] : undefined,
          }}
        />
        {['string', 'number', 'integer'].includes(kind) && (
          <ValueField
            label="Choices from a list"
            base={base}
            path={['choices', name]}
            place="task"
            picking={{ types: ['array'], replaces: true }}
            hint="Pick a list of texts, of numbers, or of groups with a value and a label."
          />
        )}
        {isApproval(task) && (
          <Checkbox
            label="Required to reject"
            checked={toReject.includes(name)}
            onChange={() =>
              attempt(() => setValue([...base, 'requiredToReject'], toggled(toReject, name)))
            }
          />
        )}
      </div>
    </details>
  );
}
