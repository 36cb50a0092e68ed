/** The controls of a form for values that have no fields of their own. */

import { useState } from 'react';
import { displayValue, stringifyJson, tryParseJson } from '../lib/json';
import { Field, Input, Select, TextArea } from '../ui';
import { JsonField } from './JsonField';
import { numberError, type FormField } from './schema';

export interface ControlProps {
  field: FormField;
  label: string;
  /** The browser does not submit the form while the control is blank. */
  required: boolean;
  /** The cluster's reason to reject the value. */
  error?: string;
  value: unknown;
  /** undefined removes the member. */
  onChange: (value: unknown) => void;
}

export function ChoiceControl({ field, label, required, error, value, onChange }: ControlProps) {
  const isBoolean = field.kind === 'boolean';
  const choices = isBoolean ? [true, false] : field.choices;
  return (
    <Field label={label} hint={field.description} error={error}>
      <Select
        required={required}
        value={value === undefined ? '' : stringifyJson(value)}
        onChange={(event) => onChange(tryParseJson(event.target.value).value)}
      >
        <option value="">{required ? 'Choose…' : 'Not specified'}</option>
        {choices.map((choice, index) => (
          <option key={index} value={stringifyJson(choice)}>
            {isBoolean ? (choice ? 'Yes' : 'No') : displayValue(choice)}
          </option>
        ))}
      </Select>
    </Field>
  );
}

export function StringControl({ field, label, required, error, value, onChange }: ControlProps) {
  const control = {
    required,
    value: value === undefined ? '' : displayValue(value),
    onChange: ({ target }: { target: { value: string } }) => onChange(target.value || undefined),
  };
  return (
    <Field label={label} hint={field.description} error={error}>
      {field.isMultiline ? (
        <TextArea {...control} rows={3} spellCheck />
      ) : (
        <Input {...control} type={field.kind === 'date' ? 'date' : 'text'} />
      )}
    </Field>
  );
}

/** Returns an RFC 3339 time in the browser's zone, as `datetime-local` expects it. */
export function localTimeOf(value: unknown): string {
  const time = new Date(String(value));
  if (Number.isNaN(time.getTime())) return '';
  return new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
}

export function TimeControl({ field, label, required, error, value, onChange }: ControlProps) {
  const [text, setText] = useState(() => localTimeOf(value));
  return (
    <Field label={label} hint={field.description} error={error}>
      <Input
        type="datetime-local"
        max="9999-12-31T23:59"
        required={required}
        value={text}
        onChange={({ target }) => {
          setText(target.value);
          onChange(target.value ? new Date(target.value).toISOString() : undefined);
        }}
      />
    </Field>
  );
}

/** For numbers and JSON. It keeps its own text, because half-typed text such as "1." has no value. */
export function ParsedControl({ field, label, required, error, value, onChange }: ControlProps) {
  const [text, setText] = useState(() => (value === undefined ? '' : stringifyJson(value, 2)));
  const change = (next: string) => {
    setText(next);
    onChange(tryParseJson(next).value);
  };
  if (field.kind !== 'number' && field.kind !== 'integer')
    return (
      <JsonField
        label={label}
        hint={field.description ?? 'JSON'}
        required={required}
        error={error}
        text={text}
        onChange={change}
      />
    );
  const typo = text ? numberError(field, tryParseJson(text).value) : undefined;
  return (
    <Field label={label} hint={field.description} error={typo ?? error}>
      <Input
        ref={(element) => element?.setCustomValidity(typo ?? '')}
        // The decimal keypad of a phone has no minus sign.
        inputMode={(field.minimum ?? -1) >= 0 ? 'decimal' : undefined}
        required={required}
        value={text}
        onChange={(event) => change(event.target.value)}
      />
    </Field>
  );
}
