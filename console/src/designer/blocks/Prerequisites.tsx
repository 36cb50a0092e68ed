// Warns of the connectors, workers and people that a process needs and the cluster does not have.
import { useQuery } from '@tanstack/react-query';
import { api, type Schemas } from '../../api/client';
import { allows, isIssuer, matches } from '../../shell/permissions';
import { useDenial } from '../../shell/session';
import { Notice } from '../../ui';
import { useStepTypes } from '../deployed';
import type { Action, Block, Process } from '../model/process';
import { allBlocks } from '../model/tree';
import { refsIn } from '../model/values';
import { TARGETS } from './words';

type Credential = Pick<Schemas['Credential'], 'permissions' | 'groups' | 'expiresAt' | 'blocked'>;

/** A member is undefined while it is unknown, and then causes no warning. */
interface Present {
  stepTypes?: string[];
  groups?: string[];
  /** The groups in which a member has an address. */
  mailable?: string[];
}

const PAGE_MAX = 1000;

/** Returns the groups with a member who can complete tasks in the namespace. */
export function staffedGroups(credentials: Credential[], namespace: string, now: number): string[] {
  return credentials
    .filter(({ blocked, expiresAt }) => !blocked && (!expiresAt || Date.parse(expiresAt) > now))
    .filter(({ permissions }) => allows(permissions, 'work', namespace))
    .flatMap(({ groups = [] }) => groups);
}

async function readGroups(namespace: string, signal: AbortSignal): Promise<Present> {
  const all: Schemas['Credential'][] = [];
  let after: string | undefined;
  do {
    const page = await api.get('/v1/credentials', { query: { limit: PAGE_MAX, after }, signal });
    all.push(...page.credentials);
    after = page.next ?? undefined;
  } while (after);

  // An issuer stands for its users of single sign-on, and has patterns for their groups.
  const addressed = all.filter(({ email, permissions }) => email ?? isIssuer(permissions));
  const groupsOf = (members: Credential[]) => staffedGroups(members, namespace, Date.now());
  return { groups: groupsOf(all), mailable: groupsOf(addressed) };
}

/** Only a run knows a group that comes from a field. */
const absent = (names: string[] = [], known?: string[]) =>
  names.filter(
    (name) => known && !refsIn(name).length && !known.some((pattern) => matches(pattern, name)),
  );

function missingFor(block: Block, { stepTypes, groups, mailable }: Present): string[] {
  if (block.custom) return [];

  const unmailable = (names?: string[]) =>
    absent(names, mailable).map((name) => `No member of "${name}" has an email address.`);
  if (block.kind === 'step') {
    const { action, undo } = block;
    const servers = unserved(undo ? [action, undo] : [action], stepTypes);
    return [...servers, ...unmailable(action.type === 'mail' ? action.groups : [])];
  }
  if (block.kind !== 'ask') return [];

  const empty = absent(block.groups, groups);
  const staffed = block.groups.filter((name) => !empty.includes(name));
  const { notify: call } = block;
  return [
    ...empty.map((name) => `No credential with the permission work is in the group "${name}".`),
    ...(call ? [...unserved([{ type: 'mail', call }], stepTypes), ...unmailable(staffed)] : []),
  ];
}

function unserved(actions: Pick<Action, 'type' | 'call'>[], stepTypes?: string[]): string[] {
  if (!stepTypes) return [];

  return actions
    .filter(({ call }) => !stepTypes.includes(call))
    .map(({ type, call }) => {
      const [label, prefix] = TARGETS[type];
      const server = type === 'worker' ? 'worker' : 'connector';
      return `No ${server} serves the ${label.toLowerCase()} "${call.slice(prefix.length)}".`;
    });
}

/** Returns one line for each missing thing, with the blocks that need it. */
export function missingIn({ blocks }: Process, present: Present): string[] {
  const titles = new Map<string, Set<string>>();
  for (const block of allBlocks(blocks))
    for (const message of missingFor(block, present))
      titles.set(message, (titles.get(message) ?? new Set<string>()).add(block.title));

  return [...titles].map(([message, needing]) => `${[...needing].join(', ')}: ${message}`);
}

export function Prerequisites({ process, namespace }: { process: Process; namespace: string }) {
  const { stepTypes, isKnown } = useStepTypes(namespace);
  const isAdministrator = useDenial('admin') === undefined;
  const { data: groups } = useQuery({
    queryKey: ['designer', 'groups', namespace],
    queryFn: ({ signal }) => readGroups(namespace, signal),
    enabled: isAdministrator,
    gcTime: 0,
  });

  const missing = missingIn(process, { stepTypes: isKnown ? stepTypes : undefined, ...groups });
  if (missing.length === 0) return null;
  return (
    <Notice tone="warning" title="Workflows may wait at these blocks">
      <ul>
        {missing.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
      <p>An administrator can add what is missing after you deploy.</p>
    </Notice>
  );
}
