/** A task that the user has completed: what it showed, the entries, and what has become of its
 * request. */

import { Link } from 'react-router';
import type { Schemas } from '../api/client';
import { useApi } from '../api/queries';
import { FieldValues } from '../forms/FieldValue';
import { isObject, valueAt } from '../lib/json';
import { Badge, Card, Icon, Loaded, Notice } from '../ui';
import { decisionFormOf } from './answers';
import { asDecided } from './changes';
import { Heading, useDates } from './parts';
import { answerOf, RequestView } from './RequestView';
import { Shown } from './Shown';
import { WithViewer } from './Viewer';

type Task = Schemas['HumanTask'];

/** Leaves out what the page has elsewhere: the answer, its reason, and the request's fields. */
function Entries({ task: { data = null, dataSchemas, decision, request } }: { task: Task }) {
  if (data === null) return null;
  if (!isObject(data))
    return (
      <Card title="Your entries">
        <Shown value={data} />
      </Card>
    );

  const unknown = Object.fromEntries(Object.keys(data).map((name) => [name, {}]));
  const schemas = isObject(dataSchemas) ? dataSchemas : {};
  // The form decides the order, and a member outside it follows.
  const schema = { properties: { ...schemas, ...unknown, ...schemas } };
  const fields = (decisionFormOf(schema).form?.fields ?? []).filter(
    ({ name }) =>
      data[name] !== null &&
      !(name === 'reason' && decision?.reason) &&
      valueAt(request?.fields, name) === undefined,
  );
  return (
    fields.length > 0 && (
      <Card title="Your entries">
        <FieldValues fields={fields} value={data} />
      </Card>
    )
  );
}

function Decision({ task }: { task: Task }) {
  const { title, decision, show = null } = task;
  const request = task.request && asDecided(task.request, decision?.decidedAt);
  const dates = useDates();
  const shown = show !== null && <Shown value={show} />;
  return (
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
        <Notice tone="warning" title="The request was changed after your decision">
          This page shows the values on which you decided.
        </Notice>
      )}
      <WithViewer values={[request?.fields, show, task.data]}>
        {request ? (
          <Card title={request.title}>
            <RequestView request={request}>{shown}</RequestView>
          </Card>
        ) : (
          shown && <Card>{shown}</Card>
        )}
        <Entries task={task} />
        {task.truncated && (
          <p className="muted small">
            A part of this task was too large to keep with the decision.
          </p>
        )}
      </WithViewer>
    </>
  );
}

interface DecisionPageProps {
  path: { namespace: string; taskId: string };
  back: string;
}

export default function DecisionPage({ path, back }: DecisionPageProps) {
  const query = useApi('/v1/namespaces/{namespace}/tasks/{taskId}', {
    path,
    query: { decided: true },
  });
  return (
    <>
      <Link className="inbox-back" to={back}>
        <Icon name="left" /> Your decisions
      </Link>
      <Loaded query={query}>{(task) => <Decision task={task} />}</Loaded>
    </>
  );
}
