import { Link } from 'react-router';
import type { Schemas } from '../../api/client';
import { capitalize, taskName } from '../../lib/format';
import { searchLink } from '../../shell/links';
import { Table } from '../../ui';
import type { HistoryEvent } from './history/history';
import { childLink } from './Why';

interface Child {
  id: string;
  task: string;
  type: string;
  state: string;
}

const SHOWN_MAX = 200;

/** Returns the newest children: awaited ones are steps, and the others are only in the history. */
export function childrenOf(
  { steps }: Schemas['Workflow'],
  events: readonly HistoryEvent[],
): Child[] {
  const awaited = steps.flatMap(({ childWorkflowId: id, task, type, state }) =>
    id ? { id, task, type, state } : [],
  );
  const detached = events.flatMap(({ event, assignee: id, task = '', type }) =>
    event === 'task-completed' && id && type ? { id, task, type, state: 'not awaited' } : [],
  );
  return [
    ...new Map(
      [...awaited, ...detached.slice(-SHOWN_MAX)].map((child) => [child.id, child]),
    ).values(),
  ];
}

export function Children({ workflow, rows }: { workflow: Schemas['Workflow']; rows: Child[] }) {
  return (
    <div className="rows">
      <Table
        label="Child workflows"
        rows={rows}
        rowKey={(row) => row.id}
        columns={[
          {
            header: 'Child workflow',
            cell: (row) => <Link to={childLink(workflow, row.type, row.id)}>{row.type}</Link>,
          },
          { header: 'Task', cell: (row) => taskName(row.task) },
          { header: 'Step', cell: (row) => capitalize(row.state) },
        ]}
      />
      <p className="small">
        <Link to={searchLink(workflow.namespace, `@parent = "${workflow.run}"`)}>
          Open in the search
        </Link>
      </p>
    </div>
  );
}
