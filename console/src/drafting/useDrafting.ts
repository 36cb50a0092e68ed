import { useMutation } from '@tanstack/react-query';
import { useEffect, useRef, useState } from 'react';
import { api } from '../api/client';
import { displayValue, valueAt } from '../lib/json';
import { askModel, type Relay } from './relay';
import { propose, type Brief } from './rounds';

const REFERENCE_PAGES = [
  'tasks',
  'expressions',
  'error-handling',
  'calls',
  'listen-and-emit',
  'batch-loops',
  'schedules',
  'human-tasks',
];

/** Reads a page that the gateway serves to assistants. */
async function readReference(namespace: string, page: string, signal: AbortSignal) {
  const params = { name: 'read_reference', arguments: { page } };
  const response = await api.post('/v1/namespaces/{namespace}/mcp', {
    path: { namespace },
    body: { jsonrpc: '2.0', id: 1, method: 'tools/call', params },
    signal,
  });
  const text = displayValue(valueAt(response, 'result', 'content', 0, 'text') ?? response);
  if (valueAt(response, 'result', 'isError') === false) return text;
  throw new Error(`The language reference cannot be read: ${text}`);
}

/** Asks for a proposal, until `stop` is called or the component is unmounted. */
export function useDrafting(relay: Relay) {
  const controller = useRef<AbortController>(undefined);
  const [correction, setCorrection] = useState(0);
  const mutation = useMutation({
    async mutationFn(brief: Omit<Brief, 'reference'>) {
      const { signal } = (controller.current = new AbortController());
      setCorrection(0);
      const pages = await Promise.all(
        REFERENCE_PAGES.map((page) => readReference(relay.namespace, page, signal)),
      );
      return propose(
        { ...brief, reference: pages.join('\n') },
        {
          ask(messages, count) {
            setCorrection(count);
            return askModel(relay, messages, signal);
          },
          lint: (source) => api.post('/v1/authoring/lint', { body: { source }, signal }),
        },
      );
    },
  });
  useEffect(() => () => controller.current?.abort(), []);
  const stop = () => {
    controller.current?.abort();
    mutation.reset();
  };
  return { ...mutation, correction, stop };
}
