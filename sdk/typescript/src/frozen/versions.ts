/** Deploys functions, and compares them with the versions that the cluster has. */
import { isDeepStrictEqual } from 'node:util';

import type { Logger } from '../caller.js';
import type { BaseClient } from '../client.js';
import { PawlError } from '../errors.js';
import { fetchDefinition } from '../functions/deployment.js';
import { WorkflowCodeError } from '../functions/errors.js';
import { parse } from '../json.js';
import type { AnyWorkflow } from './declarations.js';
import type { Use } from './definition.js';
import { partsOf, type Request } from './operations.js';

function markerOf(definition: unknown): { uses: Use[] } | undefined {
  const { document } = definition as { document: { metadata?: { 'pawl-code'?: { uses: Use[] } } } };
  return document.metadata?.['pawl-code'];
}

export class Versions {
  readonly #client: () => BaseClient;
  readonly #logger: Logger;
  /** The `uses` of older versions, by the type of their code step. */
  readonly #uses = new Map<string, Use[]>();

  constructor(client: () => BaseClient, logger: Logger) {
    this.#client = client;
    this.#logger = logger;
  }

  /** Deploys a missing version, or checks that it has the same `uses`. */
  async deploy(workflow: AnyWorkflow, namespace: string, signal: AbortSignal): Promise<void> {
    const { name, version } = workflow;
    const text = workflow.definition(namespace);
    const deployed = await fetchDefinition(this.#client(), name, version, signal);
    if (!deployed) {
      await this.#client().deploy(text, { signal });
    } else if (!isDeepStrictEqual(markerOf(deployed.definition), markerOf(parse(text)))) {
      const problem = `${name} ${version} is already deployed with other uses`;
      throw new PawlError(`${problem}; nothing was changed; raise the version`, {
        code: 'CONFLICT',
      });
    }

    for (const older of workflow['~code'].versions.slice(1)) {
      this.#uses.delete(`${name}:${older}`);
      const added = await this.#added(workflow, older, signal);
      if (added.length === 0) continue;
      this.#logger.warn(
        'pawl: %s',
        `${name} ${version} also serves ${older}, whose runs cannot await ${added.join(', ')}; ` +
          'branch on ctx.version, or migrate those runs',
      );
    }
  }

  /**
   * Rejects with a `WorkflowCodeError` if the definition of a run has no task for its next
   * operation. The history then stays as it is, so that the older code can still continue the run.
   */
  async checkOperation(
    workflow: AnyWorkflow,
    version: string,
    request: Request,
    signal: AbortSignal,
  ): Promise<void> {
    const added = await this.#added(workflow, version, signal);
    const part = partsOf(request).find(({ name }) => added.includes(name));
    if (!part) return;
    throw new WorkflowCodeError(
      `${part.source}: ${part.name} is not in the uses of version ${version}, which this run has; ` +
        `branch on ctx.version, restore the code, or migrate the run to ${workflow.version}, ` +
        'and then retry',
    );
  }

  /** Returns the names in `uses` that an older version lacks, if that version is deployed. */
  async #added(workflow: AnyWorkflow, older: string, signal: AbortSignal): Promise<string[]> {
    const type = `${workflow.name}:${older}`;
    let uses = this.#uses.get(type);
    if (!uses) {
      const deployed = await fetchDefinition(this.#client(), workflow.name, older, signal);
      uses = deployed && markerOf(deployed.definition)?.uses;
      if (!uses) return [];
      this.#uses.set(type, uses);
    }
    const kinds = new Map(uses.map(({ name, kind }) => [name, kind]));
    return [...workflow['~code'].uses.values()]
      .filter((use) => kinds.get(use.name) !== use['~use'].kind)
      .map(({ name }) => name);
  }
}
