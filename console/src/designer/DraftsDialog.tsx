import { useState } from 'react';
import { Link } from 'react-router';
import { stringAt } from '../diagram/graph';
import { formatRelative } from '../lib/format';
import { pageLink } from '../shell/links';
import { Badge, Button, Dialog } from '../ui';
import { deleteDraft, listDrafts, writeDraft, type Draft } from './drafts';
import { normalize } from './edit/encoding';
import { parseSource } from './edit/source';

function titleOf({ file }: Draft): string {
  const { value } = parseSource(normalize(file));
  const parts = ['name', 'version'].map((key) => stringAt(value, ['document', key]));
  return parts.filter(Boolean).join(' ') || 'Unnamed draft';
}

interface DraftsDialogProps {
  current: Draft;
  onOpen: (draft: Draft) => void;
  onClose: () => void;
}

export function DraftsDialog({ current, onOpen, onClose }: DraftsDialogProps) {
  const [drafts] = useState(() =>
    listDrafts(current.namespace).map((draft) => ({ draft, title: titleOf(draft) })),
  );
  const [deleted, setDeleted] = useState<Draft[]>([]);
  const toggle = (draft: Draft) => {
    const isDeleted = deleted.includes(draft);
    if (isDeleted) writeDraft(draft);
    else deleteDraft(draft.id);
    setDeleted(isDeleted ? deleted.filter((other) => other !== draft) : [...deleted, draft]);
  };
  return (
    <Dialog title="Drafts in this browser" onClose={onClose}>
      <ul className="draft-list">
        {drafts.map(({ draft, title }) => {
          const isDeleted = deleted.includes(draft);
          return (
            <li key={draft.id}>
              <Button
                variant="ghost"
                icon="file"
                className="grow"
                disabledReason={isDeleted ? 'This draft is deleted.' : undefined}
                onClick={() => onOpen(draft)}
              >
                <strong className="truncate">{title}</strong>
                <span className="small">{formatRelative(draft.changedAt, Date.now())}</span>
              </Button>
              {draft.id === current.id ? (
                <Badge tone="accent">Current</Badge>
              ) : (
                <Button
                  small
                  aria-label={`${isDeleted ? 'Restore' : 'Delete'} ${title}`}
                  onClick={() => toggle(draft)}
                >
                  {isDeleted ? 'Restore' : 'Delete'}
                </Button>
              )}
            </li>
          );
        })}
      </ul>
      <p className="muted small">
        To edit a deployed version, open it from{' '}
        <Link to={pageLink(current.namespace, 'definitions')}>Definitions</Link>.
      </p>
    </Dialog>
  );
}
