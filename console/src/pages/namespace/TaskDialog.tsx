/** Releases or reassigns the selected human tasks, one after the other. */

import { useState } from 'react';
import { api, ApiError, type Schemas } from '../../api/client';
import { ActionDialog } from '../../forms/ActionDialog';
import { capitalize } from '../../lib/format';
import { Field, Input, Notice, Select, toast } from '../../ui';

type Task = Schemas['OpenTask'];
export type TaskAction = 'Release' | 'Reassign';

interface TaskDialogProps {
  action: TaskAction;
  tasks: readonly Task[];
  /** The user by whom the list is filtered, or empty. */
  user: string;
  onClose: (hasChanged: boolean) => void;
}

const namesOf = (text: string) =>
  text
    .split(',')
    .map((name) => name.trim())
    .filter(Boolean);
const usersOf = ({ users, claimedBy }: Task) => (claimedBy ? [...users, claimedBy] : users);
const counted = (count: number) => (count === 1 ? '1 task' : `${count} tasks`);

export function TaskDialog({ action, tasks, user, onClose }: TaskDialogProps) {
  const [form, setForm] = useState({ users: '', groups: '', from: user, reason: '' });
  const [left, setLeft] = useState(tasks);
  const [failures, setFailures] = useState<string[]>([]);
  const [users, groups] = [namesOf(form.users), namesOf(form.groups)];
  const reason = form.reason.trim() || undefined;
  const isRelease = action === 'Release';
  const done = isRelease ? 'Released' : 'Reassigned';
  const control = (name: keyof typeof form) => ({
    value: form[name],
    onChange: ({ target }: { target: { value: string } }) =>
      setForm({ ...form, [name]: target.value }),
  });
  const change = ({ namespace, id }: Task, attempt: string) => {
    const common = { path: { namespace, taskId: id }, requestId: `${attempt}-${id}` };
    return isRelease
      ? api.post('/v1/namespaces/{namespace}/open-tasks/{taskId}/release', {
          ...common,
          body: { reason },
        })
      : api.post('/v1/namespaces/{namespace}/open-tasks/{taskId}/reassign', {
          ...common,
          body: { users, groups, fromUser: form.from || undefined, reason },
        });
  };
  const send = async (attempt: string) => {
    const rejected = [];
    for (const task of left) {
      try {
        await change(task, attempt);
        setLeft((before) => before.filter((other) => other !== task));
      } catch (error) {
        if (!(error instanceof ApiError) || ![404, 409].includes(error.status)) throw error;
        const cause = error.status === 404 ? 'It is no longer open' : capitalize(error.message);
        rejected.push(`${task.title}: ${cause}.`);
      }
    }
    return rejected;
  };
  return (
    <ActionDialog
      title={`${action} ${counted(left.length)}`}
      submitLabel={action}
      disabledReason={
        isRelease || users.length + groups.length > 0 ? undefined : 'Enter a user or a group.'
      }
      values={form}
      send={send}
      onClose={() => onClose(left.length < tasks.length)}
      onDone={(rejected) => {
        if (rejected.length > 0) return setFailures(rejected);
        toast(`${done} ${counted(tasks.length)}.`);
        onClose(true);
      }}
    >
      {failures.length > 0 && (
        <Notice
          tone="warning"
          role="alert"
          title={`${done} ${tasks.length - left.length} of ${counted(tasks.length)}`}
        >
          {failures.map((text, index) => (
            <p key={index}>{text}</p>
          ))}
        </Notice>
      )}
      {isRelease ? (
        <p>The claim ends, and every candidate can decide again.</p>
      ) : (
        <>
          <p>A task keeps its data and due time. Excluded people still cannot decide.</p>
          <Field label="From">
            <Select {...control('from')}>
              <option value="">All current candidates</option>
              {[...new Set(tasks.flatMap(usersOf))].sort().map((name) => (
                <option key={name} value={name}>
                  {name}
                </option>
              ))}
            </Select>
          </Field>
          <Field label="To users" hint="Exact names, such as sso:ada, separated by commas.">
            <Input {...control('users')} />
          </Field>
          <Field label="To groups">
            <Input {...control('groups')} />
          </Field>
        </>
      )}
      <Field label="Reason (optional)" hint="For the history and the audit log.">
        <Input maxLength={256} {...control('reason')} />
      </Field>
    </ActionDialog>
  );
}
