// Writes the control flow that waiting.ts recognises.
import { buildGraph, type Graph, type Members, type Slot, type Task } from '../../diagram/graph';
import { keepAs } from '../data/kept';
import { freeKey } from '../data/results';
import { addTask, removeTask, setValue, uniqueName, unwrap, wrap, type Action } from './actions';
import { applyToValue, isEqual, type Change } from './changes';
import { EditError } from './source';
import { exitCondition, NO_ANSWER, waitingOf, type Exit, type Waiting } from './waiting';

/** The ending that compensates. Any other is a flow directive, which cannot contain a slash. */
export const UNDO = '/undo';

const OUTER = ['if', 'input', 'export', 'then'];
const UNDO_TASK = { call: 'pawl.compensate', then: 'end' };
const EXITS = {
  overdue: { name: 'deadline passed', outcome: 'No answer in time' },
  rejected: { name: 'rejected', outcome: 'Rejected' },
};

type Step = (waiting: Waiting, graph: Graph) => Action | undefined;

const free = (graph: Graph, name: string) => uniqueName(name, graph.tasks.values());

/** Runs each step on the result of the one before. A step that moves the task selects a part. */
function inSteps(document: unknown, start: Action, ...steps: Step[]): Action {
  const selectTask: Step = ({ task }) => ({ changes: [], select: task.pointer });
  return [...steps, selectTask].reduce<Action>((done, step) => {
    const graph = buildGraph(done.changes.reduce(applyToValue, document));
    const next = step(waitingOf(graph.tasks.get(done.select ?? '')) as Waiting, graph);
    return {
      changes: [...done.changes, ...(next?.changes ?? [])],
      select: next?.select ?? done.select,
    };
  }, start);
}

const at = ({ task }: Waiting): Action => ({ changes: [], select: task.pointer });

const leaveBranch: Step = ({ outer }, graph) =>
  outer.list.role === 'branches'
    ? wrap(outer, free(graph, 'branch'), { do: [] }, ['do'], [])
    : undefined;

/** Moves the export that an escalation repeats to its `try`, so that wrappers can take it over. */
const joinExports: Step = ({ escalation }) => {
  if (!escalation) return undefined;
  const { wrapper, first, second } = escalation;
  const value = first.body.export;
  if (!value || wrapper.body.export || !isEqual(value, second.body.export)) return undefined;
  return {
    changes: [
      ...[first, second].map(({ path }): Change => ({ op: 'remove', path: [...path, 'export'] })),
      { op: 'set', path: [...wrapper.path, 'export'], value },
    ],
  };
};

const keepResult: Step = ({ task, outer, key }, graph) => {
  if (outer.body.if !== undefined || outer.body.then !== undefined)
    throw new EditError(
      `"${outer.name}" has a condition or a next task of its own. Put it into a group, and set them there.`,
    );
  if (key) return undefined;
  if (outer.body.export)
    throw new EditError(`"${outer.name}" has an export of its own. Remove it under Advanced.`);
  return setValue([...outer.path, 'export'], keepAs(freeKey(graph, task.name)));
};

const catchTimeout: Step = ({ task, escalation, deadline }, graph) => {
  if (deadline) return undefined;
  const errors = { with: { type: 'timeout' } };
  const body = {
    try: [],
    catch: { errors, do: [{ [free(graph, 'no answer')]: { set: NO_ANSWER } }] },
  };
  return wrap(escalation?.wrapper ?? task, free(graph, 'with deadline'), body, ['try'], OUTER);
};

const remove = (task?: Task) => task && { changes: removeTask(task).changes };

function undoTaskOf(group: Task): Task | undefined {
  const last = group.lists[0]?.tasks.at(-1);
  return isEqual(last?.body, UNDO_TASK) ? last : undefined;
}

export function endingOf(group: Task): string {
  if (undoTaskOf(group)) return UNDO;
  return typeof group.body.then === 'string' ? group.body.then : 'continue';
}

function exitSteps(exit: Exit, ending: string): Step[] {
  const { name, outcome } = EXITS[exit];
  const insert: Step = (waiting, graph) => {
    if (waiting[exit]) return undefined;
    const { list, index } = waiting.overdue ?? waiting.outer;
    const tasks = [{ [free(graph, 'outcome')]: { set: { outcome } } }];
    const value = { [free(graph, name)]: { if: exitCondition(exit, waiting.key), do: tasks } };
    return { changes: [{ op: 'insert', path: list.path, index: index + 1, value }] };
  };
  const end: Step = (waiting, graph) => {
    const group = waiting[exit] as Task;
    const undo = undoTaskOf(group);
    const { changes } = setValue([...group.path, 'then'], ending === UNDO ? 'end' : ending);
    if (undo && ending !== UNDO) changes.push(...removeTask(undo).changes);
    if (!undo && ending === UNDO) {
      const [index, value] = [
        group.lists[0]?.tasks.length ?? 0,
        { [free(graph, 'undo')]: UNDO_TASK },
      ];
      changes.push({ op: 'insert', path: [...group.path, 'do'], index, value });
    }
    return { changes };
  };
  // The ending comes before the wrapper, which then takes over a jump back to the task.
  return [
    leaveBranch,
    joinExports,
    keepResult,
    insert,
    end,
    ...(exit === 'overdue' ? [catchTimeout] : []),
  ];
}

/** Sets how an exit ends, and adds the exit if it is missing. An empty ending removes it. */
export function setEnding(document: unknown, waiting: Waiting, exit: Exit, ending: string): Action {
  if (ending !== '') return inSteps(document, at(waiting), ...exitSteps(exit, ending));
  return inSteps(
    document,
    at(waiting),
    (now) => remove(now[exit]),
    ({ deadline }) => (deadline && exit === 'overdue' ? unwrap(deadline) : undefined),
  );
}

/** Replaces the switch of an older approval with an exit that holds tasks. */
export function replaceDecision(document: unknown, waiting: Waiting): Action {
  const [approved, rejected] = waiting.decision?.cases ?? [];
  const isPlain = approved?.when === `$context.${waiting.key}.value.approved == true`;
  if (!isPlain || approved.then !== 'continue' || !rejected || rejected.when !== undefined)
    throw new EditError(
      'Approved must continue, and both cases must have their original conditions.',
    );
  const steps = exitSteps('rejected', rejected.then);
  return inSteps(document, at(waiting), ({ decision }) => remove(decision), ...steps);
}

export function addApproval(document: unknown, slot: Slot, name: string, body: Members): Action {
  // Rejecting one item of a loop must not drop the others.
  const ending = slot.list.owner?.kind === 'for' ? 'exit' : UNDO;
  const added = addTask(buildGraph(document), slot, name, body);
  return inSteps(document, added, ...exitSteps('rejected', ending));
}

export function addReminders(
  document: unknown,
  waiting: Waiting,
  wait: unknown,
  mail: Members,
): Action {
  return inSteps(document, at(waiting), joinExports, ({ outer }, graph) => {
    const interval = free(graph, 'interval');
    const remind = { do: [{ [free(graph, 'reminder')]: mail }], then: interval };
    const branch = { do: [{ [interval]: { wait } }, { [free(graph, 'remind')]: remind }] };
    const body = { fork: { compete: true, branches: [{ [free(graph, 'reminders')]: branch }] } };
    return wrap(outer, free(graph, 'with reminders'), body, ['fork', 'branches'], OUTER);
  });
}

export function removeReminders(document: unknown, waiting: Waiting): Action {
  return inSteps(document, at(waiting), ({ reminders }) => reminders && unwrap(reminders.race));
}
