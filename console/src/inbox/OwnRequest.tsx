/** The page of one of the caller's requests, with the tasks that it has for the caller. */

import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { api, type Schemas } from '../api/client';
import { refresh, useApi } from '../api/queries';
import { allows } from '../shell/permissions';
import { useSession } from '../shell/session';
import { Button, Card, Dialog, ErrorState, Loaded, Notice, toast } from '../ui';
import { DecisionForm, useDecision } from './DecisionForm';
import { Heading, TaskStatus, useDates } from './parts';
import { isMissing, RequestLink } from './RequestLink';
import { RequestView } from './RequestView';
import { Shown } from './Shown';

type Request = Schemas['SubmittedRequest'];

const POLL_MS = 5000;

function OwnTask({ task }: { task: Schemas['RequestTask'] }) {
  const decision = useDecision(task, {
    send: (data, requestId) =>
      api.post('/v1/namespaces/{namespace}/request-tasks/{taskId}/complete', {
        path: { namespace: task.namespace, taskId: task.id },
        body: { data },
        requestId,
      }),
    onSettled: refresh,
  });
  return (
    <section className="stack inbox-own-task" aria-label={task.title}>
      <div>
        <h2 className="wrap">{task.title}</h2>
        <TaskStatus dueAt={task.dueAt} />
      </div>
      {(task.show ?? null) !== null && (
        <Card>
          <Shown value={task.show} />
        </Card>
      )}
      <DecisionForm decision={decision} />
    </section>
  );
}

function WithdrawDialog({ request, onClose }: { request: Request; onClose: () => void }) {
  const { namespace, id, title } = request;
  const withdraw = useMutation({
    mutationFn: () =>
      api.post('/v1/namespaces/{namespace}/requests/{id}/withdraw', { path: { namespace, id } }),
    onSuccess() {
      toast(`Withdrawn: ${title}`);
      onClose();
    },
    onSettled: refresh,
  });
  const footer = (
    <>
      <Button onClick={onClose}>Keep it</Button>
      <Button variant="danger" busy={withdraw.isPending} onClick={() => withdraw.mutate()}>
        Withdraw
      </Button>
    </>
  );
  return (
    <Dialog title="Withdraw this request?" footer={footer} onClose={onClose}>
      <p>
        <strong>Work that was already done for it is undone</strong> where possible, including any
        payment or booking. Its open approvals are cancelled. You cannot reopen it, but you can
        submit a new one.
      </p>
      {withdraw.error && <ErrorState error={withdraw.error} />}
    </Dialog>
  );
}

function Holders({ holders = [] }: Pick<Request, 'holders'>) {
  const { name } = useSession();
  const dates = useDates();
  const lines = holders.flatMap(({ users, groups, claimedBy, openedAt }) => {
    const all = claimedBy ? [claimedBy] : [...users, ...groups.map((each) => `the group ${each}`)];
    const others = all.filter((each) => each !== name).join(', ');
    return others ? `With ${others} since ${dates.format(Date.parse(openedAt))}` : [];
  });
  return [...new Set(lines)].map((line) => (
    <p key={line} className="wrap">
      {line}
    </p>
  ));
}

function Content({ request }: { request: Request }) {
  const [isWithdrawing, setWithdrawing] = useState(false);
  return (
    <>
      <div className="row inbox-status">
        <Heading>{request.title}</Heading>
        {request.cancellable && <Button onClick={() => setWithdrawing(true)}>Withdraw</Button>}
      </div>
      <Holders holders={request.holders} />
      {request.tasks && (
        <Notice tone="warning" title="This request waits for you">
          Your task is at the end of this page.
        </Notice>
      )}
      <Card>
        <RequestView request={request} />
      </Card>
      {request.tasks?.map((task) => (
        <OwnTask key={task.id} task={task} />
      ))}
      {isWithdrawing && <WithdrawDialog request={request} onClose={() => setWithdrawing(false)} />}
    </>
  );
}

export function OwnRequest({ path }: { path: { namespace: string; id: string } }) {
  const query = useApi('/v1/namespaces/{namespace}/requests/{id}', { path }, { pollMs: POLL_MS });
  const mayWork = allows(useSession().permissions, 'work', path.namespace);
  if (mayWork && isMissing(query.error)) return <RequestLink path={path} />;

  return <Loaded query={query}>{(request) => <Content request={request} />}</Loaded>;
}
