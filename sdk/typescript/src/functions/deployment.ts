/** Deploys functions, and compares them with the versions that the cluster has. */
import { isDeepStrictEqual } from 'node:util';

import type { Logger } from '../caller.js';
import type { BaseClient } from '../client.js';
import { segment } from '../connection.js';
import { PawlError } from '../errors.js';
import { parse } from '../json.js';
import type { Schemas } from '../types.js';
import { type AnyFunction, typeOf } from './workflow.js';

const OLD_WORKER = 'let a worker with the SDK of 0.8.0 finish its open runs';

interface Stored {
  document: { metadata?: Record<string, unknown> };
  do?: { function?: { call?: string; with?: { defaults?: string } } }[];
}

/** Names what a deployed version has that this SDK would replay differently, or not at all. */
function removedFeatureOf(deployed: Schemas['Definition'] | undefined): string | undefined {
  const definition = deployed?.definition as Stored | undefined;
  if (definition?.document.metadata?.['pawl-code']) return 'with uses';

  const task = definition?.do?.[0]?.function;
  const isUnsafe = task?.call === 'pawl.code' && task.with?.defaults !== 'safe';
  return isUnsafe ? 'without safe defaults' : undefined;
}

async function fetchDefinition(
  client: BaseClient,
  name: string,
  version: string | undefined,
  signal: AbortSignal | undefined,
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
  workflow: AnyFunction,
  namespace: string,
  signal: AbortSignal,
): Promise<void> {
  const { name, version } = workflow;
  const text = workflow.definition(namespace);
  const deployed = await fetchDefinition(client, name, version, signal);
  if (isDeepStrictEqual(deployed?.definition, parse(text))) return;

  const removed = removedFeatureOf(deployed);
  if (removed) {
    throw new PawlError(
      `${name} ${version} is already deployed ${removed}; nothing was changed; raise the ` +
        `version, and ${OLD_WORKER}`,
      { code: 'EXISTS' },
    );
  }
  await client.deploy(text, { signal });
}

/** Rejects with a `PawlError` if `also` has a version whose runs this SDK cannot serve. */
export async function checkOlderVersions(
  client: BaseClient,
  workflow: AnyFunction,
  signal: AbortSignal,
): Promise<void> {
  for (const version of workflow['~function'].versions.slice(1)) {
    const obstacle = await obstacleOf(client, workflow.name, version, signal);
    if (obstacle) throw new PawlError(`${obstacle}, and remove it from also`, { code: 'EXISTS' });
  }
}

/** Returns why this SDK cannot serve a deployed version, and the remedy. */
export async function obstacleOf(
  client: BaseClient,
  name: string,
  version: string,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const removed = removedFeatureOf(await fetchDefinition(client, name, version, signal));
  return (
    removed &&
    `${name} ${version} is deployed ${removed}, which this SDK cannot serve; ${OLD_WORKER}`
  );
}

/** Warns if a start by name gets a version that this worker does not serve. */
export async function checkLatest(
  client: BaseClient,
  { name, version }: AnyFunction,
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
