// The reminders, the deadline and the exits of a human task or a `listen`.
import { stringAt } from '../../diagram/graph';
import { Button } from '../../ui';
import { useDesigner } from '../context';
import { resourceOf } from '../data/resources';
import { addReminders, endingOf, removeReminders, setEnding, UNDO } from '../edit/intents';
import type { Exit, Waiting } from '../edit/waiting';
import { reminderMail } from '../templates';
import { ChoiceField, TextField } from './fields';
import { jumpOptions } from './policies';
import { RESOURCE_FORMS } from './resources';
import { PERIOD_EXAMPLES, periodOf, TimeField } from './TimeField';

const LABELS = { overdue: 'When the deadline passes', rejected: 'If rejected' };

export function EndingField({ waiting, exit }: { waiting: Waiting; exit: Exit }) {
  const { source } = useDesigner();
  const { outer, rejected, decision } = waiting;
  const { owner } = outer.list;
  const group = waiting[exit];
  const rejects = exit === 'overdue' && (rejected ?? decision);
  const options: [string, string][] = [
    [UNDO, 'Undo what was done, and end'],
    ['end', 'Keep what was done, and end'],
    ['continue', rejects ? 'Treat it as rejected' : 'Continue anyway'],
    ...jumpOptions(outer),
  ];
  if (owner)
    options.push(['exit', owner.kind === 'for' ? 'Go to the next item' : `Leave ${owner.name}`]);
  if (exit === 'overdue' && (group ?? !waiting.deadline))
    options.unshift(['', 'Fail with an error']);
  else if (!group) options.unshift(['', 'Not specified']);
  return (
    <ChoiceField
      label={
        exit === 'overdue' && waiting.escalation ? 'When the final deadline passes' : LABELS[exit]
      }
      value={group ? endingOf(group) : ''}
      options={options}
      toAction={(ending) => setEnding(source.value, waiting, exit, ending)}
      hint={group && `The tasks that you add to "${group.name}" run first.`}
    />
  );
}

export function ReminderFields({ waiting }: { waiting: Waiting }) {
  const { source, stepTypes, attempt } = useDesigner();
  const { task, reminders } = waiting;
  if (!reminders) {
    const mail = reminderMail(stringAt(task.body, ['with', 'title']) ?? task.name, stepTypes);
    return (
      <TextField
        label="Remind every"
        placeholder={PERIOD_EXAMPLES}
        value=""
        toAction={(text) =>
          text.trim() === ''
            ? { changes: [] }
            : addReminders(source.value, waiting, periodOf(text.trim(), 'time'), mail)
        }
      />
    );
  }
  const mail = reminders.remind.lists[0]?.tasks.find(({ body }) => resourceOf(body) === 'mail');
  return (
    <div className="builder-nested stack" role="group" aria-label="Reminder">
      <TimeField
        label="Remind every"
        use="time"
        base={reminders.interval.path}
        path={['wait']}
        isInterval
        isRequired
      />
      {mail && <RESOURCE_FORMS.mail task={mail} />}
      <div>
        <Button icon="trash" onClick={() => attempt(() => removeReminders(source.value, waiting))}>
          Remove the reminders
        </Button>
      </div>
    </div>
  );
}
