export type Verb =
  'read' | 'observe' | 'start' | 'signal' | 'control' | 'deploy' | 'work' | 'request' | 'admin';

function parse(permission: string): { namespace: string; verb: string } {
  const [, namespace = '', verb = ''] = /^(?:(.*?)\/)?([a-z]+)(?::.*)?$/s.exec(permission) ?? [];
  return { namespace, verb };
}

export function matches(pattern: string, name: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : pattern === name;
}

const grants = (own: string, verb: Verb) => own === verb || (own === 'read' && verb === 'observe');

/** Mirrors the cluster's check, to disable what the cluster would reject. */
export function allows(permissions: readonly string[], verb: Verb, namespace: string): boolean {
  return permissions
    .map(parse)
    .some(
      (own) =>
        own.verb === 'admin' || (grants(own.verb, verb) && matches(own.namespace, namespace)),
    );
}

export function allowsSomewhere(permissions: readonly string[], verb: Verb): boolean {
  return permissions.map(parse).some((own) => own.verb === 'admin' || grants(own.verb, verb));
}

export const isIssuer = (permissions: readonly string[]) =>
  permissions.some((each) => parse(each).verb === 'issue');

/** Whether the inbox is the only page that works with these permissions. */
export function hasOnlyInbox(permissions: readonly string[]): boolean {
  const may = (verb: Verb) => allowsSomewhere(permissions, verb);
  return (may('work') || may('request')) && !may('observe') && !may('deploy');
}

/** Returns the namespaces that the permissions name without a wildcard. */
export function namedNamespaces(permissions: readonly string[]): string[] {
  return permissions.map((item) => parse(item).namespace).filter((name) => /[^*]$/.test(name));
}
