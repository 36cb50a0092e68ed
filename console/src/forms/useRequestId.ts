import { useRef } from 'react';
import { ApiError, newRequestId } from '../api/client';
import { stringifyJson } from '../lib/json';

interface Sent {
  key: string;
  requestId: string;
  /** An attempt may have been applied, and none has had an answer since. */
  isUnsettled: boolean;
}

/** Keeps the ID of a request for as long as its values stay the same, unless it was rejected. */
export function useRequestId() {
  const last = useRef<Sent>(undefined);
  const sentWith = (values: unknown) =>
    last.current?.key === stringifyJson(values) ? last.current : undefined;
  const isUnsettled = (values: unknown) => sentWith(values)?.isUnsettled ?? false;

  async function sendOnce<Result>(values: unknown, send: (requestId: string) => Promise<Result>) {
    const requestId = sentWith(values)?.requestId ?? newRequestId();
    const sent = { key: stringifyJson(values), requestId };
    try {
      const result = await send(requestId);
      last.current = { ...sent, isUnsettled: false };
      return result;
    } catch (error) {
      if (error instanceof ApiError && error.outcome === 'unknown')
        last.current = { ...sent, isUnsettled: true };
      throw error;
    }
  }
  return { isUnsettled, sendOnce };
}
