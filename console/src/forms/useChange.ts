/** Every change that a person makes passes through here. ESLint rejects `useMutation` elsewhere. */

import { useMutation, type UseMutationOptions } from '@tanstack/react-query';
import { useRef } from 'react';
import { api } from '../api/client';
import { queryClient } from '../api/queries';
import { useSession } from '../shell/session';
import { toast } from '../ui';

/** All tabs share one cookie, so a login in another tab changes on whose behalf this one acts. */
async function checkUser(shown: string): Promise<void> {
  const { name } = await api.get('/v1/whoami', {});
  if (name === shown) return;

  const message = `Nothing was changed, because this browser is now logged in as ${name}.`;
  toast(message, 'warning');
  void queryClient.resetQueries();
  throw new Error(message);
}

interface ChangeOptions<Result, Input> extends UseMutationOptions<Result, Error, Input> {
  mutationFn: (input: Input) => Promise<Result>;
}

/** Like `useMutation`, but sends one request at a time, and only for the user whom the page names. */
export function useChange<Result, Input = void>(options: ChangeOptions<Result, Input>) {
  const { name } = useSession();
  // `isPending` appears only with the next render, which a double click can precede.
  const isSending = useRef(false);
  const mutation = useMutation({
    ...options,
    async mutationFn(input: Input) {
      try {
        await checkUser(name);
        return await options.mutationFn(input);
      } finally {
        isSending.current = false;
      }
    },
  });

  const mutate = (...parameters: Parameters<typeof mutation.mutate>) => {
    if (isSending.current) return;
    isSending.current = true;
    mutation.mutate(...parameters);
  };
  return { ...mutation, mutate };
}
