import { Link } from 'react-router';
import type { Schemas } from '../../api/client';
import { plural } from '../../lib/format';
import { useTaskName } from '../../process/context';
import { workflowLink } from '../../shell/links';
import { Table, type Column } from '../../ui';
import { isOpen } from '../common';
import { SettleButton } from './actions/Settle';
import type { Message } from './Banner';
import { describeLateReport } from './choices';
import { groupWork, keysShownBy, type Step, type WorkGroup } from './listedWork';
import { Undeclared } from './Undeclared';

type Workflow = Schemas['Workflow'];
type GroupProps = WorkGroup & { workflow: Workflow };

const EXPANDED_MAX = 5;

const NOTES: Record<string, string> = {
  read: 'It only reads',
  harmless: 'It is declared harmless',
  'no-effect': 'It was never dispatched, or failed without effect',
  compensated: 'It reported success late, and was compensated afterwards',
  handled: 'The workflow has handled its error',
};

function compensationOf({ cause, interrupted, compensated }: Step): string {
  if (cause) return 'Has not run; the step took effect';
  if (interrupted) return 'Interrupted; the step completed';
  return compensated ? 'Ran, possibly before the effect' : 'Has not run';
}

function reasonOf({ note, cause }: Step): string {
  if (note) return NOTES[note] ?? note;
  if (cause === 'unstarted') return 'The child did not start; the history has the cause';
  if (cause === 'unfit') return 'A message of this type did not fit, and was ignored';
  if (cause === 'dropped') return 'The function ended without it';
  return 'The run ended during its clean-up, or after a commit';
}

function useStepColumns(workflow: Workflow): Column<Step>[] {
  const taskName = useTaskName();
  const { namespace } = workflow;
  return [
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
  ];
}

function Notes({ workflow, steps, count }: GroupProps) {
  const columns = [...useStepColumns(workflow), { header: 'Reason', cell: reasonOf }];
  return (
    <details>
      <summary>
        {plural(count, 'note')}, which {count === 1 ? 'needs' : 'need'} no action
      </summary>
      <Table label="Notes" rows={steps} rowKey={({ key }) => key} columns={columns} />
      {steps.length < count && <p className="muted">{count - steps.length} more are not listed.</p>}
    </details>
  );
}

function describe({ workflow, kind }: GroupProps): [state: string, advice: string] {
  if (kind === 'unfinished')
    return ['did not finish', 'Do the work by hand if it is still needed, and settle the step.'];
  if (kind === 'done')
    return ['took effect', 'Reverse each effect in its service or keep it, and settle the step.'];

  const inquiry = isOpen(workflow.status)
    ? 'A step leaves this list when a later attempt completes, or when you settle it.'
    : 'Check each key in its service, and settle the step.';
  return ['may have taken effect', inquiry];
}

function Unsettled(props: GroupProps) {
  const { workflow, kind, steps, count } = props;
  const columns: Column<Step>[] = [
    ...useStepColumns(workflow),
    kind === 'unfinished'
      ? { header: 'Reason', cell: reasonOf }
      : { header: 'Compensation', cell: compensationOf },
    {
      header: 'Action',
      cell: ({ key }) => (
        <SettleButton workflow={workflow} stepKey={key} takesOutput isOutputOptional />
      ),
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

  const [, advice] = describe(props);
  return (
    <>
      {advice}
      <details open={count <= EXPANDED_MAX}>
        <summary>{steps.length < count ? `${steps.length} of these steps` : 'Steps'}</summary>
        <Table label="Unknown outcomes" rows={steps} rowKey={({ key }) => key} columns={columns} />
      </details>
      <Undeclared steps={steps} />
    </>
  );
}

interface RunProps {
  workflow: Workflow;
  waits: Schemas['Wait'][];
}

/** Leaves out the steps that the run's incidents show. */
const groupsOf = ({ workflow, waits }: RunProps): GroupProps[] =>
  groupWork(workflow, waits.flatMap(keysShownBy)).map((group) => ({ ...group, workflow }));

export function unsettledMessages(run: RunProps): Message[] {
  return groupsOf(run)
    .filter(({ kind }) => kind !== 'note')
    .map((group) => ({
      tone: isOpen(run.workflow.status) ? 'warning' : 'danger',
      title: `${plural(group.count, 'step')} ${describe(group)[0]}`,
      body: <Unsettled {...group} />,
    }));
}

export function RunNotes(run: RunProps) {
  const notes = groupsOf(run).find(({ kind }) => kind === 'note');
  return notes ? <Notes {...notes} /> : null;
}
