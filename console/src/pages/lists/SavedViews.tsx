import { useState, useSyncExternalStore } from 'react';
import { Link, useSearchParams } from 'react-router';
import { readPreference, writePreference } from '../../lib/store';
import { Button, Dialog, Field, Icon, Input, toast } from '../../ui';
import { parseViews, type View } from './views';

function subscribe(listener: () => void) {
  addEventListener('storage', listener);
  return () => removeEventListener('storage', listener);
}

/** Replaces or removes one view. It reads the others again, because another tab may have saved. */
function store(key: string, name: string, view?: View): boolean {
  const others = parseViews(readPreference(key)).filter((other) => other.name !== name);
  const isStored = writePreference(key, JSON.stringify(view ? [...others, view] : others));
  dispatchEvent(new Event('storage')); // The browser notifies only the other tabs.
  return isStored;
}

const NOT_STORED = "The browser's storage is full or disabled, so the views were not changed.";

interface SaveDialogProps {
  views: View[];
  save: (name: string) => boolean;
  onClose: () => void;
}

function SaveDialog({ views, save, onClose }: SaveDialogProps) {
  const [text, setText] = useState('');
  const [error, setError] = useState<string>();
  const name = text.trim();
  return (
    <Dialog
      title="Save this view"
      onClose={onClose}
      onSubmit={() => (save(name) ? onClose() : setError(NOT_STORED))}
      footer={
        <Button type="submit" variant="primary" disabledReason={name ? undefined : 'Enter a name.'}>
          {views.some((view) => view.name === name) ? 'Replace' : 'Save'}
        </Button>
      }
    >
      <Field
        label="Name"
        error={error}
        hint="Keeps the search and the columns in this browser. To share them, copy the page's address."
      >
        <Input maxLength={60} value={text} onChange={(event) => setText(event.target.value)} />
      </Field>
    </Dialog>
  );
}

/** Named states of a list's URL. Each `scope` has its own. */
export function SavedViews({ scope }: { scope: string }) {
  const key = `views.${scope}`;
  const views = parseViews(useSyncExternalStore(subscribe, () => readPreference(key)));
  const current = useSearchParams()[0].toString();
  const [isSaving, setSaving] = useState(false);
  return (
    <>
      {views.map(({ name, search }) => (
        <span key={name} className="chip saved-view" aria-current={search === current}>
          <Link to={{ search: `?${search}` }}>{name}</Link>
          {search === current && (
            <button
              type="button"
              className="link"
              title={`Delete the view ${name}`}
              onClick={() => store(key, name) || toast(NOT_STORED, 'danger')}
            >
              <Icon name="trash" size={12} />
            </button>
          )}
        </span>
      ))}
      <Button small variant="ghost" icon="plus" onClick={() => setSaving(true)}>
        Save view
      </Button>
      {isSaving && (
        <SaveDialog
          views={views}
          save={(name) => store(key, name, { name, search: current })}
          onClose={() => setSaving(false)}
        />
      )}
    </>
  );
}
