/** A task that the user has completed, and what has become of its request. */

import { Link } from 'react-router';
import { useApi } from '../api/queries';
import { Badge, Card, Icon, Loaded, Notice } from '../ui';
import { Heading, useDates } from './parts';
import { answerOf, RequestView } from './RequestView';
import { Shown } from './Shown';
import { WithViewer } from './Viewer';

interface DecisionPageProps {
  path: { namespace: string; taskId: string };
  back: string;
}

export default function DecisionPage({ path, back }: DecisionPageProps) {
  const query = useApi('/v1/namespaces/{namespace}/tasks/{taskId}', {
    path,
    query: { decided: true },
  });
  const dates = useDates();
  return (
    <>
      <Link className="inbox-back" to={back}>
        <Icon name="left" /> Your decisions
      </Link>
      <Loaded query={query}>
        {({ title, decision, request }) => (
          <>
            <Heading>{title}</Heading>
            {decision && (
              <div className="row muted small">
                Your answer, {dates.format(Date.parse(decision.decidedAt))}
                <Badge>{answerOf(decision)}</Badge>
              </div>
            )}
            {decision?.reason && !request?.decisions && <Shown value={decision.reason} />}
            {request?.changedSinceDecision && (
              <Notice tone="warning" title="The request was changed after your decision" />
            )}
            {request && (
              <WithViewer values={[request.fields]}>
                <Card title={request.title}>
                  <RequestView request={request} />
                </Card>
                <p className="muted small">Values that changed after your answer are not shown.</p>
              </WithViewer>
            )}
          </>
        )}
      </Loaded>
    </>
  );
}
