import { useEffect, type ReactNode } from 'react';
import { Link } from 'react-router-dom';
import type { Schemas } from '../api/client';
import { useVersions } from '../api/definitions';
import { useSearchParam } from '../lib/hooks';
import { definitionLink, pageLink } from '../shell/links';
import { useNamespace } from '../shell/session';
import { Page, Table, Tabs } from '../ui';
import { Attributes } from './Attributes';
import { Choice, countColumns, Figure, type FigureData } from './Figure';
import './measure.css';
import { Reported } from './States';
import { formatMs, RANGES, runCells, useNamespaceStatistics, useStatistics } from './statistics';
import { Tasks } from './Tasks';
import { Distribution, Percentiles, Success, Totals, Volume } from './Trends';
import { Versions } from './Versions';

const DESCRIPTION =
  'Workflows count in the period in which they started, with their current status.';

interface Period {
  id: string;
  ms: number;
  choice: ReactNode;
}

function Definitions({
  period,
  ...data
}: FigureData<Schemas['NamespaceStatistics']> & { period: Period }) {
  type Row = Schemas['DefinitionRuns'];
  const rows = [...data.report.definitions].sort((a, b) => b.runs.started - a.runs.started);
  const link = (name: string) =>
    pageLink(data.scope.namespace, 'statistics', { name, range: period.id });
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
  const query = useNamespaceStatistics(namespace, period.ms);
  return (
    <Page title="Statistics" description={DESCRIPTION} actions={period.choice}>
      <Reported query={query}>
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
  const tab = TABS.some(({ id }) => id === wantedTab) ? wantedTab : 'trends';
  const version = (tab !== 'versions' && wantedVersion) || undefined;
  const deployed = useVersions(namespace, name).data?.map((each) => each.version) ?? [];
  const query = useStatistics({
    namespace,
    name,
    rangeMs: period.ms,
    version,
    attribute: (tab === 'attributes' && attribute) || undefined,
  });
  const attributes = query.data?.attributes ?? [];
  const fallback = tab === 'attributes' && !attributes.includes(attribute) && attributes[0];
  useEffect(() => {
    if (fallback) setAttribute(fallback);
  }, [fallback, setAttribute]);

  return (
    <Page
      title={`Statistics of ${name}`}
      description={DESCRIPTION}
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
      <Reported query={query}>
        {(report) => {
          const { from, until, versions } = report;
          const data = { report, scope: { namespace, name, version: report.version, from, until } };
          const busiest = [...versions].sort((a, b) => b.runs.started - a.runs.started)[0];
          return (
            <>
              <Totals {...data} />
              <Tabs label="Views of the statistics" tabs={TABS} value={tab} onChange={setTab}>
                {tab === 'trends' && (
                  <div className="measure-charts">
                    <Volume {...data} />
                    <Success {...data} />
                    <Percentiles {...data} />
                    <Distribution {...data} />
                  </div>
                )}
                {tab === 'tasks' && busiest && (
                  <Tasks key={busiest.version} {...data} name={name} version={busiest.version} />
                )}
                {tab === 'attributes' && <Attributes {...data} onGroup={setAttribute} />}
                {tab === 'versions' && <Versions {...data} />}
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
  const [wanted, setRange] = useSearchParam('range', '1h');
  const { id, ms } = RANGES.find(({ id }) => id === wanted) ?? { id: '1h', ms: 3_600_000 };
  const choice = <Choice label="Period" value={id} options={RANGES} onChange={setRange} />;
  const period = { id, ms, choice };
  if (!name) return <NamespaceStatistics period={period} />;
  return <DefinitionStatistics key={name} name={name} period={period} />;
}
