import type { Schemas } from '../../api/client';
import { displayValue, valueAt } from '../../lib/json';
import type { Cell } from '../../measure/csv';
import { useBlocksOfRow } from '../../process/context';
import { titleOf, withTitles } from '../../process/names';
import { Elapsed, Time } from '../../ui';
import { StatusBadge, WorkflowLink } from '../common';
import type { ListColumn } from '../lists/ColumnChoice';

export type WorkflowRow = Schemas['WorkflowSummary'];
type WorkflowColumn = ListColumn<WorkflowRow>;

const ATTRIBUTE = 'attributes.';

export const workflowColumns: WorkflowColumn[] = [
  {
    id: 'workflowId',
    header: 'Workflow ID',
    cell: (row) => (
      <div className="workflow-id clamp" title={row.workflowId}>
        <WorkflowLink of={row} />
        {row.requestedBy && <span className="muted"> · {row.requestedBy}</span>}
      </div>
    ),
  },
  {
    id: 'status',
    header: 'Status',
    cell: (row) => <StatusBadge status={row.status} outcome={row.requestOutcome} />,
  },
  {
    id: 'definition',
    header: 'Definition',
    cell: (row) => (
      <span className="nowrap">
        {row.definition} <span className="muted">{row.version}</span>
      </span>
    ),
  },
  {
    id: 'startedAt',
    header: 'Started',
    right: true,
    cell: (row) => <Time value={row.startedAt} />,
  },
  {
    id: 'duration',
    header: 'Duration',
    right: true,
    cell: (row) => <Elapsed from={row.startedAt} to={row.finishedAt} />,
  },
];

function textColumn(
  id: string,
  header: string,
  textOf: (row: WorkflowRow) => string | undefined,
): WorkflowColumn {
  const cell = (row: WorkflowRow) => {
    const text = textOf(row);
    return (
      text && (
        <div className="clamp small" title={text}>
          {text}
        </div>
      )
    );
  };
  return { id, header, cell };
}

function Tasks({ row }: { row: WorkflowRow }) {
  const blocks = useBlocksOfRow(row, row.tasks?.[0]);
  const text = row.tasks?.map((task) => titleOf(blocks, task)).join(', ');
  return (
    <div className="clamp small" title={text}>
      {text}
    </div>
  );
}

function ErrorText({ row, maxWidth }: { row: WorkflowRow; maxWidth?: number }) {
  const text = withTitles(useBlocksOfRow(row, row.tasks?.[0]), row.errorMessage ?? '');
  return (
    <div className="clamp small" style={{ maxWidth }} title={text}>
      {text}
    </div>
  );
}

function attributeColumn(name: string): WorkflowColumn {
  const column = textColumn(ATTRIBUTE + name, name, ({ attributes }) => {
    const value = valueAt(attributes, name);
    return value === undefined ? value : displayValue(value);
  });
  return { ...column, isOptional: true };
}

/** Returns every column of the search, with one for each attribute that is listed or was chosen. */
export function searchColumns(rows: WorkflowRow[], chosen: string[]): WorkflowColumn[] {
  const names = new Set([
    ...rows.flatMap(({ attributes = {} }) => Object.keys(attributes)),
    ...chosen.filter((id) => id.startsWith(ATTRIBUTE)).map((id) => id.slice(ATTRIBUTE.length)),
  ]);
  const attributes = textColumn('attributes', 'Attributes', ({ attributes = {} }) =>
    Object.entries(attributes)
      .map(([name, value]) => `${name}: ${displayValue(value)}`)
      .join(' · '),
  );

  // A few errors must not take the room of all other rows.
  const errorCount = rows.filter((row) => row.errorMessage).length;
  const errorWidth = errorCount < rows.length / 4 ? 110 : undefined;
  return [
    ...workflowColumns.slice(0, 3),
    {
      id: 'tasks',
      header: 'Task',
      cell: (row) => Boolean(row.tasks?.length) && <Tasks row={row} />,
    },
    {
      id: 'error',
      header: 'Error',
      cell: (row) => row.errorMessage && <ErrorText row={row} maxWidth={errorWidth} />,
      isOptional: errorCount === 0,
    },
    { ...attributes, isOptional: names.size === 0 },
    ...[...names].sort().map(attributeColumn),
    ...workflowColumns.slice(3),
    {
      id: 'finishedAt',
      header: 'Finished',
      isOptional: true,
      right: true,
      cell: (row) => <Time value={row.finishedAt} />,
    },
  ];
}

export function workflowCells(row: WorkflowRow): Record<string, Cell> {
  const { namespace, workflowId, run, definition, version, status, startedAt, finishedAt } = row;
  return {
    namespace,
    workflowId,
    run,
    definition,
    version,
    status,
    startedAt,
    finishedAt,
    tasks: row.tasks?.join(', '),
    errorMessage: row.errorMessage,
    ...(row.requestOutcome !== undefined && { requestOutcome: row.requestOutcome }),
    ...Object.fromEntries(
      Object.entries(row.attributes ?? {}).map(([name, value]) => [
        ATTRIBUTE + name,
        value as Cell,
      ]),
    ),
  };
}
