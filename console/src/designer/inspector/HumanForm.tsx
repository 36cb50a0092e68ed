// The fields of `call: pawl.human`.
import type { Task } from '../../diagram/graph';
import { ValueField } from './fields';

export function HumanForm({ task }: { task: Task }) {
  const base = [...task.path, 'with'];
  const data = { base, type: 'yaml', place: 'task' } as const;
  return (
    <>
      <ValueField label="Step type" base={task.path} path={['call']} isRequired />
      <ValueField label="Title" base={base} path={['title']} isRequired place="task" />
      <ValueField {...data} label="Groups" path={['groups']} placeholder="[ finance ]" />
      <ValueField {...data} label="Users" path={['users']} placeholder="[ clerk ]" />
      <ValueField
        {...data}
        label="Except"
        path={['except']}
        placeholder="[ '${ $workflow.startedBy }' ]"
        hint="These users may not decide."
      />
      <ValueField {...data} label="Show" path={['show']} placeholder="reason: ${ .reason }" />
      <ValueField
        label="Form"
        base={base}
        path={['form']}
        type="yaml"
        placeholder="properties: { approved: { type: boolean } }"
        hint="A JSON Schema. A boolean named approved becomes Approve and Reject."
      />
    </>
  );
}
