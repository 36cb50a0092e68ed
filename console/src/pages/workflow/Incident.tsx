import type { Schemas } from '../../api/client';
import { Traceback } from '../../code/Traceback';
import { capitalize, taskSelector } from '../../lib/format';
import { useWithTitles } from '../../process/context';
import {
  acceptanceOf,
  incidentKindOf,
  OPERATIONS,
  type ControlBody,
  type Operation,
} from './actions/operations';
import { settleLabel, type SettleProps } from './actions/Settle';
import type { Action } from './Banner';
import { describeChoices, describeEffect, describeLateReport } from './choices';
import { keysShownBy } from './listedWork';
import { Undeclared } from './Undeclared';

interface IncidentProps {
  workflow: Schemas['Workflow'];
  wait: Schemas['Wait'];
}

export interface Repairs {
  /** Why the user cannot repair a run. */
  denial?: string;
  onOperation: (operation: Operation, task?: string, preset?: ControlBody) => void;
  onSettle: (step: SettleProps) => void;
}

function operationLabel(operation: Operation, body: ControlBody): string {
  if (body.newKey) return 'Use a new key';
  if (body.acceptArguments) return 'Accept the recorded arguments';
  return (acceptanceOf(body) ?? OPERATIONS[operation]).label;
}

/** Returns the repairs that can work, in the order in which the node recommends them. */
export function incidentActions(
  workflow: Schemas['Workflow'],
  wait: Schemas['Wait'],
  { denial: disabledReason, onOperation, onSettle }: Repairs,
): Action[] {
  const choices = describeChoices(wait.choices ?? []);

  // Neither answer to the question whether a step happened is a safe default, so its dialog asks.
  const [first, second] = choices.map(({ choice }) => choice);
  const asksOutcome =
    first?.when === 'happened' &&
    second?.when === 'not-happened' &&
    [first, second].every(({ operation }) => operation === 'settle');
  if (asksOutcome) choices.splice(1, 1);

  return choices.map(({ choice, label: purpose }) => {
    const request = choice.request as ControlBody;
    const isQuestion = asksOutcome && choice === first;
    const shared = {
      purpose,
      isConditional: choice.when !== 'always' && !isQuestion,
      isOptional: choice.when === 'happened' && !isQuestion,
      disabledReason,
    };

    if (choice.operation === 'settle') {
      const preset = isQuestion ? { ...request, effect: undefined } : request;
      const step = {
        workflow,
        stepKey: wait.keys?.join(', '),
        preset,
        takesOutput: choice.needs === 'output',
        isDone: wait.effect === 'done',
        isCompensation: incidentKindOf(wait) === 'compensation-exhausted',
      };
      return { ...shared, label: settleLabel(preset), onSelect: () => onSettle(step) };
    }

    const operation = choice.operation as Operation;
    const task = operation === 'move' ? request.task : taskSelector(wait);
    return {
      ...shared,
      label: operationLabel(operation, request),
      icon: OPERATIONS[operation].icon,
      onSelect: () => onOperation(operation, task, request),
    };
  });
}

/** The step has happened, by its worker's word or an operator's, and nothing has its output. */
export const lacksOutput = ({ effect, choices = [] }: Schemas['Wait']) =>
  effect === 'done' &&
  choices.some(({ operation, needs }) => operation === 'settle' && needs === 'output');

/** The code of a function has failed somewhere behind this line. */
export function LastOperation({ wait: { failedFunction } }: Pick<IncidentProps, 'wait'>) {
  if (!failedFunction?.source) return null;
  return (
    <p>
      <strong>After:</strong> {failedFunction.source}
    </p>
  );
}

/** Shows what happened, and what is known about the effect. */
export function Incident(props: IncidentProps) {
  const { summary = '', source, items, effect, notes = [] } = props.wait;
  const keys = keysShownBy(props.wait);
  const steps = props.workflow.unknownSteps?.filter(({ key }) => keys.includes(key)) ?? [];
  const withTitles = useWithTitles();
  const place = source ?? (items && `item ${items.join(',')}`);
  return (
    <div className="incident stack">
      {lacksOutput(props.wait) && <p>The workflow continues only with the output of this step.</p>}
      <div>
        {lacksOutput(props.wait) && <strong>Its error: </strong>}
        <Traceback message={withTitles(summary)} />
      </div>
      <div>
        {place && (
          <p>
            <strong>At:</strong> {place}
          </p>
        )}
        <LastOperation wait={props.wait} />
        {effect && (
          <p>
            <strong>Effect:</strong> {describeEffect(props.wait.harmless ? 'harmless' : effect)}
          </p>
        )}
        {keys.map((key) => (
          <p key={key}>
            <strong>Key:</strong> <code>{key}</code>
          </p>
        ))}
        {steps.map(
          ({ key, lateReport }) =>
            lateReport && (
              <p key={key}>
                <strong>Late report:</strong> {describeLateReport(lateReport)}
              </p>
            ),
        )}
        {notes.map((note) => (
          <p key={note}>{capitalize(withTitles(note))}</p>
        ))}
      </div>
      <Undeclared steps={steps} />
    </div>
  );
}
