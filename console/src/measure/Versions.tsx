import { useContext } from 'react';
import { Link } from 'react-router';
import { formatNumber } from '../lib/format';
import { useSearchParam } from '../lib/hooks';
import { compareVersions } from '../lib/versions';
import { BlocksContext } from '../process/context';
import { isGenerated, titleOf } from '../process/names';
import { Badge, Card, Empty, Table } from '../ui';
import { Choice, countColumns, Figure, type FigureData } from './Figure';
import {
  formatMs,
  formatShare,
  linkTo,
  runCells,
  successRate,
  tasksOf,
  type Statistics,
} from './statistics';

type Version = Statistics['versions'][number];
type Unit = 'share' | 'ms';
type Metric = [label: string, unit: Unit, value: number | undefined, higherIsBetter?: boolean];

/** Tasks are matched by name, because their paths change when others are inserted. */
function metricsOf(
  { version, runs }: Version,
  report: Statistics,
  blocks: unknown,
): Map<string, Metric> {
  const tasks = tasksOf(report, version).filter(({ task }) => !isGenerated(blocks, task));
  const names = tasks.map(({ task }) => titleOf(blocks, task));
  const metrics: Metric[] = [
    [blocks ? 'Not failed' : 'Success rate', 'share', successRate(runs), true],
    ['Median duration', 'ms', runs.duration?.p50Ms],
    ['95th percentile duration', 'ms', runs.duration?.p95Ms],
    ...tasks.flatMap(({ task, count, failures, workTime, waitTime }): Metric[] => {
      const name = titleOf(blocks, task);
      const label = names.indexOf(name) === names.lastIndexOf(name) ? name : task;
      if (waitTime) return [[`${label}: mean wait time`, 'ms', waitTime.meanMs]];
      if (!workTime || !count) return [];
      return [
        [`${label}: mean work time`, 'ms', workTime.meanMs],
        [`${label}: failure rate`, 'share', failures / count],
      ];
    }),
  ];
  return new Map(metrics.map((metric) => [metric[0], metric]));
}

interface Row {
  metric: string;
  unit: Unit;
  before?: number;
  after?: number;
  higherIsBetter?: boolean;
}

function Change({ unit, before, after, higherIsBetter = false }: Row) {
  if (before === undefined || after === undefined) return <span className="muted">–</span>;
  if (before === after) return <span className="muted">Same</span>;
  const size = Math.abs(after - before);
  const isSlight = unit === 'ms' ? size < before / 10 : size < 0.01;
  return (
    <Badge tone={isSlight ? 'neutral' : after > before === higherIsBetter ? 'success' : 'danger'}>
      {after > before ? '+' : '−'}
      {unit === 'ms' ? formatMs(size) : `${formatNumber(size * 100)} points`}
    </Badge>
  );
}

function Comparison({ versions, ...data }: FigureData<Statistics> & { versions: Version[] }) {
  const blocks = useContext(BlocksContext);
  const [wantedBase, setBase] = useSearchParam('base');
  const [wantedOther, setOther] = useSearchParam('other');
  const base = versions.find(({ version }) => version === wantedBase) ?? versions[1];
  const other = versions.find(({ version }) => version === wantedOther) ?? versions[0];
  if (!base || !other)
    return (
      <Card>
        <Empty title="Only one version ran in this period">
          Choose a longer period to compare it with another version.
        </Empty>
      </Card>
    );
  const [before, after] = [
    metricsOf(base, data.report, blocks),
    metricsOf(other, data.report, blocks),
  ];
  const all = [...new Map([...before, ...after]).values()].map(
    ([metric, unit, , higherIsBetter]): Row => ({
      metric,
      unit,
      before: before.get(metric)?.[2],
      after: after.get(metric)?.[2],
      higherIsBetter,
    }),
  );
  const rows = all.filter(({ before, after, higherIsBetter }) => before || after || higherIsBetter);
  const show = (unit: Unit, value?: number) => (unit === 'ms' ? formatMs : formatShare)(value);
  const options = versions.map(({ version }) => version);
  return (
    <Figure
      {...data}
      title="Version against version"
      rows={() =>
        rows.map(({ metric, unit, before, after }) => ({
          metric,
          unit,
          [base.version]: before,
          [other.version]: after,
        }))
      }
      flush
      controls={
        <>
          <Choice label="Base version" value={base.version} options={options} onChange={setBase} />
          <span className="muted small">against</span>
          <Choice
            label="Other version"
            value={other.version}
            options={options}
            onChange={setOther}
          />
        </>
      }
    >
      <Table
        label="Version against version"
        rows={rows}
        rowKey={({ metric }) => metric}
        columns={[
          { header: 'Metric', cell: ({ metric }) => metric },
          {
            header: `${base.version} (base)`,
            right: true,
            cell: (row) => show(row.unit, row.before),
          },
          { header: other.version, right: true, cell: (row) => show(row.unit, row.after) },
          { header: 'Change', right: true, cell: (row) => <Change {...row} /> },
        ]}
      />
    </Figure>
  );
}

export function Versions(data: FigureData<Statistics>) {
  const versions = [...data.report.versions].sort((a, b) => compareVersions(b.version, a.version));
  const scopeOf = ({ version }: Version) => ({ ...data.scope, version });
  return (
    <div className="measure-stack">
      <Figure
        {...data}
        title="Versions"
        rows={() => versions.map(({ version, runs }) => ({ version, ...runCells(runs) }))}
        flush
      >
        <Table
          label="Versions"
          rows={versions}
          rowKey={({ version }) => version}
          columns={[
            {
              header: 'Version',
              cell: (row) => <Link to={linkTo(scopeOf(row))}>{row.version}</Link>,
            },
            ...countColumns<Version>(
              ({ runs }) => runs,
              (row) => [scopeOf(row)],
            ),
            { header: 'Median', right: true, cell: ({ runs }) => formatMs(runs.duration?.p50Ms) },
            { header: 'p95', right: true, cell: ({ runs }) => formatMs(runs.duration?.p95Ms) },
          ]}
        />
      </Figure>
      <Comparison {...data} versions={versions} />
    </div>
  );
}
