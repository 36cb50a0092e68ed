import { createContext, useContext } from 'react';
import { allows, type Verb } from './permissions';

export interface Session {
  name: string;
  permissions: string[];
}

export const SessionContext = createContext<Session>({ name: '', permissions: [] });
export const NamespaceContext = createContext('default');

export function useSession(): Session {
  return useContext(SessionContext);
}

export function useNamespace(): string {
  return useContext(NamespaceContext);
}

/** Returns why the credential may not do this, for a button's `disabledReason`, or undefined. */
export function useDenial(verb: Verb, namespace?: string): string | undefined {
  const { name, permissions } = useSession();
  const current = useNamespace();
  const where = namespace ?? current;
  if (allows(permissions, verb, where)) return undefined;
  const scope = verb === 'admin' ? '' : ` in namespace "${where}"`;
  return `The credential "${name}" does not have the ${verb} permission${scope}.`;
}
