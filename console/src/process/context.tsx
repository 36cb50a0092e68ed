import { createContext, useContext } from 'react';
import { useApi } from '../api/queries';
import { isDesigned } from '../designer/model/marker';
import { useSearchParam } from '../lib/hooks';
import { Checkbox } from '../ui';
import { mayBeInBlock, titleOf, withTitles } from './names';

/** The definition whose blocks the page shows, or undefined while the page shows tasks. */
export const BlocksContext = createContext<unknown>(undefined);

export function useTaskName(): (pointer: string) => string {
  const document = useContext(BlocksContext);
  return (pointer) => titleOf(document, pointer);
}

export function useWithTitles(): (message: string) => string {
  const document = useContext(BlocksContext);
  return (message) => withTitles(document, message);
}

/** Returns a designed definition, unless the user has asked for its generated tasks. */
export function useBlocks(document: unknown): unknown {
  const [view] = useSearchParam('view');
  return view !== 'tasks' && isDesigned(document) ? document : undefined;
}

export function GeneratedTasksChoice({ document }: { document: unknown }) {
  const [view, setView] = useSearchParam('view');
  if (!isDesigned(document)) return null;
  return (
    <Checkbox
      label="Show generated tasks"
      checked={view === 'tasks'}
      onChange={({ target }) => setView(target.checked ? 'tasks' : '')}
    />
  );
}

interface Listed {
  namespace: string;
  definition: string;
  run: string;
  version?: string;
}

/** Reads the definition for a row of a list, but only if `task` may be in a block. */
export function useBlocksOfRow(row: Listed, task?: string): unknown {
  const { namespace, run, definition: name } = row;
  const isNeeded = mayBeInBlock(task);
  const workflow = useApi(
    '/v1/namespaces/{namespace}/runs/{run}',
    { path: { namespace, run } },
    { enabled: isNeeded && row.version === undefined },
  );
  const version = row.version ?? workflow.data?.version ?? '';
  return useApi(
    '/v1/namespaces/{namespace}/definitions/{name}/versions/{version}',
    { path: { namespace, name, version } },
    { enabled: isNeeded && version !== '', immutable: true },
  ).data?.definition;
}
