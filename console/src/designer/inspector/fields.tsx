// Form controls that read from the document and write back to it.
import {
  createContext,
  useContext,
  useId,
  useRef,
  useState,
  type KeyboardEvent,
  type ReactNode,
} from 'react';
import { valueAt, type Path, type Task } from '../../diagram/graph';
import { useLeaving } from '../../lib/hooks';
import { Checkbox, Field, Input, Select, TextArea } from '../../ui';
import { useDesigner } from '../context';
import { Chips } from '../controls/Chips';
import { FieldPicker, type Picking } from '../controls/FieldPicker';
import type { DataField } from '../data/available';
import { isBoundary, type Boundary } from '../data/boundaries';
import { isPath } from '../data/conditions';
import {
  durationText,
  literalReading,
  numberReading,
  literalText,
  parseDuration,
  parseLiteral,
  parseNumber,
} from '../data/literals';
import { markedPath, textPath } from '../data/marks';
import { clearValue, setValue, type Action } from '../edit/actions';
import type { Change } from '../edit/changes';
import { renderFlow } from '../edit/render';
import { EditError, parseSource } from '../edit/source';
import { valueText } from '../edit/splice';
import { Preview } from './Preview';
import type { Place } from './sample';
import { expressionProgram, templateProgram } from './template';

/** The task whose form is shown, and the one field of it that shows a preview. */
export const FormContext = createContext<{
  task?: Task;
  previewed?: string;
  preview: (id: string) => void;
}>({
  preview: () => undefined,
});

interface TextPicking extends Picking {
  /** Returns the jq for a field that follows the text `before`. The default is its path. */
  toExpression?: (field: DataField, before: string) => string;
  /** The text is jq, so a field needs no `${ }`. */
  isExpression?: boolean;
  /** A field replaces the text, instead of being inserted at the cursor. */
  replaces?: boolean;
  /** The value is sent or ordered, so an optional field needs its mark even as the whole value. */
  marks?: boolean;
}

/** For a value that must be a string: a field keeps its type if it is the whole text. */
export const AS_TEXT = {
  toExpression(field: DataField, before: string) {
    const { path, type, isOptional } = field;
    // A missing field would appear as "null".
    const value =
      isOptional && (type === 'string' || type === 'number') ? `${path} // ""` : textPath(field);
    return before === '' && type !== 'string' ? `${value} | tostring` : value;
  },
};

/** For a search attribute, which cannot be a list or a group. */
export const AS_ATTRIBUTE = { types: ['string', 'number', 'boolean'] };

/** The form of a call's arguments, which serves a task and its undo. */
export interface CallProps {
  task: Task;
  place?: Place;
}

export function withField(field: DataField, action: Action): Action {
  return { ...action, changes: [...field.changes, ...action.changes] };
}

/** A text as its parts before, in and after the selection. */
type Selection = [string, string, string];

function insertField(field: DataField, selection: Selection, picking: TextPicking): string {
  const { toExpression, isExpression, replaces } = picking;
  const old = selection.join('');
  const isOneField = isPath(isExpression ? old : (/^\$\{ (.*) \}$/.exec(old)?.[1] ?? ''));
  const [before, , after] = replaces || isOneField ? ['', '', ''] : selection;
  if (isExpression || /\$\{[^}]*$/.test(before)) return before + field.path + after;

  const whole = picking.marks ? markedPath(field) : field.path;
  const jq = toExpression?.(field, before) ?? (before || after ? textPath(field) : whole);
  return `${before}\${ ${jq} }${after}`;
}

interface TextFieldProps {
  label: string;
  value: string;
  /** Returns the action for a new text, or throws an `EditError`. */
  toAction: (text: string) => Action;
  hint?: ReactNode;
  /** Returns how the text is understood. */
  toReading?: (text: string) => string | undefined;
  placeholder?: string;
  suggestions?: readonly string[];
  isCode?: boolean;
  isMultiline?: boolean;
  inputType?: 'datetime-local';
  picking?: TextPicking;
  preview?: { place: Place; toProgram: (text: string) => string | undefined };
}

/** Applies its text when it loses the focus, or on Enter. Escape discards what was typed. */
export function TextField({
  label,
  value,
  toAction,
  suggestions,
  preview,
  picking,
  ...props
}: TextFieldProps) {
  const { apply } = useDesigner();
  const form = useContext(FormContext);
  const id = useId();
  const [edit, setEdit] = useState<{ base: string; text: string; error?: string }>();
  const pending = edit?.base === value && edit.text !== value ? edit : undefined;
  const text = pending?.text ?? value;
  const isMultiline = props.isMultiline ?? value.includes('\n');
  const selection = useRef<Selection>(undefined);
  const write = (next: string, field?: DataField) => {
    try {
      apply(field ? withField(field, toAction(next)) : toAction(next));
      setEdit(undefined);
    } catch (error) {
      if (!(error instanceof EditError)) throw error;
      setEdit({ base: value, text: next, error: error.message });
    }
  };
  const commit = () => pending && write(text);
  const pick = (field: DataField, how: TextPicking) => {
    // Leaving the control has trimmed its text, but a space before the field has to stay.
    const left = selection.current;
    write(
      insertField(field, left?.join('').trim() === text.trim() ? left : [text, '', ''], how),
      field,
    );
  };
  useLeaving(commit);
  const control = {
    className: props.isCode ? 'mono' : undefined,
    value: text,
    placeholder: props.placeholder,
    'data-applied': pending ? undefined : true,
    onChange: ({ target }: { target: { value: string } }) =>
      setEdit({ base: value, text: target.value }),
    onFocus: () => preview && form.preview(id),
    onBlur({ target }: { target: HTMLInputElement | HTMLTextAreaElement }) {
      const [from, to] = [target.selectionStart ?? 0, target.selectionEnd ?? 0];
      selection.current = [text.slice(0, from), text.slice(from, to), text.slice(to)];
      commit();
    },
    onKeyDown({ key, ctrlKey, metaKey }: KeyboardEvent) {
      if (key === 'Escape') setEdit(undefined);
      if (key === 'Enter' && (!isMultiline || ctrlKey || metaKey)) commit();
    },
  };
  const program =
    form.previewed === id && text.trim() !== '' ? preview?.toProgram(text) : undefined;
  return (
    <Field label={label} hint={props.hint} reading={props.toReading?.(text)} error={pending?.error}>
      <div className={picking ? 'with-picker' : 'field'}>
        {isMultiline ? (
          <TextArea
            {...control}
            wrap={props.isCode ? 'off' : 'soft'}
            rows={Math.min(14, Math.max(props.isCode ? 2 : 4, text.split('\n').length))}
          />
        ) : (
          <Input {...control} type={props.inputType} list={suggestions && id} />
        )}
        {picking && !(props.isCode && isMultiline) && (
          <Chips
            task={form.task}
            text={picking.isExpression && isPath(text) ? `\${ ${text} }` : text}
          />
        )}
        {picking && (
          <FieldPicker
            task={form.task}
            picking={picking}
            small
            variant="ghost"
            icon="search"
            aria-label={`Pick a field for ${label}`}
            onPick={(field) => pick(field, picking)}
          />
        )}
      </div>
      {suggestions && (
        <datalist id={id}>
          {suggestions.map((suggestion) => (
            <option key={suggestion} value={suggestion} />
          ))}
        </datalist>
      )}
      {preview && form.task && program !== undefined && (
        <Preview task={form.task} place={preview.place} program={program} />
      )}
    </Field>
  );
}

export interface ValueFieldProps extends Pick<
  TextFieldProps,
  'label' | 'hint' | 'placeholder' | 'suggestions'
> {
  /** The member is `path` below `base`. Clearing it also removes the maps that it empties there. */
  base: Path;
  path: Path;
  type?: 'text' | 'prose' | 'url' | 'literal' | 'expression' | 'duration' | 'number' | 'yaml';
  /** Enables the field picker and, in a task, the preview. */
  place?: Place | Boundary;
  picking?: Omit<TextPicking, 'place'>;
  /** Clearing the field sets an empty string. */
  keepsEmpty?: boolean;
  /** Replaces a typed text with what it stands for. */
  expand?: (text: string) => string;
  isRequired?: boolean;
}

const READINGS: Record<string, TextFieldProps['toReading']> = {
  literal: literalReading,
  number: numberReading,
};

function parseField(
  text: string,
  type: ValueFieldProps['type'],
  old: unknown,
): Omit<Change & { op: 'set' }, 'op' | 'path'> {
  if (type === 'number' && !text.includes('${')) {
    const value = parseNumber(text);
    if (value < 0) throw new EditError('The minimum is 0.');
    return { value };
  }
  if (type === 'literal' && !text.includes('\n')) return { value: parseLiteral(text.trim()) };
  const isYaml =
    type === 'yaml'
      ? !text.trim().startsWith('${')
      : /^\s*[[{]/.test(text) && (type === 'duration' || typeof old === 'object');
  if (!isYaml && type === 'duration') return { value: parseDuration(text.trim()) };
  if (!isYaml) return { value: text.includes('\n') ? text : text.trim() };
  const { value, error } = parseSource(text);
  if (error && type === 'expression') return { value: text.trim() };
  if (error) throw new EditError(`This is not valid YAML. ${error.message}.`);
  return { value, lines: text.replace(/^\s*\n|\s+$/g, '').split('\n') };
}

export function ValueField({
  base,
  path,
  type = 'text',
  place,
  isRequired,
  keepsEmpty,
  expand,
  picking,
  ...props
}: ValueFieldProps) {
  const { source } = useDesigner();
  const full = [...base, ...path];
  const old = valueAt(source.value, full);
  const isPlain = typeof old === 'string' && (type !== 'yaml' || old.trim().startsWith('${'));
  let value = '';
  if (type === 'literal' && old !== undefined) value = literalText(old);
  else if (isPlain) value = type === 'duration' ? durationText(old) : old;
  else if (old !== undefined)
    value = type === 'yaml' ? valueText(source, full, old) : renderFlow(old);
  const toAction = (text: string): Action => {
    if (text.trim() !== '')
      return {
        changes: [
          { op: 'set', path: full, ...parseField(expand?.(text.trim()) ?? text, type, old) },
        ],
      };
    if (keepsEmpty) return setValue(full, '');
    if (isRequired) throw new EditError('Enter a value.');
    return { changes: clearValue(source.value, full, base.length) };
  };
  const toProgram = (text: string) => {
    try {
      const typed = parseField(text, type, old).value;
      if (type === 'expression') return expressionProgram(typed);
      return text.includes('${') ? templateProgram(typed) : undefined;
    } catch {
      return undefined;
    }
  };
  // Only a URL replaces `{name}`.
  const braces =
    place &&
    ['text', 'prose', 'literal'].includes(type) &&
    /\{\w+\}/.exec(value.replace(/\$\{[^}]*\}/g, ''));
  return (
    <TextField
      {...props}
      hint={braces ? `${braces[0]} stays as it is. To insert data, pick a field.` : props.hint}
      picking={place && { place, isExpression: type === 'expression', ...picking }}
      value={value}
      toReading={READINGS[type]}
      toAction={toAction}
      isCode={type === 'expression' || type === 'yaml'}
      isMultiline={type === 'yaml' || type === 'prose' || undefined}
      preview={place && !isBoundary(place) ? { place, toProgram } : undefined}
    />
  );
}

interface ChoiceFieldProps {
  label: string;
  value: string;
  options: readonly (readonly [value: string, label: string])[];
  toAction: (value: string) => Action;
  hint?: ReactNode;
}

export function ChoiceField({ label, value, options, toAction, hint }: ChoiceFieldProps) {
  const { attempt } = useDesigner();
  const isListed = options.some(([option]) => option === value);
  return (
    <Field label={label} hint={hint}>
      <Select value={value} onChange={({ target }) => attempt(() => toAction(target.value))}>
        {!isListed && <option value={value}>{value}</option>}
        {options.map(([option, text], index) => (
          <option key={index} value={option}>
            {text}
          </option>
        ))}
      </Select>
    </Field>
  );
}

interface FlagFieldProps extends Pick<ValueFieldProps, 'label' | 'base' | 'path'> {
  /** The member has this value while the box is checked, and is absent otherwise. */
  on?: unknown;
  isOn?: (value: unknown) => boolean;
}

export function FlagField({
  label,
  base,
  path,
  on = true,
  isOn = (value) => value === on,
}: FlagFieldProps) {
  const { source, attempt } = useDesigner();
  const full = [...base, ...path];
  const toggle = (checked: boolean): Action => ({
    changes: checked
      ? [{ op: 'set', path: full, value: on }]
      : clearValue(source.value, full, base.length),
  });
  return (
    <Checkbox
      label={label}
      checked={isOn(valueAt(source.value, full))}
      onChange={({ target }) => attempt(() => toggle(target.checked))}
    />
  );
}

/** A group of fields that starts open if any of them is in use. */
export function Section({
  title,
  isUsed,
  children,
}: {
  title: string;
  isUsed: boolean;
  children: ReactNode;
}) {
  const [isOpen, setOpen] = useState(isUsed);
  return (
    <details
      className="form-section"
      open={isOpen}
      onToggle={({ currentTarget }) => setOpen(currentTarget.open)}
    >
      <summary>{title}</summary>
      <div className="stack">{children}</div>
    </details>
  );
}
