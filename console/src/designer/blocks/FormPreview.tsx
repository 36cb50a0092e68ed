// Shows the start form as a requester gets it.
import { useMemo, useState } from 'react';
import { formOf } from '../../forms/schema';
import { SchemaForm } from '../../forms/SchemaForm';
import { Button, Dialog } from '../../ui';
import { startFields } from '../model/facts';
import type { Process } from '../model/process';
import { formSchema } from '../model/record';

function StartForm({ process }: { process: Process }) {
  const form = useMemo(() => formOf(formSchema(startFields(process), process.zone)), [process]);
  const [value, setValue] = useState<unknown>({});
  return form && <SchemaForm form={form} value={value} onChange={setValue} />;
}

export function FormPreview({ process }: { process: Process }) {
  const [isOpen, setOpen] = useState(false);
  if (startFields(process).length === 0) return null;

  return (
    <>
      <Button onClick={() => setOpen(true)}>Preview the start form</Button>
      {isOpen && (
        <Dialog title="Preview of the start form" onClose={() => setOpen(false)}>
          <StartForm process={process} />
        </Dialog>
      )}
    </>
  );
}
