import { useQuery } from '@tanstack/react-query';
import { Outlet, useRouteError } from 'react-router';
import { api, ApiError } from '../api/client';
import { SESSION_KEY } from '../api/queries';
import { Button, Empty, Loaded, Toasts } from '../ui';
import { Login } from './Login';
import { SessionContext, type Session } from './session';

async function readSession(): Promise<Session | null> {
  try {
    return await api.get('/v1/whoami', {});
  } catch (error) {
    if (error instanceof ApiError && error.status === 401) return null;
    throw error;
  }
}

/** Shows the login form in place of the requested page until there is a session. */
export function Root() {
  const query = useQuery({ queryKey: SESSION_KEY, queryFn: readSession });
  return (
    <>
      <Loaded query={query}>
        {(session) =>
          session ? (
            <SessionContext key={session.name} value={session}>
              <Outlet />
            </SessionContext>
          ) : (
            <Login />
          )
        }
      </Loaded>
      <Toasts />
    </>
  );
}

/** Replaces a page that threw, or whose code could not be loaded after an upgrade or outage. */
export function PageError() {
  const error = useRouteError();
  return (
    <Empty
      icon="alert"
      title="This page could not be shown"
      action={<Button onClick={() => location.reload()}>Reload</Button>}
    >
      {error instanceof Error && error.message}
    </Empty>
  );
}
