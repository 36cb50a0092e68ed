/** Uploads the chosen file immediately. The field's value is its reference. */

import { useMutation } from '@tanstack/react-query';
import { useEffect, useRef } from 'react';
import { request } from '../api/request';
import { Button, Field, Input } from '../ui';
import { fileNameOf, isFileReference, useFileNamespace } from './files';

interface FileFieldProps {
  label: string;
  hint?: string;
  required: boolean;
  error?: string;
  value: unknown;
  onChange: (value: unknown) => void;
}

export function FileField({ label, hint, required, error, value, onChange }: FileFieldProps) {
  const namespace = useFileNamespace() ?? 'default';
  const current = isFileReference(value) ? value : undefined;
  const input = useRef<HTMLInputElement>(null);
  const upload = useMutation({
    mutationFn: (file: File) =>
      request('POST', '/v1/namespaces/{namespace}/files', {
        path: { namespace },
        query: { name: file.name },
        file,
      }),
  });

  // An older callback would discard what the user has entered in other fields during the upload.
  const change = useRef(onChange);
  useEffect(() => {
    change.current = onChange;
    input.current?.setCustomValidity(upload.isPending ? 'Wait until the file is uploaded.' : '');
  });

  const clear = () => {
    if (input.current) input.current.value = '';
  };
  const choose = (file: File | undefined) => {
    if (file)
      upload.mutate(file, { onSuccess: (stored) => change.current(stored), onError: clear });
  };
  const remove = () => {
    upload.reset();
    clear();
    onChange(undefined);
    input.current?.focus();
  };

  let note = hint;
  if (upload.isPending) note = 'Uploading…';
  else if (current) note = `Attached: ${fileNameOf(current)}`;
  const failure = upload.error ? `The upload failed: ${upload.error.message}` : undefined;
  return (
    <div className="stack">
      <Field label={label} hint={note} error={failure ?? error}>
        <Input
          ref={input}
          type="file"
          required={required && !current}
          onChange={({ target }) => choose(target.files?.[0])}
        />
      </Field>
      {current && !required && (
        <Button variant="ghost" icon="trash" onClick={remove}>
          Remove {fileNameOf(current)}
        </Button>
      )}
    </div>
  );
}
