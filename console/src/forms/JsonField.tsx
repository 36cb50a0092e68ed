import type { ReactNode } from 'react';
import { tryParseJson } from '../lib/json';
import { Field, TextArea } from '../ui';

interface JsonFieldProps {
  label: string;
  hint?: ReactNode;
  required?: boolean;
  autoFocus?: boolean;
  /** The cluster's reason to reject the value. */
  error?: string;
  text: string;
  onChange: (text: string) => void;
}

/** A text area for JSON. While the text is invalid, its form cannot be submitted. */
export function JsonField(props: JsonFieldProps) {
  const { label, hint, required, autoFocus, text, onChange } = props;
  const { error } = tryParseJson(text);
  return (
    <Field label={label} hint={hint} error={error ?? props.error}>
      <TextArea
        ref={(element) => element?.setCustomValidity(error ?? '')}
        className="mono"
        rows={Math.min(14, Math.max(3, text.split('\n').length))}
        required={required}
        autoFocus={autoFocus}
        value={text}
        onChange={(event) => onChange(event.target.value)}
      />
    </Field>
  );
}
