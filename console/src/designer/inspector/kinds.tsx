// The fields that are specific to each kind of task.
import type { ComponentType } from 'react';
import { stringAt, valueAt, type Kind, type Task } from '../../diagram/graph';
import { isObject } from '../../lib/json';
import { Button } from '../../ui';
import { useDesigner } from '../context';
import { addCase, clearValue, renameCase } from '../edit/actions';
import { STANDARD_ERRORS } from '../templates';
import { ChoiceField, FlagField, TextField, ValueField } from './fields';
import { RetryFields, ThenField } from './policies';

interface FormProps {
  task: Task;
}

const ERROR_TYPES = [
  'communication',
  'timeout',
  'validation',
  'runtime',
  'expression',
  'configuration',
  'authentication',
  'authorization',
].map((word) => STANDARD_ERRORS + word);
const HTTP_METHODS = ['get', 'post', 'put', 'patch', 'delete', 'head'];

function CallForm({ task: { path: base, body } }: FormProps) {
  const { stepTypes, source } = useDesigner();
  const functions = Object.keys(valueAt(source.value, ['use', 'functions']) ?? {});
  const known = [...new Set([...stepTypes, ...functions])];
  const type = stringAt(body, ['call']) ?? '';
  const isAttributes = type === 'pawl.attributes';
  const endpoint = isObject(valueAt(body, ['with', 'endpoint']))
    ? ['with', 'endpoint', 'uri']
    : ['with', 'endpoint'];
  if (type === 'pawl.reply')
    return (
      <ValueField
        label="Reply"
        base={base}
        path={['with']}
        type="yaml"
        place="task"
        placeholder={'# Default: the input\naccepted: true'}
        hint="Answers the signal that this branch consumed last, if its sender waits for a reply."
      />
    );
  return (
    <>
      <ValueField
        label="Step type"
        base={base}
        path={['call']}
        isRequired
        suggestions={known}
        hint={
          !known.includes(type) &&
          !type.startsWith('pawl.') &&
          'No connected worker serves this type.'
        }
      />
      {type === 'http' ? (
        <>
          <ValueField
            label="Method"
            base={base}
            path={['with', 'method']}
            isRequired
            suggestions={HTTP_METHODS}
          />
          <ValueField label="URL" base={base} path={endpoint} isRequired place="task" />
          <ValueField label="Query" base={base} path={['with', 'query']} type="yaml" place="task" />
          <ValueField
            label="Headers"
            base={base}
            path={['with', 'headers']}
            type="yaml"
            place="task"
          />
          <ValueField label="Body" base={base} path={['with', 'body']} type="yaml" place="task" />
        </>
      ) : (
        <ValueField
          label={isAttributes ? 'Attributes' : 'Arguments'}
          base={base}
          path={['with']}
          type="yaml"
          place="task"
          isRequired={isAttributes}
          placeholder={
            isAttributes
              ? 'stage: paid\noverdue: null # removes it'
              : type.startsWith('mail.')
                ? 'to: ada@example.com\nsubject: Order ${ .order }\ntext: It has shipped.'
                : '# Default: the input\namount: ${ .total }'
          }
        />
      )}
    </>
  );
}

function RunForm({ task: { path, body } }: FormProps) {
  const run = [...path, 'run'];
  const [shell, child] = [
    [...run, 'shell'],
    [...run, 'workflow'],
  ];
  const wait = (
    <FlagField label="Continue without waiting for it" base={run} path={['await']} on={false} />
  );
  if (valueAt(body, ['run', 'shell']) !== undefined) {
    return (
      <>
        <ValueField label="Command" base={shell} path={['command']} isRequired place="task" />
        <ValueField
          label="Arguments"
          base={shell}
          path={['arguments']}
          type="yaml"
          place="task"
          placeholder="- ${ .file }"
          hint="Pass data here, not in the command."
        />
        {wait}
      </>
    );
  }
  if (valueAt(body, ['run', 'workflow']) === undefined) {
    return (
      <ValueField label="Program" base={path} path={['run']} type="yaml" isRequired place="task" />
    );
  }
  return (
    <>
      <ValueField label="Definition" base={child} path={['name']} isRequired />
      <div className="field-pair">
        <ValueField label="Namespace" base={child} path={['namespace']} isRequired />
        <ValueField
          label="Version"
          base={child}
          path={['version']}
          isRequired
          suggestions={['latest']}
        />
      </div>
      <ValueField label="Input" base={child} path={['input']} type="yaml" place="task" />
      {wait}
    </>
  );
}

function SwitchForm({ task }: FormProps) {
  const { attempt } = useDesigner();
  return (
    <>
      {task.cases.map(({ name, path }, index) => (
        <div key={index} className="switch-case stack" role="group" aria-label={`Case ${name}`}>
          <div className="field-pair">
            <TextField
              label="Case"
              value={name}
              toAction={(text) => renameCase(task, index, text.trim())}
            />
            <ThenField label="Then" task={task} base={path} />
          </div>
          <ValueField
            label="When"
            base={path}
            path={['when']}
            type="expression"
            place="task"
            placeholder="Otherwise"
          />
          <Button
            small
            variant="ghost"
            icon="close"
            aria-label={`Remove the case ${name}`}
            onClick={() =>
              attempt(() => ({ changes: [{ op: 'remove', path: path.slice(0, -1) }] }))
            }
          />
        </div>
      ))}
      <Button icon="plus" onClick={() => attempt(() => addCase(task, 'continue'))}>
        Add a case
      </Button>
    </>
  );
}

function TryForm({ task }: FormProps) {
  const base = [...task.path, 'catch'];
  const ignores = ['retry', 'do'].every((key) => valueAt(task.body, ['catch', key]) === undefined);
  return (
    <>
      <ValueField
        label="Catch errors of type"
        base={base}
        path={['errors', 'with', 'type']}
        suggestions={[...ERROR_TYPES, 'outcome-unknown', 'breaker-open']}
        placeholder="Any"
        hint={ignores && 'Without retries or tasks in the catch, these errors are ignored.'}
      />
      <RetryFields base={base} absent="None" />
      <ValueField
        label="Catch only if"
        base={base}
        path={['when']}
        type="expression"
        place="error"
        placeholder=".status >= 500"
      />
      <div className="field-pair">
        <ValueField label="Error variable" base={base} path={['as']} placeholder="error" />
        <ThenField label="After the catch" task={task} base={base} absent="As after the try" />
      </div>
      <FlagField
        label="Open an incident instead of failing"
        base={task.path}
        path={['metadata', 'pawl', 'onFault']}
        on="pause"
      />
    </>
  );
}

function RaiseForm({ task: { path, body } }: FormProps) {
  const base = [...path, 'raise', 'error'];
  if (stringAt(body, ['raise', 'error']) !== undefined) {
    return (
      <ValueField
        label="Error"
        base={path}
        path={['raise', 'error']}
        isRequired
        hint="A name under use.errors."
      />
    );
  }
  return (
    <>
      <ValueField
        label="Error type"
        base={base}
        path={['type']}
        isRequired
        suggestions={ERROR_TYPES}
      />
      <ValueField label="Status" base={base} path={['status']} type="number" isRequired />

      <ValueField label="Title" base={base} path={['title']} place="task" />
      <ValueField label="Detail" base={base} path={['detail']} place="task" />
    </>
  );
}

function ForForm({ task: { path } }: FormProps) {
  const base = [...path, 'for'];
  return (
    <>
      <ValueField
        label="List"
        base={base}
        path={['in']}
        type="expression"
        place="task"
        isRequired
      />
      <div className="field-pair">
        <ValueField label="Item variable" base={base} path={['each']} placeholder="item" />
        <ValueField label="Index variable" base={base} path={['at']} placeholder="index" />
      </div>
      <ValueField
        label="While"
        base={path}
        path={['while']}
        type="expression"
        placeholder="Always"
      />
      <div className="field-pair">
        <ValueField
          label="Items at a time"
          base={path}
          path={['metadata', 'pawl', 'concurrency']}
          type="number"
          placeholder="Sequential"
        />
        <ValueField
          label="Failures to tolerate"
          base={path}
          path={['metadata', 'pawl', 'tolerate']}
          type="number"
          placeholder="0"
        />
      </div>
      <ValueField
        label="Collect"
        base={path}
        path={['metadata', 'pawl', 'collect']}
        type="expression"
        hint="The results of each item. $error is set if the item failed."
      />
    </>
  );
}

function FilterFields({ task: { path, body } }: FormProps) {
  const base = [...path, 'listen', 'to', 'one'];
  if (valueAt(body, ['listen', 'to', 'one']) === undefined) {
    return <ValueField label="Events" base={path} path={['listen', 'to']} type="yaml" isRequired />;
  }
  return (
    <>
      <ValueField label="Event type" base={base} path={['with', 'type']} isRequired />
      <ValueField
        label="Correlation"
        base={base}
        path={['correlate']}
        type="yaml"
        placeholder="order: { from: .data.order, expect: '${ .id }' }"
      />
    </>
  );
}

const SINCE_OPTIONS = [
  ['', 'All kept events'],
  ['run', 'Events since the run started'],
  ['task', 'Events since this task started'],
] as const;

const GATHER = ['metadata', 'pawl', 'gather'];

function ListenForm(props: FormProps) {
  const { source } = useDesigner();
  const base = props.task.path;
  const path = [...base, 'metadata', 'pawl', 'since'];
  return (
    <>
      <FilterFields {...props} />
      <ChoiceField
        label="Accept"
        value={stringAt(source.value, path) ?? ''}
        options={SINCE_OPTIONS}
        toAction={(value) => ({
          changes:
            value === ''
              ? clearValue(source.value, path, base.length)
              : [{ op: 'set', path, value }],
        })}
      />
      <ValueField
        label="Gather until quiet for"
        base={base}
        path={[...GATHER, 'quiet']}
        type="duration"
        hint="With any of these three limits, the task collects several events."
      />
      <div className="field-pair">
        <ValueField
          label="Gather at most for"
          base={base}
          path={[...GATHER, 'max']}
          type="duration"
        />
        <ValueField label="Gather up to" base={base} path={[...GATHER, 'count']} type="number" />
      </div>
    </>
  );
}

function EmitForm({ task: { path } }: FormProps) {
  const base = [...path, 'emit', 'event', 'with'];
  return (
    <>
      <ValueField label="Event type" base={base} path={['type']} isRequired />
      <ValueField label="Data" base={base} path={['data']} type="yaml" place="task" />
    </>
  );
}

export const KIND_FORMS: Record<Kind, ComponentType<FormProps>> = {
  call: CallForm,
  run: RunForm,
  switch: SwitchForm,
  try: TryForm,
  raise: RaiseForm,
  for: ForForm,
  listen: ListenForm,
  emit: EmitForm,
  set: ({ task }) => (
    <ValueField label="Value" base={task.path} path={['set']} type="yaml" place="task" isRequired />
  ),
  wait: ({ task }) => (
    <ValueField
      label="Duration"
      base={task.path}
      path={['wait']}
      type="duration"
      place="task"
      isRequired
      hint="For example PT30S, P2D or 1h30m, or a timestamp to wait for."
    />
  ),
  fork: ({ task }) => (
    <FlagField
      label="The first branch to finish cancels the others"
      base={[...task.path, 'fork']}
      path={['compete']}
    />
  ),
  compensate: ({ task }) => (
    <ValueField
      label="Scope"
      base={task.path}
      path={['with', 'scope']}
      hint="An enclosing task. The default is the try of this catch, or else the whole run."
    />
  ),
  do: () => null,
  unknown: () => <p className="muted">This task has no known kind. Correct it in the YAML.</p>,
};
