/** The form and the buttons of a human task, for a candidate or a requester. */

import { useMemo, useRef, useState, type ReactNode } from 'react';
import { flushSync } from 'react-dom';
import { computedOf } from '../forms/computed';
import { useFormDraft } from '../forms/drafts';
import { defaultOf, fieldErrorOf, type FormField } from '../forms/schema';
import { SchemaForm } from '../forms/SchemaForm';
import { useSubmit } from '../forms/uploads';
import { useChange } from '../forms/useChange';
import { useRequestId } from '../forms/useRequestId';
import { stringifyJson } from '../lib/json';
import { Button, Dialog, ErrorState, Notice, toast } from '../ui';
import { dataOf, decisionFormOf, isRejection, type Answer } from './answers';
import { Changed } from './RequestView';
import { differencesOf, displacedOf, proposalsOf, rebased, type TaskView } from './revisions';
import { Shown } from './Shown';

interface DecisionOptions {
  send: (body: { data: unknown; revision?: string }, requestId: string) => Promise<unknown>;
  onError?: (error: Error) => void;
  onSettled: () => unknown;
}

/** A stored draft can be older than the defaults of its task, so it remembers its own. */
function useEntries(id: string, form?: FormField) {
  const defaults = useMemo(() => form && defaultOf(form), [form]);
  const [typed, setTyped, discardTyped] = useFormDraft(id, () => defaults);
  const [base, setBase, discardBase] = useFormDraft(`${id}/defaults`, () => defaults);
  const value = useMemo(
    () => form && rebased(form, typed, base, defaults),
    [form, typed, base, defaults],
  );
  const setValue = (next: unknown) => {
    setBase(defaults);
    setTyped(next);
  };
  const discard = () => {
    discardBase();
    discardTyped();
  };
  return [value, setValue, discard] as const;
}

/** An answer names the revision that the user has seen. A newer one first needs a confirmation. */
export function useDecision(view: TaskView, { send, ...callbacks }: DecisionOptions) {
  const { task } = view;
  const { sendOnce } = useRequestId();
  const [seen, setSeen] = useState(view);
  const parts = useMemo(() => decisionFormOf(task.form), [task.form]);
  const { form } = parts;
  const [value, setValue, discardDraft] = useEntries(task.id, form);
  const mutation = useChange({
    mutationFn(answer: Answer) {
      const data = dataOf(form, answer, value, task.requiredToReject, displacedOf(view));
      const body = { data, revision: seen.task.revision };
      return sendOnce([task.id, body], (requestId) => send(body, requestId));
    },
    onSuccess(_, answer) {
      discardDraft();
      toast(`${answer.done}: ${task.title}`);
    },
    ...callbacks,
  });

  const hasChanged = seen.task.id !== task.id || seen.task.revision !== task.revision;
  const changes = hasChanged && !mutation.isPending ? differencesOf(seen, view) : undefined;
  const confirm = () => {
    setSeen(view);
    setValue(value);
    mutation.reset();
  };
  return { ...parts, ...view, value, setValue, mutation, changes, confirm };
}

interface DecisionFormProps {
  decision: ReturnType<typeof useDecision>;
  /** Takes the place of the error of the last attempt. */
  problem?: ReactNode;
  /** Takes the place of the error and the buttons. */
  closed?: ReactNode;
  /** Another change of the task is under way. */
  isBusy?: boolean;
  onDone?: () => void;
}

function GiveUpDialog({ onConfirm, onClose }: { onConfirm: () => void; onClose: () => void }) {
  const confirm = () => {
    onClose();
    onConfirm();
  };
  const footer = (
    <>
      <Button onClick={onClose}>Keep it</Button>
      <Button variant="danger" onClick={confirm}>
        Give up
      </Button>
    </>
  );
  return (
    <Dialog title="Give up without a correction?" footer={footer} onClose={onClose}>
      <p>
        What was sent back to you ends here. You cannot reopen it, but you can submit a new request.
      </p>
    </Dialog>
  );
}

export const WAITING = 'Waiting for the answer.';

export function DecisionForm({ decision, problem, closed, isBusy, onDone }: DecisionFormProps) {
  const { task, form, answers, notes, value, setValue, mutation, changes } = decision;
  const { isWaiting, submit } = useSubmit();
  const { error } = mutation;
  const isPending = mutation.isPending || isWaiting;
  const element = useRef<HTMLFormElement>(null);
  const [pressed, setPressed] = useState<Answer>();
  const [doubted, setDoubted] = useState<Answer>();
  const rejection = useMemo(() => form && fieldErrorOf(form, error), [form, error]);
  const decide = (answer: Answer) => {
    flushSync(() => setPressed(answer));
    const send = () => mutation.mutate(answer, { onSuccess: onDone });
    // Giving up sends no entry, so an invalid one is no obstacle.
    if (answer.givesUp) send();
    else void submit(element.current, send);
  };
  const proposals = proposalsOf(decision);
  // A whole form can have been empty before, and it shows its entries itself.
  const replaced = proposals.filter(({ before }) => before !== null);
  const filled = proposals.filter(({ before }) => before === null).map(({ label }) => label);
  const ownError = rejection ? 'The task is still open. Correct the marked field.' : error;
  // Enter in a field must not choose an answer.
  return (
    <form
      ref={element}
      className="card card-body stack"
      aria-label="Your decision"
      onSubmit={(event) => event.preventDefault()}
    >
      {form?.kind === 'object' && form.description && (
        <p>
          <Shown value={form.description} />
        </p>
      )}
      {proposals.length > 0 && (
        <Notice title="This form starts with changes from the previous round">
          {replaced.map((difference, at) => (
            <Changed key={at} {...difference} />
          ))}
          {filled.length > 0 && <p>Filled in during that round: {filled.join(', ')}.</p>}
          <p>If you leave them in the form, they are recorded as yours.</p>
        </Notice>
      )}
      {form && (form.kind !== 'object' || form.fields.length > 0) && (
        <SchemaForm
          // Controls keep their own text, which new defaults must replace.
          key={stringifyJson(task.form)}
          computed={computedOf(task.form, value, decision.request?.fields)}
          form={form}
          value={value}
          requiredToReject={task.requiredToReject}
          isRejecting={isRejection(pressed)}
          answer={pressed?.member}
          notes={notes}
          rejection={rejection}
          onChange={(next) => {
            setValue(next);
            if (rejection) mutation.reset();
          }}
        />
      )}
      {closed}
      {!closed && changes && (
        <>
          <Notice tone="warning" role="alert" title="This task has changed since you opened it">
            {changes.map((difference, at) => (
              <Changed key={at} {...difference} />
            ))}
            <p>You have not answered yet, and your entries are kept.</p>
          </Notice>
          <div className="inbox-decisions">
            <Button onClick={decision.confirm}>Continue with the new values</Button>
          </div>
        </>
      )}
      {!closed && !changes && (
        <>
          {problem ?? (ownError && <ErrorState error={ownError} />)}
          <div className="inbox-decisions">
            {answers.map((answer, index) => (
              <Button
                key={index}
                variant={index === 0 ? 'primary' : 'default'}
                icon={answer.icon}
                busy={isPending && pressed === answer}
                disabledReason={isPending || isBusy ? WAITING : undefined}
                onClick={() => (answer.givesUp ? setDoubted(answer) : decide(answer))}
              >
                {answer.label}
              </Button>
            ))}
          </div>
          {doubted && (
            <GiveUpDialog onConfirm={() => decide(doubted)} onClose={() => setDoubted(undefined)} />
          )}
        </>
      )}
    </form>
  );
}
