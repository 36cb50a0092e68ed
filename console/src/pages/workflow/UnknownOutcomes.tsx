import { Link } from 'react-router-dom';
import type { Schemas } from '../../api/client';
import { plural } from '../../lib/format';
import { useTaskName } from '../../process/context';
import { workflowLink } from '../../shell/links';
import { Notice, Table, type Column } from '../../ui';
import { isOpen } from '../common';
import { SettleButton } from './actions/Settle';
import { describeLateReport } from './choices';

type Step = Schemas['UnknownStep'];

const EXPANDED_MAX = 5;

function compensationOf({ cause, interrupted, compensated }: Step): string {
  if (cause === 'unfinished') return 'The clean-up failed or timed out';
  if (cause === 'dropped') return 'None; the function did not await it';
  if (cause) return 'Has not run; the step took effect';
  if (interrupted) return 'Interrupted; the step completed';
  return compensated ? 'Ran, possibly before the effect' : 'Has not run';
}

/** Lists the steps of a run and its descendants that may have taken effect. */
export function UnknownOutcomes({ workflow }: { workflow: Schemas['Workflow'] }) {
  const taskName = useTaskName();
  const { namespace, status, unknownOutcomes: count, unknownSteps: steps = [] } = workflow;
  if (!count) return null;
  const columns: Column<Step>[] = [
    {
      header: 'Task',
      cell: ({ task, items = [] }) => taskName(task + items.map((item) => `[${item}]`).join('')),
    },
    {
      header: 'Workflow',
      cell: ({ workflowId: id }) =>
        id === workflow.workflowId ? id : <Link to={workflowLink(namespace, id)}>{id}</Link>,
    },
    { header: 'Type', cell: ({ type }) => type },
    { header: 'Idempotency key', cell: ({ key }) => <code>{key}</code> },
    { header: 'Compensation', cell: compensationOf },
    {
      header: 'Action',
      cell: ({ key }) => <SettleButton workflow={workflow} stepKey={key} takesOutput />,
    },
  ];
  if (steps.some(({ lateReport }) => lateReport)) {
    columns.push({
      header: 'Late report',
      cell: ({ key, lateReport }) =>
        lateReport && (
          <div className="row">
            {describeLateReport(lateReport)}
            {(lateReport.effect === 'done' || lateReport.effect === 'none') && (
              <SettleButton
                workflow={workflow}
                preset={{ key, effect: lateReport.effect, lateReport: true }}
              />
            )}
          </div>
        ),
    });
  }
  const areKnown = steps.filter(({ cause }) => cause).length === count;
  const inquiry = isOpen(status)
    ? 'A step leaves this list when a later attempt completes, or when you settle it.'
    : 'Check each key in its service, and settle the step.';
  return (
    <Notice
      tone={isOpen(status) ? 'warning' : 'danger'}
      title={`${plural(count, 'step')} ${areKnown ? 'took' : 'may have taken'} effect`}
    >
      {areKnown ? 'Reverse each effect in its service or keep it, and settle the step.' : inquiry}
      <details open={count <= EXPANDED_MAX}>
        <summary>{steps.length < count ? `${steps.length} of these steps` : 'Steps'}</summary>
        <Table
          stacks
          label="Unknown outcomes"
          rows={steps}
          rowKey={({ key }) => key}
          columns={columns}
        />
      </details>
    </Notice>
  );
}
