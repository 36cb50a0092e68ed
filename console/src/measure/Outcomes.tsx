// How the requests of a designed process have ended.
import { Link } from 'react-router';
import { useGraphs } from '../api/definitions';
import { REQUEST } from '../designer/model/process';
import { partName } from '../designer/model/taskNames';
import type { Graph } from '../diagram/graph';
import { formatNumber } from '../lib/format';
import { valueAt } from '../lib/json';
import { literal } from '../pages/search/completion';
import { Empty, Table } from '../ui';
import { Bar, Figure, type FigureData } from './Figure';
import { COMPLETED, formatShare, linkTo, STOPPED, tasksOf, type Statistics } from './statistics';

const VARYING = 'Depends on the request';
/** Such a request reaches no end of its design, so it has no outcome of its own. */
const CANCELLED = 'Cancelled by the requester or an operator';

/** A design of format 1 sets no attribute, so this counts the tasks at which it ends. */
function endsOf(report: Statistics, version: string, graph: Graph): [string, number][] {
  const tasks = [...graph.tasks.values()];
  if (tasks.some(({ body }) => body.call === 'pawl.attributes')) return [];

  return tasksOf(report, version).flatMap(({ task, count, failures }): [string, number][] => {
    const { name, body } = graph.tasks.get(task) ?? {};
    const error = valueAt(body, 'raise', 'error');
    const isExit = valueAt(error, 'type') === 'https://pawl.dev/exits/request';
    const outcome = isExit
      ? valueAt(error, 'title')
      : name === partName(REQUEST, 'exit') && valueAt(body, 'set', 'outcome');
    if (typeof outcome !== 'string') return [];
    return [[outcome.includes('${') ? VARYING : outcome, Math.max(count, failures)]];
  });
}

/** The report must be grouped by the attribute `outcome`. */
export function Outcomes({ name, ...data }: FigureData<Statistics> & { name: string }) {
  const { report, scope } = data;
  const graphs = useGraphs(
    scope.namespace,
    name,
    report.versions.map(({ version }) => version),
  );
  const ends = [...graphs].flatMap(([version, graph]) => endsOf(report, version, graph));
  const groups = report.groups.map(({ value, completed }): [string, number] => [
    typeof value === 'string' ? value : VARYING,
    completed,
  ]);

  const cancelled = [CANCELLED, report.runs.cancelled + report.runs.terminated] as const;
  const counts = new Map<string, number>();
  for (const [outcome, count] of [...ends, ...groups, cancelled])
    if (count > 0) counts.set(outcome, (counts.get(outcome) ?? 0) + count);
  const total = [...counts.values()].reduce((a, b) => a + b, 0);
  const rows = [...counts]
    .map(([outcome, count]) => ({ outcome, count, share: count / total }))
    .sort((a, b) => b.count - a.count);

  const subject = ends.length > 0 ? '@request' : 'outcome';
  const linkOf = (outcome: string) =>
    outcome === CANCELLED
      ? linkTo(scope, STOPPED)
      : linkTo(scope, COMPLETED, `${subject} = ${literal(outcome)}`);
  return (
    <Figure {...data} title="Outcomes" rows={() => rows} flush>
      <Table
        label="Outcomes"
        rows={rows}
        rowKey={({ outcome }) => outcome}
        empty={<Empty title="No request has finished" />}
        columns={[
          {
            header: 'Outcome',
            cell: ({ outcome }) =>
              outcome === VARYING ? outcome : <Link to={linkOf(outcome)}>{outcome}</Link>,
          },
          { header: 'Count', right: true, cell: ({ count }) => formatNumber(count) },
          { header: 'Share', right: true, cell: ({ share }) => formatShare(share) },
          { header: 'Bar', hideHeader: true, cell: ({ share }) => <Bar share={share} /> },
        ]}
      />
    </Figure>
  );
}
