/** The form and the buttons of a human task, for a candidate or a requester. */

import { useMutation } from '@tanstack/react-query';
import { useMemo, useRef, useState, type ReactNode } from 'react';
import { flushSync } from 'react-dom';
import type { Schemas } from '../api/client';
import { useFormDraft } from '../forms/drafts';
import { defaultOf, fieldErrorOf } from '../forms/schema';
import { SchemaForm } from '../forms/SchemaForm';
import { useRequestId } from '../forms/useRequestId';
import { Button, ErrorState, toast } from '../ui';
import { dataOf, decisionFormOf, isRejection, type Answer } from './answers';
import { Shown } from './Shown';

type Task = Schemas['RequestTask'];

interface DecisionOptions {
  send: (data: unknown, requestId: string) => Promise<unknown>;
  onError?: (error: Error) => void;
  onSettled: () => unknown;
}

export function useDecision(task: Task, { send, ...callbacks }: DecisionOptions) {
  const { sendOnce } = useRequestId();
  const [parts] = useState(() => decisionFormOf(task.form));
  const { form } = parts;
  const [value, setValue, discardDraft] = useFormDraft(task.id, () => form && defaultOf(form));
  const mutation = useMutation({
    mutationFn(answer: Answer) {
      const data = dataOf(form, answer, value, task.requiredToReject);
      return sendOnce(data, (requestId) => send(data, requestId));
    },
    onSuccess(_, answer) {
      discardDraft();
      toast(`${answer.done}: ${task.title}`);
    },
    ...callbacks,
  });
  return { ...parts, task, value, setValue, mutation };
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

export const WAITING = 'Waiting for the answer.';

export function DecisionForm({ decision, problem, closed, isBusy, onDone }: DecisionFormProps) {
  const { task, form, answers, notes, value, setValue, mutation } = decision;
  const { error, isPending, variables } = mutation;
  const element = useRef<HTMLFormElement>(null);
  const [pressed, setPressed] = useState<Answer>();
  const rejection = useMemo(() => form && fieldErrorOf(form, error), [form, error]);
  const decide = (answer: Answer) => {
    flushSync(() => setPressed(answer));
    if (element.current?.reportValidity()) mutation.mutate(answer, { onSuccess: onDone });
  };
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
      {form && (form.kind !== 'object' || form.fields.length > 0) && (
        <SchemaForm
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
      {closed ?? (
        <>
          {problem ?? (ownError && <ErrorState error={ownError} />)}
          <div className="inbox-decisions">
            {answers.map((answer, index) => (
              <Button
                key={index}
                variant={index === 0 ? 'primary' : 'default'}
                icon={answer.icon}
                busy={isPending && variables === answer}
                disabledReason={isPending || isBusy ? WAITING : undefined}
                onClick={() => decide(answer)}
              >
                {answer.label}
              </Button>
            ))}
          </div>
        </>
      )}
    </form>
  );
}
