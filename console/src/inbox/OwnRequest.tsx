/** The page of one of the caller's requests, with the tasks that it has for the caller. */

import { useState } from 'react';
import { api, type Schemas } from '../api/client';
import { refresh, useApi } from '../api/queries';
import { useChange } from '../forms/useChange';
import { allows } from '../shell/permissions';
import { useSession } from '../shell/session';
import { Button, Card, Dialog, ErrorState, Loaded, Notice, toast } from '../ui';
import { DecisionForm, useDecision } from './DecisionForm';
import { Heading, stalledText, TaskStatus, useDates } from './parts';
import { isMissing, RequestLink } from './RequestLink';
import { answerOf, RequestView } from './RequestView';
import type { TaskView } from './revisions';
import { Shown } from './Shown';
import { WithViewer } from './Viewer';

type Request = Schemas['SubmittedRequest'];

const POLL_MS = 5000;

function OwnTask({ task, request, onDone }: TaskView & { onDone: () => void }) {
  const decision = useDecision(
    { task, request },
    {
      send: (body, requestId) =>
        api.post('/v1/namespaces/{namespace}/request-tasks/{taskId}/complete', {
          path: { namespace: task.namespace, taskId: task.id },
          body,
          requestId,
        }),
      onSettled: refresh,
    },
  );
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
      <DecisionForm decision={decision} onDone={onDone} />
    </section>
  );
}

function WithdrawDialog({ request, onClose }: { request: Request; onClose: () => void }) {
  const { namespace, id, title } = request;
  const withdraw = useChange({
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
    <p key={line} className="muted wrap">
      {line}
    </p>
  ));
}

/** Names who has given the request to its requester, and why. */
function Sender({ request: { returns, decisions = [] } }: { request: Request }) {
  const { name } = useSession();
  const back = returns?.findLast(({ returnedAt }) =>
    decisions.every(({ decidedAt }) => decidedAt <= returnedAt),
  );
  // Only a designed process records its returns. In any other, the last answer comes closest.
  const sender = back
    ? decisions.findLast(({ label, outdated }) => label && label === back.label && !outdated)
    : decisions.at(-1);
  const reason = back?.reason ?? sender?.reason;
  if (!back && (!sender || sender.actor === name)) return null;

  const actor = sender && <bdi>{sender.actor}</bdi>;
  return (
    <p className="wrap">
      {back && (
        <>
          Sent back by <bdi>{back.block}</bdi>
          {actor && <> ({actor})</>}
        </>
      )}
      {!back && sender && (
        <>
          {actor} answered “{answerOf(sender)}”
        </>
      )}
      {reason && `: ${reason}`}
    </p>
  );
}

function Content({ request }: { request: Request }) {
  const [isWithdrawing, setWithdrawing] = useState(false);
  // A task that replaces another keeps its entries, unless the other one was answered.
  const [answers, setAnswers] = useState<Record<string, number>>({});
  const tasks = request.tasks?.map((task) => {
    const lineage = task.lineage ?? task.id;
    const count = answers[lineage] ?? 0;
    const onDone = () => setAnswers({ ...answers, [lineage]: count + 1 });
    return <OwnTask key={`${lineage} ${count}`} task={task} request={request} onDone={onDone} />;
  });
  return (
    <>
      <div className="row inbox-status">
        <Heading>{request.title}</Heading>
        {request.cancellable && <Button onClick={() => setWithdrawing(true)}>Withdraw</Button>}
      </div>
      <Holders holders={request.holders} />
      {request.stalled && (
        <Notice tone="warning" title="This request is on hold">
          <span className="wrap">{stalledText(request.id)}</span>
        </Notice>
      )}
      {request.tasks && (
        <Notice tone="warning" title="This request waits for you">
          <Sender request={request} />
          Your task is at the end of this page.
        </Notice>
      )}
      <WithViewer values={[request.fields, request.tasks]} form={tasks}>
        <Card>
          <RequestView request={request} />
        </Card>
      </WithViewer>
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
