import { useState } from 'react';
import { Link } from 'react-router';
import type { Schemas } from '../../api/client';
import { useVersions } from '../../api/definitions';
import { useSearchParam } from '../../lib/hooks';
import { latestRelease } from '../../lib/versions';
import { definitionLink, designerLink, searchLink } from '../../shell/links';
import { useDenial, useNamespace } from '../../shell/session';
import { Button, Card, Empty, Icon, Input, Loaded, Page, Table, Time, type Column } from '../../ui';
import { literal } from '../search/completion';
import { RunCount } from './RunCount';
import { StartDialog } from './StartDialog';

type Summary = Schemas['DefinitionSummary'];
type Row = Summary & { versions: number };

function latestByName(versions: Summary[]): Row[] {
  const groups = new Map<string, Summary[]>();
  for (const item of versions) groups.set(item.name, [...(groups.get(item.name) ?? []), item]);
  return [...groups.values()]
    .map((group) => ({ ...(latestRelease(group) as Summary), versions: group.length }))
    .sort((a, b) => a.name.localeCompare(b.name));
}

const countColumn = (header: string, condition: string): Column<Row> => ({
  header,
  right: true,
  cell: ({ name }) => <RunCount q={`definition = ${literal(name)} and ${condition}`} />,
});

export function DefinitionsPage() {
  const namespace = useNamespace();
  const query = useVersions(namespace);
  const [initialFilter, saveFilter] = useSearchParam('filter');
  const [filter, setFilter] = useState(initialFilter);
  const [starting, setStarting] = useState<Row>();
  const denial = useDenial('start');
  const columns: Column<Row>[] = [
    {
      header: 'Name',
      cell: (row) => <Link to={definitionLink(namespace, row.name)}>{row.name}</Link>,
    },
    { header: 'Latest version', cell: (row) => row.version },
    { header: 'Versions', right: true, cell: (row) => row.versions },
    countColumn('Open', 'status in (running, waiting, paused)'),
    countColumn('With an incident', 'incident = true'),
    { header: 'Deployed', right: true, cell: (row) => <Time value={row.deployedAt} /> },
    {
      header: 'Actions',
      hideHeader: true,
      right: true,
      cell: (row) => (
        <div className="row">
          <Link
            className="button small ghost"
            to={searchLink(namespace, `definition = ${literal(row.name)}`)}
          >
            Workflows
          </Link>
          <Button
            small
            icon="play"
            aria-label={`Start ${row.name}`}
            disabledReason={denial}
            onClick={() => setStarting(row)}
          >
            Start
          </Button>
        </div>
      ),
    },
  ];
  const empty = filter ? (
    <Empty icon="search" title="No definition has this name" />
  ) : (
    <Empty icon="file" title="No definitions in this namespace">
      Create one in the designer, or deploy a file with <code>pawl def deploy</code>.
    </Empty>
  );
  return (
    <Page
      title="Definitions"
      actions={
        <>
          <Input
            className="fit"
            type="search"
            aria-label="Filter by name"
            placeholder="Filter by name"
            value={filter}
            onChange={({ target }) => {
              setFilter(target.value);
              saveFilter(target.value);
            }}
          />
          <Link className="button primary" to={designerLink(namespace)}>
            <Icon name="edit" />
            Open the designer
          </Link>
        </>
      }
    >
      <Card flush>
        <Loaded query={query}>
          {(versions) => (
            <Table
              label="Definitions"
              columns={columns}
              rows={latestByName(versions).filter(({ name }) =>
                name.toLowerCase().includes(filter.trim().toLowerCase()),
              )}
              rowKey={(row) => row.name}
              empty={empty}
            />
          )}
        </Loaded>
      </Card>
      {starting && (
        <StartDialog
          namespace={namespace}
          name={starting.name}
          version={starting.version}
          onClose={() => setStarting(undefined)}
        />
      )}
    </Page>
  );
}
