/** The open human tasks of all candidates. */

import { useState } from 'react';
import { Link } from 'react-router';
import { api, type Schemas } from '../../api/client';
import { usePages } from '../../api/pages';
import { candidatesOf } from '../../api/tasks';
import { useSearchParam } from '../../lib/hooks';
import { workflowLink } from '../../shell/links';
import { useDenial, useNamespace } from '../../shell/session';
import {
  Badge,
  Button,
  Card,
  Empty,
  Field,
  Input,
  Loaded,
  Page,
  Table,
  Time,
  type Column,
} from '../../ui';
import { POLL_MS } from '../common';
import { useSelection } from '../lists/selection';
import { TaskDialog, type TaskAction } from './TaskDialog';

type Task = Schemas['OpenTask'];

const columns: Column<Task>[] = [
  {
    header: 'Task',
    cell: (task) => <Link to={workflowLink(task.namespace, task.workflowId)}>{task.title}</Link>,
  },
  {
    header: 'Candidates',
    cell: (task) => (
      <>
        {candidatesOf(task)} {task.unreachable && <Badge tone="warning">Reaches no user</Badge>}
        {task.excluded.length > 0 && (
          <div className="muted small">except {task.excluded.join(', ')}</div>
        )}
      </>
    ),
  },
  { header: 'Claimed by', cell: (task) => task.claimedBy ?? <span className="muted">–</span> },
  { header: 'Opened', cell: (task) => <Time value={task.openedAt} /> },
  { header: 'Due', cell: (task) => <Time value={task.dueAt} /> },
];

function OpenTasks() {
  const namespace = useNamespace();
  const [typed, setTyped] = useState('');
  const [action, setAction] = useState<TaskAction>();
  const [workflow, setWorkflow] = useSearchParam('workflow');
  const user = typed.trim();
  const selection = useSelection<Task>(user, (task) => task.title);
  const claimed = selection.rows.filter((task) => task.claimedBy);
  const list = usePages(
    ['open-tasks', namespace, user, workflow],
    async (page, signal) => {
      const { tasks, next } = await api.get('/v1/namespaces/{namespace}/open-tasks', {
        path: { namespace },
        query: { ...page, user: user || undefined, workflowId: workflow || undefined },
        signal,
      });
      return { rows: tasks, next };
    },
    POLL_MS,
  );
  return (
    <>
      <div className="row">
        <Field label="User" hint="Only tasks that name, or are claimed by, this user.">
          <Input maxLength={128} value={typed} onChange={({ target }) => setTyped(target.value)} />
        </Field>
        {workflow && <Button onClick={() => setWorkflow('')}>Show all workflows</Button>}
        <span className="grow" />
        <Button
          disabledReason={claimed.length > 0 ? undefined : 'Select a claimed task.'}
          onClick={() => setAction('Release')}
        >
          Release
        </Button>
        <Button
          disabledReason={selection.rows.length > 0 ? undefined : 'Select a task.'}
          onClick={() => setAction('Reassign')}
        >
          Reassign
        </Button>
      </div>
      <Card flush>
        <Loaded query={list}>
          {(tasks) => (
            <Table
              label="Open tasks"
              columns={columns}
              rows={tasks}
              rowKey={(task) => task.id}
              selection={selection}
              empty={
                !list.hasMore && (
                  <Empty
                    icon="inbox"
                    title={user ? `No open tasks for ${user}` : 'No open tasks'}
                  />
                )
              }
            />
          )}
        </Loaded>
      </Card>
      {list.hasMore && (
        <Button busy={list.isLoadingMore} onClick={list.loadMore}>
          Show more
        </Button>
      )}
      {action && (
        <TaskDialog
          action={action}
          tasks={action === 'Release' ? claimed : selection.rows}
          user={user}
          onClose={(hasChanged) => {
            setAction(undefined);
            if (hasChanged) selection.onChange([]);
          }}
        />
      )}
    </>
  );
}

export default function TasksPage() {
  const denial = useDenial('control');
  return (
    <Page title="Human tasks" description="The open tasks of all candidates, by due time.">
      {denial ? (
        <Empty icon="key" title="You cannot manage tasks">
          {denial}
        </Empty>
      ) : (
        <OpenTasks />
      )}
    </Page>
  );
}
