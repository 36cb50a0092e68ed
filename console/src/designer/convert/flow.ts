// Converts lists of tasks to blocks. A list may end the run, but it may not jump.
import { valueAt, type Task } from '../../diagram/graph';
import { capitalize } from '../../lib/format';
import { keptKey } from '../data/kept';
import { isApproval, isOutcome, waitingOf, type Waiting } from '../edit/waiting';
import { BRANCHES } from '../model/palette';
import { DONE, type Block, type Branch, type Exit } from '../model/process';
import { askOf, signalOf, stepOf } from './calls';
import { membersOf, reject, rejectValue, takeName, type Conversion } from './conversion';
import { conditionOf, templateOf, timeOf } from './data';

interface Flow {
  blocks: Block[];
  exit?: Exclude<Exit, { kind: 'back' }>;
}

const within = (outer: Conversion, { name }: Task) => ({ ...outer, place: `The task "${name}"` });

const named = (at: Conversion, { name }: Task) => ({
  id: takeName(at, name),
  title: capitalize(name),
});

/** Rejects a task with other members than these, or with an export that does more than keep. */
function allow(outer: Conversion, task: Task | undefined, ...known: string[]): void {
  if (!task) return;

  const at = within(outer, task);
  const { export: exported } = membersOf(at, task.body, known);
  membersOf(at, exported, ['as']);
  if (exported !== undefined && !keptKey(task)) reject(at, 'an export of its own');
}

function endsRun(outer: Conversion, task?: Task): boolean {
  const then = task?.body.then ?? 'continue';
  if (task && then !== 'continue' && then !== 'end')
    rejectValue(within(outer, task), 'jump to', then);
  return then === 'end';
}

/** Converts a list, whose last tasks may set an outcome and compensate. */
export function flowOf(at: Conversion, list: Task[], isLast: boolean): Flow {
  const tasks = [...list];
  const undo = tasks.at(-1)?.kind === 'compensate' ? tasks.pop() : undefined;
  const result = isOutcome(tasks.at(-1)) ? tasks.pop() : undefined;
  allow(at, undo, 'call', 'then');
  allow(at, result, 'set', ...(undo ? [] : ['then']));

  const blocks = tasks.flatMap((task) => blocksOf(within(at, task), task));
  const last = undo ?? result;
  if (!endsRun(at, last) && !isLast)
    return last ? reject(within(at, last), 'further tasks after it') : { blocks };

  const outcome = result
    ? templateOf(within(at, result), valueAt(result.body, ['set', 'outcome']))
    : DONE;
  return { blocks, exit: { kind: undo ? 'stop' : 'finish', outcome } };
}

function groupFlow(at: Conversion, group: Task): Flow {
  allow(at, group, 'do', 'if', 'then');
  return flowOf(at, group.lists[0]?.tasks ?? [], endsRun(at, group));
}

function rejectionOf(at: Conversion, { rejected, decision, key }: Waiting): Flow {
  if (rejected && !decision) return groupFlow(at, rejected);

  const [yes, no] = decision?.cases ?? [];
  const continues =
    yes?.when === `$context.${key}.value.approved == true` && yes.then === 'continue';
  const ends = no?.then === 'end' && no.when === undefined;
  if (rejected || !continues || !ends) reject(at, 'its own handling of a rejection');

  allow(at, decision, 'switch');
  return { blocks: [], exit: { kind: 'finish', outcome: 'Rejected' } };
}

function deadlineOf(at: Conversion, { task, deadline, overdue }: Waiting): Branch[] {
  const { after } = membersOf(at, task.body.timeout, ['after']);
  if (after === undefined && !deadline && !overdue) return [];

  const branch = { ...BRANCHES.deadline, time: timeOf(at, after) };
  if (!deadline && !overdue) {
    at.changes.add(`${at.place} no longer fails at its deadline. It ends the request.`);
    return [branch];
  }

  // A deadline that did not end the run also took the exit of a rejection.
  const flow = deadline && overdue && groupFlow(at, overdue);
  if (!deadline || !flow?.exit) reject(at, 'a deadline that does not end the run');

  const { errors } = membersOf(at, deadline.body.catch, ['errors', 'do']);
  membersOf(at, valueAt(errors, ['with']), ['type']);
  allow(at, deadline.lists[1]?.tasks[0], 'set');
  return [{ ...branch, ...flow }];
}

function reminderOf(at: Conversion, { reminders }: Waiting): Branch[] {
  if (!reminders) return [];

  const { branch, interval, remind } = reminders;
  allow(at, branch, 'do');
  allow(at, interval, 'wait');
  allow(at, remind, 'do', 'then');

  // The results of this branch never left its fork.
  const inner = { ...at, sources: new Map(at.sources) };
  const { blocks, exit } = flowOf(inner, remind.lists[0]?.tasks ?? [], false);
  if (exit) reject(at, 'a reminder that ends the run');
  return [{ ...BRANCHES.reminder, time: timeOf(at, interval.body.wait), blocks }];
}

function waitingBlock(at: Conversion, waiting: Waiting): Block {
  const { task, outer, deadline, reminders, rejected, decision } = waiting;
  if (waiting.escalation) reject(at, 'an escalation');
  if (!isApproval(task) && (rejected ?? decision)) reject(at, 'a rejection without an approval');

  const kept = (part?: Task) => (part === outer ? ['export'] : []);
  const own = task.kind === 'listen' ? ['listen', 'output'] : ['call', 'with'];
  allow(at, task, ...own, 'timeout', ...kept(task));
  allow(at, deadline, 'try', 'catch', ...kept(deadline));
  allow(at, reminders?.race, 'fork', 'export');

  const names = named(at, task);
  const timers = [...deadlineOf(at, waiting), ...reminderOf(at, waiting)];
  if (task.kind === 'listen')
    return { kind: 'wait', ...names, branches: [signalOf(at, waiting), ...timers] };

  const { needsReason, ...ask } = askOf(at, waiting, names.id);
  if (!isApproval(task)) return { ...ask, ...names, branches: timers };

  const answers: Branch[] = [
    { on: 'answer', label: 'Approve', blocks: [] },
    { on: 'answer', label: 'Reject', needsReason, refuses: true, ...rejectionOf(at, waiting) },
  ];
  return { ...ask, ...names, branches: [...answers, ...timers] };
}

/** Converts a task without its `if`. */
function taskFlow(at: Conversion, task: Task): Flow {
  const { kind, body } = task;
  if (kind === 'do') return groupFlow(at, task);
  if (kind !== 'call' && kind !== 'wait') rejectValue(at, 'kind', kind);

  const exit = endsRun(at, task) ? ({ kind: 'finish', outcome: DONE } as const) : undefined;
  if (kind === 'wait') {
    allow(at, task, 'wait', 'if', 'then');
    const branches = [{ ...BRANCHES.time, time: timeOf(at, body.wait) }];
    return { blocks: [{ kind, ...named(at, task), branches }], exit };
  }

  allow(at, task, 'call', 'with', 'output', 'export', 'metadata', 'if', 'then');
  return {
    blocks: [{ ...named(at, task), ...stepOf(at, body, keptKey(task)), branches: [] }],
    exit,
  };
}

function blocksOf(at: Conversion, task: Task): Block[] {
  // The exits below a task that waits become branches of its block.
  const waiting = waitingOf(task);
  if (waiting)
    return task === waiting.outer ? [waitingBlock(within(at, waiting.task), waiting)] : [];

  if (task.body.if === undefined) {
    const { blocks, exit } = taskFlow(at, task);
    return exit ? reject(at, 'an end without a condition') : blocks;
  }

  const branches: Branch[] = [
    { on: 'case', label: '', when: conditionOf(at, task.body.if), ...taskFlow(at, task) },
    { on: 'otherwise', label: 'Otherwise', blocks: [] },
  ];
  return [{ kind: 'choice', ...named(at, task), branches }];
}
