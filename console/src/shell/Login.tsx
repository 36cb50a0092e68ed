import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { api } from '../api/client';
import { queryClient } from '../api/queries';
import { Button, ErrorState, Field, Input, Notice, useTitle } from '../ui';

export function Login() {
  useTitle('Log in');
  const [token, setToken] = useState('');
  const login = useMutation({
    mutationFn: () => api.post('/v1/login', { body: { token: token.trim() } }),
    // Nothing that an earlier credential read may stay.
    onSuccess: () => queryClient.resetQueries(),
  });
  const expired = new URLSearchParams(location.search).get('login') === 'expired';
  return (
    <main className="login">
      <form
        className="card stack"
        onSubmit={(event) => {
          event.preventDefault();
          login.mutate();
        }}
      >
        <img src="/favicon.svg" alt="" width={36} height={36} />
        <h1>Log in to pawl</h1>
        {expired && login.isIdle && (
          <Notice tone="warning">This login link has expired or was already used.</Notice>
        )}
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
        <Button type="submit" variant="primary" busy={login.isPending}>
          Log in
        </Button>
        <p className="muted small">
          <code>pawl dev</code> prints a token. For a cluster, create a credential with{' '}
          <code className="nowrap">pawl auth create</code>.
        </p>
      </form>
    </main>
  );
}
