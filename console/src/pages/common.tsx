/** Small pieces that several pages show. */

import { useState, type ReactNode } from 'react';
import { Link } from 'react-router';
import type { Schemas } from '../api/client';
import type { PagedList } from '../api/pages';
import { ActionDialog } from '../forms/ActionDialog';
import { capitalize, formatNumber } from '../lib/format';
import type { Verb } from '../shell/permissions';
import { workflowLink } from '../shell/links';
import { useDenial } from '../shell/session';
import {
  Badge,
  Button,
  Field,
  Input,
  Loaded,
  Table,
  toast,
  type Column,
  type Selection,
  type Tone,
} from '../ui';

export const POLL_MS = 3000;

export type Status = Schemas['WorkflowStatus'];

const STATUS_TONES: Partial<Record<Status, Tone>> = {
  running: 'accent',
  waiting: 'accent',
  paused: 'warning',
  completed: 'success',
  faulted: 'danger',
};

/** The query language and the manual call a faulted workflow "failed". */
export function StatusBadge({ status, outcome }: { status: Status; outcome?: string }) {
  // A completed request may have been rejected, so it does not get the colour of success.
  if (outcome)
    return (
      <Badge dot>
        <span className="outcome truncate" title={outcome}>
          {outcome}
        </span>
      </Badge>
    );
  return (
    <Badge dot tone={STATUS_TONES[status]}>
      {status === 'faulted' ? 'Failed' : capitalize(status)}
    </Badge>
  );
}

export function isOpen(status: Status): boolean {
  return status === 'running' || status === 'waiting' || status === 'paused';
}

export function WorkflowLink({
  of,
}: {
  of: { namespace: string; workflowId: string; run?: string; requestTitle?: string };
}) {
  return (
    <Link to={workflowLink(of.namespace, of.workflowId, of.run)}>
      {of.requestTitle ?? of.workflowId}
    </Link>
  );
}

/** Formats a count that may be a lower bound. */
export function formatCapped(count: number, isCapped?: boolean): string {
  return formatNumber(count) + (isCapped ? '+' : '');
}

interface PagedTableProps<Row> {
  label: string;
  list: PagedList<Row>;
  columns: Column<Row>[];
  rowKey: (row: Row) => string;
  empty: ReactNode;
  holdStill?: boolean;
  selection?: Selection<Row>;
}

export function PagedTable<Row>({ list, empty, ...table }: PagedTableProps<Row>) {
  return (
    <Loaded query={list}>
      {(rows) => (
        <>
          <Table {...table} rows={rows} empty={!list.hasMore && empty} />
          {list.hasMore && (
            <div className="table-foot">
              <Button small busy={list.isLoadingMore} onClick={list.loadMore}>
                {rows.length ? 'Show more' : 'No match so far; search further'}
              </Button>
            </div>
          )}
        </>
      )}
    </Loaded>
  );
}

export function ReasonField({
  value,
  onChange,
}: {
  value: string;
  onChange: (value: string) => void;
}) {
  return (
    <Field
      label="Reason (optional)"
      hint="Recorded in the history with the name of your credential."
    >
      <Input maxLength={1024} value={value} onChange={(event) => onChange(event.target.value)} />
    </Field>
  );
}

interface ConfirmProps {
  /** The verb on both buttons. */
  label: string;
  /** What it applies to. */
  subject: string;
  permission: Verb;
  danger?: boolean;
  disabledReason?: string;
  send: (requestId: string) => Promise<unknown>;
  /** The confirmation afterwards. */
  done: string;
  /** Explains the effect. */
  children: ReactNode;
}

/** A button in a table row that asks before it changes something. */
export function ConfirmButton(props: ConfirmProps) {
  // The row is polled and may change, but the dialog must do what it offered when it opened.
  const [asked, setAsked] = useState<ConfirmProps>();
  const denial = useDenial(props.permission);
  const close = () => setAsked(undefined);
  return (
    <>
      <Button
        small
        aria-label={`${props.label} ${props.subject}`}
        disabledReason={denial ?? props.disabledReason}
        onClick={() => setAsked(props)}
      >
        {props.label}
      </Button>
      {asked && (
        <ActionDialog
          title={`${asked.label} ${asked.subject}`}
          submitLabel={asked.label}
          danger={asked.danger}
          send={asked.send}
          onClose={close}
          onDone={() => {
            toast(asked.done);
            close();
          }}
        >
          <p>{asked.children}</p>
        </ActionDialog>
      )}
    </>
  );
}
