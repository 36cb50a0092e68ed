/** One human task: its data, its form, and the decision. Only a button changes anything. */

import { useMutation, useQuery } from '@tanstack/react-query';
import { useEffect, useMemo, useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import { Link, useNavigate } from 'react-router-dom';
import { api, type Schemas } from '../api/client';
import { queryClient } from '../api/queries';
import { useFormDraft } from '../forms/drafts';
import { defaultOf, fieldErrorOf, formOf } from '../forms/schema';
import { SchemaForm } from '../forms/SchemaForm';
import { useRequestId } from '../forms/useRequestId';
import { isObject } from '../lib/json';
import { allowsSomewhere } from '../shell/permissions';
import { useSession } from '../shell/session';
import { Button, Card, ErrorState, Icon, Loading, Notice, toast } from '../ui';
import { outcomeOf, type Outcome } from './outcomes';
import { Heading, LIST_KEY, TaskStatus } from './parts';
import { Shown } from './Shown';

interface TaskPageProps {
  path: { namespace: string; taskId: string };
  /** The link to the list. */
  back: string;
}

type TaskProps = TaskPageProps & { task: Schemas['HumanTask'] };

const DONE = { Approve: 'Approved', Reject: 'Rejected', Complete: 'Completed' };
type Decision = keyof typeof DONE;

const dropList = () => queryClient.removeQueries({ queryKey: ['api', LIST_KEY] });

/** Approve and Reject take the place of a boolean `approved`. */
function decisionFormOf(schema: unknown) {
  const whole = formOf(schema);
  const approved = whole.fields.find(({ name, kind }) => name === 'approved' && kind === 'boolean');
  const form = { ...whole, fields: whole.fields.filter((field) => field !== approved) };
  const decisions: Decision[] = approved ? ['Approve', 'Reject'] : ['Complete'];
  return { form: (schema ?? null) === null ? undefined : form, decisions };
}

/** A required list or group starts as an empty value, which a rejection can omit. */
function isBlank(value: unknown): boolean {
  return (
    value === undefined || (typeof value === 'object' && Object.values(value ?? {}).every(isBlank))
  );
}

function dataOf(decision: Decision, value: unknown, requiredToReject?: string[]): unknown {
  if (decision === 'Complete') return value;
  const approved = decision === 'Approve';
  const members = Object.entries(isObject(value) ? value : {}).filter(
    ([name, member]) => approved || (requiredToReject?.includes(name) ?? true) || !isBlank(member),
  );
  return { ...Object.fromEntries(members), approved };
}

function Closed({ outcome, back }: { outcome: Outcome; back: string }) {
  const link = useRef<HTMLAnchorElement>(null);
  useEffect(() => link.current?.focus(), []);
  return (
    <>
      <Notice tone="warning" role="alert" title={outcome.title}>
        {outcome.text}
      </Notice>
      <Link ref={link} className="button" to={back}>
        Back to your tasks
      </Link>
    </>
  );
}

function Task({ task, path, back }: TaskProps) {
  const { name, permissions } = useSession();
  const navigate = useNavigate();
  const element = useRef<HTMLFormElement>(null);
  const { sendOnce } = useRequestId();
  const [{ form, decisions }] = useState(() => decisionFormOf(task.form));
  const [value, setValue, discardDraft] = useFormDraft(task.id, () => form && defaultOf(form));
  const [isRejecting, setRejecting] = useState(false);
  const [claimedBy, setClaimedBy] = useState(task.claimedBy);
  const change = useMutation({
    mutationFn(action: Decision | 'claim' | 'release') {
      if (action === 'claim' || action === 'release')
        return api.post(`/v1/namespaces/{namespace}/tasks/{taskId}/${action}`, { path });
      const data = dataOf(action, value, task.requiredToReject);
      return sendOnce(data, (requestId) =>
        api.post('/v1/namespaces/{namespace}/tasks/{taskId}/complete', {
          path,
          body: { data },
          requestId,
        }),
      );
    },
    onSuccess({ state, actor }, action) {
      if (action === 'claim' || action === 'release')
        return setClaimedBy(state === 'claimed' ? actor : undefined);
      discardDraft();
      toast(`${DONE[action]}: ${task.title}`);
    },
    onError: (error) => setClaimedBy(outcomeOf(error, name)?.claimedBy ?? claimedBy),
    onSettled: dropList,
  });
  const decide = (decision: Decision) => {
    flushSync(() => setRejecting(decision === 'Reject'));
    if (element.current?.reportValidity())
      change.mutate(decision, { onSuccess: () => navigate(back, { replace: true }) });
  };
  const { error, isPending, variables } = change;
  const outcome = outcomeOf(error, name);
  const rejection = useMemo(() => form && fieldErrorOf(form, error), [form, error]);
  const canRelease = claimedBy === name || (claimedBy && allowsSomewhere(permissions, 'admin'));
  const claim = canRelease ? 'release' : 'claim';
  const waiting = isPending ? 'Waiting for the answer.' : undefined;
  let problem = error && <ErrorState error={error} />;
  if (outcome)
    problem = (
      <Notice tone="warning" role="alert" title={outcome.title}>
        {outcome.text}
      </Notice>
    );
  else if (rejection)
    problem = <ErrorState error="The task is still open. Correct the marked field." />;
  return (
    <>
      <Heading>{task.title}</Heading>
      {!outcome?.isClosed && (
        <div className="row inbox-status">
          <TaskStatus dueAt={task.dueAt} claimedBy={claimedBy} />
          <Button
            title={canRelease ? 'Let others decide' : 'Reserve this task for yourself'}
            disabledReason={waiting}
            onClick={() => change.mutate(claim)}
          >
            {canRelease ? 'Release' : 'Claim'}
          </Button>
        </div>
      )}
      {(task.show ?? null) !== null && (
        <Card>
          <Shown value={task.show} />
        </Card>
      )}
      {/* Enter in a field must not choose between Approve and Reject. */}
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
            isRejecting={isRejecting}
            rejection={rejection}
            onChange={(next) => {
              setValue(next);
              if (rejection) change.reset();
            }}
          />
        )}
        {outcome?.isClosed ? (
          <Closed outcome={outcome} back={back} />
        ) : (
          <>
            {problem}
            <div className="inbox-decisions">
              {decisions.map((decision) => (
                <Button
                  key={decision}
                  variant={decision === 'Reject' ? 'default' : 'primary'}
                  icon={decision === 'Reject' ? 'close' : 'check'}
                  busy={isPending && variables === decision}
                  disabledReason={waiting}
                  onClick={() => decide(decision)}
                >
                  {decision}
                </Button>
              ))}
            </div>
          </>
        )}
      </form>
    </>
  );
}

export function TaskPage({ path, back }: TaskPageProps) {
  const { name } = useSession();
  // Read once: if another user decides meanwhile, only the answer to a decision names that user.
  const { data, error } = useQuery({
    queryKey: ['task', path],
    queryFn: ({ signal }) => api.get('/v1/namespaces/{namespace}/tasks/{taskId}', { path, signal }),
    staleTime: Infinity,
    gcTime: 0,
  });
  const outcome = outcomeOf(error, name);
  let content = error ? <ErrorState error={error} /> : <Loading />;
  if (data) content = <Task task={data} path={path} back={back} />;
  else if (outcome) content = <Closed outcome={outcome} back={back} />;
  return (
    <>
      <Link className="inbox-back" to={back}>
        <Icon name="left" /> Your tasks
      </Link>
      {content}
    </>
  );
}
