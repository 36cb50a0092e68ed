import { stringAt, type Task } from '../../diagram/graph';
import { useStore } from '../../lib/store';
import { inputTimeOf, readTime, spelledTime, timeStyle } from '../../lib/time';
import { parseTime } from '../data/literals';
import { setValue } from '../edit/actions';
import { EditError } from '../edit/source';
import { tomorrow } from '../templates';
import { ChoiceField, TextField } from './fields';
import { PERIOD_EXAMPLES, TimeField, timePicking } from './TimeField';

function timestampOf(text: string): string {
  if (text.startsWith('${')) return text;
  if (text === '') throw new EditError('Enter a date and a time.');
  return parseTime(text);
}

export function WaitForm({ task }: { task: Task }) {
  const path = [...task.path, 'wait'];
  const wait = stringAt(task.body, ['wait']) ?? '';
  const isTime = /^\d{4}-/.test(wait);
  const style = useStore(timeStyle);
  const toReading = (text: string) => {
    const { value } = readTime(text, style);
    return value === undefined ? undefined : spelledTime(value, style);
  };
  const isComputed = wait.includes('${');
  return (
    <>
      <ChoiceField
        label="Wait"
        value={isComputed ? 'Until a calculated time' : isTime ? 'until' : 'for'}
        options={[
          ['for', 'For a duration'],
          ['until', 'Until a time'],
        ]}
        toAction={(mode) => setValue(path, mode === 'for' ? 'PT1M' : tomorrow())}
      />
      {isTime && !isComputed ? (
        <TextField
          label="Time"
          inputType="datetime-local"
          value={inputTimeOf(wait, style)}
          toReading={toReading}
          toAction={(text) => setValue(path, timestampOf(text))}
          picking={timePicking('time')}
          hint="Enter a time, or pick a field."
        />
      ) : (
        <TimeField
          label={isComputed ? 'Time' : 'Duration'}
          use="time"
          base={task.path}
          path={['wait']}
          isRequired
          hint={
            isComputed
              ? 'A date without a time means 00:00 UTC.'
              : `For example ${PERIOD_EXAMPLES}.`
          }
        />
      )}
    </>
  );
}
