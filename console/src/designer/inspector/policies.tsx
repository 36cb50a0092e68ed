// The forms for flow directives, timeouts and retries.
import { stringAt, valueAt, type Path, type Task } from '../../diagram/graph';
import { isObject } from '../../lib/json';
import { Button } from '../../ui';
import { useDesigner } from '../context';

import { addRetries, clearValue, DEFAULT_RETRY, setValue, type Action } from '../edit/actions';
import { exitOf, shownName } from '../edit/waiting';
import { ChoiceField, ValueField, type ValueFieldProps } from './fields';
import { TimeField } from './TimeField';

const DURATION_EXAMPLE = '30 seconds, 2 days or 1h30m';

function useNames(kind: 'retries' | 'timeouts'): string[] {
  const named = valueAt(useDesigner().source.value, ['use', kind]);
  return isObject(named) ? Object.keys(named) : [];
}

interface ThenFieldProps {
  label: string;
  task: Task;
  /** The map that has the `then`. */
  base: Path;
  /** The label of the choice without a `then`, if the member is optional. */
  absent?: string;
}

function jumpOptions({ list }: Task): [string, string][] {
  const siblings = list.role === 'branches' ? [] : list.tasks.filter((task) => !exitOf(task));
  return siblings.map((task) => [task.name, `Go to ${shownName(task)}`]);
}

export function ThenField({ label, task, base, absent }: ThenFieldProps) {
  const { source } = useDesigner();
  const path = [...base, 'then'];
  const value = stringAt(source.value, path) ?? '';

  const options: [string, string][] = [
    ['continue', 'Continue'],
    ...jumpOptions(task),
    ['exit', 'Leave this list'],
    ['end', 'End the workflow'],
  ];
  if (absent !== undefined) options.splice(0, value === 'continue' ? 0 : 1, ['', absent]);
  const toAction = (target: string) =>
    target === ''
      ? { changes: clearValue(source.value, path, base.length) }
      : setValue(path, target);
  return <ChoiceField label={label} value={value} options={options} toAction={toAction} />;
}

export function TimeoutField({ base, ...props }: Partial<ValueFieldProps> & { base: Path }) {
  const { source } = useDesigner();
  const names = useNames('timeouts');
  const path = [...base, 'timeout'];
  const name = stringAt(source.value, path);
  const toAction = (chosen: string) =>
    chosen === ''
      ? { changes: clearValue(source.value, path, base.length) }
      : setValue(path, chosen);
  return (
    <div className="field-pair">
      {(names.length > 0 || name !== undefined) && (
        <ChoiceField
          label="Shared timeout"
          value={name ?? ''}
          options={[['', 'None'], ...names.map((each) => [each, each] as const)]}
          toAction={toAction}
        />
      )}
      {name === undefined && (
        <TimeField
          label="Timeout"
          use="timeout"
          base={base}
          path={['timeout', 'after']}
          {...(base.length === 0 && {
            place: undefined,
            expand: undefined,
            placeholder: DURATION_EXAMPLE,
          })}
          {...props}
        />
      )}
    </div>
  );
}

/** Edits the member `retry` of the map at `base`, or the shared policy that it names. */
export function RetryFields({ base, absent }: { base: Path; absent: string }) {
  const { source } = useDesigner();
  const names = useNames('retries');
  const own = [...base, 'retry'];
  const retry = valueAt(source.value, own);
  const isShared = typeof retry === 'string';
  const policy = isShared ? ['use', 'retries', retry] : own;
  const backoff = Object.keys(valueAt(source.value, [...policy, 'backoff']) ?? {})[0] ?? 'constant';
  const choose = (choice: string): Action => {
    if (choice === 'none') return { changes: clearValue(source.value, own, base.length) };
    return setValue(
      own,
      choice === 'own'
        ? (valueAt(source.value, policy) ?? DEFAULT_RETRY)
        : choice.slice('use:'.length),
    );
  };
  return (
    <>
      <ChoiceField
        label="Retry policy"
        value={isShared ? `use:${retry}` : retry === undefined ? 'none' : 'own'}
        options={[
          ['none', absent],
          ['own', 'Custom'],
          ...names.map((name) => [`use:${name}`, `Shared: ${name}`] as const),
        ]}
        toAction={choose}
        hint={isShared && 'Changes below apply to every task that uses this policy.'}
      />
      {isObject(valueAt(source.value, policy)) && (
        <div className="field-pair">
          <ValueField
            label="Maximum retries"
            base={policy}
            path={['limit', 'attempt', 'count']}
            type="number"
            placeholder="Unlimited"
          />
          <ValueField
            label="First delay"
            base={policy}
            path={['delay']}
            type="duration"
            placeholder="None"
          />
          <ChoiceField
            label="Backoff"
            value={backoff}
            options={[
              ['constant', 'Constant'],
              ['linear', 'Linear'],
              ['exponential', 'Exponential'],
            ]}
            toAction={(kind) => setValue([...policy, 'backoff'], { [kind]: {} })}
          />
          {backoff === 'exponential' && (
            <ValueField
              label="Maximum delay"
              base={[...policy, 'backoff', backoff]}
              path={['maxDelay']}
              type="duration"
              placeholder="None"
            />
          )}
          <ValueField
            label="Timeout per attempt"
            base={policy}
            path={['limit', 'attempt', 'duration']}
            type="duration"
            placeholder="None"
          />
          <ValueField
            label="Stop retrying after"
            base={policy}
            path={['limit', 'duration']}
            type="duration"
            placeholder="Never"
          />
        </div>
      )}
    </>
  );
}

/** Only a `try` can retry, so a task gets its retries from one that contains only that task. */
export function StepRetries({ task }: { task: Task }) {
  const { graph, attempt } = useDesigner();
  const { owner, role, tasks } = task.list;
  const wrapper = role === 'try' && tasks.length === 1 ? owner : undefined;
  const hasRetries = valueAt(wrapper?.body, ['catch', 'retry']) !== undefined;
  return wrapper && hasRetries ? (
    <RetryFields base={[...wrapper.path, 'catch']} absent="Default" />
  ) : (
    <Button
      icon="retry"
      title="Put this task into a try with a retry policy"
      onClick={() => attempt(() => addRetries(graph, task))}
    >
      Add retries
    </Button>
  );
}
