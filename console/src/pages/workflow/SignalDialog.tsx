import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import { ActionDialog } from '../../forms/ActionDialog';
import { PayloadEditor } from '../../forms/PayloadEditor';
import { defaultsOf, fieldsOf } from '../../forms/schema';
import { sentence, taskName } from '../../lib/format';
import { displayValue, stringifyJson, tryParseJson, valueAtPointer } from '../../lib/json';
import { Facts, Field, Input, Notice, Select, toast } from '../../ui';
import { andReload, type RunState } from './live';
import { dataSchemaOf, expectedEvents, type ExpectedEvent } from './signals';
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

export function SignalDialog({ opened, live, document, wait, onClose }: SignalDialogProps) {
  const { workflow } = opened;
  const at = visitOf(opened, live, wait?.task);
  const task = wait?.task && valueAtPointer(document, wait.task);
  const fields = fieldsOf(dataSchemaOf(task));
  const expected = expectedEvents(task, wait?.detail ?? '');
  const formOf = (index: number) => {
    const { data, ...event } = expected[index] ?? ANY_EVENT;
    return { ...event, index, text: stringifyJson({ ...defaultsOf(fields), ...data }, 2) };
  };
  const [form, setForm] = useState(() => formOf(0));
  const path = { namespace: workflow.namespace, run: workflow.run };
  const body = { ...form.attributes, type: form.type, data: tryParseJson(form.text).value };
  const query = { visit: at.visit };
  const others = live.waits
    .filter((other) => wait && other.reason === 'event' && other.task !== wait.task)
    .filter(({ detail = '' }) =>
      expectedEvents(undefined, detail).some(({ type }) => !type || type === form.type),
    );
  return (
    <ActionDialog
      title={`Send a signal to ${workflow.workflowId}`}
      submitLabel="Send signal"
      disabledReason={at.isStale ? STALE_REASON : undefined}
      warning={at.isStale && <MovedOn opened={opened} live={live} />}
      values={body}
      send={(requestId) =>
        andReload(
          workflow.run,
          api.post('/v1/namespaces/{namespace}/runs/{run}/signals', {
            path,
            query,
            body,
            requestId,
          }),
        )
      }
      onClose={onClose}
      onDone={() => {
        toast('The signal was sent.');
        onClose();
      }}
    >
      <VisitFacts {...at} />
      {!at.isStale && others.length > 0 && (
        <Notice tone="warning">
          The signal also answers {others.map(({ task = '' }) => taskName(task)).join(', ')}, if it
          matches there.
        </Notice>
      )}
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
    </ActionDialog>
  );
}
