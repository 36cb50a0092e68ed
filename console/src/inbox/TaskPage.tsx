/** One human task: its data, its form, and the decision. Only a button changes anything. */

import { useMutation, useQuery } from '@tanstack/react-query';
import { useEffect, useRef, useState } from 'react';
import { Link, useNavigate } from 'react-router-dom';
import { api, type Schemas } from '../api/client';
import { queryClient } from '../api/queries';
import { allowsSomewhere } from '../shell/permissions';
import { useSession } from '../shell/session';
import { Button, Card, ErrorState, Icon, Loading, Notice } from '../ui';
import { DecisionForm, useDecision, WAITING } from './DecisionForm';
import { outcomeOf, type Outcome } from './outcomes';
import { Heading, LIST_KEY, TaskStatus } from './parts';
import { RequestView } from './RequestView';
import { Shown } from './Shown';

interface TaskPageProps {
  path: { namespace: string; taskId: string };
  /** The link to the list. */
  back: string;
}

type TaskProps = TaskPageProps & { task: Schemas['HumanTask'] };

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

function Task({ task, path, back }: TaskProps) {
  const { name, permissions } = useSession();
  const navigate = useNavigate();
  const [claimedBy, setClaimedBy] = useState(task.claimedBy);
  const callbacks = {
    onError: (error: Error) => setClaimedBy(outcomeOf(error, name)?.claimedBy ?? claimedBy),
    onSettled: dropList,
  };
  const claim = useMutation({
    mutationFn: (action: 'claim' | 'release') =>
      api.post(`/v1/namespaces/{namespace}/tasks/{taskId}/${action}`, { path }),
    onSuccess: ({ state, actor }) => setClaimedBy(state === 'claimed' ? actor : undefined),
    ...callbacks,
  });
  const decision = useDecision(task, {
    send(data, requestId) {
      claim.reset();
      return api.post('/v1/namespaces/{namespace}/tasks/{taskId}/complete', {
        path,
        body: { data },
        requestId,
      });
    },
    ...callbacks,
  });

  const outcome = outcomeOf(claim.error ?? decision.mutation.error, name);
  const canRelease = claimedBy === name || (claimedBy && allowsSomewhere(permissions, 'admin'));
  const shown = (task.show ?? null) !== null && <Shown value={task.show} />;
  let problem = claim.error && <ErrorState error={claim.error} />;
  if (outcome)
    problem = (
      <Notice tone="warning" role="alert" title={outcome.title}>
        {outcome.text}
      </Notice>
    );
  return (
    <>
      <Heading>{task.title}</Heading>
      {!outcome?.isClosed && (
        <div className="row inbox-status">
          <TaskStatus dueAt={task.dueAt} claimedBy={claimedBy} />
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
        </div>
      )}
      {task.request ? (
        <Card title={task.request.title}>
          <RequestView isBrief request={task.request}>
            {shown}
          </RequestView>
        </Card>
      ) : (
        shown && <Card>{shown}</Card>
      )}
      <DecisionForm
        decision={decision}
        problem={problem}
        closed={outcome?.isClosed ? <Closed outcome={outcome} back={back} /> : undefined}
        isBusy={claim.isPending}
        onDone={() => navigate(back, { replace: true })}
      />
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
