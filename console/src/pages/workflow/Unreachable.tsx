import { Link } from 'react-router-dom';
import type { Schemas } from '../../api/client';
import { candidatesOf, useUnreachableTasks } from '../../api/tasks';
import { plural } from '../../lib/format';
import { pageLink } from '../../shell/links';
import { Notice } from '../../ui';

export function Unreachable({ workflow }: { workflow: Schemas['Workflow'] }) {
  const { namespace, workflowId } = workflow;
  const tasks = useUnreachableTasks(namespace, workflowId);
  if (tasks.length === 0) return null;
  return (
    <Notice
      tone="warning"
      title={`No user can complete ${plural(tasks.length, 'task')}`}
      actions={
        <Link className="button" to={pageLink(namespace, 'tasks', { workflow: workflowId })}>
          Reassign
        </Link>
      }
    >
      Assigned to {[...new Set(tasks.map(candidatesOf))].join(', ')}. Check the spelling, the
      permissions and the exclusions. A user of single sign-on counts after the first login.
    </Notice>
  );
}
