// Maps and lists as rows. Each edit changes one entry, so the others keep their text.
import { useContext } from 'react';
import { valueAt } from '../../diagram/graph';
import { isObject } from '../../lib/json';
import { useDesigner } from '../context';
import type { DataField } from '../data/available';
import { literalReading, literalText, memberName, parseLiteral } from '../data/literals';
import { markedPath } from '../data/marks';
import { clearValue, setValue, type Action } from '../edit/actions';
import type { Change } from '../edit/changes';
import { EditError } from '../edit/source';
import { FormContext, TextField, ValueField, type ValueFieldProps } from '../inspector/fields';
import { Builder, RemoveButton } from './Builder';
import { FieldPicker } from './FieldPicker';

interface CollectionProps extends Omit<ValueFieldProps, 'type'> {
  /** `literal` reads `5` as a number, and `text` as a string. */
  entries?: 'text' | 'literal';
}

const ROWS_MAX = 100;

const isNested = (value: unknown) => typeof value === 'object' && value !== null;

export function MapField({ entries = 'literal', ...props }: CollectionProps) {
  const { base, path, place, isRequired, picking } = props;
  const { source, attempt } = useDesigner();
  const { task } = useContext(FormContext);
  const at = [...base, ...path];
  const map = valueAt(source.value, at) ?? {};
  const names = isObject(map) ? Object.keys(map) : [];
  const rename = (old: string | undefined, name: string): Action => {
    if (name === '') throw new EditError('Enter a name.');
    if (name !== old && names.includes(name))
      throw new EditError(`"${name}" is already in the list.`);
    return old === undefined
      ? setValue([...at, name], '')
      : { changes: [{ op: 'rename', path: [...at, old], name }] };
  };
  const add = (field: DataField): Action => {
    const name = names.includes(field.name)
      ? memberName(field.name, (each) => names.includes(each))
      : field.name;
    const jq = picking?.marks ? markedPath(field) : field.path;
    return {
      changes: [...field.changes, { op: 'set', path: [...at, name], value: `\${ ${jq} }` }],
    };
  };
  return (
    <Builder text={props} canShow={isObject(map) && names.length <= ROWS_MAX}>
      {[...names, undefined].map((name, index) => (
        <div key={index} className="builder-row pair">
          <TextField
            label={`Name ${index + 1}`}
            placeholder="Add a name"
            value={name ?? ''}
            toAction={(text) => rename(name, text.trim())}
          />
          {name !== undefined && (
            <>
              <ValueField
                label={`Value of ${name}`}
                base={at}
                path={[name]}
                type={isNested(valueAt(map, [name])) ? 'yaml' : entries}
                place={place}
                picking={picking}
                keepsEmpty
              />
              <RemoveButton
                what={name}
                changes={() =>
                  clearValue(source.value, [...at, name], isRequired ? at.length : base.length)
                }
              />
            </>
          )}
          {name === undefined && place && (
            <FieldPicker
              task={task}
              picking={{ ...picking, place }}
              icon="plus"
              variant="ghost"
              onPick={(field) => attempt(() => add(field))}
            >
              Add a field
            </FieldPicker>
          )}
        </div>
      ))}
    </Builder>
  );
}

interface ListProps extends CollectionProps {
  /** Returns the further changes that an entry needs. `old` is undefined if it is new. */
  onEntry?: (old: unknown, value: unknown) => Change[];
}

export function ListField({ entries = 'text', placeholder = 'Add', onEntry, ...props }: ListProps) {
  const { label, base, path, place, isRequired } = props;
  const { source } = useDesigner();
  const at = [...base, ...path];
  const list = valueAt(source.value, at) ?? [];
  const items: unknown[] = Array.isArray(list) ? list : [];
  const isText = entries === 'text';
  const remove = (index: number): Change[] => {
    if (items.length > 1) return [{ op: 'remove', path: [...at, index] }];
    if (isRequired) throw new EditError(`"${label}" needs at least one entry.`);
    return clearValue(source.value, at, base.length);
  };
  const write = (index: number, text: string): Action => {
    if (text === '') return { changes: index < items.length ? remove(index) : [] };
    const value = isText ? text : parseLiteral(text);
    let change: Change = { op: 'insert', path: at, index, value };
    if (items.length === 0) change = { op: 'set', path: at, value: [value] };
    if (index < items.length) change = { op: 'set', path: [...at, index], value };
    return { changes: [change, ...(onEntry?.(items[index], value) ?? [])] };
  };
  return (
    <Builder
      text={props}
      canShow={list === items && items.length <= ROWS_MAX && !items.some(isNested)}
    >
      {[...items, ''].map((item, index) => (
        <div key={index} className="builder-row">
          <TextField
            label={`${label} ${index + 1}`}
            placeholder={placeholder}
            value={isText && typeof item === 'string' ? item : literalText(item)}
            toReading={isText ? undefined : literalReading}
            toAction={(text) => write(index, text.trim())}
            picking={
              place && {
                ...props.picking,
                place,
                types: isText ? ['string'] : undefined,
                replaces: true,
              }
            }
          />
          {index < items.length && (
            <RemoveButton what={`${label} ${index + 1}`} changes={() => remove(index)} />
          )}
        </div>
      ))}
    </Builder>
  );
}
