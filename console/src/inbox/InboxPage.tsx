/** The inbox: a person's open human tasks and requests, without the operator's navigation. */

import { lazy, Suspense } from 'react';
import { Link, useSearchParams } from 'react-router-dom';
import { api } from '../api/client';
import { usePages } from '../api/pages';
import { inboxLink, requestsLink } from '../shell/links';
import { allowsSomewhere, hasOnlyInbox } from '../shell/permissions';
import { useSession } from '../shell/session';
import { Account, Outage } from '../shell/Shell';
import { Button, Empty, Icon, Loaded, Loading } from '../ui';
import { Heading, LIST_KEY, TaskStatus } from './parts';
import { TaskPage } from './TaskPage';
import './inbox.css';

const POLL_MS = 5000;

const Requests = lazy(() => import('./Requests'));

function TaskList({ workflow }: { workflow?: string }) {
  const list = usePages(
    [LIST_KEY, workflow],
    async (page, signal) => {
      const { tasks, next } = await api.get('/v1/namespaces/{namespace}/tasks', {
        path: { namespace: '-' },
        query: { ...page, workflowId: workflow },
        signal,
      });
      return { rows: tasks, next };
    },
    POLL_MS,
  );
  return (
    <>
      <Heading>Your tasks</Heading>
      {workflow && (
        <p className="muted wrap">
          Only the tasks for <strong>{workflow}</strong>. <Link to={inboxLink()}>Show all</Link>
        </p>
      )}
      <Loaded query={list}>
        {(tasks) =>
          tasks.length === 0 && !list.hasMore ? (
            <div className="card">
              <Empty icon="success" title="No tasks are waiting for you">
                {workflow
                  ? 'The task may have been completed, or it is assigned to other people.'
                  : 'New tasks appear here automatically.'}
              </Empty>
            </div>
          ) : (
            <ul className="card inbox-list" aria-label="Tasks">
              {tasks.map(({ id, namespace, title, ...status }) => (
                <li key={id}>
                  <Link to={inboxLink({ workflow, namespace, task: id })}>
                    <span className="grow">
                      <strong className="wrap">{title}</strong>
                      <TaskStatus dueAt={status.dueAt} claimedBy={status.claimedBy} />
                    </span>
                    <Icon name="right" />
                  </Link>
                </li>
              ))}
            </ul>
          )
        }
      </Loaded>
      {list.hasMore && (
        <Button busy={list.isLoadingMore} onClick={list.loadMore}>
          Show more
        </Button>
      )}
    </>
  );
}

function Tasks() {
  const { name, permissions } = useSession();
  const [params] = useSearchParams();
  const [workflow, namespace, task] = ['workflow', 'namespace', 'task'].map(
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
  if (!namespace || !task) return <TaskList key={workflow} workflow={workflow} />;
  return <TaskPage key={task} path={{ namespace, taskId: task }} back={inboxLink({ workflow })} />;
}

function Content() {
  const { permissions } = useSession();
  const [params] = useSearchParams();
  const mayWork = allowsSomewhere(permissions, 'work');
  const mayRequest = allowsSomewhere(permissions, 'request');
  const isRequests = params.has('view') || (mayRequest && !mayWork && !params.has('task'));
  return (
    <>
      {mayWork && mayRequest && (
        <nav className="inbox-views" aria-label="Inbox">
          <Link to={inboxLink()} aria-current={isRequests ? undefined : 'page'}>
            Tasks
          </Link>
          <Link to={requestsLink('requests')} aria-current={isRequests ? 'page' : undefined}>
            Requests
          </Link>
        </nav>
      )}
      <Suspense fallback={<Loading />}>{isRequests ? <Requests /> : <Tasks />}</Suspense>
    </>
  );
}

export function InboxPage() {
  const { permissions } = useSession();
  return (
    <div className="inbox">
      <header>
        <Link className="inbox-brand" to={inboxLink()}>
          <img src="/favicon.svg" alt="" width={24} height={24} />
          Inbox
        </Link>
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
        <Content />
      </main>
    </div>
  );
}
