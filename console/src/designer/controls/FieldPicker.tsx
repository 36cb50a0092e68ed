import { useState } from 'react';
import type { Task } from '../../diagram/graph';
import { plural } from '../../lib/format';
import { displayValue, isObject } from '../../lib/json';
import { Button, Dialog, ErrorState, Field, Input, Loading } from '../../ui';
import type { ButtonProps } from '../../ui/Button';
import type { DataField } from '../data/available';
import type { Boundary } from '../data/boundaries';
import { useFields } from '../data/useFields';
import type { Place } from '../inspector/sample';

export interface Picking {
  place: Place | Boundary;
  /** Offers only these JSON Schema types, and the fields whose type is unknown. */
  types?: readonly string[];
  /** Further fields to offer. */
  extra?: DataField[];
}

interface PickerProps {
  /** Absent in the form of the workflow. */
  task?: Task;
  picking: Picking;
  onPick: (field: DataField) => void;
}

const SHOWN_MAX = 200;
const TYPE_NAMES: Record<string, string> = {
  string: 'Text',
  number: 'Number',
  boolean: 'Yes or no',
  array: 'List',
  object: 'Group',
};

function exampleText(value: unknown): string {
  if (Array.isArray(value)) return plural(value.length, 'item');
  if (isObject(value)) return plural(Object.keys(value).length, 'field');
  return value === undefined ? '' : displayValue(value).slice(0, 80);
}

function PickerDialog({ task, picking, onPick, onClose }: PickerProps & { onClose: () => void }) {
  const { place, types, extra = [] } = picking;
  const { data, error, isPlaceholderData } = useFields(task, place);
  const [search, setSearch] = useState('');
  const isReady = data && !isPlaceholderData;
  const matches = (isReady ? [...data.fields, ...extra] : []).filter(
    ({ label, path, type }) =>
      (!types || !type || types.includes(type)) &&
      `${label} ${path}`.toLowerCase().includes(search.trim().toLowerCase()),
  );
  const shown = matches.slice(0, SHOWN_MAX);
  return (
    <Dialog title="Pick a field" onClose={onClose} onSubmit={() => shown[0] && onPick(shown[0])}>
      <Field label="Search" hint={data?.note ?? 'The examples are from the test run.'}>
        <Input value={search} onChange={({ target }) => setSearch(target.value)} />
      </Field>
      {error ? (
        <ErrorState error={error} title="Cannot list the fields" />
      ) : (
        !isReady && <Loading />
      )}
      {[...new Set(shown.map(({ group }) => group))].map((group) => (
        <div key={group} className="picker-group" role="group" aria-label={group}>
          <h3>{group}</h3>
          {shown
            .filter((field) => field.group === group)
            .map((field) => (
              <button
                key={field.path}
                type="button"
                title={field.path}
                onClick={() => onPick(field)}
              >
                <strong className="wrap">{field.label}</strong>
                <span className="muted">
                  {TYPE_NAMES[field.type ?? ''] ?? 'Any'}
                  {field.isOptional && ', optional'}
                </span>
                <code className="truncate">{exampleText(field.example)}</code>
              </button>
            ))}
        </div>
      ))}
      {matches.length > shown.length && <p className="muted">Search to see the other fields.</p>}
      {isReady && shown.length === 0 && (
        <p className="muted">
          No field fits. Add one to the start form, or to the result of an earlier task.
        </p>
      )}
    </Dialog>
  );
}

/** A button that opens the list of the data that is available at a place. */
export function FieldPicker({ task, picking, onPick, ...button }: PickerProps & ButtonProps) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button {...button} aria-haspopup="dialog" onClick={() => setOpen(true)} />
      {isOpen && (
        <PickerDialog
          task={task}
          picking={picking}
          onClose={() => setOpen(false)}
          onPick={(field) => {
            setOpen(false);
            onPick(field);
          }}
        />
      )}
    </>
  );
}
