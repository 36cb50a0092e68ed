import { useMemo, useState } from 'react';
import { useDesigner } from '../designer/context';
import { TextDiff } from '../designer/DefinitionDiff';
import { parseSource } from '../designer/edit/source';
import { inputText } from '../designer/testing/setup';
import { TestOutcome } from '../designer/testing/TestOutcome';
import { useTestRun } from '../designer/testing/useTestRun';
import { capitalize, plural } from '../lib/format';
import { Badge, ErrorState, Field, Notice, TextArea } from '../ui';
import { FINDINGS_MAX, findingText, type Proposal } from './rounds';

/** Tests the proposal with the draft's mocks or scenarios. */
function TestRun({ text }: { text: string }) {
  const [setup, setSetup] = useState(useDesigner().setup);
  const source = useMemo(() => parseSource(text), [text]);
  const run = useTestRun(source, setup, true);
  return (
    <>
      {setup.mode === 'mocks' ? (
        <Field label="Input of the test run">
          <TextArea
            className="mono"
            rows={1}
            value={inputText(source.value, setup)}
            onChange={({ target }) => setSetup({ ...setup, input: target.value })}
          />
        </Field>
      ) : (
        run.results.map(({ scenario, passed }) => (
          <p key={scenario} className="wrap">
            <Badge tone={passed ? 'success' : 'danger'}>{passed ? 'Passed' : 'Failed'}</Badge>{' '}
            {scenario}
          </p>
        ))
      )}
      <TestOutcome run={run} />
    </>
  );
}

export function Review({ current, proposal }: { current: string; proposal: Proposal }) {
  const { text, valid, findings, failure } = proposal;
  return (
    <div className="stack">
      {failure !== undefined && <ErrorState title="A correction failed" error={failure} />}
      <Notice
        role="status"
        tone={!valid ? 'danger' : findings.length > 0 ? 'warning' : 'success'}
        title={
          findings.length > 0
            ? `The proposal still has ${plural(findings.length, 'problem')}`
            : 'The linter finds no problems in the proposal'
        }
      >
        {findings.slice(0, FINDINGS_MAX).map((finding, index) => (
          <p key={index} className="wrap">
            {capitalize(findingText(finding))}
          </p>
        ))}
      </Notice>
      {text === current ? <p>The model changed nothing.</p> : <TextDiff from={current} to={text} />}
      {valid && <TestRun text={text} />}
    </div>
  );
}
