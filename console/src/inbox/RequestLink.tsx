/** Where a link in a mail leads. One link serves the requester and all approvers, so it names only
 * the request, and the page depends on the viewer. */

import { useQuery } from '@tanstack/react-query';
import { Link, Navigate } from 'react-router';
import { api, ApiError } from '../api/client';
import { inboxLink, requestsLink } from '../shell/links';
import { allows } from '../shell/permissions';
import { useSession } from '../shell/session';
import { Empty, Icon, Loaded } from '../ui';
import { outcomeOf } from './outcomes';
import { Heading } from './parts';

interface Path {
  namespace: string;
  id: string;
}

const PAGE_MAX = 1000;
const POLL_MS = 5000;

export async function tasksOf({ namespace, id }: Path, signal?: AbortSignal) {
  const found = [];
  let after: string | undefined;
  do {
    const options = { path: { namespace }, query: { limit: PAGE_MAX, after }, signal };
    const page = await api.get('/v1/namespaces/{namespace}/tasks', options);

    // The ID of a task begins with that of its run.
    found.push(...page.tasks.filter((task) => task.id.startsWith(`${id}-`)));
    after = page.next ?? undefined;
  } while (after);
  return found;
}

export const isMissing = (error: unknown) =>
  error instanceof ApiError && error.code === 'NOT_FOUND';

async function isOwn(path: Path, signal: AbortSignal): Promise<boolean> {
  try {
    await api.get('/v1/namespaces/{namespace}/requests/{id}', { path, signal });
    return true;
  } catch (error) {
    if (isMissing(error)) return false;
    throw error;
  }
}

/** Returns the error that names what has closed the viewer's last task, if there was one. */
async function closureOf({ namespace, id }: Path, signal: AbortSignal): Promise<unknown> {
  try {
    const path = { namespace, taskId: id };
    await api.get('/v1/namespaces/{namespace}/tasks/{taskId}', { path, signal });
  } catch (error) {
    if (!isMissing(error)) throw error;
    if ((error as ApiError).values.cause) return error;
  }
  return undefined;
}

export function RequestLink({ path }: { path: Path }) {
  const { namespace, id } = path;
  const { name, permissions } = useSession();
  const query = useQuery({
    queryKey: ['request-link', namespace, id],
    queryFn: async ({ signal }) => {
      const mayWork = allows(permissions, 'work', namespace);
      const tasks = mayWork ? await tasksOf(path, signal) : [];
      if (tasks.length > 0) return { tasks };

      const isRequester = allows(permissions, 'request', namespace) && (await isOwn(path, signal));
      const closure = mayWork && !isRequester && (await closureOf(path, signal));
      return { tasks, isRequester, closed: outcomeOf(closure, name) };
    },
    refetchInterval: POLL_MS,
    gcTime: 0,
  });
  return (
    <Loaded query={query}>
      {({ tasks, isRequester, closed }) => {
        const linkTo = (task?: string) => inboxLink({ namespace, task });
        if (tasks.length === 1) return <Navigate replace to={linkTo(tasks[0]?.id)} />;
        if (isRequester)
          return <Navigate replace to={requestsLink('requests', { namespace, request: id })} />;

        return (
          <>
            <Heading>Your tasks for this request</Heading>
            {tasks.length === 0 ? (
              <div className="card">
                <Empty icon="inbox" title="No task of this request waits for you">
                  {closed ? `${closed.title}.` : 'Its tasks are assigned to other people.'}{' '}
                  <Link to={inboxLink()}>Open your inbox</Link>
                </Empty>
              </div>
            ) : (
              <ul className="card inbox-list" aria-label="Tasks">
                {tasks.map((task) => (
                  <li key={task.id}>
                    <Link to={linkTo(task.id)}>
                      <strong className="grow wrap">{task.title}</strong>
                      <Icon name="right" />
                    </Link>
                  </li>
                ))}
              </ul>
            )}
          </>
        );
      }}
    </Loaded>
  );
}
