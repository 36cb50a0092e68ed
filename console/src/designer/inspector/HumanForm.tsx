// The fields of `call: pawl.human`, with its escalation and its exits.
import { valueAt, type Task } from '../../diagram/graph';
import { Checkbox } from '../../ui';
import { useDesigner } from '../context';
import { ListField, MapField } from '../controls/collections';
import { SchemaField } from '../controls/SchemaField';
import { exitsOf } from '../edit/approval';
import { isEqual } from '../edit/changes';
import { addEscalation, escalationOf, removeEscalation } from '../edit/escalation';
import { NOT_THE_STARTER } from '../templates';
import { AS_TEXT, FlagField, ValueField } from './fields';
import { ThenField, TimeoutField } from './policies';

function Candidates({ task }: { task: Task }) {
  const names = { base: [...task.path, 'with'], place: 'task' } as const;
  return (
    <div className="field-pair">
      <ListField {...names} label="Groups" path={['groups']} placeholder="Add a group" />
      <ListField {...names} label="Users" path={['users']} placeholder="Add a user" />
    </div>
  );
}

function Deadline({ task }: { task: Task }) {
  const { graph, attempt } = useDesigner();
  const escalation = escalationOf(task.list.owner);
  const fails = 'Without a decision by then, the task fails.';
  if (escalation?.second === task)
    return <TimeoutField label="Deadline" base={task.path} hint={fails} />;
  return (
    <>
      <TimeoutField
        label="Deadline"
        base={task.path}
        hint={!escalation && fails}
        isRequired={Boolean(escalation)}
      />
      <Checkbox
        label="Escalate when the deadline passes"
        checked={Boolean(escalation)}
        disabled={!escalation && !task.body.timeout}
        onChange={() =>
          attempt(() => (escalation ? removeEscalation(escalation) : addEscalation(graph, task)))
        }
      />
      {escalation && (
        <div className="switch-case stack" role="group" aria-label="Escalation">
          <Candidates task={escalation.second} />
          <TimeoutField label="Final deadline" base={escalation.second.path} hint={fails} />
        </div>
      )}
    </>
  );
}

export function HumanForm({ task }: { task: Task }) {
  const base = [...task.path, 'with'];
  const exits = exitsOf(task);
  const except = valueAt(task.body, ['with', 'except']) ?? NOT_THE_STARTER;
  const hasButtons =
    valueAt(task.body, ['with', 'form', 'properties', 'approved', 'type']) === 'boolean';
  return (
    <>
      <ValueField
        label="Title"
        base={base}
        path={['title']}
        isRequired
        picking={AS_TEXT}
        place="task"
      />
      <Candidates task={task} />
      {isEqual(except, NOT_THE_STARTER) ? (
        <FlagField
          label="The person who started the run may not decide"
          base={base}
          path={['except']}
          on={NOT_THE_STARTER}
          isOn={Boolean}
        />
      ) : (
        <ListField
          label="Except"
          base={base}
          path={['except']}
          place="task"
          hint="These users may not decide."
        />
      )}
      <Deadline task={task} />
      <MapField label="Data to show" base={base} path={['show']} place="task" />
      <SchemaField
        label="Form"
        base={base}
        path={['form']}
        isForm
        hidden={hasButtons ? 'approved' : undefined}
        hint={
          hasButtons
            ? 'The form ends with Approve and Reject.'
            : 'A yes-or-no field named Approved becomes Approve and Reject.'
        }
      />
      {exits && (
        <div className="field-pair">
          {exits.cases.map(({ name, path }) => (
            <ThenField key={name} label={`If ${name.toLowerCase()}`} task={exits} base={path} />
          ))}
        </div>
      )}
    </>
  );
}
