import type { RunCount } from '../diagram/overlay';
import { capitalize, formatNumber } from '../lib/format';
import { displayValue, valueAt } from '../lib/json';
import { Card, Table } from '../ui';
import { isFunction, markerOf } from './code';

interface CodeStepsProps {
  document: unknown;
  runs?: Record<string, RunCount>;
}

/** Stands in for the diagram of a workflow written as code, whose order only the function knows. */
export function CodeSteps({ document, runs = {} }: CodeStepsProps) {
  if (isFunction(document))
    return (
      <Card title="This workflow is written as code">
        Its function chooses each step while it runs. Open a run to see its operations.
      </Card>
    );
  const declared = valueAt(markerOf(document), 'uses');
  const uses: unknown[] = Array.isArray(declared) ? declared : [];
  const text = (use: unknown, ...path: string[]) => displayValue(valueAt(use, ...path) ?? '');
  const openAt = (name: string) =>
    Object.entries(runs)
      .filter(([task]) => task.endsWith(`/${name}`) && !task.includes(`/${name}/`))
      .reduce((sum, [, { open }]) => sum + open, 0);
  return (
    <Card flush title="This workflow is written as code">
      <Table
        label="Steps of the function"
        rows={[...uses, { name: 'sleep', kind: 'timer' }]}
        rowKey={(use) => text(use, 'name')}
        columns={[
          { header: 'Uses', cell: (use) => text(use, 'name') },
          { header: 'Kind', cell: (use) => capitalize(text(use, 'kind')) },
          { header: 'Undone by', cell: (use) => text(use, 'compensate', 'type') },
          { header: 'Open', right: true, cell: (use) => formatNumber(openAt(text(use, 'name'))) },
        ]}
      />
    </Card>
  );
}
