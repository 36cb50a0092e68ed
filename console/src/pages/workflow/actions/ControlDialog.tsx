import { useQuery } from '@tanstack/react-query';
import { lazy, Suspense, useContext, useState } from 'react';
import { ApiError, type Schemas } from '../../../api/client';
import { useDocument, useVersions } from '../../../api/definitions';
import { isOutage } from '../../../api/queries';
import { buildGraph } from '../../../diagram/graph';
import { isFunction } from '../../../code/code';
import { ActionDialog } from '../../../forms/ActionDialog';
import { JsonField } from '../../../forms/JsonField';
import { capitalize, taskName, taskSelector } from '../../../lib/format';
import { useDebounced } from '../../../lib/hooks';
import { isObject, parseJson, stringifyJson, tryParseJson, valueAt } from '../../../lib/json';
import { BlocksContext } from '../../../process/context';
import { startsBlock, titleOf, withLabels, withTitles } from '../../../process/names';
import { Consequences } from '../../../repairs/Consequences';
import {
  ApprovalChoice,
  ApprovedChoice,
  DeadlineChoice,
  EmptyChoice,
  InputChoice,
  type Choices,
} from '../../../repairs/MigrationChoices';
import { RenamedTasks, type TaskMap } from '../../../repairs/RenamedTasks';
import { useDenial } from '../../../shell/session';
import { Checkbox, Field, Loading, Notice, Select, toast } from '../../../ui';
import { ReasonField } from '../../common';
import { patchOf } from './changes';
import { DryRun } from './DryRun';
import { andReload, positionsOf, type RunState } from '../live';
import {
  acceptanceOf,
  control,
  needsVerdict,
  OPERATIONS,
  VERDICTS,
  type ControlBody,
  type Operation,
} from './operations';
import { useRecordEdit } from './RecordEdit';
import { moveTargets } from './targets';
import { MovedOn, STALE_REASON, VisitFacts, visitOf } from './Visit';

const RecordEditor = lazy(() => import('../../../process/RecordEditor'));
const RecordChanges = lazy(() => import('../../../process/RecordChanges'));
const NewFields = lazy(() => import('../../../process/NewFields'));

type Workflow = Schemas['Workflow'];

interface ControlDialogProps {
  operation: Operation;
  /** The run when the dialog opened, and now. */
  opened: RunState;
  live: RunState;
  document: unknown;
  /** The task that the user has pointed at. */
  task?: string;
  /** The request of the repair that the user has chosen. */
  preset?: ControlBody;
  events?: Schemas['HistoryEvent'][];
  onClose: () => void;
}

type JsonName = 'input' | 'variables' | 'output';
type Form = Partial<Record<JsonName | 'task' | 'version', string>>;

/** The JSON fields of each operation: name, label and hint. */
const JSON_FIELDS: Partial<Record<Operation, [JsonName, string, string][]>> = {
  skip: [['output', 'Output (optional)', 'The result to use in place of the step. Default: null.']],
  set: [
    ['input', 'Input of the task', 'The arguments of the step, or the input of the waiting task.'],
    ['variables', 'Variables', 'The value of $context.'],
  ],
  move: [
    [
      'input',
      'Input',
      'Required if the current step has consumed its input. Otherwise the default is the current data.',
    ],
  ],
  migrate: [
    ['input', 'Input', 'The task starts again, and reads an input that is no longer stored.'],
  ],
};

/** The API returns a task's input only as the "before" of a change, so try one without effect. */
export function useCurrentInput(workflow: Workflow, task: string | undefined, enabled: boolean) {
  const isHidden = useDenial('read') !== undefined;
  return useQuery({
    queryKey: ['current-input', workflow.run, task, isHidden],
    async queryFn() {
      if (isHidden) return { input: undefined };
      try {
        const probe = { input: { 'pawl-console-probe': true }, task, dryRun: true };
        return { input: (await control(workflow, 'set', probe)).input?.before };
      } catch (error) {
        if (isOutage(error)) throw error;
        return { input: undefined };
      }
    },
    staleTime: Infinity,
    gcTime: 0,
    enabled,
  });
}

function useDryRun(workflow: Workflow, operation: Operation, body: ControlBody | undefined) {
  const text = body && stringifyJson(body);
  const settled = useDebounced(text, 250);
  const query = useQuery({
    queryKey: [
      'dry-run',
      workflow.run,
      workflow.status,
      workflow.compensations.length,
      operation,
      settled,
    ],
    queryFn: () =>
      control(workflow, operation, { ...(parseJson(settled ?? '') as ControlBody), dryRun: true }),
    enabled: settled !== undefined,
    gcTime: 0,
  });
  return settled === text ? query : undefined;
}

const TASK_HINTS: Partial<Record<Operation, string>> = {
  retry: 'An accepted or at-most-once step that may have run is repeated only if you choose it.',
  skip: 'The task to continue without.',
  set: 'The task whose input you edit.',
  move: 'A task in the current list or in an enclosing one.',
};

/** The rejections of a migration that a choice in the dialog answers. */
const QUESTIONS: unknown[] = [
  'migration-changes-approved',
  'migration-leaves-empty',
  'migration-skips-approval',
];

const isGap = ({ kind }: Schemas['Consequence']) =>
  kind === 'value-missing' || kind === 'approval-skipped';

const RECORD_EFFECT = 'The page of the request shows the change. Approvals are not repeated.';

/** `target` is the version of a migration, if that is shown as blocks. */
function rejectionText(error: Error, blocks: unknown, target: unknown): string {
  const { reason, values = {} } = error instanceof ApiError ? error : {};
  if (reason === 'migration-changes-approved')
    return `${String(values.title)} has been approved, and this version computes another value. Choose which one applies.`;
  if (reason === 'migration-leaves-empty')
    return 'This version requires values that the request does not have. Enter them, or choose to leave them empty.';
  if (reason === 'migration-skips-approval')
    return 'This version has an approval that the request would skip. Choose whether it continues without it.';
  if (reason === 'migration-lacks-data' && target && typeof values.reads === 'string')
    return `${withLabels(target, values.reads)}, which this request does not have. Fill in any new fields, or let the request finish in its version.`;
  return capitalize(withTitles(blocks, error.message));
}

interface TaskFieldProps {
  tasks: readonly string[];
  hint?: string;
  value?: string;
  onChange: (task?: string) => void;
}

function TaskField({ tasks, hint, value = '', onChange }: TaskFieldProps) {
  const blocks = useContext(BlocksContext);
  const labelOf = (task: string) =>
    blocks ? titleOf(blocks, task) : `${taskName(task)} (${task})`;
  return (
    <Field label={blocks ? 'Block' : 'Task'} hint={hint}>
      <Select value={value} onChange={(event) => onChange(event.target.value || undefined)}>
        {[...new Set(['', ...tasks, value])].map((task) => (
          <option key={task} value={task}>
            {task ? labelOf(task) : 'Not specified'}
          </option>
        ))}
      </Select>
    </Field>
  );
}

/** Changes one workflow. The button stays disabled until the dry run of the form has succeeded. */
export default function ControlDialog({
  operation,
  opened,
  live,
  document,
  task,
  preset,
  events = [],
  onClose,
}: ControlDialogProps) {
  const { workflow, waits } = opened;
  const blocks = useContext(BlocksContext);
  const hasItems = waits.some(({ items }) => items);
  const current = hasItems
    ? [...new Set(waits.flatMap((wait) => taskSelector(wait) ?? []))]
    : opened.current;
  const meant = waits.filter((wait) => wait.incident && (!task || taskSelector(wait) === task));
  const asked = meant.length === 1 ? meant.find(needsVerdict) : undefined;
  const verdict = asked && VERDICTS[operation];
  const { label, effect, done, danger, stops } = {
    ...OPERATIONS[operation],
    ...verdict,
    ...acceptanceOf(preset),
  };
  const [isSet, isMove, isMigrate] = [
    operation === 'set',
    operation === 'move',
    operation === 'migrate',
  ];
  const hasBranches = current.length > 1;
  const choosesTask = isSet ? hasBranches || hasItems : !verdict && operation in TASK_HINTS;
  // Naming a failed at-most-once step is the consent to run it again, so the user has to do that.
  const initialTask = operation === 'skip' && !hasBranches ? current[0] : task;
  const mayHaveHappened = waits.some(
    (wait) => taskSelector(wait) === task && (wait.effect === 'done' || wait.effect === 'unknown'),
  );
  const [form, setForm] = useState<Form>({
    task:
      choosesTask && (operation !== 'retry' || (hasBranches && !mayHaveHappened))
        ? initialTask
        : undefined,
  });
  const [reason, setReason] = useState('');
  const [isAnywhere, setAnywhere] = useState(false);
  const [repeat, setRepeat] = useState(false);
  const [renews, setRenews] = useState(false);
  const [renewDeadline, setRenewDeadline] = useState(false);
  const [newKey, setNewKey] = useState(preset?.newKey ?? false);
  const [taskMap, setTaskMap] = useState<TaskMap>();
  const [choices, setChoices] = useState<Choices>({});
  const [newFields, setNewFields] = useState<object>();
  const variables = workflow.variables ?? {};
  const at = visitOf(opened, live, isMove ? undefined : verdict ? task : form.task);
  const isStale = at.isStale && !isAnywhere;
  const currentInput = useCurrentInput(workflow, form.task, isSet);
  const versions = (useVersions(workflow.namespace, workflow.definition, isMigrate).data ?? [])
    .map(({ version }) => version)
    .filter((version) => version !== workflow.version);

  const initial: Partial<Record<JsonName, unknown>> = isSet
    ? { input: currentInput.data?.input, variables }
    : {};
  const fields = (verdict ? [] : (JSON_FIELDS[operation] ?? [])).map(([name, label, hint]) => {
    const text = form[name] ?? (initial[name] === undefined ? '' : stringifyJson(initial[name], 2));
    const { value, error } = tryParseJson(text);
    return { name, label, hint, text, error, value: patchOf(initial[name], value) };
  });
  // Unlike the name of the task, the number of its incident selects a step without that consent.
  const pointedAt =
    operation === 'retry' && mayHaveHappened && !form.task ? meant[0]?.incident : undefined;
  const offersNewKey =
    operation === 'retry' &&
    waits.some(({ choices, repairs }) =>
      (choices ?? repairs)?.some(({ request }) => (request as ControlBody).newKey),
    );
  const edited = fields.find(({ name }) => name === 'variables');
  const [isJson, setJson] = useState(false);
  const record = blocks === undefined ? undefined : valueAt(variables, 'request');
  const hasRecord = isSet && isObject(record);
  const body: ControlBody = {
    ...Object.fromEntries(fields.map(({ name, value }) => [name, value])),
    ...choices,
    ...(newFields && { variables: { request: newFields } }),
    task: form.task,
    taskMap,
    incident: verdict ? asked.incident : pointedAt,
    repeat: repeat || undefined,
    renewCompensations: renews || undefined,
    renewDeadline: renewDeadline || undefined,
    newKey: newKey || undefined,
    visit: isAnywhere ? undefined : at.visit,
    version: isMigrate ? (form.version ?? versions[0]) : undefined,
    // A later incident could list changes that the operator has not seen.
    ...(preset?.acceptArguments && { acceptArguments: true, incident: preset.incident }),
    ...(preset?.accept && { accept: true, always: preset.always, incident: preset.incident }),
  };

  let missing: string | undefined;
  if (isStale) missing = STALE_REASON;
  else if (fields.some(({ error }) => error)) missing = 'Correct the JSON first.';
  else if (isSet && fields.every(({ value }) => value === undefined))
    missing = 'Change a value to see its effect.';
  else if (isMove && !body.task) missing = 'Choose the task to continue at.';
  else if (isMigrate && !body.version) missing = 'Deploy another version of the definition first.';
  const dryRun = useDryRun(live.workflow, operation, missing ? undefined : body);
  const result = dryRun?.error ? undefined : dryRun?.data;
  const rejection = dryRun?.error instanceof ApiError ? dryRun.error.values : {};
  const hasFields =
    !isMigrate ||
    form.input !== undefined ||
    rejection.needsInput === true ||
    rejection.failsSchema === true;
  const target = useDocument(
    workflow.namespace,
    workflow.definition,
    blocks ? body.version : undefined,
  );
  const followsRecord = hasRecord && body.input === undefined;
  const edit = useRecordEdit(workflow, (followsRecord && result?.outdatedSteps) || [], reason);

  // The outdated steps say precisely what this warning says in general.
  const warning =
    followsRecord && result?.warning?.reason === 'arguments-computed' ? undefined : result?.warning;
  const choose = (changed: Choices) => setChoices({ ...choices, ...changed });
  const obstacle = dryRun?.error instanceof ApiError ? dryRun.error.reason : undefined;
  const asksApproved = 'keepApproved' in choices || obstacle === 'migration-changes-approved';
  const isOverdue = obstacle === 'deadline-passed';
  const asksInput = 'accept' in choices || obstacle === 'migration-changes-input';

  // A rejection names one obstacle, and the operator sees all of them before choosing.
  const accepting = {
    changeApproved: !choices.keepApproved,
    leaveEmpty: true,
    skipApprovals: true,
  };
  const ifAccepted = useDryRun(
    live.workflow,
    operation,
    QUESTIONS.includes(obstacle) ? { ...body, ...accepting, accept: true } : undefined,
  );
  const { variables: changed, consequences = [] } = result ?? ifAccepted?.data ?? {};
  const has = (wanted: string) => consequences.some(({ kind }) => kind === wanted);
  const asksEmpty =
    choices.leaveEmpty || obstacle === 'migration-leaves-empty' || has('value-missing');
  const asksApprovals =
    choices.skipApprovals || obstacle === 'migration-skips-approval' || has('approval-skipped');
  const notes = (
    <>
      {dryRun?.error && (
        <Notice tone="warning">{rejectionText(dryRun.error, blocks, target)}</Notice>
      )}
      {warning && <Notice tone="warning">{capitalize(withTitles(blocks, warning.message))}</Notice>}
      {edit.notes}
      <Consequences list={result ? consequences : consequences.filter(isGap)} blocks={target} />
      {blocks !== undefined && changed && (
        <Suspense>
          <RecordChanges
            document={blocks}
            variables={changed}
            events={events}
            current={opened.current}
          />
        </Suspense>
      )}
      {asksApproved && <ApprovedChoice value={choices} onChange={choose} />}
      {asksEmpty && <EmptyChoice value={choices} onChange={choose} />}
      {asksApprovals && <ApprovalChoice value={choices} onChange={choose} />}
      {asksInput && <InputChoice value={choices} onChange={choose} />}
      {('renewDeadlines' in choices ||
        result?.consequences?.some(({ renewable }) => renewable)) && (
        <DeadlineChoice value={choices} onChange={choose} />
      )}
      {(operation === 'retry' || isMigrate) && (repeat || rejection.needsRepeat === true) && (
        <Checkbox
          label="Repeat the uncompensated work of steps and child workflows"
          checked={repeat}
          onChange={(event) => setRepeat(event.target.checked)}
        />
      )}
      {(renewDeadline || isOverdue) && (
        <Checkbox
          label="Continue after the deadline, and restart the timeout"
          checked={renewDeadline}
          onChange={(event) => setRenewDeadline(event.target.checked)}
        />
      )}
      {(renews || result?.outdatedCompensations !== undefined) && (
        <Checkbox
          label="Renew the arguments of pending compensations, which differ in that version"
          checked={renews}
          onChange={(event) => setRenews(event.target.checked)}
        />
      )}
    </>
  );

  return (
    <ActionDialog
      title={`${label}: ${workflow.request?.title ?? workflow.workflowId}`}
      submitLabel={edit.resends ? 'Save and retry' : isSet ? 'Save' : label}
      danger={danger}
      disabledReason={missing ?? (result ? edit.disabledReason : 'The dry run has not succeeded.')}
      warning={isStale && <MovedOn opened={opened} live={live} />}
      notes={notes}
      values={[body, reason]}
      send={(requestId) =>
        andReload(
          workflow.run,
          edit.save(requestId, (more) =>
            control(
              workflow,
              operation,
              { ...body, ...more, reason: reason || undefined },
              requestId,
            ),
          ),
        )
      }
      onClose={onClose}
      onDone={(isResent) => {
        toast(isResent ? 'The data was changed, and the failed block runs again.' : done);
        onClose();
      }}
    >
      <p className="muted">{hasRecord && !isJson ? RECORD_EFFECT : effect}</p>
      {verdict && <p>{asked.detail}</p>}
      <VisitFacts {...at} />
      {stops && (
        <Checkbox
          label="Apply even if the workflow has moved on"
          checked={isAnywhere}
          onChange={(event) => setAnywhere(event.target.checked)}
        />
      )}
      {choosesTask && (!hasRecord || isJson) && (
        <TaskField
          tasks={
            isMove
              ? moveTargets(buildGraph(document), positionsOf(workflow)).filter(
                  (target) => !blocks || startsBlock(blocks, target),
                )
              : current
          }
          hint={TASK_HINTS[operation]}
          value={form.task}
          onChange={(task) => setForm({ ...form, task, input: isSet ? undefined : form.input })}
        />
      )}
      {isMigrate && (
        <Field label="Target version">
          <Select
            value={body.version ?? ''}
            onChange={(event) => {
              setForm({ version: event.target.value });
              setTaskMap(undefined);
              setChoices({});
              setNewFields(undefined);
            }}
          >
            {versions.map((version) => (
              <option key={version}>{version}</option>
            ))}
          </Select>
        </Field>
      )}
      {body.version && (
        <RenamedTasks
          of={workflow}
          target={body.version}
          value={taskMap ?? {}}
          onChange={setTaskMap}
        />
      )}
      {target !== undefined && isObject(record) && (
        <Suspense fallback={<Loading />}>
          <NewFields key={body.version} document={target} record={record} onChange={setNewFields} />
        </Suspense>
      )}
      {hasRecord && (
        <Checkbox
          label="Edit as JSON"
          checked={isJson}
          disabled={edited?.error !== undefined}
          onChange={({ target }) => setJson(target.checked)}
        />
      )}
      {hasRecord && !isJson ? (
        <Suspense fallback={<Loading />}>
          <RecordEditor
            document={document}
            text={edited?.text ?? ''}
            onChange={(text) => setForm({ ...form, variables: text })}
          />
        </Suspense>
      ) : isSet && currentInput.isPending ? (
        <Loading />
      ) : (
        hasFields &&
        fields.map(({ name, label, hint, text }) => (
          <JsonField
            key={name}
            label={label}
            hint={hint}
            autoFocus={isSet && name === 'input'}
            text={text}
            onChange={(text) => setForm({ ...form, [name]: text })}
          />
        ))
      )}
      {offersNewKey && (
        <Checkbox
          label="Use a new idempotency key for the corrected request"
          checked={newKey}
          onChange={(event) => setNewKey(event.target.checked)}
        />
      )}
      <ReasonField value={reason} onChange={setReason} />
      <section className="dry-run stack" aria-label="Dry run" aria-live="polite">
        <h3>Dry run</h3>
        {result && (
          <DryRun
            workflow={live.workflow}
            result={result}
            target={target}
            isFunction={isFunction(document)}
          />
        )}
        {dryRun?.error && <p className="muted">The change is not possible like this.</p>}
        {!result && !dryRun?.error && <p className="muted">{missing ?? 'Checking…'}</p>}
      </section>
    </ActionDialog>
  );
}
