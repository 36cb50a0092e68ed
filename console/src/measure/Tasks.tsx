import { useMemo, useState } from 'react';
import { Link } from 'react-router';
import type { Schemas } from '../api/client';
import { useDefinition } from '../api/definitions';
import { isFunction } from '../code/code';
import type { Overlay } from '../diagram/Diagram';
import { formatDuration, formatNumber } from '../lib/format';
import { useSearchParam } from '../lib/hooks';
import { GeneratedTasksChoice, useBlocks } from '../process/context';
import { isGenerated, titleOf } from '../process/names';
import { ProcessDiagram } from '../process/ProcessDiagram';
import { Empty, Loaded, Table, type Column } from '../ui';
import { answersOf, branchesOf, type Branch } from './branches';
import { Bar, Choice, Figure, type FigureData } from './Figure';
import {
  durationCells,
  formatMs,
  formatShare,
  linkTo,
  tasksOf,
  type Durations,
  type Statistics,
} from './statistics';

type Task = Schemas['TaskStatistics'];

interface Measure {
  id: string;
  label: string;
  of: (task: Task) => number | undefined;
  format: (value: number) => string;
}

/** The mean time of one execution, with its share of the incidents and compensations. */
function meanMs({ count, queueTime, workTime, waitTime, incidentTime, compensationTime }: Task) {
  const means = [
    ...[queueTime, workTime, waitTime].flatMap((each) => each?.meanMs ?? []),
    ...[incidentTime, compensationTime].flatMap((each) =>
      each ? (each.meanMs * each.count) / Math.max(count, each.count) : [],
    ),
  ];
  return means.length > 0 ? means.reduce((a, b) => a + b) : undefined;
}

const COUNT: Measure = { id: 'count', label: 'Count', of: (t) => t.count, format: formatNumber };
const TIME: Measure = { id: 'time', label: 'Mean time', of: meanMs, format: formatDuration };
const MEASURES: Measure[] = [
  TIME,
  COUNT,
  { id: 'failures', label: 'Failures', of: (t) => t.failures, format: formatNumber },
  { id: 'queue', label: 'Mean queue time', of: (t) => t.queueTime?.meanMs, format: formatDuration },
  { id: 'work', label: 'Mean work time', of: (t) => t.workTime?.meanMs, format: formatDuration },
  { id: 'wait', label: 'Mean wait time', of: (t) => t.waitTime?.meanMs, format: formatDuration },
  {
    id: 'incident',
    label: 'Mean incident time',
    of: (t) => t.incidentTime?.meanMs,
    format: formatDuration,
  },
];

function overlayOf(tasks: Task[], measure: Measure, taken: Branch[]): Overlay {
  const peak = Math.max(1, ...tasks.map((task) => measure.of(task) ?? 0));
  const heat = tasks.flatMap((task) => {
    const value = measure.of(task);
    if (value === undefined || (value === 0 && measure.format === formatNumber)) return [];
    // The root keeps the other tasks visible next to one that dominates.
    return [[task.task, { value: Math.sqrt(value / peak), label: measure.format(value) }] as const];
  });
  const shares = tasks
    .filter(({ branches }) => branches.length > 0)
    .map(({ task, count, branches }) => {
      const cases = branches.map((branch) => [branch.name, branch.count / count] as const);
      return [task, Object.fromEntries(cases)] as const;
    });
  const exits = taken.flatMap(({ exit, share }) =>
    exit ? [[exit, { value: 0, label: formatShare(share) }] as const] : [],
  );
  return { heat: Object.fromEntries([...exits, ...heat]), shares: Object.fromEntries(shares) };
}

const times = (durations: Durations | undefined, isPartial = false) =>
  durations ? (
    <span className="measure-times">
      {formatMs(durations.p50Ms)}{' '}
      <span className="muted small">p95 {formatMs(durations.p95Ms)}</span>
      {isPartial && <span className="muted small">{formatNumber(durations.count)} ended</span>}
    </span>
  ) : (
    <span className="muted">–</span>
  );

const quiet = (count: number) => (count ? formatNumber(count) : <span className="muted">0</span>);

const taskRows = (tasks: Task[]) =>
  tasks.map(
    ({
      version,
      task,
      count,
      failures,
      compensations,
      queueTime,
      workTime,
      waitTime,
      ...more
    }) => ({
      version,
      task,
      count,
      failures,
      compensations,
      ...durationCells('queue', queueTime),
      ...durationCells('work', workTime),
      ...durationCells('wait', waitTime),
      ...durationCells('incident', more.incidentTime),
      ...durationCells('compensation', more.compensationTime),
    }),
  );

function Branches({
  branches,
  blocks,
  ...data
}: FigureData & { branches: Branch[]; blocks: unknown }) {
  const rows = branches.map(({ task, name, count, share }) => ({ task, case: name, count, share }));
  if (rows.length === 0) return null;
  return (
    <Figure {...data} title="Branch shares" rows={() => rows} flush>
      <Table
        label="Branch shares"
        rows={rows}
        rowKey={(row) => `${row.task} ${row.case}`}
        columns={[
          {
            header: blocks ? 'Block' : 'Task',
            cell: ({ task }) => <span title={task}>{titleOf(blocks, task)}</span>,
          },
          { header: 'Case', cell: (row) => row.case },
          { header: 'Count', right: true, cell: ({ count }) => formatNumber(count) },
          { header: 'Share', right: true, cell: ({ share }) => formatShare(share) },
          { header: 'Bar', hideHeader: true, cell: ({ share }) => <Bar share={share} /> },
        ]}
      />
    </Figure>
  );
}

/** Task paths differ between versions, so this shows one version. */
export function Tasks(props: FigureData<Statistics> & { name: string; version: string }) {
  const { report, name, version } = props;
  const data = { report, scope: { ...props.scope, version } };
  const definition = useDefinition(data.scope.namespace, name, version);
  const hasCode = isFunction(definition.data?.definition);
  const [measureId, setMeasure] = useSearchParam('heat');
  const [selected, setSelected] = useState<string | null>(null);
  const blocks = useBlocks(definition.data?.definition);
  const all = useMemo(() => tasksOf(report, version), [report, version]);
  const tasks = useMemo(
    () => all.filter(({ task, incidentTime }) => incidentTime ?? !isGenerated(blocks, task)),
    [all, blocks],
  );
  const hasTimes = tasks.some((task) => meanMs(task) !== undefined);
  const measure = MEASURES.find(({ id }) => id === measureId) ?? (hasTimes ? TIME : COUNT);
  const branches = useMemo(
    () => (blocks ? answersOf(blocks, all) : branchesOf(definition.data?.definition, all)),
    [definition.data, blocks, all],
  );
  const overlay = useMemo(() => overlayOf(tasks, measure, branches), [tasks, measure, branches]);
  const columns: Column<Task>[] = [
    {
      header: blocks ? 'Block' : 'Task',
      cell: ({ task }) => (
        <button
          type="button"
          className="link"
          title={task}
          aria-pressed={task === selected}
          onClick={() => setSelected(task)}
        >
          {titleOf(blocks, task) || 'The workflow'}
        </button>
      ),
    },
    { header: 'Count', right: true, cell: ({ count }) => quiet(count) },
    { header: 'Failures', right: true, cell: ({ failures }) => quiet(failures) },
    { header: 'Compensated', right: true, cell: ({ compensations }) => quiet(compensations) },
    { header: 'Queue', right: true, cell: ({ queueTime }) => times(queueTime) },
    { header: 'Work', right: true, cell: ({ workTime }) => times(workTime) },
    {
      header: 'Wait',
      right: true,
      cell: ({ waitTime, count }) => times(waitTime, count > (waitTime?.count ?? 0)),
    },
  ];
  if (tasks.some(({ incidentTime }) => incidentTime))
    columns.push({ header: 'Incident', right: true, cell: (task) => times(task.incidentTime) });
  return (
    <div className={hasCode ? undefined : 'measure-tasks'}>
      {!hasCode && (
        <Figure
          {...data}
          title={`Heat map of ${version}`}
          rows={() => taskRows(tasks)}
          controls={
            <Choice label="Heat" value={measure.id} options={MEASURES} onChange={setMeasure} />
          }
          flush
        >
          <div className={`measure-diagram heat-${measure.id}`}>
            <Loaded query={definition}>
              {({ definition }) => (
                <ProcessDiagram
                  document={definition}
                  overlay={overlay}
                  selected={selected}
                  onSelect={setSelected}
                  label={`Heat map of ${name}`}
                />
              )}
            </Loaded>
          </div>
        </Figure>
      )}
      <div className="measure-stack">
        <Figure
          {...data}
          title={blocks ? 'Blocks' : 'Tasks'}
          rows={() => taskRows(tasks)}
          controls={
            <>
              <GeneratedTasksChoice document={definition.data?.definition} />
              <Link className="button small" to={linkTo(data.scope)}>
                Workflows
              </Link>
            </>
          }
          flush
        >
          <Table
            label={blocks ? 'Blocks' : 'Tasks'}
            rows={tasks}
            rowKey={({ task }) => task}
            columns={columns}
            empty={<Empty title="No task of this version ran in this period" />}
          />
          <p className="muted small measure-note">
            Times are medians. Wait is the time for a timer, a retry, an event or a person. A wait
            or an incident counts once it has ended.
          </p>
        </Figure>
        <Branches {...data} branches={branches} blocks={blocks} />
      </div>
    </div>
  );
}
