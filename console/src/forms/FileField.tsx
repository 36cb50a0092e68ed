/** Uploads the chosen file immediately. The field's value is its reference. */

import { useLayoutEffect, useRef, useState } from 'react';
import { flushSync } from 'react-dom';
import { request } from '../api/request';
import { formatBytes } from '../lib/format';
import { Button, Field, Icon, Input } from '../ui';
import { fileNameOf, isFileReference, useFileNamespace } from './files';
import { trackUpload } from './uploads';

interface FileFieldProps {
  label: string;
  hint?: string;
  required: boolean;
  error?: string;
  value: unknown;
  onChange: (value: unknown) => void;
}

/** The latest choice, until it is stored. */
interface Upload {
  file: File;
  failure?: string;
}

export function FileField({ label, hint, required, error, value, onChange }: FileFieldProps) {
  const namespace = useFileNamespace() ?? 'default';
  const current = isFileReference(value) ? value : undefined;
  const input = useRef<HTMLInputElement>(null);
  const [upload, setUpload] = useState<Upload>();
  const chosen = useRef<File>(undefined);
  const change = useRef(onChange);

  // After a failure, the form must not be sent with the old file or without one, unless on purpose.
  useLayoutEffect(() => {
    change.current = onChange;
    input.current?.setCustomValidity(
      upload ? (upload.failure ?? 'Wait until the file is uploaded.') : '',
    );
  });

  async function send(file: File): Promise<void> {
    chosen.current = file;
    if (file.size === 0) return setUpload({ file, failure: 'This file is empty.' });

    setUpload({ file });
    try {
      const options = { path: { namespace }, query: { name: file.name }, file };
      const stored = await request('POST', '/v1/namespaces/{namespace}/files', options);
      if (chosen.current !== file) return;

      flushSync(() => {
        setUpload(undefined);
        change.current(stored);
      });
    } catch (cause) {
      const failure = `The upload failed: ${(cause as Error).message}`;
      if (chosen.current === file) flushSync(() => setUpload({ file, failure }));
    }
  }
  const remove = () => {
    chosen.current = undefined;
    if (upload) setUpload(undefined);
    else onChange(undefined);
    input.current?.focus();
  };

  let content = <span className="muted">Choose a file, or drop it here</span>;
  if (upload)
    content = (
      <span>
        {!upload.failure && 'Uploading… '}
        <bdi>{upload.file.name}</bdi>
      </span>
    );
  else if (current)
    content = (
      <span>
        <span className="visually-hidden">Attached: </span>
        <bdi>{fileNameOf(current)}</bdi>{' '}
        {typeof current.size === 'number' && (
          <span className="muted small">{formatBytes(current.size)}</span>
        )}
      </span>
    );
  const name = upload?.file.name ?? (current && fileNameOf(current));
  return (
    <Field label={label} hint={hint} error={upload?.failure ?? error}>
      <div className="file-control" data-empty={name === undefined || undefined}>
        {upload && !upload.failure ? (
          <span className="spinner" />
        ) : (
          <Icon name={name === undefined ? 'upload' : 'file'} />
        )}
        <span className="grow" role="status">
          {content}
        </span>
        <Input
          ref={input}
          type="file"
          title={name === undefined ? '' : 'Choose another file'}
          required={required && !current}
          onChange={({ target }) => {
            const file = target.files?.[0];
            if (file) trackUpload(send(file));
            target.value = ''; // The same file can be chosen again.
          }}
        />
        {upload?.failure && (
          <Button small onClick={() => trackUpload(send(upload.file))}>
            Try again
          </Button>
        )}
        {name !== undefined && (
          <Button
            small
            variant="ghost"
            icon="close"
            aria-label={`Remove ${name}`}
            onClick={remove}
          />
        )}
      </div>
    </Field>
  );
}
