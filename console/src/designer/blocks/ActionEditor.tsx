// What a step calls, and which fields its result fills.
import { Button } from '../../ui';
import { hasBody, hasFile, sentField } from '../model/bodies';
import { callsFor } from '../model/palette';
import type { Action, Results } from '../model/process';
import { useEditing, useOffered } from './context';
import {
  CheckList,
  Toggle,
  ChoiceField,
  listOf,
  RemoveButton,
  TemplateField,
  TextField,
  without,
} from './controls';
import { TARGETS } from './words';

const METHODS = ['get', 'post', 'put', 'patch', 'delete'];

type Values = Record<string, string>;

function ValuesEditor(props: { values: Values; nests: boolean; onChange: (next: Values) => void }) {
  const { values, nests, onChange } = props;
  const offered = useOffered();
  const add = (name: string, value: string) =>
    name !== '' && onChange({ ...values, [name]: values[name] ?? value });
  const send = (chosen: string) => {
    const field = offered.find(({ ref }) => ref === chosen)?.field;
    if (!field) return;

    const { key, name = key } = field;
    const stem = name.replace('.', '_');
    const isTaken = stem in values && values[stem] !== `{${chosen}}`;
    add(isTaken ? chosen.replaceAll('.', '_') : stem, `{${chosen}}`);
  };
  return (
    <>
      {Object.entries(values).map(([name, value]) => (
        <div key={name} className="part-row">
          <TemplateField
            label={name}
            value={value}
            onChange={(next) => onChange({ ...values, [name]: next })}
          />
          <RemoveButton name={name} onClick={() => onChange(without(values, name))} />
        </div>
      ))}
      <div className="part-row">
        <ChoiceField
          label="Send a field"
          value=""
          options={offered.map(({ ref, name }) => [ref, name])}
          onChange={send}
        />
        <TextField
          label="Send another value"
          placeholder={nests ? 'Its name, or payee.email' : 'Its name'}
          value=""
          onChange={(name) => add(name.trim(), '')}
        />
      </div>
    </>
  );
}

export function TargetField(
  props: Pick<Action, 'type' | 'call'> & { onChange: (call: string) => void },
) {
  const [label, prefix] = TARGETS[props.type];
  const known = callsFor(props.type, useEditing().stepTypes).map((call) =>
    call.slice(prefix.length),
  );
  return (
    <TextField
      label={label}
      hint={known.length === 0 && 'None is connected. Ask your administrator for its name.'}
      suggestions={known}
      value={props.call.slice(prefix.length)}
      onChange={(name) => props.onChange(name.trim() && prefix + name.trim())}
    />
  );
}

export function ActionEditor(props: {
  action: Action;
  isUndo?: boolean;
  onChange: (action: Action) => void;
}) {
  const { action, onChange } = props;
  const { records } = useEditing();
  const offered = useOffered(
    ...(action.type === 'mail' ? [action.table, ...(action.attachments ?? [])] : []),
  );
  const change = (more: object) => onChange({ ...action, ...more });
  const lists = offered.filter(({ field }) => field.type === 'list');
  return (
    <>
      <TargetField type={action.type} call={action.call} onChange={(call) => change({ call })} />
      {action.type === 'service' && (
        <>
          <ChoiceField
            label="Method"
            value={action.method}
            options={METHODS.map((method) => [method, method.toUpperCase()])}
            onChange={(method) => change({ method })}
          />
          <TemplateField
            label="Path"
            hint="It follows the address of the service, and begins with /."
            value={action.path}
            onChange={(path) => change({ path })}
          />
        </>
      )}
      {'values' in action && (
        <ValuesEditor
          values={action.values}
          nests={action.type === 'service' && hasBody(action)}
          onChange={(values) => change({ values })}
        />
      )}
      {action.type === 'service' &&
        Object.values(action.values).some((value) => hasFile(sentField(value, records))) && (
          <Toggle
            label="Send a form upload instead of JSON"
            value={action.multipart}
            onChange={(multipart) => change({ multipart })}
          />
        )}
      {action.type === 'sql' && (
        <>
          <TextField
            isLong
            label="Statement"
            hint="Write $1, $2 for the parameters, or ? in MariaDB and MySQL."
            value={action.sql}
            onChange={(sql) => change({ sql })}
          />
          {action.parameters.map((value, at) => (
            <div key={at} className="part-row">
              <TemplateField
                label={`Parameter ${at + 1}`}
                value={value}
                onChange={(next) => change({ parameters: action.parameters.with(at, next) })}
              />
              <RemoveButton
                name={`parameter ${at + 1}`}
                onClick={() => change({ parameters: action.parameters.toSpliced(at, 1) })}
              />
            </div>
          ))}
          <Button
            small
            icon="plus"
            onClick={() => change({ parameters: [...action.parameters, ''] })}
          >
            Add a parameter
          </Button>
        </>
      )}
      {action.type === 'mail' && (
        <>
          <TemplateField label="To" value={action.to} onChange={(to) => change({ to })} />
          {!props.isUndo && (
            <TemplateField
              label="To groups"
              value={action.groups?.join(', ') ?? ''}
              onChange={(text) =>
                change({ groups: listOf(text).length > 0 ? listOf(text) : undefined })
              }
            />
          )}
          <TemplateField
            label="Subject"
            value={action.subject}
            onChange={(subject) => change({ subject })}
          />
          <TemplateField
            isLong
            label="Text"
            value={action.text}
            onChange={(text) => change({ text })}
          />
          <CheckList
            label="Attachments"
            value={action.attachments ?? []}
            options={offered
              .filter(({ field }) => hasFile(field))
              .map(({ ref, name }) => [ref, name])}
            onChange={(refs) => change({ attachments: refs.length > 0 ? refs : undefined })}
          />
          {(lists.length > 0 || action.table) && (
            <ChoiceField
              label="Table below the text"
              value={action.table ?? ''}
              options={[['', 'None'], ...lists.map(({ ref, name }) => [ref, name] as const)]}
              onChange={(table) => change({ table: table || undefined })}
            />
          )}
        </>
      )}
    </>
  );
}

interface ResultsProps {
  results: Results;
  isSql?: boolean;
  onChange: (results: Results) => void;
}

export function ResultsEditor({ results, isSql, onChange }: ResultsProps) {
  const { writable } = useEditing();
  const free = writable.filter(({ key }) => !(key in results));
  return (
    <>
      {Object.entries(results).map(([key, path]) => {
        const { label = key, columns } = writable.find((field) => field.key === key) ?? {};
        const names = columns?.map((column) => column.name ?? column.key).join(', ');
        const hint = names && `Each item is read by these names: ${names}.`;
        return (
          <div key={key} className="part-row">
            {isSql && columns ? (
              <p className="grow small">
                {label} gets all rows. {hint}
              </p>
            ) : (
              <TextField
                label={`${label} comes from`}
                placeholder={isSql ? 'A column of the first row' : 'The whole result'}
                hint={hint}
                value={path}
                onChange={(next) => onChange({ ...results, [key]: next.trim() })}
              />
            )}
            <RemoveButton name={label} onClick={() => onChange(without(results, key))} />
          </div>
        );
      })}
      <ChoiceField
        label="Fill a field"
        hint={free.length === 0 && 'Add fields under Start.'}
        value=""
        options={free.map(({ key, label }) => [key, label])}
        onChange={(key) =>
          onChange({ ...results, [key]: free.find((field) => field.key === key)?.name ?? key })
        }
      />
    </>
  );
}
