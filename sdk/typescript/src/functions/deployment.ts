/** Deploys functions, and compares them with the versions that the cluster has. */
import { isDeepStrictEqual } from 'node:util';

import type { Logger } from '../caller.js';
import type { BaseClient } from '../client.js';
import { segment } from '../connection.js';
import { PawlError } from '../errors.js';
import { parse } from '../json.js';
import type { Schemas } from '../types.js';
import { typeOf } from './workflow.js';

interface Deployable {
  readonly name: string;
  readonly version: string;
  definition(namespace: string): string;
}

export async function fetchDefinition(
  client: BaseClient,
  name: string,
  version: string | undefined,
  signal: AbortSignal,
): Promise<Schemas['Definition'] | undefined> {
  const path = `definitions/${segment(name)}${version ? `/versions/${segment(version)}` : ''}`;
  try {
    return await client.request<Schemas['Definition']>('GET', path, { signal });
  } catch (error) {
    if (error instanceof PawlError && error.code === 'NOT_FOUND') return undefined;
    throw error;
  }
}

/** Needs the permission `deploy` only if the cluster does not have this definition yet. */
export async function deploy(
  client: BaseClient,
  workflow: Deployable,
  namespace: string,
  signal: AbortSignal,
): Promise<void> {
  const text = workflow.definition(namespace);
  const deployed = await fetchDefinition(client, workflow.name, workflow.version, signal);
  if (!isDeepStrictEqual(deployed?.definition, parse(text))) await client.deploy(text, { signal });
}

/** Warns if a start by name gets a version that this worker does not serve. */
export async function checkLatest(
  client: BaseClient,
  { name, version }: Deployable,
  isServed: (type: string) => boolean,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  if (version.includes('-')) return; // A prerelease never becomes the latest version.
  const latest = await fetchDefinition(client, name, undefined, signal);
  if (!latest || isServed(typeOf(name, latest.version))) return;

  const remedy = (await fetchDefinition(client, name, version, signal))?.withdrawn
    ? `to release ${version} again, run \`pawl def restore ${name}@${version}\``
    : `after a rollback, run \`pawl def withdraw ${name}@${latest.version}\``;
  logger.warn(
    'pawl: %s',
    `new starts of ${name} use version ${latest.version}, which this worker does not serve; ` +
      remedy,
  );
}
