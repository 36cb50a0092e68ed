import { useMemo } from 'react';
import { REQUEST } from '../designer/model/process';
import { JsonField } from '../forms/JsonField';
import { formOf } from '../forms/schema';
import { SchemaForm } from '../forms/SchemaForm';
import { isObject, stringifyJson, tryParseJson } from '../lib/json';
import { recordSchema } from './record';

interface RecordEditorProps {
  document: unknown;
  /** `$context` as JSON. The members that are no fields stay as they are. */
  text: string;
  onChange: (text: string) => void;
}

export default function RecordEditor({ document, text, onChange }: RecordEditorProps) {
  const form = useMemo(() => formOf(recordSchema(document)), [document]);
  const { value } = tryParseJson(text);
  if (!isObject(value) || form.kind !== 'object')
    return <JsonField label="Variables" text={text} onChange={onChange} />;

  const change = (record: unknown) => {
    const members = Object.entries(isObject(record) ? record : {}).map(([key, member]) => {
      const isList = form.fields.some(({ name, kind }) => name === key && kind === 'list');
      return [key, member === undefined && isList ? [] : (member ?? null)] as const;
    });
    onChange(stringifyJson({ ...value, [REQUEST]: Object.fromEntries(members) }, 2));
  };
  return <SchemaForm form={form} value={value[REQUEST]} onChange={change} />;
}
