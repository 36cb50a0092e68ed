import { useLayoutEffect, useRef, useState } from 'react';
import { describeList } from '../../diagram/describe';
import { contains, stringAt, valueAt, type Task } from '../../diagram/graph';
import { roleOf } from '../../diagram/describe';
import { KindIcon } from '../../diagram/KindIcon';
import { Button, Field, Select } from '../../ui';
import { useDesigner } from '../context';
import { ListField, MapField } from '../controls/collections';
import { ConditionField } from '../controls/ConditionField';
import { SchemaField } from '../controls/SchemaField';
import { definitionName } from '../data/literals';
import { keptKey } from '../data/kept';
import { renameTask, setValue, type Action } from '../edit/actions';
import {
  duplicateWithExits,
  extentOf,
  groupWithExits,
  moveWithExits,
  openSlot,
  removeWithExits,
} from '../edit/withExits';
import { AT_MOST_ONCE, HARMLESS, setAtMostOnce } from '../edit/repetition';
import { EditError } from '../edit/source';
import { exitOf, waitingOf } from '../edit/waiting';
import { labelOf } from '../templates';
import { START_FORM } from '../testing/setup';
import {
  AS_ATTRIBUTE,
  ChoiceField,
  FlagField,
  FormContext,
  Section,
  TextField,
  ValueField,
} from './fields';
import { HumanForm } from './HumanForm';
import { AdvancedListenFields, KIND_FORMS } from './kinds';
import { StepRetries, ThenField, TimeoutField } from './policies';
import { RequestFields } from './requests';
import { TimeField } from './TimeField';
import { UndoSection } from './UndoSection';

function RecordField({ label, base }: { label: string; base: Task['path'] }) {
  return (
    <FlagField
      label={label}
      base={base}
      path={['metadata', 'pawl', 'record']}
      on={['arguments']}
      isOn={(value) => Array.isArray(value) && value.includes('arguments')}
    />
  );
}

/** A text that is not a valid name is turned into one, and becomes the title if there is none. */
function renameDefinition(document: unknown, text: string): Action {
  const name = /^[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/i.test(text) ? text : definitionName(text);
  if (name === '') throw new EditError('Enter a name with letters from A to Z or digits.');
  const { changes } = setValue(['document', 'name'], name);
  const path = ['document', 'title'];
  if (name !== text && valueAt(document, path) === undefined)
    changes.push({ op: 'set', path, value: text });
  return { changes };
}

function WorkflowForm() {
  const { value } = useDesigner().source;
  const has = (key: string) => valueAt(value, [key]) !== undefined;
  const base = ['document'];
  return (
    <>
      <div className="form-head">
        <h2 className="grow">Workflow</h2>
        <span className="muted small">Select a task to edit it</span>
      </div>
      <TextField
        label="Name"
        value={stringAt(value, [...base, 'name']) ?? ''}
        toAction={(text) => renameDefinition(value, text.trim())}
      />
      <div className="field-pair">
        <ValueField label="Namespace" base={base} path={['namespace']} isRequired />
        <ValueField label="Version" base={base} path={['version']} isRequired />
      </div>
      <ValueField label="Title" base={base} path={['title']} />
      <SchemaField label="Start form" base={[]} path={START_FORM} isForm />
      <RequestFields />
      <Section title="Output and search" isUsed={has('output')}>
        <ValueField
          label="Transform the output"
          base={[]}
          path={['output', 'as']}
          type="expression"
          place="workflow-end"
        />
        <MapField
          label="Search attributes"
          base={base}
          path={['metadata', 'pawl', 'attributes']}
          place="workflow-start"
          picking={AS_ATTRIBUTE}
        />
      </Section>
      <Section title="Schedule" isUsed={has('schedule')}>
        <div className="field-pair">
          <ValueField label="Cron" base={[]} path={['schedule', 'cron']} placeholder="30 2 * * *" />
          <ValueField
            label="Time zone"
            base={base}
            path={['metadata', 'pawl', 'schedule', 'timeZone']}
            placeholder="UTC"
          />
        </div>
        <ValueField
          label="Or at this interval"
          base={[]}
          path={['schedule', 'every']}
          type="duration"
          placeholder="15 minutes"
        />
      </Section>
      <Section title="Advanced" isUsed={has('timeout')}>
        <TimeoutField base={[]} />
        <FlagField
          label="Undo what was done if the run fails"
          base={base}
          path={['metadata', 'pawl', 'onFault']}
          on="compensate"
        />
        <RecordField label="Record what each step is called with" base={base} />

        <ListField
          label="Secret names"
          base={[]}
          path={['use', 'secrets']}
          hint="HTTP tasks can pick these. Only the connector has their values."
        />
      </Section>
    </>
  );
}

/** Moves a task without dragging. It needs a button because arrow keys change a closed select. */
function MoveField({ task }: { task: Task }) {
  const { source, graph, attempt } = useDesigner();
  const [chosen, choose] = useState('');
  const lists = graph.lists.filter(
    (list) =>
      list !== task.list && !contains(task, list) && openSlot({ list, index: 0 }).list === list,
  );
  const list = lists.find(({ pointer }) => pointer === chosen) ?? lists[0];
  if (!list) return null;
  return (
    <Field label="Move to the end of">
      <div className="field-with-button">
        <Select value={list.pointer} onChange={({ target }) => choose(target.value)}>
          {lists.map((each) => (
            <option key={each.pointer} value={each.pointer}>
              {describeList(each)}
            </option>
          ))}
        </Select>
        <Button
          onClick={() =>
            attempt(() => moveWithExits(source.value, task, { list, index: list.tasks.length }))
          }
        >
          Move
        </Button>
      </div>
    </Field>
  );
}

function TaskForm({ task }: { task: Task }) {
  const { source, attempt } = useDesigner();
  const { kind, path: base, body } = task;
  const [outer, last] = extentOf(task);
  const { list, index } = outer;
  const isHuman = roleOf(task) === 'human';
  const hasExits = outer !== last;
  const waits = isHuman || kind === 'listen';
  const KindForm = isHuman ? HumanForm : KIND_FORMS[kind];
  const isStep = (kind === 'call' && body.call !== 'pawl.attributes') || kind === 'run';
  const has = (...keys: string[]) => keys.some((key) => key in body);
  const isOnce = valueAt(body, AT_MOST_ONCE);
  const canBeHarmless =
    !isOnce &&
    !valueAt(body, ['metadata', 'pawl', 'compensate']) &&
    !valueAt(body, ['run', 'workflow']);
  const flags = ['atMostOnce', 'harmless', 'failFast', 'record', 'callback', 'since', 'gather'].map(
    (flag) => ['metadata', 'pawl', flag],
  );
  const moveTo = (to: number) =>
    attempt(() => moveWithExits(source.value, task, { list, index: to }));
  return (
    <>
      <div className="form-head">
        <KindIcon kind={kind} role={roleOf(task)} />
        <h2 className="grow">{labelOf(task)}</h2>
        <Button
          variant="ghost"
          icon="up"
          aria-label="Move up"
          disabledReason={index === 0 ? 'This is the first task of its list.' : undefined}
          onClick={() => moveTo(index - 1)}
        />
        <Button
          variant="ghost"
          icon="down"
          aria-label="Move down"
          disabledReason={
            last.index === list.tasks.length - 1 ? 'This is the last task of its list.' : undefined
          }
          onClick={() => moveTo(last.index + 2)}
        />
        <Button
          variant="ghost"
          icon="copy"
          aria-label="Copy the task"
          onClick={() => attempt(() => duplicateWithExits(source.value, task))}
        />
        <Button
          variant="ghost"
          icon="trash"
          aria-label="Delete the task"
          onClick={() => attempt(() => removeWithExits(source.value, task))}
        />
      </div>
      <TextField
        label="Name"
        value={task.name}
        toAction={(name) => renameTask(task, name.trim())}
      />
      <KindForm task={task} />
      {isStep && <UndoSection task={task} />}
      <Section title="Flow" isUsed={kind === 'do' || 'if' in outer.body || 'then' in outer.body}>
        {/* A skipped task would leave through an exit, so the condition has to go around both. */}
        {hasExits && !('if' in outer.body) ? (
          <Button icon="plus" onClick={() => attempt(() => groupWithExits(source.value, task))}>
            Put into a group with a condition
          </Button>
        ) : (
          <ConditionField
            label="Run only if"
            task={outer}
            base={outer.path}
            path={['if']}
            place="start"
            placeholder="Always"
          />
        )}
        {kind !== 'raise' && (!hasExits || 'then' in outer.body) && (
          <ThenField label="Next" task={outer} base={outer.path} absent="The task below" />
        )}
        <MoveField task={task} />
      </Section>
      <Section
        title="Advanced"
        isUsed={
          flags.some((path) => valueAt(body, path)) ||
          (!waits && has('timeout')) ||
          valueAt(list.owner?.body, ['catch', 'retry']) !== undefined ||
          has('input') ||
          valueAt(body, ['output', 'as']) !== undefined ||
          (has('export') && !keptKey(task))
        }
      >
        {!waits && (isStep || task.lists.length > 0 || has('timeout')) && (
          <TimeoutField base={base} />
        )}
        {isStep && !hasExits && outer === task && <StepRetries task={task} />}
        {kind === 'listen' && <AdvancedListenFields task={task} />}
        <ValueField
          label="Transform the input"
          base={base}
          path={['input', 'from']}
          type="expression"
          place="start"
          placeholder="."
        />
        <ValueField
          label="Transform the output"
          base={base}
          path={['output', 'as']}
          type="expression"
          place="output"
          placeholder="."
        />
        <ValueField
          label="Export to $context"
          base={base}
          path={['export', 'as']}
          type="expression"
          place="export"
          placeholder="$context + { id: .id }"
        />
        {isStep && !isHuman && (
          <>
            <ChoiceField
              label="After an unknown outcome"
              value={typeof isOnce === 'boolean' ? String(isOnce) : ''}
              options={[
                ['', 'Run it again (default)'],
                ['false', 'Run it again: repeating it is safe'],
                ['true', 'Stop: it runs at most once'],
              ]}
              toAction={(chosen) =>
                setAtMostOnce(source.value, base, chosen ? chosen === 'true' : undefined)
              }
            />
            {(canBeHarmless || valueAt(body, HARMLESS) === true) && (
              <FlagField
                label="Harmless: if it is interrupted, nobody has to check whether it ran"
                base={base}
                path={HARMLESS}
              />
            )}
            <FlagField
              label="Fail while the circuit breaker is open"
              base={base}
              path={['metadata', 'pawl', 'failFast']}
            />
            {(body.call === 'http' || body.call === 'openapi') && (
              <ValueField
                label="Wait for a callback; the secret that stands for its URL"
                base={base}
                path={['metadata', 'pawl', 'callback', 'secret']}
              />
            )}
            {kind === 'call' && <RecordField label="Record what it is called with" base={base} />}
          </>
        )}
      </Section>
    </>
  );
}

/** The condition and the export of such a part belong to the task that waits. */
function PartForm({ task }: { task: Task }) {
  const { source, attempt } = useDesigner();
  const waiting = waitingOf(task);
  const { decision, escalation } = waiting ?? {};
  if (!waiting || [waiting.task, decision, escalation?.second].includes(task))
    return <TaskForm task={task} />;

  const { reminders } = waiting;
  const last = task.lists[0]?.tasks.at(-1);
  const endsInside = last?.body.then === 'end' && last.body.if === undefined;
  return (
    <>
      <div className="form-head">
        <h2 className="grow">Part of {waiting.task.name}</h2>
        <Button
          variant="ghost"
          icon="trash"
          aria-label="Delete the task"
          onClick={() => attempt(() => removeWithExits(source.value, task))}
        />
      </div>
      <TextField
        label="Name"
        value={task.name}
        toAction={(name) => renameTask(task, name.trim())}
      />
      {reminders && Object.values(reminders).includes(task) && (
        <TimeField
          label="Remind every"
          use="time"
          base={reminders.interval.path}
          path={['wait']}
          isInterval
          isRequired
        />
      )}
      {exitOf(task) &&
        (endsInside ? (
          <p className="muted">
            The run ends at “{last.name}”. Delete that task to choose what comes next.
          </p>
        ) : (
          <ThenField label="Next" task={task} base={task.path} absent="The task below" />
        ))}
    </>
  );
}

interface InspectorProps {
  task?: Task;
  /** Present while the text has a syntax error, which disables the form. */
  onShowError?: () => void;
}

export function Inspector({ task, onShowError }: InspectorProps) {
  const [previewed, preview] = useState<string>();
  // The key leaves out the name, so that renaming a task keeps the focus in its form.
  const key = task && `${task.list.pointer}/${task.index}`;
  const form = useRef<HTMLFieldSetElement>(null);
  useLayoutEffect(() => void form.current?.parentElement?.scrollTo(0, 0), [task?.name]);
  return (
    <FormContext value={{ task, previewed, preview }}>
      {onShowError && (
        <div className="designer-form">
          <Button icon="alert" onClick={onShowError}>
            Fix the syntax error to use this form
          </Button>
        </div>
      )}
      <fieldset
        ref={form}
        className="designer-form"
        aria-label="Inspector"
        disabled={Boolean(onShowError)}
      >
        {task ? <PartForm key={key} task={task} /> : <WorkflowForm />}
      </fieldset>
    </FormContext>
  );
}
