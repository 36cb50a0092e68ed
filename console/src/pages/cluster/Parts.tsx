import type { Schemas } from '../../api/client';
import { plural } from '../../lib/format';
import { Badge, Card, Table, type Column, type Tone } from '../../ui';

type ClusterNode = Schemas['ClusterNode'];

const STATES: Record<Schemas['Part']['state'], { label: string; tone: Tone }> = {
  ready: { label: 'Ready', tone: 'success' },
  'not-ready': { label: 'Not ready', tone: 'warning' },
  down: { label: 'Down', tone: 'danger' },
  standby: { label: 'Standby', tone: 'neutral' },
};

function healthOn(node: ClusterNode, name: string) {
  // The node reports the parts, which may outlive it.
  if (!node.up) return 'Unknown';
  const part = node.parts?.find((each) => each.name === name);
  if (!part) return undefined;
  const { label, tone } = STATES[part.state];
  return (
    <>
      <Badge dot tone={tone}>
        {label}
      </Badge>
      {part.restarts > 0 && ` ${plural(part.restarts, 'restart')}`}
    </>
  );
}

/** The programs that `pawl serve` runs, with a column for each machine. */
export function Parts({ nodes }: { nodes: ClusterNode[] }) {
  const names = [...new Set(nodes.flatMap(({ parts = [] }) => parts.map(({ name }) => name)))];
  if (names.length === 0) return null;
  const columns: Column<string>[] = [
    { header: 'Part', cell: (name) => name },
    ...nodes.map((node) => ({ header: node.name, cell: (name: string) => healthOn(node, name) })),
  ];
  return (
    <Card flush>
      <Table label="Parts" columns={columns} rows={names} rowKey={(name) => name} />
    </Card>
  );
}
