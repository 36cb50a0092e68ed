/** The inbox: a person's human tasks, decisions and requests, without the operator's navigation. */

import { lazy, Suspense } from 'react';
import { Link, useSearchParams } from 'react-router';
import { inboxLink, requestsLink } from '../shell/links';
import { allowsSomewhere, hasOnlyInbox } from '../shell/permissions';
import { useSession } from '../shell/session';
import { Account, Outage } from '../shell/Shell';
import { Empty, Loading } from '../ui';
import { Heading } from './parts';
import { TaskList } from './TaskList';
import './inbox.css';

const DecisionPage = lazy(() => import('./DecisionPage'));
const TaskPage = lazy(() => import('./TaskPage'));
const Requests = lazy(() => import('./Requests'));

function Tasks({ isDecided }: { isDecided: boolean }) {
  const { name, permissions } = useSession();
  const [params] = useSearchParams();
  const [workflow, namespace, task, q] = ['workflow', 'namespace', 'task', 'q'].map(
    (key) => params.get(key) || undefined,
  );
  if (!allowsSomewhere(permissions, 'work'))
    return (
      <>
        <Heading>Your tasks</Heading>
        <Empty icon="key" title="You cannot receive tasks">
          Ask an administrator to give “{name}” the work permission.
        </Empty>
      </>
    );
  if (!namespace || !task)
    return isDecided ? <TaskList isDecided /> : <TaskList key={workflow} workflow={workflow} />;

  const path = { namespace, taskId: task };
  if (isDecided) return <DecisionPage path={path} back={inboxLink({ view: 'decisions', q })} />;
  return <TaskPage path={path} back={inboxLink({ workflow, q })} />;
}

type View = 'tasks' | 'decisions' | 'requests';

function useView(): View {
  const { permissions } = useSession();
  const [params] = useSearchParams();
  if (params.get('view') === 'decisions') return 'decisions';

  const onlyRequests =
    allowsSomewhere(permissions, 'request') && !allowsSomewhere(permissions, 'work');
  return params.has('view') || (onlyRequests && !params.has('task')) ? 'requests' : 'tasks';
}

function Views({ view }: { view: View }) {
  const { permissions } = useSession();
  const current = (each: View) => (each === view ? 'page' : undefined);
  return (
    <nav className="inbox-views" aria-label="Inbox">
      <Link to={inboxLink()} aria-current={current('tasks')}>
        Tasks
      </Link>
      <Link to={inboxLink({ view: 'decisions' })} aria-current={current('decisions')}>
        Decisions
      </Link>
      {allowsSomewhere(permissions, 'request') && (
        <Link to={requestsLink('requests')} aria-current={current('requests')}>
          Requests
        </Link>
      )}
    </nav>
  );
}

export function InboxPage() {
  const { permissions } = useSession();
  const view = useView();
  return (
    <div className="inbox">
      <header>
        <Link className="inbox-brand" to={inboxLink()}>
          <img src="/favicon.svg" alt="" width={24} height={24} />
          Inbox
        </Link>
        {allowsSomewhere(permissions, 'work') && <Views view={view} />}
        <span className="grow" />
        {!hasOnlyInbox(permissions) && (
          <Link className="button inbox-console" to="/">
            Console
          </Link>
        )}
        <Account />
      </header>
      <Outage />
      <main className="stack">
        <Suspense fallback={<Loading />}>
          {view === 'requests' ? (
            <Requests />
          ) : (
            <Tasks key={view} isDecided={view === 'decisions'} />
          )}
        </Suspense>
      </main>
    </div>
  );
}
