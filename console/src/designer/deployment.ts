// Deploys a draft, also while the cluster is being upgraded.
//
// Every edit of blocks writes `onMigrate`, which needs cluster version 15. The analyst has not asked
// for it, so it must not prevent a deployment. The draft keeps it for the next version.
import { ApiError, type Schemas } from '../api/client';
import { request } from '../api/request';
import { valueAt } from '../lib/json';
import { applyChanges } from './edit/changes';
import { encodeLike } from './edit/encoding';
import { parseSource } from './edit/source';
import { read } from './model/read';

const ON_MIGRATE = ['document', 'metadata', 'pawl', 'onMigrate'];

export type Deployment = Schemas['Deployment'] & { lacksUpdates?: boolean };

/** The gateway's linter has accepted the draft, so a leader that finds it invalid may be older. */
export const mayNeedUpgrade = (error: unknown) =>
  error instanceof ApiError && (error.code === 'VERSION' || error.code === 'INVALID');

/** `file` has the line ends that the text gets. */
export async function deployText(
  namespace: string,
  file: string,
  text: string,
): Promise<Deployment> {
  const send = async (yaml: string) =>
    (await request('POST', '/v1/namespaces/{namespace}/definitions', {
      path: { namespace },
      yaml: encodeLike(file, yaml),
    })) as Deployment;

  try {
    return await send(text);
  } catch (error) {
    const source = parseSource(text);
    if (!mayNeedUpgrade(error) || !valueAt(source.value, ...ON_MIGRATE) || !read(source.value))
      throw error;

    const reduced = applyChanges(source, [{ op: 'remove', path: ON_MIGRATE }]);
    return { ...(await send(reduced.text)), lacksUpdates: true };
  }
}
