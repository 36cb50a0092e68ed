/** A person's open tasks or past decisions. The cluster searches them, so no page is left out. */

import { Link } from 'react-router';
import { api, type Schemas } from '../api/client';
import { usePages } from '../api/pages';
import { inboxLink } from '../shell/links';
import { Badge, Button, Empty, Icon, Loaded } from '../ui';
import { Heading, LIST_KEY, TaskStatus, useDates } from './parts';
import { answerOf } from './RequestView';
import { SearchBox, useSearchWords } from './SearchBox';

type Task = Schemas['HumanTask'];

const POLL_MS = 5000;

function Subject({ task: { title, requestTitle = '', requestedBy } }: { task: Task }) {
  return (
    <>
      <strong className="wrap">{title}</strong>
      {requestedBy && (
        <div className="muted small wrap">
          {!title.includes(requestTitle) && (
            <>
              <bdi>{requestTitle}</bdi> ·{' '}
            </>
          )}
          From <bdi>{requestedBy}</bdi>
        </div>
      )}
    </>
  );
}

function Decided({
  task,
  decision,
  q,
}: {
  task: Task;
  decision: Schemas['PastDecision'];
  q?: string;
}) {
  const { decidedAt, reason } = decision;
  const dates = useDates();
  return (
    <li>
      <Link to={inboxLink({ view: 'decisions', q, namespace: task.namespace, task: task.id })}>
        <div className="grow">
          <Subject task={task} />
          <time className="muted small" dateTime={decidedAt}>
            {dates.format(Date.parse(decidedAt))}
          </time>
          {reason && <div className="wrap">“{reason}”</div>}
        </div>
        <Badge>{answerOf(decision)}</Badge>
        <Icon name="right" />
      </Link>
    </li>
  );
}

interface TaskListProps {
  workflow?: string;
  isDecided?: boolean;
}

function Nothing({ workflow, isDecided, q }: TaskListProps & { q?: string }) {
  if (q)
    return (
      <Empty icon="search" title={`No ${isDecided ? 'decision' : 'task'} has all of these words`} />
    );
  if (isDecided)
    return (
      <Empty icon="inbox" title="You have no decisions">
        A task that you complete is listed here for as long as its workflow is kept.
      </Empty>
    );
  return (
    <Empty icon="success" title="No tasks are waiting for you">
      {workflow
        ? 'The task may have been completed, or it is assigned to other people.'
        : 'New tasks appear here automatically.'}
    </Empty>
  );
}

export function TaskList({ workflow, isDecided }: TaskListProps) {
  const q = useSearchWords();
  const noun = isDecided ? 'decisions' : 'tasks';
  const list = usePages(
    [LIST_KEY, workflow, noun, q],
    async (page, signal) => {
      const { tasks, next } = await api.get('/v1/namespaces/{namespace}/tasks', {
        path: { namespace: '-' },
        query: { ...page, workflowId: workflow, q, decided: isDecided },
        signal,
      });
      return { rows: tasks, next };
    },
    isDecided ? undefined : POLL_MS,
  );
  const itemOf = (task: Task) =>
    task.decision ? (
      <Decided key={task.id} task={task} decision={task.decision} q={q} />
    ) : (
      <li key={task.id}>
        <Link to={inboxLink({ workflow, q, namespace: task.namespace, task: task.id })}>
          <div className="grow">
            <Subject task={task} />
            <TaskStatus dueAt={task.dueAt} claimedBy={task.claimedBy} />
          </div>
          <Icon name="right" />
        </Link>
      </li>
    );

  return (
    <>
      <Heading>{`Your ${noun}`}</Heading>
      <SearchBox label={`Search your ${noun}`} />
      {workflow && (
        <p className="muted wrap">
          Only the tasks for <strong>{workflow}</strong>. <Link to={inboxLink()}>Show all</Link>
        </p>
      )}
      <Loaded query={list}>
        {(tasks) =>
          tasks.length > 0 ? (
            <ul className="card inbox-list" aria-label={isDecided ? 'Decisions' : 'Tasks'}>
              {tasks.map(itemOf)}
            </ul>
          ) : (
            <div className="card">
              {list.hasMore ? (
                <Empty icon="search" title="Nothing was found so far" />
              ) : (
                <Nothing workflow={workflow} isDecided={isDecided} q={q} />
              )}
            </div>
          )
        }
      </Loaded>
      {list.hasMore && (
        <Button busy={list.isLoadingMore} onClick={list.loadMore}>
          {q ? 'Search further' : 'Show more'}
        </Button>
      )}
    </>
  );
}
