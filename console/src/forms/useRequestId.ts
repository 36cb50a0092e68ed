import { useRef } from 'react';
import { ApiError, newRequestId } from '../api/client';
import { stringifyJson } from '../lib/json';

/** Repeats the ID of a request whose outcome is unknown, if the same values are sent again. */
export function useRequestId() {
  const unsettled = useRef<{ key: string; requestId: string }>(undefined);
  const isUnsettled = (values: unknown) => unsettled.current?.key === stringifyJson(values);
  async function sendOnce<Result>(values: unknown, send: (requestId: string) => Promise<Result>) {
    const requestId = (isUnsettled(values) && unsettled.current?.requestId) || newRequestId();
    try {
      const result = await send(requestId);
      unsettled.current = undefined;
      return result;
    } catch (error) {
      if (error instanceof ApiError && error.outcome === 'unknown')
        unsettled.current = { key: stringifyJson(values), requestId };
      throw error;
    }
  }
  return { isUnsettled, sendOnce };
}
