import type { Schemas } from '../api/client';
import { useSearchParam } from '../lib/hooks';
import { stringifyJson } from '../lib/json';
import { literal } from '../pages/search/completion';
import { Card, Empty, Notice, Table, type Column } from '../ui';
import type { Cell } from './csv';
import { Bar, Choice, countColumns, Figure, type FigureData } from './Figure';
import { countCells, type Statistics } from './statistics';

type Group = Schemas['AttributeGroup'];

const amounts = new Intl.NumberFormat('en-US', { maximumFractionDigits: 2 });

const sumOf = ({ sums }: Group, name: string | undefined, of: 'started' | 'completed') =>
  Number(sums.find(({ attribute }) => attribute === name)?.[of] ?? 0);

function Value({ value }: { value: unknown }) {
  if (value === undefined) return <span className="muted">Other values</span>;
  return typeof value === 'string' && value ? value : <code>{stringifyJson(value)}</code>;
}

interface AttributesProps extends FigureData<Statistics & { attribute?: string }> {
  onGroup: (attribute: string) => void;
}

export function Attributes({ onGroup, ...data }: AttributesProps) {
  const { attribute = '', attributes, groups, maxGroups, sums } = data.report;
  const [wantedSum, setSum] = useSearchParam('sum');
  const summable = sums.map((sum) => sum.attribute);
  const summed = summable.includes(wantedSum) ? wantedSum : summable[0];
  if (attributes.length === 0)
    return (
      <Card>
        <Empty icon="chart" title="These workflows have no attributes">
          Declare them under <code>metadata.pawl.attributes</code> in the definition, or pass them
          with a start, to see totals such as the revenue by country.
        </Empty>
      </Card>
    );

  const size = (group: Group) => (summed ? sumOf(group, summed, 'started') : group.started);
  const peak = Math.max(...groups.map(size));
  const isOther = (group: Group) => Number(group.value === undefined);
  const sorted = [...groups].sort((a, b) => isOther(a) - isOther(b) || size(b) - size(a));
  const sumColumn = (header: string, of: 'started' | 'completed'): Column<Group> => ({
    header,
    right: true,
    cell: (group) => amounts.format(sumOf(group, summed, of)),
  });
  const rows = () =>
    sorted.map((group) => {
      const row: Record<string, Cell> = { attribute, value: group.value as Cell };
      Object.assign(row, { is_other: group.value === undefined }, countCells(group));
      for (const name of summable) {
        row[`sum_${name}`] = sumOf(group, name, 'started');
        row[`completed_sum_${name}`] = sumOf(group, name, 'completed');
      }
      return row;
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
              <span className="muted small">Sum of</span>
              <Choice label="Sum of" value={summed} options={summable} onChange={setSum} />
            </>
          )}
        </>
      }
    >
      {groups.some(isOther) && (
        <Notice>
          Only the first {maxGroups} values of each day are counted separately, so &quot;Other
          values&quot; can also contain workflows with a listed value.
        </Notice>
      )}
      <Table
        label={`Workflows by ${attribute}`}
        rows={sorted}
        rowKey={({ value }) => stringifyJson(value ?? null)}
        empty={<Empty title="No workflow of this period has the attribute" />}
        columns={[
          { header: attribute, cell: ({ value }) => <Value value={value} /> },
          ...countColumns<Group>(
            (group) => group,
            ({ value }) =>
              value === undefined ? undefined : [data.scope, `${attribute} = ${literal(value)}`],
          ),
          ...(summed
            ? [sumColumn('Sum, completed', 'completed'), sumColumn('Sum, all', 'started')]
            : []),
          { header: 'As a bar', hideHeader: true, cell: (row) => <Bar share={size(row) / peak} /> },
        ]}
      />
    </Figure>
  );
}
