import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { download } from '../lib/files';
import { formatDuration, formatNumber } from '../lib/format';
import { Button, Card, Select, type Column } from '../ui';
import { toCsv, type Cell } from './csv';
import {
  COMPLETED,
  FAILED,
  formatShare,
  linkTo,
  OPEN,
  STOPPED,
  successRate,
  type Counts,
  type Report,
  type Scope,
} from './statistics';

export interface FigureData<R extends Report = Report> {
  report: R;
  scope: Scope;
}

interface FigureProps extends FigureData {
  title: string;
  rows: () => Record<string, Cell>[];
  controls?: ReactNode;
  flush?: boolean;
  children: ReactNode;
}

/** A card that states the lag of its content, and downloads the content as CSV. */
export function Figure({ report, scope, title, rows, controls, flush, children }: FigureProps) {
  const { asOf, lagMs } = report.freshness;
  const file = `${scope.name ?? scope.namespace}-${title.toLowerCase().replace(/\W+/g, '-')}.csv`;
  const context = { range_from: report.from, range_until: report.until, as_of: asOf };
  const save = () =>
    download(file, toCsv(rows().map((row) => ({ ...row, ...context }))), 'text/csv');
  return (
    <Card
      title={title}
      flush={flush}
      actions={
        <>
          {controls}
          <span className="muted small measure-lag" title={asOf ? `As of ${asOf}` : undefined}>
            Lag {lagMs === null ? 'unknown' : lagMs < 1000 ? '< 1s' : formatDuration(lagMs)}
          </span>
          <Button small icon="download" aria-label={`Download "${title}" as CSV`} onClick={save}>
            CSV
          </Button>
        </>
      }
    >
      {children}
    </Card>
  );
}

interface ChoiceProps {
  label: string;
  value: string;
  options: readonly (string | { id: string; label: string })[];
  onChange: (value: string) => void;
}

export function Choice({ label, value, options, onChange }: ChoiceProps) {
  return (
    <Select
      className="fit"
      aria-label={label}
      title={label}
      value={value}
      onChange={(event) => onChange(event.target.value)}
    >
      {options.map((option) => {
        const { id, label } = typeof option === 'string' ? { id: option, label: option } : option;
        return (
          <option key={id} value={id}>
            {label}
          </option>
        );
      })}
    </Select>
  );
}

/** A bar whose length is `share`, for a table cell. */
export function Bar({ share }: { share: number }) {
  return (
    <span className="measure-bar">
      <span style={{ width: `${100 * Math.max(0, share || 0)}%` }} />
    </span>
  );
}

/** Columns of counts that link to their workflows. `searchOf` is undefined if no search has them. */
export function countColumns<Row>(
  countsOf: (row: Row) => Counts,
  searchOf: (row: Row) => [Scope, ...string[]] | undefined,
): Column<Row>[] {
  const column = (
    header: string,
    of: (counts: Counts) => number,
    ...conditions: string[]
  ): Column<Row> => ({
    header,
    right: true,
    cell: (row) => {
      const [count, search] = [of(countsOf(row)), searchOf(row)];
      if (!count) return <span className="muted">0</span>;
      if (!search) return formatNumber(count);
      return <Link to={linkTo(...search, ...conditions)}>{formatNumber(count)}</Link>;
    },
  });
  return [
    column('Started', ({ started }) => started),
    column('Completed', ({ completed }) => completed, COMPLETED),
    column('Failed', ({ faulted }) => faulted, FAILED),
    column('Cancelled', ({ cancelled, terminated }) => cancelled + terminated, STOPPED),
    column('Open', ({ open }) => open, OPEN),
    { header: 'Not failed', right: true, cell: (row) => formatShare(successRate(countsOf(row))) },
  ];
}
