import { useEffect } from 'react';
import { Link } from 'react-router';
import type { Schemas } from '../api/client';
import { useVersions } from '../api/definitions';
import { useApi } from '../api/queries';
import { isDesigned } from '../designer/model/marker';
import { formatNumber } from '../lib/format';
import { useSearchParam } from '../lib/hooks';
import { BlocksContext, useBlocks } from '../process/context';
import { definitionLink, pageLink } from '../shell/links';
import { useNamespace } from '../shell/session';
import { Notice, Page, Table, Tabs } from '../ui';
import { Attributes } from './Attributes';
import { Choice, countColumns, Figure, type FigureData } from './Figure';
import './measure.css';
import { Outcomes } from './Outcomes';
import { usePeriod } from './PeriodChoice';
import { formatRange } from './periods';
import { Reported } from './States';
import {
  formatMs,
  runCells,
  useNamespaceStatistics,
  useStatistics,
  type Report,
} from './statistics';
import { Tasks } from './Tasks';
import { Distribution, Percentiles, Success, Totals, Volume } from './Trends';
import { Versions } from './Versions';

type Period = ReturnType<typeof usePeriod>;

/** States the range of the report, which the retention can make shorter than the period. */
function describe(report: Report | undefined, { range }: Period): string {
  if (!report || !range || report.from === report.until)
    return 'Workflows count in the period in which they started, with their current status.';
  const text = formatRange(new Date(report.from), new Date(report.until));
  return `Workflows that started ${text} (${report.timeZone ?? 'UTC'})`;
}

function Definitions({
  period,
  ...data
}: FigureData<Schemas['NamespaceStatistics']> & { period: Period }) {
  type Row = Schemas['DefinitionRuns'];
  const rows = [...data.report.definitions].sort((a, b) => b.runs.started - a.runs.started);
  const link = (name: string) =>
    pageLink(data.scope.namespace, 'statistics', { name, ...period.parameters });
  return (
    <Figure
      {...data}
      title="Definitions"
      rows={() => rows.map(({ definition, runs }) => ({ definition, ...runCells(runs) }))}
      flush
    >
      <Table
        label="Definitions"
        rows={rows}
        rowKey={({ definition }) => definition}
        columns={[
          {
            header: 'Definition',
            cell: (row) => <Link to={link(row.definition)}>{row.definition}</Link>,
          },
          ...countColumns<Row>(
            ({ runs }) => runs,
            ({ definition }) => [{ ...data.scope, name: definition }],
          ),
          { header: 'Median', right: true, cell: ({ runs }) => formatMs(runs.duration?.p50Ms) },
          { header: 'p95', right: true, cell: ({ runs }) => formatMs(runs.duration?.p95Ms) },
        ]}
      />
    </Figure>
  );
}

function NamespaceStatistics({ period }: { period: Period }) {
  const namespace = useNamespace();
  const query = useNamespaceStatistics(namespace, period.period);
  return (
    <Page title="Statistics" description={describe(query.data, period)} actions={period.choice}>
      <Reported query={query} range={period.range}>
        {(report) => {
          const data = { report, scope: { namespace, from: report.from, until: report.until } };
          return (
            <>
              <Totals {...data} />
              <Volume {...data} />
              <Definitions {...data} period={period} />
            </>
          );
        }}
      </Reported>
    </Page>
  );
}

const TABS = [
  { id: 'trends', label: 'Trends' },
  { id: 'tasks', label: 'Tasks' },
  { id: 'attributes', label: 'Attributes' },
  { id: 'versions', label: 'Versions' },
];

function DefinitionStatistics({ name, period }: { name: string; period: Period }) {
  const namespace = useNamespace();
  const [wantedTab, setTab] = useSearchParam('tab', 'trends');
  const [wantedVersion, setVersion] = useSearchParam('version');
  const [attribute, setAttribute] = useSearchParam('by');
  const [sortBy, setSortBy] = useSearchParam('sum');
  const tab = TABS.some(({ id }) => id === wantedTab) ? wantedTab : 'trends';
  const version = (tab !== 'versions' && wantedVersion) || undefined;
  const deployed = useVersions(namespace, name).data?.map((each) => each.version) ?? [];
  const newest = useApi(
    '/v1/namespaces/{namespace}/definitions/{name}/versions/{version}',
    { path: { namespace, name, version: version ?? deployed[0] ?? '' } },
    { enabled: deployed.length > 0, immutable: true },
  ).data?.definition;
  const hasOutcomes = isDesigned(newest);
  const blocks = useBlocks(newest);
  const tabs = TABS.map((each) =>
    blocks && each.id === 'tasks' ? { ...each, label: 'Blocks' } : each,
  );
  const query = useStatistics({
    namespace,
    name,
    period: period.period,
    version,
    attribute: (tab === 'attributes' ? attribute : hasOutcomes && 'outcome') || undefined,
    sortBy: (tab === 'attributes' && sortBy) || undefined,
  });
  const attributes = query.data?.attributes ?? [];
  const fallback = tab === 'attributes' && !attributes.includes(attribute) && attributes[0];
  useEffect(() => {
    if (fallback) setAttribute(fallback);
  }, [fallback, setAttribute]);

  return (
    <Page
      title={`Statistics of ${name}`}
      description={describe(query.data, period)}
      actions={
        <>
          <Link className="button" to={definitionLink(namespace, name, version)}>
            Definition
          </Link>
          {tab !== 'versions' && (
            <Choice
              label="Version"
              value={wantedVersion}
              options={[{ id: '', label: 'All versions' }, ...deployed]}
              onChange={setVersion}
            />
          )}
          {period.choice}
        </>
      }
    >
      <Reported query={query} range={period.range}>
        {(report) => {
          const { from, until, versions } = report;
          const data = { report, scope: { namespace, name, version: report.version, from, until } };
          const busiest = [...versions].sort((a, b) => b.runs.started - a.runs.started)[0];
          return (
            <>
              <Totals {...data} hasOutcomes={hasOutcomes} />
              <Tabs label="Views of the statistics" tabs={tabs} value={tab} onChange={setTab}>
                {tab === 'trends' && (
                  <div className="measure-charts">
                    <Volume {...data} />
                    {!hasOutcomes && <Success {...data} />}
                    {hasOutcomes && report.attribute === 'outcome' && (
                      <Outcomes {...data} name={name} />
                    )}
                    <Percentiles {...data} />
                    <Distribution {...data} />
                  </div>
                )}
                {tab === 'tasks' && busiest && versions.length > 1 && (
                  <Notice tone="warning">
                    This tab counts one version at a time. It shows {busiest.version}, with{' '}
                    {formatNumber(busiest.runs.started)} of the {formatNumber(report.runs.started)}{' '}
                    workflows.
                  </Notice>
                )}
                {tab === 'tasks' && busiest && (
                  <Tasks key={busiest.version} {...data} name={name} version={busiest.version} />
                )}
                {tab === 'attributes' && (
                  <Attributes {...data} onGroup={setAttribute} onSort={setSortBy} />
                )}
                {tab === 'versions' && (
                  <BlocksContext value={blocks}>
                    <Versions {...data} />
                  </BlocksContext>
                )}
              </Tabs>
            </>
          );
        }}
      </Reported>
    </Page>
  );
}

export default function StatisticsPage() {
  const [name] = useSearchParam('name');
  const period = usePeriod();
  if (!name) return <NamespaceStatistics period={period} />;
  return <DefinitionStatistics key={name} name={name} period={period} />;
}
