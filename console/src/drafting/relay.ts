/**
 * Asks a model through a workflow of one step, because only a connector has the model's address and
 * key. A step type cannot be computed, so each model has its own relay definition.
 */

import { api, newRequestId } from '../api/client';
import { isOutage } from '../api/queries';
import type { ChatMessage } from './rounds';

const NAME_CHARACTERS_MAX = 63;
const WAIT_SECONDS = 20;
const RECONNECT_MS = 1500;
const RECONNECTS_MAX = 10;

export interface Relay {
  namespace: string;
  /** The step type. */
  model: string;
}

export function relayName(model: string): string {
  const name = `designer-${model}`.replace(/[^a-z\d]/gi, '-');
  return name.slice(0, NAME_CHARACTERS_MAX).replace(/-+$/, '');
}

export function relaySource({ namespace, model }: Relay): string {
  return `document:
  dsl: '1.0.3'
  namespace: ${JSON.stringify(namespace)}
  name: ${relayName(model)}
  version: '1.0.0'
  summary: Asks a model for the designer
  # The designer shows a failure immediately, so the run neither retries nor opens an incident.
  metadata: { pawl: { onFault: compensate } }
do:
  - once:
      try:
        - ask:
            call: ${JSON.stringify(model)}
            with: { messages: '\${ .messages }' }
            timeout: { after: PT10M }
            output: { as: .text }
      catch: { retry: { limit: { attempt: { count: 0 } } } }
`;
}

/** Repeats a request during a short outage, so that an answer that is paid for is not lost. */
async function reconnecting<T>(send: () => Promise<T>): Promise<T> {
  for (let count = 0; ; count++) {
    try {
      return await send();
    } catch (error) {
      if (!isOutage(error) || count === RECONNECTS_MAX) throw error;
      await new Promise((resolve) => setTimeout(resolve, RECONNECT_MS));
    }
  }
}

export async function askModel(
  { namespace, model }: Relay,
  messages: ChatMessage[],
  signal: AbortSignal,
): Promise<string> {
  const definition = relayName(model);
  const requestId = newRequestId();
  // A start that was sent is not aborted, because only its answer names the run to cancel.
  const { run } = await reconnecting(() => {
    signal.throwIfAborted();
    return api.post('/v1/namespaces/{namespace}/workflows', {
      path: { namespace },
      body: { definition, input: { messages } },
      requestId,
    });
  });
  const path = { namespace, run };
  const wait = { path, signal, slow: true, waitSeconds: WAIT_SECONDS };
  try {
    for (;;) {
      const { status, output } = await reconnecting(() =>
        api.get('/v1/namespaces/{namespace}/runs/{run}/result', wait),
      );
      if (typeof output === 'string') return output;
      if (status === 'completed') throw new Error(`The output of ${definition} is not a string.`);
    }
  } finally {
    // Without the permission to cancel, the run ends with its answer or its timeout.
    if (signal.aborted)
      await api.post('/v1/namespaces/{namespace}/runs/{run}/cancel', { path }).catch(() => null);
  }
}
