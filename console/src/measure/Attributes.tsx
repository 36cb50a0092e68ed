import type { Schemas } from '../api/client';
import { plural } from '../lib/format';
import { stringifyJson } from '../lib/json';
import { literal } from '../pages/search/completion';
import { Badge, Card, Empty, Notice, Table, type Column } from '../ui';
import type { Cell } from './csv';
import { Bar, Choice, countColumns, Figure, type FigureData } from './Figure';
import { countCells, type Statistics } from './statistics';

type Group = Schemas['AttributeGroup'];

const amounts = new Intl.NumberFormat('en-US', { maximumFractionDigits: 2 });

const sumOf = ({ sums }: Group, name: string | undefined, of: 'started' | 'completed') =>
  Number(sums.find(({ attribute }) => attribute === name)?.[of] ?? 0);

function Value({ value, maxUncounted }: Group) {
  if (value === undefined) return <span className="muted">Other values</span>;
  return (
    <>
      {typeof value === 'string' && value ? value : <code>{stringifyJson(value)}</code>}{' '}
      {!!maxUncounted && <Badge tone="warning">Up to {maxUncounted} more</Badge>}
    </>
  );
}

interface AttributesProps extends FigureData<Statistics & { attribute?: string; sortBy?: string }> {
  onGroup: (attribute: string) => void;
  onSort: (attribute: string) => void;
}

export function Attributes({ onGroup, onSort, ...data }: AttributesProps) {
  const { attribute = '', sortBy, attributes, groups, maxUncounted, sums } = data.report;
  const summable = sums.map((sum) => sum.attribute);
  const ranked = summable.find((name) => name === sortBy);
  const summed = ranked ?? summable[0];
  if (attributes.length === 0)
    return (
      <Card>
        <Empty icon="chart" title="These workflows have no attributes">
          Declare them under <code>metadata.pawl.attributes</code> in the definition, or pass them
          with a start, to see totals such as the revenue by country.
        </Empty>
      </Card>
    );

  const size = (group: Group) => (ranked ? sumOf(group, ranked, 'started') : group.started);
  const peak = Math.max(...groups.filter(({ value }) => value !== undefined).map(size));
  const sumColumn = (header: string, of: 'started' | 'completed'): Column<Group> => ({
    header,
    right: true,
    cell: (group) => amounts.format(sumOf(group, summed, of)),
  });
  const rows = () =>
    groups.map((group) => {
      const row: Record<string, Cell> = { attribute, value: group.value as Cell };
      Object.assign(row, { is_other: group.value === undefined }, countCells(group));
      for (const name of summable) {
        row[`sum_${name}`] = sumOf(group, name, 'started');
        row[`completed_sum_${name}`] = sumOf(group, name, 'completed');
      }
      return { ...row, max_uncounted: group.maxUncounted };
    });
  return (
    <Figure
      {...data}
      title="By attribute"
      rows={rows}
      flush
      controls={
        <>
          <span className="muted small">Group by</span>
          <Choice label="Group by" value={attribute} options={attributes} onChange={onGroup} />
          {summed && (
            <>
              <span className="muted small">Largest by</span>
              <Choice
                label="Largest by"
                value={ranked ?? ''}
                options={[
                  { id: '', label: 'Workflows' },
                  ...summable.map((id) => ({ id, label: `Sum of ${id}` })),
                ]}
                onChange={onSort}
              />
            </>
          )}
        </>
      }
    >
      {!!maxUncounted && (
        <Notice tone="warning" title="These figures are not exact">
          The attribute has too many values to count each one. &quot;Other values&quot; can have up
          to {plural(maxUncounted, 'workflow')} of any one value, so a marked row can be too low,
          and so can its sums.
        </Notice>
      )}
      <Table
        label={`Workflows by ${attribute}`}
        rows={groups}
        rowKey={({ value }) => stringifyJson(value ?? null)}
        empty={<Empty title="No workflow of this period has the attribute" />}
        columns={[
          { header: attribute, cell: (group) => <Value {...group} /> },
          ...countColumns<Group>(
            (group) => group,
            ({ value }) =>
              value === undefined ? undefined : [data.scope, `${attribute} = ${literal(value)}`],
          ),
          ...(summed
            ? [
                sumColumn(`Sum of ${summed}, completed`, 'completed'),
                sumColumn(`Sum of ${summed}`, 'started'),
              ]
            : []),
          {
            header: 'As a bar',
            hideHeader: true,
            cell: (row) => row.value !== undefined && <Bar share={size(row) / peak} />,
          },
        ]}
      />
    </Figure>
  );
}
