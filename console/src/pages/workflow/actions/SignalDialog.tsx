import { useState } from 'react';
import { api, type Schemas } from '../../../api/client';
import { withMembers } from '../../../api/large';
import { ActionDialog } from '../../../forms/ActionDialog';
import { PayloadEditor } from '../../../forms/PayloadEditor';
import { fieldsOf } from '../../../forms/schema';
import { sentence } from '../../../lib/format';
import { displayValue, tryParseJson, valueAtPointer } from '../../../lib/json';
import { useTaskName } from '../../../process/context';
import { eventSchema } from '../../../process/record';
import { useDenial } from '../../../shell/session';
import { Facts, Field, Input, Notice, Select, toast } from '../../../ui';
import { andReload, type RunState } from '../live';
import { ReplyDialog, type SentSignal } from './ReplyDialog';
import { dataSchemaOf, expectedEvents, initialData, type ExpectedEvent } from './signals';
import { MovedOn, STALE_REASON, VisitFacts, visitOf } from './Visit';

interface SignalDialogProps {
  /** The run when the dialog opened, and now. */
  opened: RunState;
  live: RunState;
  document: unknown;
  /** The `listen` to answer. Without it, the user specifies the whole event. */
  wait?: Schemas['Wait'];
  onClose: () => void;
}

const ANY_EVENT: ExpectedEvent = { type: '', data: {}, attributes: {} };

type Mode = 'plain' | 'reply' | 'start';

const REPLY_WAIT_SECONDS = 20;

export default function SignalDialog({ opened, live, document, wait, onClose }: SignalDialogProps) {
  const { workflow } = opened;
  const taskName = useTaskName();
  const at = visitOf(opened, live, wait?.task);
  const task = wait?.task && valueAtPointer(document, wait.task);
  const schema = eventSchema(document, wait?.task ?? '') ?? dataSchemaOf(task);
  const fields = fieldsOf(schema);
  const expected = expectedEvents(task, wait);
  const formOf = (index: number) => {
    const { data, ...event } = expected[index] ?? ANY_EVENT;
    return { ...event, index, text: initialData(schema, data) };
  };
  const [form, setForm] = useState(() => formOf(0));
  const path = { namespace: workflow.namespace, run: workflow.run };
  const body = { ...form.attributes, type: form.type, data: tryParseJson(form.text).value };
  const [mode, setMode] = useState<Mode>('plain');
  const query = { visit: at.visit, reply: mode === 'reply' || undefined };
  const isStale = at.isStale && mode !== 'start';
  const isInputHidden = useDenial('read') !== undefined;
  const [sent, setSent] = useState<SentSignal>();
  if (sent) return <ReplyDialog sent={sent} onClose={onClose} />;
  const send = async (requestId: string, waiting?: { waitSeconds: number; signal: AbortSignal }) =>
    mode === 'start'
      ? api.post('/v1/namespaces/{namespace}/workflows/{workflowId}/signal-with-start', {
          path: { namespace: workflow.namespace, workflowId: workflow.workflowId },
          body: {
            definition: workflow.definition,
            input: await withMembers(path, workflow.input),
            event: body,
          },
          requestId,
        })
      : api.post('/v1/namespaces/{namespace}/runs/{run}/signals', {
          path,
          query,
          body,
          requestId,
          ...waiting,
        });
  const others = live.waits
    .filter((other) => wait && other.reason === 'event' && other.task !== wait.task)
    .filter((other) =>
      expectedEvents(undefined, other).some(({ type }) => !type || type === form.type),
    );
  return (
    <ActionDialog
      title={`Send a signal to ${workflow.request?.title ?? workflow.workflowId}`}
      submitLabel="Send signal"
      disabledReason={isStale ? STALE_REASON : undefined}
      warning={isStale && <MovedOn opened={opened} live={live} />}
      values={{ body, mode }}
      send={async (requestId): Promise<SentSignal> => ({
        requestId,
        receipt: await andReload(workflow.run, send(requestId)),
        awaitReply: (signal) => send(requestId, { waitSeconds: REPLY_WAIT_SECONDS, signal }),
      })}
      notes={
        !at.isStale &&
        others.length > 0 && (
          <Notice tone="warning">
            The signal also answers {others.map(({ task = '' }) => taskName(task)).join(', ')}, if
            it matches there.
          </Notice>
        )
      }
      onClose={onClose}
      onDone={(result) => {
        if (result.receipt.replied !== undefined) return setSent(result);
        toast(result.receipt.started ? 'The signal started a new run.' : 'The signal was sent.');
        onClose();
      }}
    >
      <VisitFacts {...at} />
      {wait?.detail && <p className="muted wrap">The workflow waits for {wait.detail}.</p>}
      {expected.length > 1 && (
        <Field label="Expected event">
          <Select
            value={form.index}
            onChange={(event) => setForm(formOf(Number(event.target.value)))}
          >
            {expected.map(({ type }, index) => (
              <option key={index} value={index}>
                {type || 'Any type'}
              </option>
            ))}
          </Select>
        </Field>
      )}
      {!expected[form.index]?.type && (
        <Field label="Event type">
          <Input
            required
            value={form.type}
            onChange={(event) => setForm({ ...form, type: event.target.value })}
          />
        </Field>
      )}
      <Facts
        items={Object.entries(form.attributes).map(([name, value]) => [
          sentence(name),
          displayValue(value),
        ])}
      />
      <PayloadEditor
        key={form.index}
        label="Data"
        fields={fields}
        text={form.text}
        onChange={(text) => setForm({ ...form, text })}
      />
      <Field label="Delivery">
        <Select value={mode} onChange={(event) => setMode(event.target.value as Mode)}>
          <option value="plain">Send to this run</option>
          <option value="reply">Send to this run, and wait for its reply</option>
          <option value="start" disabled={isInputHidden}>
            Start another run with the same input if this one finishes
          </option>
        </Select>
      </Field>
    </ActionDialog>
  );
}
