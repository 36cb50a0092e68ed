import { lazy, Suspense, useState } from 'react';
import { Link, useSearchParams } from 'react-router';
import { api, type Schemas } from '../../api/client';
import { useDefinition, useVersions } from '../../api/definitions';
import { isFunction } from '../../code/code';
import { download } from '../../lib/files';
import { useSearchParam } from '../../lib/hooks';
import { stringifyJson, valueAt } from '../../lib/json';
import { latestRelease } from '../../lib/versions';
import { definitionLink, designerLink, pageLink, searchLink } from '../../shell/links';
import { useDenial, useNamespace } from '../../shell/session';
import {
  Badge,
  Button,
  Card,
  Empty,
  Icon,
  Loaded,
  Loading,
  Notice,
  Page,
  Select,
  Table,
  Tabs,
  Time,
} from '../../ui';
import { ConfirmButton } from '../common';
import { literal } from '../search/completion';
import { DiagramTab } from './DiagramTab';
import { StartDialog } from './StartDialog';

const CodeEditor = lazy(() => import('../../ui/CodeEditor'));
const DefinitionDiff = lazy(() => import('../../designer/DefinitionDiff'));

type Definition = Schemas['Definition'];
type Versions = Schemas['DefinitionSummary'][];

const sourceOf = ({ source, definition }: Definition) => source ?? stringifyJson(definition, 2);

interface VersionSelectProps {
  label: string;
  versions: Versions;
  value: string;
  onChange: (version: string) => void;
}

function VersionSelect({ label, versions, value, onChange }: VersionSelectProps) {
  return (
    <Select
      className="fit"
      aria-label={label}
      value={value}
      onChange={(event) => onChange(event.target.value)}
    >
      {versions.map(({ version }) => (
        <option key={version}>{version}</option>
      ))}
    </Select>
  );
}

function SourceTab({ definition }: { definition: Definition }) {
  return (
    <div className="stack">
      {definition.source === undefined && (
        <Notice>This version was deployed without its source text, so it is shown as JSON.</Notice>
      )}
      <div className="definition-view">
        <div className="card diagram-card">
          <CodeEditor label="Source" value={sourceOf(definition)} />
        </div>
      </div>
    </div>
  );
}

function Comparison({
  definition,
  others,
  suggested,
}: {
  definition: Definition;
  others: Versions;
  suggested: string;
}) {
  const [chosen, setFrom] = useSearchParam('from');
  const from = others.some(({ version }) => version === chosen) ? chosen : suggested;
  const base = useDefinition(definition.namespace, definition.name, from);
  return (
    <Card
      title={`Changes from ${from} to ${definition.version}`}
      actions={
        <VersionSelect
          label="Compare with version"
          versions={others}
          value={from}
          onChange={setFrom}
        />
      }
    >
      <Loaded query={base}>
        {(base) => <DefinitionDiff from={sourceOf(base)} to={sourceOf(definition)} />}
      </Loaded>
    </Card>
  );
}

function DiffTab({ definition, versions }: { definition: Definition; versions: Versions }) {
  const at = versions.findIndex(({ version }) => version === definition.version);
  const neighbour = versions[at + 1] ?? versions[at - 1];
  if (!neighbour)
    return (
      <Card>
        <Empty title="There is no other version to compare with" />
      </Card>
    );
  return (
    <Comparison
      definition={definition}
      others={versions.filter((_, index) => index !== at)}
      suggested={neighbour.version}
    />
  );
}

function Withdrawal({ namespace, name, version, withdrawn }: Schemas['DefinitionSummary']) {
  const verb = withdrawn ? 'restore' : 'withdraw';
  return (
    <ConfirmButton
      label={withdrawn ? 'Restore' : 'Withdraw'}
      subject={`version ${version}`}
      permission="deploy"
      done={`Version ${version} was ${withdrawn ? 'restored' : 'withdrawn'}.`}
      send={(requestId) =>
        api.post(`/v1/namespaces/{namespace}/definitions/{name}/versions/{version}/${verb}`, {
          path: { namespace, name, version },
          requestId,
        })
      }
    >
      New starts use the highest release that is not withdrawn, with its schedule and its limits.
      Open workflows keep their version.
    </ConfirmButton>
  );
}

function VersionsTab({ versions }: { versions: Versions }) {
  const latest = latestRelease(versions);
  return (
    <Card flush>
      <Table
        label="Versions"
        rows={versions}
        rowKey={(row) => row.version}
        columns={[
          {
            header: 'Version',
            cell: (row) => (
              <span className="row">
                <Link to={definitionLink(row.namespace, row.name, row.version)}>{row.version}</Link>
                {row === latest && <Badge tone="accent">Latest</Badge>}
                {row.withdrawn && <Badge tone="warning">Withdrawn</Badge>}
              </span>
            ),
          },
          { header: 'Deployed', cell: (row) => <Time value={row.deployedAt} /> },
          {
            header: 'Workflows',
            hideHeader: true,
            right: true,
            cell: ({ namespace, name, version }) => (
              <Link
                to={searchLink(
                  namespace,
                  `definition = ${literal(name)} and version = ${literal(version)}`,
                )}
              >
                Workflows
              </Link>
            ),
          },
          {
            header: 'Actions',
            hideHeader: true,
            right: true,
            cell: (row) => <Withdrawal {...row} />,
          },
        ]}
      />
    </Card>
  );
}

const TABS = [
  { id: 'diagram', label: 'Diagram' },
  { id: 'source', label: 'Source' },
  { id: 'diff', label: 'Compare' },
  { id: 'versions', label: 'Versions' },
];

function Version({ name, versions, latest }: { name: string; versions: Versions; latest: string }) {
  const namespace = useNamespace();
  const [version, setVersion] = useSearchParam('version', latest);
  const [wantedTab, setTab] = useSearchParam('tab', 'diagram');
  const tab = TABS.some(({ id }) => id === wantedTab) ? wantedTab : 'diagram';
  const [isStarting, setStarting] = useState(false);
  const query = useDefinition(namespace, name, version);
  const title = valueAt(query.data?.definition, 'document', 'title');
  const save = () => query.data && download(`${name}-${version}.yaml`, sourceOf(query.data));
  return (
    <Page
      title={name}
      badges={
        <VersionSelect label="Version" versions={versions} value={version} onChange={setVersion} />
      }
      description={typeof title === 'string' && title}
      actions={
        <>
          <Button variant="ghost" icon="download" aria-label="Download the source" onClick={save} />
          <Link className="button" to={searchLink(namespace, `definition = ${literal(name)}`)}>
            Workflows
          </Link>
          <Link className="button" to={pageLink(namespace, 'statistics', { name })}>
            <Icon name="chart" />
            Statistics
          </Link>
          {!isFunction(query.data?.definition) && (
            <Link className="button" to={designerLink(namespace, name, version)}>
              <Icon name="edit" />
              Edit
            </Link>
          )}
          <Button
            variant="primary"
            icon="play"
            disabledReason={useDenial('start')}
            onClick={() => setStarting(true)}
          >
            Start
          </Button>
        </>
      }
    >
      <Tabs label="Views of the definition" tabs={TABS} value={tab} onChange={setTab}>
        <Suspense fallback={<Loading />}>
          <Loaded query={query}>
            {(definition) => (
              <>
                {tab === 'diagram' && <DiagramTab key={version} definition={definition} />}
                {tab === 'source' && <SourceTab definition={definition} />}
                {tab === 'diff' && <DiffTab definition={definition} versions={versions} />}
                {tab === 'versions' && <VersionsTab versions={versions} />}
              </>
            )}
          </Loaded>
        </Suspense>
      </Tabs>
      {isStarting && (
        <StartDialog
          namespace={namespace}
          name={name}
          version={version}
          onClose={() => setStarting(false)}
        />
      )}
    </Page>
  );
}

export default function DefinitionPage() {
  const namespace = useNamespace();
  const name = useSearchParams()[0].get('name') ?? '';
  return (
    <Loaded query={useVersions(namespace, name)}>
      {(versions) => {
        const latest = name ? latestRelease(versions) : undefined;
        if (latest)
          return <Version key={name} name={name} versions={versions} latest={latest.version} />;
        return (
          <Empty
            icon="file"
            title={`There is no definition "${name}" in this namespace`}
            action={<Link to={pageLink(namespace, 'definitions')}>Show all definitions</Link>}
          />
        );
      }}
    </Loaded>
  );
}
