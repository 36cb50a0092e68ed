// The fields that are specific to each kind of task.
import type { ComponentType } from 'react';
import { stringAt, valueAt, type Kind, type Path, type Task } from '../../diagram/graph';
import { textPath } from '../data/marks';
import { Button } from '../../ui';
import { useDesigner } from '../context';
import { Builder } from '../controls/Builder';
import { ListField, MapField } from '../controls/collections';
import { ConditionField } from '../controls/ConditionField';
import { SchemaField } from '../controls/SchemaField';
import { childPath } from '../data/literals';
import { dateOf } from '../data/moments';
import { isServiceRequest, resourceOf } from '../data/resources';
import { addCase, clearValue, renameCase, setValue, type Action } from '../edit/actions';
import { isOutcome } from '../edit/waiting';
import { STANDARD_ERRORS } from '../templates';
import {
  AS_ATTRIBUTE,
  ChoiceField,
  FlagField,
  TextField,
  ValueField,
  type CallProps,
} from './fields';
import { HttpForm } from './HttpForm';
import { RetryFields, ThenField, TimeoutField } from './policies';
import { OutcomeFields } from './requests';
import { RESOURCE_FORMS } from './resources';
import { MomentFields } from './TimeField';
import { WaitForm } from './WaitForm';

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

const RESOURCE_LABELS = { mail: 'Mail server', sql: 'Database', model: 'Model', step: 'Step type' };
const RESULT = ['output', 'schema', 'document'];
const RESULT_HINT = 'Later tasks can pick these. The task fails if the data does not match them.';

function ResultFields({ task }: FormProps) {
  return (
    <SchemaField label="Fields of the result" base={task.path} path={RESULT} hint={RESULT_HINT} />
  );
}

export function Arguments({ task, place = 'task' }: CallProps) {
  const resource = resourceOf(task.body);
  const member = { label: 'Arguments', base: task.path, path: ['with'], place } as const;
  if (task.body.call === 'http' || isServiceRequest(task.body))
    return <HttpForm task={task} place={place} />;
  if (task.body.call === 'pawl.attributes')
    return (
      <MapField
        {...member}
        label="Attributes"
        picking={AS_ATTRIBUTE}
        isRequired
        hint="null removes an attribute."
      />
    );
  if (!resource)
    return (
      <MapField
        {...member}
        hint={place === 'task' && 'Without arguments, the step gets the current data.'}
      />
    );
  const Form = RESOURCE_FORMS[resource];
  return (
    <Builder text={member} canShow>
      <div className="stack builder-nested">
        <Form task={task} place={place} />
      </div>
    </Builder>
  );
}

function CallForm({ task }: FormProps) {
  const { path: base, body } = task;
  const { stepTypes, source } = useDesigner();
  const functions = Object.keys(valueAt(source.value, ['use', 'functions']) ?? {});
  const known = [...new Set([...stepTypes, ...functions])];
  const type = stringAt(body, ['call']) ?? '';
  const isBuiltIn = type.startsWith('pawl.');
  if (type === 'pawl.reply')
    return (
      <MapField
        label="Reply"
        base={base}
        path={['with']}
        place="task"
        hint="Answers the signal that this branch consumed last, if its sender waits for a reply."
      />
    );
  return (
    <>
      {type === 'http' && known.includes(type) ? null : (
        <ValueField
          label={isServiceRequest(body) ? 'Service' : RESOURCE_LABELS[resourceOf(body) ?? 'step']}
          base={base}
          path={['call']}
          isRequired
          suggestions={known}
          hint={!known.includes(type) && !isBuiltIn && 'No connected worker serves this type.'}
        />
      )}
      <Arguments task={task} />
      {!isBuiltIn && !resourceOf(body) && <ResultFields task={task} />}
    </>
  );
}

function RunForm({ task }: FormProps) {
  const { path, body } = task;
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
        <ValueField
          label="Command"
          base={shell}
          path={['command']}
          picking={{ toExpression: (field) => `${textPath(field)} | @sh` }}
          isRequired
          place="task"
        />
        <ListField
          label="Arguments"
          base={shell}
          path={['arguments']}
          place="task"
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
      <MapField label="Input" base={child} path={['input']} place="task" />
      <ResultFields task={task} />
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
          <ConditionField
            label="When"
            task={task}
            base={path}
            path={['when']}
            place="task"
            blank={
              index < task.cases.length - 1 || task.cases.some(({ when }) => when === undefined)
                ? 'false'
                : undefined
            }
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
      <Button icon="plus" onClick={() => attempt(() => addCase(task))}>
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
      <RetryFields base={base} absent="Default" />
      <ConditionField
        label="Catch only if"
        task={task}
        base={base}
        path={['when']}
        place="error"
        placeholder="Always"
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

function ForForm({ task }: FormProps) {
  const { path } = task;
  const base = [...path, 'for'];
  return (
    <>
      <ValueField
        label="List"
        base={base}
        path={['in']}
        picking={{ types: ['array'] }}
        type="expression"
        place="task"
        isRequired
      />
      <div className="field-pair">
        <ValueField label="Item variable" base={base} path={['each']} placeholder="item" />
        <ValueField label="Index variable" base={base} path={['at']} placeholder="index" />
      </div>
      <ConditionField
        label="While"
        task={task}
        base={path}
        path={['while']}
        place="task"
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
        place="item-end"
        hint="The results of each item. $error is set if the item failed."
      />
    </>
  );
}

function Correlation({ base }: { base: Path }) {
  const { value } = useDesigner().source;
  const path = [...base, 'correlate'];
  const [key = 'key', ...others] = Object.keys(valueAt(value, path) ?? {});
  const from = stringAt(value, [...path, key, 'from']);
  const member = from === undefined ? '' : /^\.data\.([\w.]+)$/.exec(from)?.[1];
  const toAction = (text: string): Action => {
    if (text.trim() === '') return { changes: clearValue(value, path, base.length) };
    const next = text.trim().split('.').reduce(childPath, '.data');
    if (from !== undefined) return setValue([...path, key, 'from'], next);
    return setValue([...path, key], { from: next, expect: '${ $workflow.workflowId }' });
  };
  const hint = 'Without one, a published event reaches every waiting run.';
  return (
    <Builder
      text={{ label: 'Correlation', base, path: ['correlate'], hint }}
      canShow={member !== undefined && others.length === 0}
    >
      <div className="field-pair builder-nested">
        <TextField label="Field of the event" value={member ?? ''} toAction={toAction} />
        {member && (
          <ValueField
            label="Must equal"
            base={path}
            path={[key, 'expect']}
            place="task"
            picking={{ replaces: true }}
          />
        )}
      </div>
    </Builder>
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
      <Correlation base={base} />
      {valueAt(body, ['output', 'as']) === undefined && (
        <SchemaField
          label="Fields of the event"
          base={path}
          path={RESULT}
          frame={[{ type: 'array', items: { type: 'object' } }, ['items']]}
          hint={RESULT_HINT}
        />
      )}
    </>
  );
}

const SINCE_OPTIONS = [
  ['', 'All kept events; ask about used ones'],
  ['any', 'All kept events'],
  ['run', 'Events since the run started'],
  ['task', 'Events since this task started'],
] as const;

const GATHER = ['metadata', 'pawl', 'gather'];

function ListenForm({ task }: FormProps) {
  return (
    <>
      <FilterFields task={task} />
      <TimeoutField label="Deadline" base={task.path} />
    </>
  );
}

export function AdvancedListenFields(props: FormProps) {
  const { source } = useDesigner();
  const base = props.task.path;
  const path = [...base, 'metadata', 'pawl', 'since'];
  return (
    <>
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
      <MapField label="Data" base={base} path={['data']} place="task" />
    </>
  );
}

function SetForm({ task }: FormProps) {
  const moment = dateOf(task);
  if (moment)
    return <MomentFields label="Date" path={[...task.path, 'set', 'date']} moment={moment} />;
  return (
    <>
      <MapField label="Value" base={task.path} path={['set']} place="task" isRequired />
      {isOutcome(task) && <OutcomeFields />}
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
  set: SetForm,
  wait: WaitForm,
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
