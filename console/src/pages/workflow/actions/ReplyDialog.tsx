import { useQuery } from '@tanstack/react-query';
import type { Schemas } from '../../../api/client';
import { isOutage } from '../../../api/queries';
import { Button, Dialog, ErrorState, JsonView, Notice } from '../../../ui';

export interface SentSignal {
  requestId: string;
  receipt: Schemas['EventReceipt'];
  /** Repeats the request under its ID, which sends nothing again, and waits for the reply. */
  awaitReply: (signal: AbortSignal) => Promise<Schemas['EventReceipt']>;
}

const REPEAT_MS = 1000;

/** Waits for the workflow's `pawl.reply` to a signal, for as long as it is open. */
export function ReplyDialog({ sent, onClose }: { sent: SentSignal; onClose: () => void }) {
  const { data, error } = useQuery({
    queryKey: ['reply', sent.requestId],
    queryFn: ({ signal }) => (sent.receipt.replied ? sent.receipt : sent.awaitReply(signal)),
    refetchInterval: ({ state }) =>
      !state.data?.replied && (!state.error || isOutage(state.error)) && REPEAT_MS,
    staleTime: Infinity,
    gcTime: 0,
  });
  let content = (
    <Notice role="status" title="Waiting for the reply…">
      If you close this dialog, the history will show the reply.
    </Notice>
  );
  if (data?.replied) content = <JsonView label="Reply" value={data.reply ?? null} />;
  else if (error && !isOutage(error)) content = <ErrorState title="No reply" error={error} />;
  return (
    <Dialog
      title={data?.replied ? 'The workflow replied' : 'The signal was sent'}
      onClose={onClose}
      footer={<Button onClick={onClose}>Close</Button>}
    >
      {content}
    </Dialog>
  );
}
