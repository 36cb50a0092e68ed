// The fields of the calls of mail servers, databases and models.
import type { ComponentType } from 'react';
import { stringAt, valueAt, type Task } from '../../diagram/graph';
import { isObject } from '../../lib/json';
import { Button } from '../../ui';
import { useDesigner } from '../context';
import { RemoveButton } from '../controls/Builder';
import { ListField } from '../controls/collections';
import { SchemaField } from '../controls/SchemaField';
import { SQL_RESULT, type Resource } from '../data/resources';
import { textPath } from '../data/marks';
import { AS_TEXT, FlagField, ValueField, type CallProps } from './fields';

const listOf = ({ body }: Task, key: string): unknown[] => [valueAt(body, ['with', key])].flat();

function MailForm({ task, place = 'task' }: CallProps) {
  const data = { base: [...task.path, 'with'], place } as const;
  const hasHtml = valueAt(task.body, ['with', 'html']) !== undefined;
  return (
    <>
      <ListField {...data} label="To" path={['to']} placeholder="Add an address" isRequired />
      <ListField {...data} label="Cc" path={['cc']} placeholder="Add an address" />
      <ValueField {...data} label="Subject" path={['subject']} isRequired picking={AS_TEXT} />
      <ValueField
        {...data}
        label="Text"
        path={['text']}
        type="prose"
        isRequired={!hasHtml}
        picking={AS_TEXT}
      />
      {hasHtml && (
        <ValueField
          {...data}
          label="HTML"
          path={['html']}
          type="prose"
          picking={{ toExpression: (field) => `${textPath(field)} | @html` }}
        />
      )}
    </>
  );
}

function SqlForm({ task, place = 'task' }: CallProps) {
  const { attempt } = useDesigner();
  const path = [...task.path, 'with', 'statements'];
  const statements = listOf(task, 'statements');
  const index = statements.length;
  return (
    <>
      {statements.map((statement, at) => (
        <div key={at} className="switch-case stack" role="group" aria-label={`Statement ${at + 1}`}>
          {isObject(statement) ? (
            <>
              {/* It has no picker, because data in the statement would allow injection. */}
              <ValueField label="SQL" base={path} path={[at, 'sql']} type="prose" isRequired />
              <ListField
                label="Parameters"
                base={[...path, at]}
                path={['parameters']}
                place={place}
                entries="literal"
                picking={{ marks: true }}
                hint="The values of $1, $2 in PostgreSQL, or of each ? in MariaDB and MySQL."
              />
              <ValueField
                label="Expected number of rows"
                base={[...path, at]}
                path={['expect', 'rows']}
                type="number"
                placeholder="Any"
              />
            </>
          ) : (
            <ValueField label="Computed statement" base={path} path={[at]} isRequired />
          )}
          {index > 1 && (
            <RemoveButton
              what={`statement ${at + 1}`}
              changes={() => [{ op: 'remove', path: [...path, at] }]}
            />
          )}
        </div>
      ))}
      <Button
        icon="plus"
        onClick={() =>
          attempt(() => ({ changes: [{ op: 'insert', path, index, value: { sql: 'select 1' } }] }))
        }
      >
        Add a statement
      </Button>
      <ListField
        label="Business key"
        base={task.path}
        path={['with', 'businessKey']}
        place={place}
        entries="literal"
        placeholder="Add a part"
        hint="The kind of work, and then its ID. It identifies the work across runs."
      />
      <FlagField label="Read only" base={task.path} path={['with', 'readOnly']} />
      {place === 'task' && valueAt(task.body, ['output', 'as']) === undefined && (
        <SchemaField
          label="Columns of the result"
          base={task.path}
          path={['output', 'schema', 'document']}
          frame={[SQL_RESULT, ['properties', 'results', 'items', 'properties', 'rows', 'items']]}
          hint="Later tasks can pick these. The task fails if a row does not match them."
        />
      )}
    </>
  );
}

function ModelForm({ task, place = 'task' }: CallProps) {
  const base = [...task.path, 'with'];
  return (
    <>
      {listOf(task, 'messages').map((message, at) => {
        const isText = stringAt(message, ['content']) !== undefined;
        return (
          <ValueField
            key={at}
            label={stringAt(message, ['role']) === 'system' ? 'Instructions' : 'Message'}
            base={[...base, 'messages', at]}
            path={isText ? ['content'] : []}
            type={isText ? 'prose' : 'yaml'}
            place={place}
            picking={AS_TEXT}
            isRequired
          />
        );
      })}
      <SchemaField
        label="Fields of the answer"
        base={base}
        path={['schema']}
        hint="Without fields, the answer is text."
      />
    </>
  );
}

export const RESOURCE_FORMS: Record<Resource, ComponentType<CallProps>> = {
  mail: MailForm,
  sql: SqlForm,
  model: ModelForm,
};
