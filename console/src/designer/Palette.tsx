import { useState, type KeyboardEvent } from 'react';
import { KindIcon } from '../diagram/KindIcon';
import { NEW_TASK_TYPE } from '../diagram/useDragging';
import { readPreference, writePreference } from '../lib/store';
import { Button, Dialog, Field, Input } from '../ui';
import { WORKERS_GROUP, type Template, type TemplateGroups } from './templates';

interface PaletteProps {
  groups: TemplateGroups;
  /** Shown if no worker's step types are known. */
  workersNote?: string;
  onAdd: (template: Template) => void;
}

/** The tasks are one tab stop, and the arrow keys move among them. */
export function Palette({ groups, workersNote, onAdd }: PaletteProps) {
  const [showsAll, setShowsAll] = useState(readPreference('designer.advanced') === 'true');
  const shown = showsAll || !groups.Advanced ? groups : { ...groups, Advanced: [] };
  const all = Object.values(shown).flat();
  const [focused, setFocused] = useState<string>();
  const tabStop = all.find(({ id }) => id === focused) ?? all[0];
  const onKeyDown = (event: KeyboardEvent, template: Template) => {
    const step = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }[event.key];
    const items = event.currentTarget
      .closest('[role=toolbar]')
      ?.querySelectorAll<HTMLElement>('[role=button]');
    if (step) [...(items ?? [])].at((all.indexOf(template) + step) % all.length)?.focus();
    else if (event.key === 'Enter' || event.key === ' ') onAdd(template);
    else return;
    event.preventDefault();
  };
  return (
    <div className="palette" role="toolbar" aria-label="Palette" aria-orientation="vertical">
      {Object.entries(shown).map(([group, templates]) => (
        <div key={group} className="palette-group" role="group" aria-label={group}>
          {group === 'Advanced' ? (
            <Button
              small
              variant="ghost"
              icon={showsAll ? 'down' : 'right'}
              aria-expanded={showsAll}
              onClick={() => {
                setShowsAll(!showsAll);
                writePreference('designer.advanced', String(!showsAll));
              }}
            >
              Advanced
            </Button>
          ) : (
            <span className="palette-title">{group}</span>
          )}
          {templates.map((template) => (
            // Older versions of Firefox cannot drag a <button>.
            <div
              key={template.id}
              className="palette-item"
              role="button"
              tabIndex={template === tabStop ? 0 : -1}
              title={template.hint}
              draggable
              onDragStart={({ dataTransfer }) => {
                dataTransfer.setData(NEW_TASK_TYPE, template.id);
                dataTransfer.effectAllowed = 'copy';
              }}
              onFocus={() => setFocused(template.id)}
              onClick={() => onAdd(template)}
              onKeyDown={(event) => onKeyDown(event, template)}
            >
              <KindIcon kind={template.kind} role={template.role} />
              <span className="truncate">{template.label}</span>
            </div>
          ))}
          {group === WORKERS_GROUP && templates.length === 0 && (
            <span className="palette-note">{workersNote}</span>
          )}
        </div>
      ))}
    </div>
  );
}

interface AddTaskDialogProps {
  groups: TemplateGroups;
  title: string;
  onAdd: (template: Template) => void;
  onClose: () => void;
}

export function AddTaskDialog({ groups, title, onAdd, onClose }: AddTaskDialogProps) {
  const [filter, setFilter] = useState('');
  const has = (text: string) => text.toLowerCase().includes(filter.trim().toLowerCase());
  const all = Object.values(groups).flat();
  const matches = [
    ...new Set([...all.filter(({ label }) => has(label)), ...all.filter(({ hint }) => has(hint))]),
  ];
  return (
    <Dialog title={title} onClose={onClose} onSubmit={() => matches[0] && onAdd(matches[0])}>
      <Field
        label="Search"
        hint={matches[0] ? `Press Enter to add ${matches[0].label}.` : 'No task matches.'}
      >
        <Input value={filter} onChange={(event) => setFilter(event.target.value)} />
      </Field>
      <div className="template-grid">
        {matches.map((template) => (
          <button
            key={template.id}
            type="button"
            className="palette-item"
            onClick={() => onAdd(template)}
          >
            <KindIcon kind={template.kind} role={template.role} />
            <span className="grow">
              <strong className="truncate">{template.label}</strong>
              <span className="muted truncate">{template.hint}</span>
            </span>
          </button>
        ))}
      </div>
    </Dialog>
  );
}
