/** A request, the same for its requester, its approvers and operators. The cluster omits the parts
 * that the viewer may not see. */

import { useMemo } from 'react';
import type { Schemas } from '../api/client';
import { FieldValues } from '../forms/FieldValue';
import { fieldsOf } from '../forms/schema';
import { plainText } from '../lib/format';
import { Badge, CopyButton, type Tone } from '../ui';
import { useDates } from './parts';
import { Shown } from './Shown';
import './request.css';

type Request = Schemas['RequestDetails'];
type Decision = Schemas['RequestDecision'];

/** A completed request may have been rejected, so only its outcome can be good news. */
const STATUSES: Record<Request['status'], [Tone, string]> = {
  running: ['accent', 'In progress'],
  completed: ['neutral', 'Finished'],
  failed: ['danger', 'Failed'],
  cancelled: ['warning', 'Cancelled'],
};

export function RequestStatus({ status }: Pick<Request, 'status'>) {
  const [tone, label] = STATUSES[status];
  return (
    <Badge dot tone={tone}>
      {label}
    </Badge>
  );
}

function answerOf({ answer, label }: Decision): string {
  if (label !== undefined) return label;
  if (typeof answer === 'boolean') return answer ? 'Approved' : 'Rejected';
  return answer === undefined ? 'Completed' : plainText(answer);
}

function Round({ title, decisions }: { title: string; decisions: Decision[] }) {
  const dates = useDates();
  return (
    <section className="request-part" aria-label={title}>
      <h3>{title}</h3>
      <ol className="request-decisions">
        {decisions.map((decision, index) => (
          <li key={index}>
            <div className="row">
              <span className="grow wrap">{decision.title}</span>
              <Badge>{answerOf(decision)}</Badge>
            </div>
            <div className="muted small wrap">
              <bdi>{decision.actor}</bdi>,{' '}
              <time dateTime={decision.decidedAt}>
                {dates.format(Date.parse(decision.decidedAt))}
              </time>
            </div>
            {decision.reason && (
              <blockquote>
                <Shown value={decision.reason} />
              </blockquote>
            )}
          </li>
        ))}
      </ol>
    </section>
  );
}

export function RequestView({ request }: { request: Request }) {
  const { id, requestedBy, submittedAt, fields, fieldSchemas, outcome, decisions = [] } = request;
  const dates = useDates();
  const described = useMemo(() => fieldsOf({ properties: fieldSchemas }), [fieldSchemas]);
  const rounds = [...new Set(decisions.map(({ round }) => round))];
  return (
    <div className="request stack">
      <div className="row muted small">
        <RequestStatus status={request.status} />
        <span className="wrap">
          Submitted by <bdi>{requestedBy}</bdi>,{' '}
          <time dateTime={submittedAt}>{dates.format(Date.parse(submittedAt))}</time>
        </span>
      </div>
      <FieldValues fields={described} value={fields} />
      {rounds.map((round) => (
        <Round
          key={round}
          title={rounds.length > 1 ? `Round ${round}` : 'Decisions'}
          decisions={decisions.filter((decision) => decision.round === round)}
        />
      ))}
      {outcome !== undefined && (
        <section className="request-part" aria-label="Result">
          <h3>Result</h3>
          <Shown value={outcome} />
        </section>
      )}
      {request.truncated && (
        <p className="muted small">
          This request is too large or too old to show completely. Fields or earlier decisions are
          missing.
        </p>
      )}
      <div className="request-reference muted small">
        <span className="wrap">Reference {id}</span>
        <CopyButton text={id} label="the reference" />
      </div>
    </div>
  );
}
