// The controls of the inspectors. A text is applied on Enter, or when its field loses the focus.
import { useRef, useState, type ReactNode } from 'react';
import { useLeaving } from '../../lib/hooks';
import { doubtfulReading, numberText, readNumber } from '../../lib/numbers';
import { Button, Checkbox, Field, Input, Select, TextArea } from '../../ui';
import type { Available } from '../model/availability';
import type { Template } from '../model/process';
import { EditingContext, useEditing, useOffered, type Named } from './context';
import { withNames, withRefs } from './words';

interface TextProps {
  label: string;
  value: string;
  onChange: (value: string) => void;
  hint?: ReactNode;
  /** Says how the text is read, or why it cannot be, while it is typed. */
  remark?: (text: string) => { reading?: string; error?: string };
  placeholder?: string;
  /** The label is only for screen readers. */
  isBare?: boolean;
  isLong?: boolean;
  type?: 'number' | 'time';
  suggestions?: readonly string[];
  /** By name, the texts that can be inserted at the cursor. */
  insertions?: [name: string, text: string][];
}

export function TextField(props: TextProps) {
  const { label, value, onChange, isBare, isLong, suggestions, insertions } = props;
  const [typed, setTyped] = useState<string>();
  const cursor = useRef<number>(null);
  const text = typed ?? value;
  const apply = (next: string) => {
    setTyped(undefined);
    if (next !== value) onChange(next);
  };
  useLeaving(() => apply(text));
  const insert = (insertion: string) => {
    const at = Math.min(cursor.current ?? Infinity, text.length);
    cursor.current = at + insertion.length;
    apply(text.slice(0, at) + insertion + text.slice(at));
  };

  const shared = {
    value: text,
    placeholder: props.placeholder,
    'aria-label': isBare ? label : undefined,
    'data-applied': typed === undefined || undefined,
    onChange: ({ target }: { target: { value: string } }) => setTyped(target.value),
    onBlur({ target }: { target: { selectionStart: number | null } }) {
      cursor.current = target.selectionStart;
      apply(text);
    },
  };
  const listId = suggestions && `suggestions-${label.replace(/\W/g, '-')}`;
  let control = isLong ? (
    <TextArea rows={3} {...shared} />
  ) : (
    <Input
      type={props.type}
      list={listId}
      {...shared}
      onKeyDown={({ key }) => (key === 'Enter' ? apply(text) : key === 'Escape' && apply(value))}
    />
  );
  if (insertions)
    control = (
      <div className="with-fields grow">
        {control}
        <select
          aria-label={`Insert a field into ${label}`}
          value=""
          onChange={({ target }) => insert(target.value)}
        >
          <option value="">Field</option>
          {insertions.map(([name, insertion], at) => (
            <option key={at} value={insertion}>
              {name}
            </option>
          ))}
        </select>
      </div>
    );
  if (isBare) return control;
  return (
    <Field label={label} hint={props.hint} {...props.remark?.(text)}>
      {control}
      {suggestions && (
        <datalist id={listId}>
          {suggestions.map((each) => (
            <option key={each} value={each} />
          ))}
        </datalist>
      )}
    </Field>
  );
}

/** The menus inside offer the fields of another point than the beginning of the block. */
export function Offering({ available, children }: { available?: Available; children: ReactNode }) {
  return <EditingContext value={{ ...useEditing(), available }}>{children}</EditingContext>;
}

/** A text in which fields appear by their names. */
export function TemplateField(props: TextProps & { value: Template; fields?: Named[] }) {
  const { readable } = useEditing();
  const offered = useOffered();
  const { fields = offered, value, onChange } = props;
  return (
    <TextField
      {...props}
      value={withNames(value, readable)}
      insertions={fields.map(({ name }) => [name, `{${name}}`])}
      onChange={(text) => onChange(withRefs(text, readable))}
    />
  );
}

const isTypedNumber = (text: string) => text.trim() !== '' && !text.includes('{');

/** A number, which is read as in a form and stored as in JSON, or else another field. */
export function AmountField({
  currency,
  value,
  onChange,
  ...rest
}: TextProps & { currency?: string }) {
  // The typed text stays in view with its remark, for as long as its value is the stored one.
  const [last, setLast] = useState<{ text: string; value: string }>();
  const stored = /^-?\d+(\.\d+)?$/.test(value) ? numberText(Number(value)) : value;

  const change = (text: string) => {
    // A design would take the unreadable 10.000 of a German browser for 10.
    const next = isTypedNumber(text) ? String(readNumber(text).value ?? '') : text;
    setLast({ text, value: next });
    if (next !== value) onChange(next);
  };
  const remark = (text: string) =>
    isTypedNumber(text)
      ? { reading: doubtfulReading(text, currency), error: readNumber(text).error }
      : {};
  return (
    <TemplateField
      {...rest}
      value={last?.value === value ? last.text : stored}
      remark={remark}
      onChange={change}
    />
  );
}

type NumberProps = Pick<TextProps, 'label' | 'hint' | 'placeholder'> & {
  value?: number;
  onChange: (value?: number) => void;
};

export function NumberField({ value, onChange, ...rest }: NumberProps) {
  return (
    <TextField
      {...rest}
      type="number"
      value={String(value ?? '')}
      onChange={(text) => onChange(text === '' ? undefined : Number(text))}
    />
  );
}

export const listOf = (text: string) =>
  text
    .split(/,(?![^{]*\})/)
    .map((each) => each.trim())
    .filter((each) => each !== '');

export type Options<T extends string = string> = readonly (readonly [value: T, label: string])[];

interface ChoiceProps<T extends string> {
  label: string;
  value: T;
  options: Options<T>;
  onChange: (value: T) => void;
  hint?: ReactNode;
  isBare?: boolean;
}

export function ChoiceField<T extends string>(props: ChoiceProps<T>) {
  const { label, value, options, onChange, isBare } = props;
  const control = (
    <Select
      aria-label={isBare ? label : undefined}
      value={value}
      onChange={({ target }) => onChange(target.value as T)}
    >
      {!options.some(([each]) => each === value) && <option value={value}>Choose…</option>}
      {options.map(([each, text]) => (
        <option key={each} value={each}>
          {text}
        </option>
      ))}
    </Select>
  );
  return isBare ? (
    control
  ) : (
    <Field label={label} hint={props.hint}>
      {control}
    </Field>
  );
}

export function Toggle(props: { label: string; value?: boolean; onChange: (on?: true) => void }) {
  return (
    <Checkbox
      label={props.label}
      checked={props.value ?? false}
      onChange={({ target }) => props.onChange(target.checked || undefined)}
    />
  );
}

interface CheckListProps {
  label: string;
  value: string[];
  options: Options;
  onChange: (value: string[]) => void;
  /** A long list shows only what is checked, until the user asks for all. */
  folds?: boolean;
}

const UNFOLDED_MAX = 4;

/** A checked value whose field or block is gone stays in the list, so that it can be cleared. */
export function CheckList({ label, value, options, onChange, folds }: CheckListProps) {
  const [isExpanded, setExpanded] = useState(false);
  const gone = value.filter((each) => !options.some(([known]) => known === each));
  const all = [...options, ...gone.map((each) => [each, `${each} (removed)`] as const)];
  const toggle = (toggled: string) =>
    all.map(([each]) => each).filter((each) => value.includes(each) !== (each === toggled));
  if (all.length === 0) return null;

  const isFolded = folds && !isExpanded && all.length > UNFOLDED_MAX;
  const shown = isFolded ? all.filter(([each]) => value.includes(each)) : all;
  return (
    <fieldset className="check-list">
      <legend>{label}</legend>
      {shown.map(([each, text]) => (
        <Toggle
          key={each}
          label={text}
          value={value.includes(each)}
          onChange={() => {
            setExpanded(true);
            onChange(toggle(each));
          }}
        />
      ))}
      {folds && all.length > UNFOLDED_MAX && (
        <Button
          small
          variant="ghost"
          icon={isFolded ? 'down' : 'up'}
          aria-expanded={!isFolded}
          onClick={() => setExpanded(!isExpanded)}
        >
          {isFolded ? 'Choose fields' : 'Hide the others'}
        </Button>
      )}
    </fieldset>
  );
}

export function RemoveButton({ name, onClick }: { name: string; onClick: () => void }) {
  return (
    <Button small variant="ghost" icon="trash" aria-label={`Remove ${name}`} onClick={onClick} />
  );
}

interface ItemProps<T> {
  name: string;
  list: T[];
  at: number;
  onChange: (list: T[]) => void;
}

/** Moves an item of a list up, or removes it. */
export function ItemButtons<T>({ name, list, at, onChange }: ItemProps<T>) {
  const rest = list.toSpliced(at, 1);
  return (
    <>
      <Button
        small
        variant="ghost"
        icon="up"
        aria-label={`Move ${name} up`}
        disabledReason={at === 0 ? 'It is the first.' : undefined}
        onClick={() => onChange(rest.toSpliced(at - 1, 0, ...list.slice(at, at + 1)))}
      />
      <RemoveButton name={name} onClick={() => onChange(rest)} />
    </>
  );
}

const scrollToTop = (form: HTMLElement | null) => form?.parentElement?.scrollTo(0, 0);

/** The form of an inspector, which opens at its top. */
export function Form({ children }: { children: ReactNode }) {
  return (
    <div ref={scrollToTop} className="designer-form">
      {children}
    </div>
  );
}

export function Section(props: { title: string; isOpen?: boolean; children: ReactNode }) {
  const [isOpen] = useState(props.isOpen ?? true);
  return (
    <details className="form-section" open={isOpen} role="group" aria-label={props.title}>
      <summary>{props.title}</summary>
      <div className="stack">{props.children}</div>
    </details>
  );
}

export const without = <T,>(object: Record<string, T>, key: string) =>
  Object.fromEntries(Object.entries(object).filter(([each]) => each !== key));
