// The controls for the input of a test and for the responses of its tasks.
import { useState, type ReactNode } from 'react';
import { valueAt } from '../../diagram/graph';
import { formOf, type FormField } from '../../forms/schema';
import { SchemaForm } from '../../forms/SchemaForm';
import { isObject, stringifyJson } from '../../lib/json';
import { Button, Field, Input, Select } from '../../ui';
import { exampleOf } from '../data/schemas';
import { parseSource } from '../edit/source';
import { DEFAULT_DELAY } from './events';
import { OUTCOMES, outputText, type Mock } from './setup';

interface DataFormProps {
  label: string;
  form: FormField;
  text: string;
  onChange: (text: string) => void;
  /** The control for the text, which is shown on request or if the form cannot show the value. */
  children: ReactNode;
}

export function DataForm({ label, form, text, onChange, children }: DataFormProps) {
  const { value } = parseSource(text);
  const [isText, setText] = useState(!isObject(value));
  if (form.fields.length === 0) return children;
  return (
    <div className="builder">
      {isText ? (
        children
      ) : (
        <div role="group" aria-label={label}>
          {/* The line break distinguishes a cleared form from one that was never filled in. */}
          <SchemaForm
            form={form}
            value={value}
            onChange={(next) => onChange(`${stringifyJson(next)}\n`)}
          />
        </div>
      )}
      <Button
        small
        variant="ghost"
        icon={isText ? 'list' : 'edit'}
        aria-label={`Edit ${label} as ${isText ? 'a form' : 'text'}`}
        onClick={() => setText(!isText)}
      />
    </div>
  );
}

interface MockProps {
  name: string;
  mock: Mock;
  /** The schema of the output. */
  schema?: unknown;
  /** The fields that a rejection needs. */
  toReject?: unknown[];
  onChange: (mock: Mock) => void;
}

function Output({ name, mock, schema, form, onChange }: MockProps & { form: FormField }) {
  const label = `Output of ${name}`;
  const change = (output: string) => onChange({ ...mock, output });
  const input = (
    <Input
      className="mono"
      aria-label={label}
      placeholder={outputText(mock, schema) || 'Output (default: its arguments)'}
      value={mock.output}
      onChange={({ target }) => change(target.value)}
    />
  );
  if (form.fields.length === 0) return input;
  return (
    <details>
      <summary className="muted small">Result of {name}</summary>
      <DataForm label={label} form={form} text={outputText(mock, schema)} onChange={change}>
        {input}
      </DataForm>
    </details>
  );
}

interface RowProps {
  name: string;
  outcome: string;
  outcomes: Record<string, string>;
  onChoose: (outcome: string) => void;
  children: ReactNode;
}

function Row({ name, outcome, outcomes, onChoose, children }: RowProps) {
  return (
    <div className="mock">
      <strong className="truncate" title={name}>
        {name}
      </strong>
      <Select
        aria-label={`Outcome of ${name}`}
        value={outcome}
        onChange={({ target }) => onChoose(target.value)}
      >
        {Object.entries(outcomes).map(([value, label]) => (
          <option key={value} value={value}>
            {label}
          </option>
        ))}
      </Select>
      {children}
    </div>
  );
}

export function StepMock(props: MockProps) {
  const { name, mock, schema, onChange } = props;
  const { outcome } = mock;
  return (
    <Row
      name={name}
      outcome={outcome}
      outcomes={OUTCOMES}
      onChoose={(next) => onChange({ ...mock, outcome: next as Mock['outcome'] })}
    >
      {(outcome === 'fail' || outcome === 'flaky') && (
        <Input
          className="mono"
          aria-label={`Error type of ${name}`}
          placeholder="Error type"
          value={mock.error}
          onChange={({ target }) => onChange({ ...mock, error: target.value })}
        />
      )}
      {outcome !== 'fail' && outcome !== 'hang' && <Output {...props} form={formOf(schema)} />}
    </Row>
  );
}

export function HumanMock(props: MockProps) {
  const { toReject = [], name, mock, schema, onChange } = props;
  const form = formOf(schema);
  const fields = form.fields.filter(
    (field) => field.name !== 'approved' || field.kind !== 'boolean',
  );
  const isApproval = fields.length < form.fields.length;
  const { value } = parseSource(outputText(mock, schema));
  const rejection = mock.thenApproves ? 'rework' : 'reject';
  const decision = isApproval && valueAt(value, ['approved']) !== true ? rejection : 'succeed';
  const decisions: Record<string, string> = isApproval
    ? { succeed: 'Approve', reject: 'Reject', rework: 'Reject once, then approve' }
    : { succeed: 'Complete' };
  const choose = (chosen: string) => {
    if (chosen === 'hang' || !isApproval)
      return onChange({ ...mock, outcome: chosen as Mock['outcome'] });
    const reasons = fields.filter(({ name }) => chosen !== 'succeed' && toReject.includes(name));
    const output = stringifyJson({
      ...Object.fromEntries(reasons.map((field) => [field.name, exampleOf(field)])),
      ...(isObject(value) && value),
      approved: chosen === 'succeed',
    });
    onChange({ ...mock, outcome: 'succeed', output, thenApproves: chosen === 'rework' });
  };
  return (
    <Row
      name={name}
      outcome={mock.outcome === 'hang' ? 'hang' : decision}
      outcomes={{ ...decisions, hang: 'Let the deadline pass' }}
      onChoose={choose}
    >
      {mock.outcome !== 'hang' && (!isApproval || fields.length > 0) && (
        <Output {...props} form={{ ...form, fields }} />
      )}
    </Row>
  );
}

export function EventMock({ name, mock, schema, onChange }: MockProps) {
  const label = `Event for ${name}`;
  const change = (output: string) => onChange({ ...mock, output });
  return (
    <Row
      name={name}
      outcome={mock.outcome}
      outcomes={{ succeed: 'Send the event', hang: 'Let the deadline pass' }}
      onChoose={(next) => onChange({ ...mock, outcome: next as Mock['outcome'] })}
    >
      {mock.outcome !== 'hang' && (
        <div className="stack builder-nested">
          <Field label="After waiting for">
            <Input
              placeholder={DEFAULT_DELAY}
              value={mock.after ?? ''}
              onChange={({ target }) => onChange({ ...mock, after: target.value })}
            />
          </Field>
          <DataForm
            label={label}
            form={formOf(schema)}
            text={outputText(mock, schema)}
            onChange={change}
          >
            <Input
              className="mono"
              aria-label={label}
              placeholder="No data"
              value={mock.output}
              onChange={({ target }) => change(target.value)}
            />
          </DataForm>
        </div>
      )}
    </Row>
  );
}
