// Says what changes when a process of an older format is edited.
import { useMemo, useState } from 'react';
import { Button, Notice } from '../../ui';
import { adoptionNotes } from '../model/adopt';
import type { Process } from '../model/process';

export function Adoption({ stored, onAdopt }: { stored: Process; onAdopt: () => void }) {
  // The notes outlast the edit that has made them true.
  const [old, setOld] = useState<Process>();
  const isPending = stored.format !== undefined;
  if (isPending && old !== stored) setOld(stored);

  const notes = useMemo(() => (old ? adoptionNotes(old) : []), [old]);
  if (notes.length === 0) return null;

  const action = (
    <Button small onClick={isPending ? onAdopt : () => setOld(undefined)}>
      {isPending ? 'Adopt them now' : 'Dismiss'}
    </Button>
  );
  const title = isPending
    ? 'Your first edit adopts newer rules'
    : 'This draft has adopted newer rules';
  return (
    <Notice tone="warning" role="status" title={title} actions={action}>
      <ul className="adoption-notes" tabIndex={0} aria-label="What changes">
        {notes.map((note) => (
          <li key={note}>{note}</li>
        ))}
      </ul>
      Deployed versions and their runs do not change.
    </Notice>
  );
}
