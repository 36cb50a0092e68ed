/** One human task: its data, its form, and the decision. Only a button changes anything. */

import { useQuery } from '@tanstack/react-query';
import { useEffect, useRef, useState } from 'react';
import { Link, useNavigate, useSearchParams } from 'react-router';
import { api, ApiError, type Schemas } from '../api/client';
import { queryClient } from '../api/queries';
import { useChange } from '../forms/useChange';
import { inboxLink } from '../shell/links';
import { allowsSomewhere } from '../shell/permissions';
import { useSession } from '../shell/session';
import { Button, Card, ErrorState, Icon, Loading, Notice } from '../ui';
import { DecisionForm, useDecision, WAITING } from './DecisionForm';
import { outcomeOf, type Outcome } from './outcomes';
import { Heading, LIST_KEY, TaskStatus } from './parts';
import { isMissing, tasksOf } from './RequestLink';
import { RequestView } from './RequestView';
import { Shown } from './Shown';
import { WithViewer } from './Viewer';

interface TaskPageProps {
  path: { namespace: string; taskId: string };
  /** The link to the list. */
  back: string;
}

type HumanTask = Schemas['HumanTask'];

interface TaskProps {
  task: HumanTask;
  back: string;
  /** The error of a read, which alone names what has closed the task. */
  closure?: unknown;
  /** Reads the task again, or finds the one that has replaced it. */
  onOutdated: () => Promise<void>;
}

const taskAt = (path: TaskPageProps['path'], signal?: AbortSignal) =>
  api.get('/v1/namespaces/{namespace}/tasks/{taskId}', { path, signal });

/** Returns the task as it is now, or its replacement after a migration. Rejects if it is closed. */
async function currentOf({ namespace, id, lineage }: HumanTask): Promise<HumanTask> {
  try {
    return await taskAt({ namespace, taskId: id });
  } catch (error) {
    if (!isMissing(error) || !lineage) throw error;

    const others = await tasksOf({ namespace, id: id.slice(0, id.lastIndexOf('-')) });
    const successor = others.find((other) => other.lineage === lineage);
    if (!successor) throw error;
    return taskAt({ namespace, taskId: successor.id });
  }
}

const isOutdated = (error: Error) =>
  isMissing(error) || (error instanceof ApiError && error.reason === 'task-changed');

const dropList = () => queryClient.removeQueries({ queryKey: ['api', LIST_KEY] });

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

function Task({ task, back, closure, onOutdated }: TaskProps) {
  const { namespace, id, request } = task;
  const path = { namespace, taskId: id };
  const { name, permissions } = useSession();
  const navigate = useNavigate();
  const [claimedBy, setClaimedBy] = useState(task.claimedBy);
  const callbacks = {
    async onError(error: Error) {
      setClaimedBy(outcomeOf(error, name)?.claimedBy ?? claimedBy);
      if (isOutdated(error)) await onOutdated();
    },
    onSettled: dropList,
  };
  const claim = useChange({
    mutationFn: (action: 'claim' | 'release') =>
      api.post(`/v1/namespaces/{namespace}/tasks/{taskId}/${action}`, { path }),
    onSuccess: ({ state, actor }) => setClaimedBy(state === 'claimed' ? actor : undefined),
    ...callbacks,
  });
  const decision = useDecision(
    { task, request },
    {
      send(body, requestId) {
        claim.reset();
        return api.post('/v1/namespaces/{namespace}/tasks/{taskId}/complete', {
          path,
          body,
          requestId,
        });
      },
      ...callbacks,
    },
  );

  // A replacement has neither the claim nor the errors of its predecessor.
  const [knownId, setKnownId] = useState(id);
  if (knownId !== id) {
    setKnownId(id);
    setClaimedBy(task.claimedBy);
  }
  const error = decision.changes ? null : (claim.error ?? decision.mutation.error);
  const outcome = outcomeOf(closure ?? error, name);
  const confirm = () => {
    claim.reset();
    decision.confirm();
  };
  const canRelease = claimedBy === name || (claimedBy && allowsSomewhere(permissions, 'admin'));
  const shown = (task.show ?? null) !== null && <Shown value={task.show} />;
  let problem = error && claim.error && <ErrorState error={claim.error} />;
  if (outcome)
    problem = (
      <Notice tone="warning" role="alert" title={outcome.title}>
        {outcome.text}
      </Notice>
    );
  return (
    <>
      <div className="row inbox-status">
        <div>
          <Heading>{task.title}</Heading>
          {!outcome?.isClosed && <TaskStatus dueAt={task.dueAt} claimedBy={claimedBy} />}
        </div>
        {!outcome?.isClosed && (
          <Button
            title={canRelease ? 'Let others decide' : 'Reserve this task for yourself'}
            disabledReason={claim.isPending || decision.mutation.isPending ? WAITING : undefined}
            onClick={() => {
              decision.mutation.reset();
              claim.mutate(canRelease ? 'release' : 'claim');
            }}
          >
            {canRelease ? 'Release' : 'Claim'}
          </Button>
        )}
      </div>
      <WithViewer
        values={[request?.fields, task.show, task.form]}
        form={
          <DecisionForm
            decision={{ ...decision, confirm }}
            problem={problem}
            closed={outcome?.isClosed ? <Closed outcome={outcome} back={back} /> : undefined}
            isBusy={claim.isPending}
            onDone={() => void navigate(back, { replace: true })}
          />
        }
      >
        {request ? (
          <Card title={request.title}>
            <RequestView isBrief hidesStatus={outcome?.isClosed} request={request}>
              {shown}
            </RequestView>
          </Card>
        ) : (
          shown && <Card>{shown}</Card>
        )}
      </WithViewer>
    </>
  );
}

export default function TaskPage({ path, back }: TaskPageProps) {
  const { name } = useSession();
  const navigate = useNavigate();
  const [params] = useSearchParams();
  const [renewed, setRenewed] = useState<{ asked: string; task: HumanTask }>();
  const [closure, setClosure] = useState<{ id: string; error: unknown }>();
  // Read once, so that the page does not change while its person decides.
  const { data, error } = useQuery({
    queryKey: ['task', path],
    queryFn: ({ signal }) => taskAt(path, signal),
    staleTime: Infinity,
    gcTime: 0,
  });
  const isRenewed = renewed && [renewed.asked, renewed.task.id].includes(path.taskId);
  const task = isRenewed ? renewed.task : data;
  const renew = async () => {
    if (!task) return;

    // After any other failure, the page shows why the answer was rejected.
    const current = await currentOf(task).catch((error: unknown) => {
      if (isMissing(error)) setClosure({ id: task.id, error });
    });
    if (!current) return;

    setRenewed({ asked: path.taskId, task: current });
    void navigate(inboxLink({ ...Object.fromEntries(params), task: current.id }), {
      replace: true,
    });
  };

  const outcome = outcomeOf(error, name);
  let content = error ? <ErrorState error={error} /> : <Loading />;
  if (task)
    content = (
      <Task
        key={task.lineage ?? task.id}
        task={task}
        back={back}
        closure={closure?.id === task.id ? closure.error : undefined}
        onOutdated={renew}
      />
    );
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
