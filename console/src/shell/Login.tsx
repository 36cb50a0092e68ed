import { useMutation, useQuery } from '@tanstack/react-query';
import { useEffect, useRef, useState } from 'react';
import { api } from '../api/client';
import { queryClient } from '../api/queries';
import { Button, ErrorState, Field, Input, Notice, useTitle } from '../ui';
import { UNRECORDED_LOGOUT } from './logOut';

/** By the parameter `login`, with which the gateway reports a failed login. */
const FAILURES = new Map([
  ['expired', 'This login link has expired or was already used.'],
  ['sso-expired', 'The login took too long, or was started in another window. Try again.'],
  ['sso-denied', 'Your account has no access to pawl. Ask an administrator.'],
  ['sso-failed', 'The login failed. Try again, or ask an administrator to check the log.'],
  ['sso-unavailable', 'The identity provider cannot be used at the moment. Try again later.'],
]);

/** Returns to the requested page, without the outcome of an earlier attempt. */
function ssoUrl(issuer: string): string {
  const page = new URL(location.href);
  page.searchParams.delete('login');
  const query = new URLSearchParams({ issuer, return: page.pathname + page.search + page.hash });
  return `/v1/sso/login?${query.toString()}`;
}

export function Login() {
  useTitle('Log in');
  const [token, setToken] = useState('');
  // `isPending` appears only with the next render, and a double click would open two sessions.
  const isSending = useRef(false);
  const login = useMutation({
    mutationFn: () => api.post('/v1/login', { body: { token: token.trim() } }),
    // Nothing that an earlier credential read may stay.
    onSuccess: () => queryClient.resetQueries(),
    onSettled() {
      isSending.current = false;
    },
  });
  const [isUnrecorded] = useState(() => sessionStorage.getItem(UNRECORDED_LOGOUT) !== null);
  useEffect(() => sessionStorage.removeItem(UNRECORDED_LOGOUT), []);
  const sso = useQuery({ queryKey: ['sso'], queryFn: () => api.get('/v1/sso', {}) });
  const providers = sso.data?.providers ?? [];
  const failure = FAILURES.get(new URLSearchParams(location.search).get('login') ?? '');
  return (
    <main className="login">
      <form
        className="card stack"
        onSubmit={(event) => {
          event.preventDefault();
          if (isSending.current) return;
          isSending.current = true;
          login.mutate();
        }}
      >
        <img src="/favicon.svg" alt="" width={36} height={36} />
        <h1>Log in to pawl</h1>
        {failure && login.isIdle && <Notice tone="warning">{failure}</Notice>}
        {isUnrecorded && (
          <Notice tone="warning">
            This browser is logged out, but the cluster did not answer. A copy of the session would
            stay valid until it expires.
          </Notice>
        )}
        {sso.isError && !sso.data && <Notice tone="warning">Single sign-on is unavailable.</Notice>}
        {providers.map(({ issuer, label }) => (
          <a key={issuer} className="button primary sso" href={ssoUrl(issuer)}>
            Log in with {label}
          </a>
        ))}
        <Field label="Token" hint="Paste a token, or the contents of a credential file.">
          <Input
            type="password"
            autoComplete="current-password"
            required
            autoFocus
            value={token}
            onChange={(event) => setToken(event.target.value)}
          />
        </Field>
        {login.error && <ErrorState error={login.error.message} />}
        <Button
          type="submit"
          variant={providers.length > 0 ? 'default' : 'primary'}
          busy={login.isPending}
        >
          Log in
        </Button>
        {providers.length === 0 && (
          <p className="muted small">
            <code>pawl dev</code> prints a token. For a cluster, create a credential with{' '}
            <code className="nowrap">pawl auth create</code>.
          </p>
        )}
      </form>
    </main>
  );
}
