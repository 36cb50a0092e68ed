import { useState } from 'react';
import type { Schemas } from '../../../api/client';
import { ActionDialog } from '../../../forms/ActionDialog';
import { JsonField } from '../../../forms/JsonField';
import { tryParseJson } from '../../../lib/json';
import { useDenial } from '../../../shell/session';
import { Button, Checkbox, Field, Select, toast } from '../../../ui';
import { ReasonField } from '../../common';
import { andReload } from '../live';
import { control, type ControlBody } from './operations';

type Effect = Schemas['SettleRequest']['effect'];

export interface SettleProps {
  workflow: Schemas['Workflow'];
  stepKey?: string;
  /** A request from `why`, which selects the step and proposes its effect. */
  preset?: ControlBody;
  /** The run or the step's compensation can use its result. */
  takesOutput?: boolean;
  /** No task waits for that result. */
  isOutputOptional?: boolean;
  /** The step is known to have happened, so only its output is missing. */
  isDone?: boolean;
  /** The key is that of a compensation that has failed. */
  isCompensation?: boolean;
}

export function SettleDialog({
  workflow,
  stepKey,
  preset,
  takesOutput,
  isOutputOptional,
  isDone,
  isCompensation,
  onClose,
}: SettleProps & { onClose: () => void }) {
  const [effect, setEffect] = useState<Effect | ''>(preset?.effect ?? '');
  const [text, setText] = useState('');
  const [reason, setReason] = useState('');
  const [staysPaused, setStaysPaused] = useState(false);
  const needsOutput = takesOutput && effect === 'done' && !isOutputOptional;
  const hasOutput = takesOutput && effect === 'done' && !staysPaused;
  const { value: output, error } = tryParseJson(hasOutput ? text : '');
  const body = {
    ...(preset ?? { key: stepKey }),
    effect: effect || undefined,
    output,
    reason: reason || undefined,
  };

  const ifDone = isCompensation ? 'continue without sending it' : 'keep its compensation or commit';
  const ifNone = isCompensation ? 'wait for a retry' : 'discard its compensation or commit';

  let missing: string | undefined;
  if (!effect) missing = 'State whether the step happened.';
  else if (error) missing = 'Correct the JSON first.';
  else if (needsOutput && hasOutput && output === undefined)
    missing = 'Enter the output, which the workflow needs.';

  return (
    <ActionDialog
      title={`Settle a step: ${workflow.request?.title ?? workflow.workflowId}`}
      submitLabel="Settle"
      disabledReason={missing}
      values={[body]}
      send={(requestId) => andReload(workflow.run, control(workflow, 'settle', body, requestId))}
      onClose={onClose}
      onDone={() => {
        toast('The step was settled.');
        onClose();
      }}
    >
      <p>
        {preset?.lateReport && 'The late report supplies the outcome and the result. '}
        {stepKey && !preset?.lateReport && (
          <>
            Look up the key <code>{stepKey}</code> in the service.{' '}
          </>
        )}
        Settling does not send the step again.
      </p>
      <Field label="Outcome">
        <Select
          disabled={preset?.lateReport}
          value={effect}
          onChange={(event) => setEffect(event.target.value as Effect | '')}
        >
          <option value="">Not specified</option>
          <option value="done">It happened: {ifDone}</option>
          <option value="none">It did not happen: {ifNone}</option>
        </Select>
      </Field>
      {hasOutput && (
        <JsonField
          label={needsOutput ? 'Output' : 'Output (optional)'}
          hint="What the step would have returned, for the next task and the compensation. Enter null if neither reads it."
          text={text}
          onChange={setText}
        />
      )}
      {needsOutput && !isDone && (
        <Checkbox
          label="Do not continue the workflow yet, or cancel it afterwards"
          checked={staysPaused}
          onChange={(event) => setStaysPaused(event.target.checked)}
        />
      )}
      <ReasonField value={reason} onChange={setReason} />
    </ActionDialog>
  );
}

export function settleLabel({ effect, lateReport }: ControlBody = {}): string {
  if (lateReport) return 'Use the report';
  if (!effect) return 'Settle';
  return effect === 'done' ? 'Settle as done' : 'Settle as not done';
}

/** Lets an operator state whether a step has taken effect. */
export function SettleButton(props: SettleProps) {
  // The dialog keeps the step that the operator saw, even if the run moves on to another.
  const [opened, setOpened] = useState<SettleProps>();
  const denial = useDenial('control');
  return (
    <>
      <Button disabledReason={denial} onClick={() => setOpened(props)}>
        {settleLabel(props.preset)}
      </Button>
      {opened && <SettleDialog {...opened} onClose={() => setOpened(undefined)} />}
    </>
  );
}
