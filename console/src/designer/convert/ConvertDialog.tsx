import { useMemo } from 'react';
import { Button, Dialog, Notice } from '../../ui';
import { render } from '../model/text';
import { ConversionError } from './conversion';
import { convert, type Converted } from './convert';

interface ConvertDialogProps {
  definition: unknown;
  onConvert: (text: string) => void;
  onClose: () => void;
}

function tryConvert(definition: unknown): Converted | ConversionError {
  try {
    return convert(definition, Intl.DateTimeFormat().resolvedOptions().timeZone);
  } catch (error) {
    if (error instanceof ConversionError) return error;
    throw error;
  }
}

export function ConvertDialog({ definition, onConvert, onClose }: ConvertDialogProps) {
  const result = useMemo(() => tryConvert(definition), [definition]);
  if (result instanceof ConversionError)
    return (
      <Dialog title="Convert to blocks" onClose={onClose}>
        <Notice tone="warning" title={result.message}>
          Your draft is unchanged. Keep editing it as plain tasks, or remove that part and add it
          again after the conversion.
        </Notice>
      </Dialog>
    );

  return (
    <Dialog
      title="Convert to blocks"
      onClose={onClose}
      onSubmit={() => onConvert(render(result.definition))}
      footer={
        <Button type="submit" variant="primary">
          Create the new draft
        </Button>
      }
    >
      <p>
        This draft and the deployed versions stay as they are. The new draft differs as follows:
      </p>
      <ul className="stack" aria-label="Changes in behaviour">
        {result.changes.map((change) => (
          <li key={change}>{change}</li>
        ))}
      </ul>
    </Dialog>
  );
}
