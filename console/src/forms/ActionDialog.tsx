import type { ReactNode } from 'react';
import { refresh } from '../api/queries';
import { Button, Dialog, ErrorState } from '../ui';
import { useChange } from './useChange';
import { useRequestId } from './useRequestId';

interface ActionDialogProps<Result> {
  title: string;
  submitLabel: string;
  danger?: boolean;
  disabledReason?: string;
  /** Warns that the subject has changed. It is hidden while the dialog's own change is under way. */
  warning?: ReactNode;
  /** What the user must see before submitting. It stays beside the button while the form scrolls. */
  notes?: ReactNode;
  /** Everything that the user can vary. A change of it makes the next submission a new request. */
  values?: unknown;
  send: (requestId: string) => Promise<Result>;
  onDone: (result: Result) => void;
  onClose: () => void;
  children: ReactNode;
}

/**
 * A form that changes something. After an error it keeps its content. If the outcome was unknown,
 * submitting again repeats the request ID, so that the change is applied at most once.
 */
export function ActionDialog<Result>(props: ActionDialogProps<Result>) {
  const { title, submitLabel, danger, values, send, onDone, onClose, children } = props;
  const { isUnsettled, sendOnce } = useRequestId();
  const action = useChange({
    mutationFn: () => sendOnce(values, send),
    onSuccess: onDone,
    onSettled: () => void refresh(),
  });
  // A dry run may reject what has in fact been applied; the repetition then returns its answer.
  const repeats = Boolean(action.error) && isUnsettled(values);
  const disabledReason = repeats ? undefined : props.disabledReason;
  return (
    <Dialog
      title={title}
      onClose={onClose}
      onSubmit={() => disabledReason || action.mutate()}
      footer={
        <>
          <div className="dialog-notes stack" aria-live="polite">
            {!action.isPending && !repeats && props.warning}
            {!action.isPending && props.notes}
            {action.error && <ErrorState error={action.error} />}
          </div>
          <Button onClick={onClose}>Close</Button>
          <Button
            type="submit"
            variant={danger ? 'danger' : 'primary'}
            busy={action.isPending}
            disabledReason={disabledReason}
          >
            {submitLabel}
          </Button>
        </>
      }
    >
      {children}
    </Dialog>
  );
}
