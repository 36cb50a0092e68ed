import { useState } from 'react';
import { displayValue, isObject, stringifyJson, tryParseJson, valueAt } from '../lib/json';
import { Field, Input, Select, Tabs } from '../ui';
import { JsonField } from './JsonField';
import { numberError, type FormField } from './schema';

interface ControlProps {
  field: FormField;
  value: unknown;
  /** undefined removes the member. */
  onChange: (value: unknown) => void;
}

const labelOf = ({ label, required }: FormField) => (required ? label : `${label} (optional)`);

function ChoiceControl({ field, value, onChange }: ControlProps) {
  const isBoolean = field.kind === 'boolean';
  const choices = isBoolean ? [true, false] : field.choices;
  return (
    <Field label={labelOf(field)} hint={field.description}>
      <Select
        required={field.required}
        value={value === undefined ? '' : stringifyJson(value)}
        onChange={(event) => onChange(tryParseJson(event.target.value).value)}
      >
        <option value="">{field.required ? 'Choose…' : 'Not specified'}</option>
        {choices.map((choice, index) => (
          <option key={index} value={stringifyJson(choice)}>
            {isBoolean ? (choice ? 'Yes' : 'No') : displayValue(choice)}
          </option>
        ))}
      </Select>
    </Field>
  );
}

/** Keeps its own text, because half-typed text such as "1." has no value. */
function TextControl({ field, value, onChange }: ControlProps) {
  const isString = field.kind === 'string';
  const [text, setText] = useState(() => {
    if (value === undefined) return '';
    return isString ? displayValue(value) : stringifyJson(value, 2);
  });
  const change = (next: string) => {
    setText(next);
    onChange(isString ? next || undefined : tryParseJson(next).value);
  };
  const { description, required } = field;
  if (field.kind === 'json')
    return (
      <JsonField
        label={labelOf(field)}
        hint={description ?? 'JSON'}
        required={required}
        text={text}
        onChange={change}
      />
    );
  const error = isString || !text ? undefined : numberError(field, tryParseJson(text).value);
  return (
    <Field label={labelOf(field)} hint={description} error={error}>
      <Input
        ref={(element) => element?.setCustomValidity(error ?? '')}
        inputMode={isString ? undefined : 'decimal'}
        required={required}
        value={text}
        onChange={(event) => change(event.target.value)}
      />
    </Field>
  );
}

interface PayloadEditorProps {
  label: string;
  fields: FormField[];
  /** The payload as JSON, which is the only state; the form edits its members. */
  text: string;
  onChange: (text: string) => void;
}

const MODES = [
  { id: 'form', label: 'Form' },
  { id: 'json', label: 'JSON' },
] as const;

export function PayloadEditor({ label, fields, text, onChange }: PayloadEditorProps) {
  const [mode, setMode] = useState<'form' | 'json'>('form');
  const json = <JsonField label={label} text={text} onChange={onChange} />;
  if (fields.length === 0) return json;
  const { value } = tryParseJson(text.trim() || '{}');
  return (
    <Tabs
      label={`${label} format`}
      tabs={MODES}
      value={mode}
      onChange={(id) => setMode(isObject(value) ? id : 'json')}
    >
      {mode === 'json' || !isObject(value) ? (
        json
      ) : (
        <div className="stack">
          {fields.map((field) => {
            const Control =
              field.kind === 'choice' || field.kind === 'boolean' ? ChoiceControl : TextControl;
            return (
              <Control
                key={field.name}
                field={field}
                value={valueAt(value, field.name)}
                onChange={(member) =>
                  onChange(stringifyJson({ ...value, [field.name]: member }, 2))
                }
              />
            );
          })}
        </div>
      )}
    </Tabs>
  );
}
