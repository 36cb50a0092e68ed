import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import { ActionDialog } from '../../forms/ActionDialog';
import { PayloadEditor } from '../../forms/PayloadEditor';
import { defaultsOf, fieldsOf } from '../../forms/schema';
import { sentence } from '../../lib/format';
import { displayValue, stringifyJson, tryParseJson, valueAtPointer } from '../../lib/json';
import { Facts, Field, Input, Select, toast } from '../../ui';
import { dataSchemaOf, expectedEvents, type ExpectedEvent } from './signals';

interface SignalDialogProps {
  workflow: Schemas['Workflow'];
  document: unknown;
  /** The `listen` to answer. Without it, the user specifies the whole event. */
  wait?: Schemas['Wait'];
  onClose: () => void;
}

const ANY_EVENT: ExpectedEvent = { type: '', data: {}, attributes: {} };

export function SignalDialog({ workflow, document, wait, onClose }: SignalDialogProps) {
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
  return (
    <ActionDialog
      title={`Send a signal to ${workflow.workflowId}`}
      submitLabel="Send signal"
      values={body}
      send={(requestId) =>
        api.post('/v1/namespaces/{namespace}/runs/{run}/signals', { path, body, requestId })
      }
      onClose={onClose}
      onDone={() => {
        toast('The signal was sent.');
        onClose();
      }}
    >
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
