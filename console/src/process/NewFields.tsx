import { useMemo, useState } from 'react';
import { formOf } from '../forms/schema';
import { SchemaForm } from '../forms/SchemaForm';
import { isObject } from '../lib/json';
import { newFieldsSchema, withNewCells } from './record';

interface NewFieldsProps {
  /** The version to which the request migrates. */
  document: unknown;
  record: object;
  /** Receives a change to the record. */
  onChange: (change?: object) => void;
}

export default function NewFields({ document, record, onChange }: NewFieldsProps) {
  const [entered, setEntered] = useState<unknown>({});
  const form = useMemo(() => {
    const schema = newFieldsSchema(document, record);
    return schema && formOf(schema);
  }, [document, record]);
  if (!form) return null;

  return (
    <section className="card card-body stack" aria-label="New fields">
      <h3>New fields</h3>
      <SchemaForm
        form={form}
        value={entered}
        onChange={(value) => {
          setEntered(value ?? {});
          onChange(isObject(value) ? withNewCells(record, value) : undefined);
        }}
      />
    </section>
  );
}
