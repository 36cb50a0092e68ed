// The fields of `call: pawl.human`.
import { valueAt, type Task } from '../../diagram/graph';
import { useDesigner } from '../context';
import { ListField, MapField } from '../controls/collections';
import { SchemaField } from '../controls/SchemaField';
import { clearValue, setValue } from '../edit/actions';
import { isEqual } from '../edit/changes';
import { isApproval } from '../edit/waiting';
import { EXAMPLE_GROUP, NOT_THE_STARTER } from '../templates';
import { AS_TEXT, FlagField, ValueField } from './fields';
import { TimeoutField } from './policies';
import { FieldOptions } from './requests';

function Candidates({ task }: { task: Task }) {
  const { source } = useDesigner();
  const base = [...task.path, 'with'];
  const names = { base, place: 'task' } as const;
  const hasExample = isEqual(valueAt(task.body, ['with', 'groups']), [EXAMPLE_GROUP]);
  const dropExample = () =>
    hasExample ? clearValue(source.value, [...base, 'groups'], base.length) : [];
  return (
    <div className="field-pair">
      <ListField {...names} label="Groups" path={['groups']} placeholder="Add a group" />
      <ListField
        {...names}
        label="Users"
        path={['users']}
        placeholder="Add a user"
        onEntry={dropExample}
      />
    </div>
  );
}

export function HumanForm({ task }: { task: Task }) {
  const base = [...task.path, 'with'];
  const { source } = useDesigner();
  const toReject = [valueAt(task.body, ['with', 'requiredToReject'])].flat();
  const clear = (name: string) => [
    ...['defaults', 'choices'].flatMap((key) =>
      clearValue(source.value, [...base, key, name], base.length),
    ),
    ...(toReject.includes(name)
      ? setValue(
          [...base, 'requiredToReject'],
          toReject.filter((other) => other !== name),
        ).changes
      : []),
  ];
  const except = valueAt(task.body, ['with', 'except']) ?? NOT_THE_STARTER;
  const hasButtons = isApproval(task);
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

      <MapField label="Data to show" base={base} path={['show']} place="task" />
      <SchemaField
        label="Form"
        base={base}
        path={['form']}
        isForm
        options={{ render: (name) => <FieldOptions task={task} name={name} />, clear }}
        hidden={hasButtons ? 'approved' : undefined}
        hint={
          hasButtons
            ? 'The form ends with Approve and Reject.'
            : 'A yes-or-no field named Approved becomes Approve and Reject.'
        }
      />
      <TimeoutField label="Deadline" base={task.path} />
    </>
  );
}
