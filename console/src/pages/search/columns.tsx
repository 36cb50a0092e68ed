import type { Schemas } from '../../api/client';
import { displayValue } from '../../lib/json';
import { Elapsed, Time, type Column } from '../../ui';
import { StatusBadge, WorkflowLink } from '../common';

export type WorkflowRow = Schemas['WorkflowSummary'];

export const workflowColumns: Column<WorkflowRow>[] = [
  {
    header: 'Workflow ID',
    cell: (row) => (
      <div className="workflow-id truncate" title={row.workflowId}>
        <WorkflowLink of={row} />
      </div>
    ),
  },
  { header: 'Status', cell: (row) => <StatusBadge status={row.status} /> },
  {
    header: 'Definition',
    cell: (row) => (
      <span className="nowrap">
        {row.definition} <span className="muted">{row.version}</span>
      </span>
    ),
  },
  { header: 'Started', right: true, cell: (row) => <Time value={row.startedAt} /> },
  {
    header: 'Duration',
    right: true,
    cell: (row) => <Elapsed from={row.startedAt} to={row.finishedAt} />,
  },
];

export const attributesColumn: Column<WorkflowRow> = {
  header: 'Attributes',
  cell({ attributes = {} }) {
    const text = Object.entries(attributes)
      .map(([name, value]) => `${name}: ${displayValue(value)}`)
      .join(' · ');
    return (
      <div className="attributes muted small truncate" title={text}>
        {text}
      </div>
    );
  },
};
