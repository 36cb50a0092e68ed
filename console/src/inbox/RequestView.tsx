/** A request, the same for its requester, its approvers and operators. The cluster omits the parts
 * that the viewer may not see. */

import { useMemo, type ReactNode } from 'react';
import type { Schemas } from '../api/client';
import { FieldValue, FieldValues } from '../forms/FieldValue';
import { fieldsOf } from '../forms/schema';
import { plainText, plural } from '../lib/format';
import { Badge, CopyButton, type Tone } from '../ui';
import { entriesOf, type Difference, type Entry } from './changes';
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

export function answerOf({ answer, label }: Pick<Decision, 'answer' | 'label'>): string {
  if (label !== undefined) return label;
  if (typeof answer === 'boolean') return answer ? 'Approved' : 'Rejected';
  return answer === undefined ? 'Completed' : plainText(answer);
}

function Changed({ label, field, before, after }: Difference) {
  const shown = (value: unknown) =>
    value === null ? 'empty' : <FieldValue field={field} value={value} />;
  return (
    <div className="request-change">
      <span className="muted">{label}: </span>
      {before === undefined && after === undefined ? (
        'changed'
      ) : (
        <>
          {before !== null && (
            <>
              <del>{shown(before)}</del> →{' '}
            </>
          )}
          <ins>{shown(after)}</ins>
        </>
      )}
    </div>
  );
}

function Round({ title, entries }: { title: string; entries: Entry[] }) {
  const dates = useDates();
  return (
    <section className="request-part" aria-label={title}>
      <h3>{title}</h3>
      <ol className="request-decisions">
        {entries.map(({ time, decision, byOperator, differences }, index) => (
          <li key={index}>
            <div className="row">
              <span className="grow wrap">
                {decision?.title ?? (byOperator ? 'Edited by an operator' : 'Updated')}
              </span>
              {decision && <Badge>{answerOf(decision)}</Badge>}
            </div>
            <div className="muted small wrap">
              {decision && (
                <>
                  <bdi>{decision.actor}</bdi>,{' '}
                </>
              )}
              <time dateTime={time}>{dates.format(Date.parse(time))}</time>
            </div>
            {decision?.reason && (
              <blockquote>
                <Shown value={decision.reason} />
              </blockquote>
            )}
            {differences.map((difference, at) => (
              <Changed key={at} {...difference} />
            ))}
          </li>
        ))}
      </ol>
    </section>
  );
}

interface RequestViewProps {
  request: Request;
  /** Folds the rounds before the last, which keeps a form below the request within reach. */
  isBrief?: boolean;
  /** More data, which follows the fields. */
  children?: ReactNode;
}

export function RequestView({ request, isBrief, children }: RequestViewProps) {
  const { id, requestedBy, submittedAt, fields, fieldSchemas, outcome, decisions = [] } = request;
  const dates = useDates();
  const described = useMemo(() => fieldsOf({ properties: fieldSchemas }), [fieldSchemas]);
  const entries = entriesOf(decisions, request.changes ?? [], described);
  const rounds = [...new Set(entries.map(({ round }) => round))];
  const foldedCount = isBrief ? Math.max(0, rounds.length - 1) : 0;
  const roundOf = (round: number) => (
    <Round
      key={round}
      title={rounds.length > 1 ? `Round ${round}` : decisions.length > 0 ? 'Decisions' : 'Changes'}
      entries={entries.filter((entry) => entry.round === round)}
    />
  );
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
      {children}
      {foldedCount > 0 && (
        <details>
          <summary>{plural(foldedCount, 'earlier round')}</summary>
          {rounds.slice(0, foldedCount).map(roundOf)}
        </details>
      )}
      {rounds.slice(foldedCount).map(roundOf)}
      {outcome !== undefined && (
        <section className="request-part" aria-label="Result">
          <h3>Result</h3>
          <Shown value={outcome} />
        </section>
      )}
      {request.truncated && (
        <p className="muted small">
          This request is too large or too old to show completely. Fields, earlier decisions or
          changes are missing.
        </p>
      )}
      <div className="request-reference muted small">
        <span className="wrap">Reference {id}</span>
        <CopyButton text={id} label="the reference" />
      </div>
    </div>
  );
}
