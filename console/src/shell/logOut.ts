import { api, ApiError } from '../api/client';

/** It outlasts the way to the identity provider and back, which keeps no parameter. */
export const UNRECORDED_LOGOUT = 'pawl-unrecorded-logout';

/** The gateway deletes the cookie even if the cluster cannot end the session. */
export async function logOut(): Promise<void> {
  try {
    await api.delete('/v1/login', {});
  } catch (error) {
    const isAnswered = error instanceof ApiError && error.code !== 'HTTP' && error.status >= 500;
    if (!isAnswered) throw error;
    sessionStorage.setItem(UNRECORDED_LOGOUT, '');
  }
}
