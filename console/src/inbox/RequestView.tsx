/** A request, the same for its requester, its approvers and operators. The cluster omits the parts
 * that the viewer may not see. */

import { useMemo, type ReactNode } from 'react';
import type { Schemas } from '../api/client';
import { FieldValue, FieldValues } from '../forms/FieldValue';
import { fieldsOf } from '../forms/schema';
import { plainText, plural } from '../lib/format';
import { isObject, valueAt } from '../lib/json';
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

const STALLED: [Tone, string] = ['warning', 'On hold'];

/** By the member `ended_by` of a designed request's outcome. */
const ENDINGS = new Map<unknown, Tone>([
  ['end', 'success'],
  ['stop', 'danger'],
  ['expire', 'warning'],
]);
const STATUS_LENGTH_MAX = 40;

/** Splits an outcome into its first text, if that is as short as a status, and the rest. */
export function partsOf(outcome: unknown): { label?: string; rest?: unknown } {
  const members = Object.entries(isObject(outcome) ? outcome : {}).filter(
    ([name]) => name !== 'ended_by',
  );
  const [[, first] = []] = members;
  const isStatus = typeof first === 'string' && first !== '' && first.length <= STATUS_LENGTH_MAX;
  const rest = members.slice(Number(isStatus));
  return {
    label: isStatus ? first : undefined,
    rest: rest.length > 0 ? Object.fromEntries(rest) : undefined,
  };
}

export function RequestStatus({
  status,
  stalled,
  outcome,
}: Pick<Request, 'status' | 'stalled' | 'outcome'>) {
  const [tone, label] = stalled ? STALLED : STATUSES[status];
  return (
    <Badge dot tone={ENDINGS.get(valueAt(outcome, 'ended_by')) ?? tone}>
      {partsOf(outcome).label ?? label}
    </Badge>
  );
}

export function answerOf({ answer, label }: Pick<Decision, 'answer' | 'label'>): string {
  if (label !== undefined) return label;
  if (typeof answer === 'boolean') return answer ? 'Approved' : 'Rejected';
  return answer === undefined ? 'Completed' : plainText(answer);
}

export function Changed({ label, field, before, after, restored }: Difference) {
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
          {restored && <span className="muted"> (restored by the return)</span>}
        </>
      )}
    </div>
  );
}

function Return({ back }: { back: Schemas['RequestReturn'] }) {
  const dates = useDates();
  return (
    <li className="request-return">
      <div className="row">
        <span className="grow wrap">
          Sent back by <bdi>{back.block}</bdi>
        </span>
        {back.label && <Badge tone="warning">{back.label}</Badge>}
      </div>
      <time className="muted small" dateTime={back.returnedAt}>
        {dates.format(Date.parse(back.returnedAt))}
      </time>
      {back.reason && <blockquote className="wrap">{back.reason}</blockquote>}
    </li>
  );
}

function Missed({ title, missedAt }: Schemas['RequestMissedDeadline']) {
  const dates = useDates();
  return (
    <li className="request-return">
      <div className="row">
        <span className="grow wrap">{title}</span>
        <Badge tone="warning">No answer</Badge>
      </div>
      <div className="muted small wrap">
        The deadline passed without an answer,{' '}
        <time dateTime={missedAt}>{dates.format(Date.parse(missedAt))}</time>
      </div>
    </li>
  );
}

function Round({ title, entries }: { title: string; entries: Entry[] }) {
  const dates = useDates();
  return (
    <section className="request-part" aria-label={title}>
      <h3>{title}</h3>
      <ol className="request-decisions">
        {entries.map(({ time, decision, back, missed, byOperator, differences }, index) =>
          missed ? (
            <Missed key={index} {...missed} />
          ) : back && !decision ? (
            <Return key={index} back={back} />
          ) : (
            <li key={index} className={decision?.outdated ? 'request-outdated' : undefined}>
              <div className="row">
                <span className="grow wrap">
                  {decision?.title ?? (byOperator ? 'Edited by an operator' : 'Updated')}
                </span>
                {decision && <Badge tone={back && 'warning'}>{answerOf(decision)}</Badge>}
              </div>
              <div className="muted small wrap">
                {decision && (
                  <>
                    <bdi>{decision.actor}</bdi>,{' '}
                  </>
                )}
                <time dateTime={time}>{dates.format(Date.parse(time))}</time>
                {decision?.outdated && ' · No longer counts'}
                {back && (
                  <>
                    {' · '}Sent back by <bdi>{back.block}</bdi>
                  </>
                )}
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
          ),
        )}
      </ol>
    </section>
  );
}

interface RequestViewProps {
  request: Request;
  /** Folds the earlier rounds and omits the reference, so that a form below stays within reach. */
  isBrief?: boolean;
  /** The status is known to be out of date. */
  hidesStatus?: boolean;
  /** More data, which follows the fields. */
  children?: ReactNode;
}

export function RequestView({ request, isBrief, hidesStatus, children }: RequestViewProps) {
  const { id, requestedBy, submittedAt, fields, fieldSchemas, outcome, decisions = [] } = request;
  const dates = useDates();
  const described = useMemo(() => fieldsOf({ properties: fieldSchemas }), [fieldSchemas]);
  const entries = entriesOf(
    decisions,
    request.changes ?? [],
    described,
    request.returns,
    request.missedDeadlines,
  );
  const { rest: result } = partsOf(outcome);
  const rounds = [...new Set(entries.map(({ round }) => round))];
  const foldedCount = isBrief ? Math.max(0, rounds.length - 1) : 0;
  const roundOf = (round: number) => (
    <Round
      key={round}
      title={
        rounds.length > 1
          ? `Round ${round}`
          : entries.some(({ decision, back, missed }) => decision ?? back ?? missed)
            ? 'Decisions'
            : 'Changes'
      }
      entries={entries.filter((entry) => entry.round === round)}
    />
  );
  return (
    <div className="request stack">
      <div className="row muted small">
        {!hidesStatus && <RequestStatus {...request} />}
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
      {result !== undefined && (
        <section className="request-part" aria-label="Result">
          <h3>Result</h3>
          <Shown value={result} />
        </section>
      )}
      {request.truncated && (
        <p className="muted small">
          This request is too large or too old to show completely. Fields, earlier decisions or
          changes are missing.
        </p>
      )}
      {!isBrief && (
        <div className="request-reference muted small">
          <span className="wrap">Reference {id}</span>
          <CopyButton text={id} label="the reference" />
        </div>
      )}
    </div>
  );
}
