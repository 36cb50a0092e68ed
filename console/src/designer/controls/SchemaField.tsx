// A JSON Schema as a list of fields.
import type { ReactNode } from 'react';
import { stringAt, valueAt, type Members, type Path } from '../../diagram/graph';
import { sentence } from '../../lib/format';
import { isObject } from '../../lib/json';
import { Checkbox } from '../../ui';
import { useDesigner } from '../context';
import { renameChoice } from '../data/declarations';
import { memberName } from '../data/literals';
import {
  FIELD_TYPES,
  fieldTypeOf,
  requiredOf,
  retyped,
  setRequired,
  withNull,
} from '../data/schemas';
import { clearValue, setValue, type Action } from '../edit/actions';
import { applyToValue, isEqual, type Change } from '../edit/changes';
import { EditError } from '../edit/source';
import { ChoiceField, TextField, ValueField, type ValueFieldProps } from '../inspector/fields';
import { Builder, RemoveButton } from './Builder';
import { ListField } from './collections';

interface ListProps {
  /** The schema of an object. */
  at: Path;
  /** A person fills in the fields, so they have labels. Otherwise a service names them. */
  isForm?: boolean;
  /** A field that the list omits. */
  hidden?: string;
  /** Further controls of a field, and the changes that remove what they have written. */
  options?: { render: (name: string) => ReactNode; clear: (name: string) => Change[] };
  /** Adds what the schema around the list needs when a field comes or goes. */
  complete?: (changes: Change[]) => Change[];
}

function requireNew(name: string, schema: unknown): string {
  if (name === '') throw new EditError('Enter a name.');
  if (valueAt(schema, ['properties', name]) !== undefined)
    throw new EditError(`"${name}" is already in the list.`);
  return name;
}

/** Options whose label a person sees, and whose code the run gets. */
function CodedOptions({ schema }: { schema: Path }) {
  const { source, graph } = useDesigner();
  const path = [...schema, 'oneOf'];
  const codes = [valueAt(source.value, path)].flat().map((each) => stringAt(each, ['const']) ?? '');
  const recode = (index: number, code: string): Action => {
    if (code === '' || codes.includes(code))
      throw new EditError('Enter a code that no option has.');
    const { changes } = setValue([...path, index, 'const'], code);
    return { changes: [...changes, ...renameChoice(graph, schema, codes[index], code)] };
  };
  const add = (title: string): Action => {
    const value = { const: memberName(title, (code) => codes.includes(code)), title };
    return { changes: title ? [{ op: 'insert', path, index: codes.length, value }] : [] };
  };
  return (
    <>
      {codes.map((code, index) => (
        <div key={index} className="builder-row pair">
          <TextField
            label={`Code ${index + 1}`}
            value={code}
            isCode
            toAction={(text) => recode(index, text.trim())}
          />
          <ValueField
            label={`Option ${index + 1}`}
            base={path}
            path={[index, 'title']}
            isRequired
          />
          {codes.length > 1 && (
            <RemoveButton
              what={`option ${index + 1}`}
              changes={() => [{ op: 'remove', path: [...path, index] }]}
            />
          )}
        </div>
      ))}
      <div className="builder-row">
        <TextField
          label="New option"
          placeholder="Add an option"
          value=""
          toAction={(text) => add(text.trim())}
        />
      </div>
    </>
  );
}

function FieldRow({
  at,
  isForm,
  name,
  options,
  complete = (changes) => changes,
}: ListProps & { name: string }) {
  const { source, graph, attempt } = useDesigner();
  const path = [...at, 'properties', name];
  const [parent, schema] = [valueAt(source.value, at), valueAt(source.value, path)];
  const label = isForm ? (stringAt(schema, ['title']) ?? sentence(name)) : name;
  const type = fieldTypeOf(schema);
  const position = requiredOf(parent).indexOf(name);
  const rename = (text: string): Action => {
    if (isForm && text !== '') return setValue([...path, 'title'], text);
    const changes = position < 0 ? [] : setValue([...at, 'required', position], text).changes;
    return { changes: [...changes, { op: 'rename', path, name: requireNew(text, parent) }] };
  };
  // A form omits an empty field, but a database or a service gives null for it.
  const fitted = (next: unknown, isRequired: boolean) =>
    isForm ? next : withNull(next, !isRequired);
  const toRequired = (isRequired: boolean): Action => {
    const changes = setRequired(source.value, at, name, isRequired);
    for (const [key, value] of Object.entries(fitted(schema, isRequired) ?? {}))
      if (!isEqual(value, valueAt(schema, [key])))
        changes.push({ op: 'set', path: [...path, key], value });
    return { changes };
  };
  return (
    <div className="field" role="group" aria-label={`Field ${label}`}>
      <div className="builder-row schema">
        <TextField
          label={isForm ? 'Label' : 'Field name'}
          value={label}
          toAction={(text) => rename(text.trim())}
        />
        <ChoiceField
          label="Type"
          value={type}
          options={Object.keys(FIELD_TYPES).map((each) => [each, each])}
          toAction={(chosen) => setValue(path, fitted(retyped(schema, chosen), position >= 0))}
        />
        <Checkbox
          label="Required"
          checked={position >= 0}
          onChange={({ target }) => attempt(() => toRequired(target.checked))}
        />
        <RemoveButton
          what={label}
          changes={() => [
            ...(options?.clear(name) ?? []),
            ...complete([
              ...setRequired(source.value, at, name, false),
              ...clearValue(source.value, path, at.length),
            ]),
          ]}
        />
      </div>
      <div className="builder-nested field">
        {type === 'Choice' && (
          <ListField
            label="Options"
            base={path}
            path={['enum']}
            isRequired
            onEntry={(old, value) => renameChoice(graph, path, old, value)}
          />
        )}
        {type === 'Choice with codes' && <CodedOptions schema={path} />}
        {type === 'Group' && <FieldList at={path} isForm={isForm} />}
        {type === 'List of groups' && <FieldList at={[...path, 'items']} isForm={isForm} />}
        {options?.render(name)}
      </div>
    </div>
  );
}

function FieldList(props: ListProps) {
  const { at, isForm, hidden, complete = (changes) => changes } = props;
  const { value } = useDesigner().source;
  const schema = valueAt(value, at);
  const names = Object.keys(valueAt(schema, ['properties']) ?? {});
  const add = (text: string): Action => {
    const name = requireNew(
      isForm && text ? memberName(text, (each) => names.includes(each)) : text,
      schema,
    );
    const field = { ...(isForm && { title: text }), ...FIELD_TYPES.Text };
    return {
      changes: complete([
        ...setRequired(value, at, name, true),
        { op: 'set', path: [...at, 'properties', name], value: field },
      ]),
    };
  };
  return (
    <>
      {names.map(
        (name, index) => name !== hidden && <FieldRow key={index} {...props} name={name} />,
      )}
      <div className="builder-row">
        <TextField
          label="New field"
          placeholder={`Add a field: type its ${isForm ? 'label' : 'name'} and press Enter`}
          value=""
          toAction={(text) => add(text.trim())}
        />
      </div>
    </>
  );
}

interface SchemaFieldProps
  extends ValueFieldProps, Pick<ListProps, 'isForm' | 'hidden' | 'options'> {
  /** The schema without any field, and the path in it of the object that gets the fields. */
  frame?: [schema: Members, path: Path];
}

export function SchemaField({
  isForm,
  hidden,
  options,
  frame = [{ type: 'object' }, []],
  ...props
}: SchemaFieldProps) {
  const { value } = useDesigner().source;
  const [blank, inner] = frame;
  const path = [...props.base, ...props.path];
  const at = [...path, ...inner];
  const exists = valueAt(value, path) !== undefined;
  const object = valueAt(value, at);
  const isPlain =
    isObject(object) &&
    (object.type ?? 'object') === 'object' &&
    !['$ref', 'oneOf', 'anyOf', 'allOf'].some((keyword) => keyword in object);
  const complete = (changes: Change[]): Change[] => {
    if (!exists) return [{ op: 'set', path, value: blank }, ...changes];
    const isEmptied = isEqual(valueAt(changes.reduce(applyToValue, value), path), blank);
    return isEmptied ? clearValue(value, path, props.base.length) : changes;
  };
  return (
    <Builder text={props} canShow={!exists || isPlain}>
      <FieldList at={at} isForm={isForm} hidden={hidden} options={options} complete={complete} />
    </Builder>
  );
}
