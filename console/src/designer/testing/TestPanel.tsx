import type { ReactNode } from 'react';
import { stringAt, valueAt } from '../../diagram/graph';
import { formOf } from '../../forms/schema';
import { TimeField } from '../../forms/TimeField';
import { download } from '../../lib/files';
import { taskName } from '../../lib/format';
import { Badge, Button, Field, Select, TextArea, toast } from '../../ui';
import { useDesigner } from '../context';
import { normalize } from '../edit/encoding';
import { renderLines } from '../edit/render';
import { pickFile } from '../pickFile';
import { mockedEvents, scenarioWithEvents } from './events';
import { DataForm, EventMock, HumanMock, StepMock } from './mocks';
import {
  inputText,
  mockableTypes,
  mockedTasks,
  mockOf,
  START_FORM,
  startOf,
  type TestSetup,
} from './setup';
import type { TestRun } from './useTestRun';

type OnChange = (change: Partial<TestSetup>) => void;

const EVENTS_EXAMPLE = '- after: PT5M\n  with: { type: order.paid, data: { id: 1 } }';

const rowsOf = (text: string) => Math.min(12, Math.max(2, text.split('\n').length));

function MockForm({ run, onChange }: { run: TestRun; onChange: OnChange }) {
  const { source, graph, setup } = useDesigner();
  const tasks = mockedTasks(source.value, setup);
  const types = mockableTypes(source.value, tasks);
  const input = inputText(source.value, setup);
  const listens = [...graph.tasks.values()].some(({ kind }) => kind === 'listen');
  const result = run.isCurrent ? run.shown : undefined;
  const isSavable = result?.status === 'completed' || result?.status === 'failed';
  const save = async () => {
    if (!result) return;
    const name = stringAt(source.value, ['document', 'name']) ?? 'definition';
    const end =
      result.status === 'completed'
        ? { output: result.output }
        : { error: stringAt(result.error, ['type']) };
    const { compensations } = result;
    const expect = { path: result.path.map(taskName), compensations, ...end };
    const file = {
      definition: `${name}.yaml`,
      scenarios: { recorded: { ...(await scenarioWithEvents(source.value, setup)), expect } },
    };
    download(`${name}.test.yaml`, `${renderLines(file).join('\n')}\n`);
  };
  return (
    <>
      <DataForm
        label="Input"
        form={formOf(valueAt(source.value, START_FORM))}
        text={input}
        onChange={(text) => onChange({ input: text })}
      >
        <Field label="Input">
          <TextArea
            className="mono"
            rows={rowsOf(input)}
            value={input}
            onChange={({ target }) => onChange({ input: target.value })}
          />
        </Field>
      </DataForm>
      {tasks.length > 0 && <h3>Tasks</h3>}
      {tasks.map(({ task, key, type, mock, schema }) => {
        const Row = type === 'pawl.human' ? HumanMock : StepMock;
        return (
          <Row
            key={key}
            name={key}
            toReject={[valueAt(task.body, ['with', 'requiredToReject'])].flat()}
            mock={mock}
            schema={schema}
            onChange={(next) => onChange({ tasks: { ...setup.tasks, [key]: next } })}
          />
        );
      })}
      {mockedEvents(source.value, setup).map(({ task: { name, pointer }, mock, schema }) => (
        <EventMock
          key={pointer}
          name={name}
          mock={mock}
          schema={schema}
          onChange={(next) => onChange({ tasks: { ...setup.tasks, [name]: next } })}
        />
      ))}
      {types.length > 0 && <h3>Undo steps and reusable tasks</h3>}
      {types.map((type) => (
        <StepMock
          key={type}
          name={type}
          mock={mockOf(setup, type)}
          onChange={(mock) => onChange({ mocks: { ...setup.mocks, [type]: mock } })}
        />
      ))}
      {(listens || setup.events !== '') && (
        <details open={setup.events !== '' || undefined}>
          <summary className="muted small">Advanced</summary>
          <Field label="Events" hint="They are published at these times after the start.">
            <TextArea
              className="mono"
              rows={rowsOf(setup.events)}
              placeholder={EVENTS_EXAMPLE}
              value={setup.events}
              onChange={({ target }) => onChange({ events: target.value })}
            />
          </Field>
        </details>
      )}
      <Button
        icon="download"
        disabledReason={isSavable ? undefined : 'The test run has to finish first.'}
        onClick={() => void save().catch((error: Error) => toast(error.message, 'danger'))}
      >
        Download as a scenario file
      </Button>
    </>
  );
}

function FileForm({ run, onChange }: { run: TestRun; onChange: OnChange }) {
  const { setup } = useDesigner();
  return (
    <>
      <div className="scenarios">
        {run.results.map((result) => (
          <Button
            key={result.scenario}
            variant="ghost"
            aria-pressed={result === run.shown}
            onClick={() => run.show(result.scenario)}
          >
            <Badge tone={result.passed ? 'success' : 'danger'}>
              {result.passed ? 'Passed' : 'Failed'}
            </Badge>
            <span className="truncate">{result.scenario}</span>
          </Button>
        ))}
      </div>
      <Field label="Scenario file" hint="The format is that of pawl def test.">
        <TextArea
          className="mono"
          rows={8}
          wrap="off"
          value={setup.file}
          onChange={({ target }) => onChange({ file: target.value })}
        />
      </Field>
      <Button icon="upload" onClick={() => pickFile((text) => onChange({ file: normalize(text) }))}>
        Import a scenario file
      </Button>
    </>
  );
}

/** `children` take the place of the form for mocked tasks. */
export function TestPanel(props: { run: TestRun; onChange: OnChange; children?: ReactNode }) {
  const { run, onChange, children } = props;
  const { setup } = useDesigner();
  const { mode } = setup;
  const Form = mode === 'file' ? FileForm : MockForm;
  return (
    <div className="designer-form">
      <Field label="Test with">
        <Select
          value={mode}
          onChange={({ target }) => onChange({ mode: target.value as TestSetup['mode'] })}
        >
          <option value="mocks">Mocked steps</option>
          <option value="file">A scenario file</option>
        </Select>
      </Field>
      {mode === 'mocks' && (
        <TimeField
          label="The test starts at"
          hint={setup.now === '' ? 'Without a time, it starts today at 09:00.' : undefined}
          required={false}
          value={setup.now ?? startOf(setup)}
          onChange={(now = '') => onChange({ now })}
        />
      )}
      {(mode === 'mocks' && children) || <Form run={run} onChange={onChange} />}
    </div>
  );
}
