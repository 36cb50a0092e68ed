// Automatic layout. A flow directive never leaves its list, so each list is laid out by itself: its
// tasks form a column in document order, and jumps run in lanes beside the column. A container is
// one box of the list around it.
import { exitOf, waitingOf } from '../designer/edit/waiting';
import { compensationOf, lastSegment } from './describe';
import {
  stringAt,
  type Graph,
  type Slot,
  type Task,
  type TaskList,
  type Transition,
} from './graph';

export const CARD_WIDTH = 200;
export const HEAD_HEIGHT = 50;
export const ROW_HEIGHT = 26;
const TERMINAL = { width: 72, height: 28 };
export const EMPTY_SLOT = { width: 128, height: 40 };
const GAP = 38;
const PADDING = 12;
const MARGIN = 20;
const LANE = 12;
const STUB_WIDTH = 56;
const ASIDE = 32;
const PORT_IN = 15;
const PORT_OUT = 35;

export type Point = readonly [x: number, y: number];

export interface Box {
  task: Task;
  x: number;
  y: number;
  width: number;
  height: number;
}

export interface Edge {
  points: Point[];
  hasArrow: boolean;
  isError?: boolean;
  /** The edge is taken with any of these transitions, or when the run enters or leaves a task. */
  transitions?: Transition[];
  enters?: Task;
  leaves?: Task;
}

export interface Label {
  at: Point;
  text: string;
  role: 'branch' | 'error' | 'end' | 'missing';
}

export interface Scene {
  width: number;
  height: number;
  start: Point;
  end: Point;
  /** In document order. */
  boxes: Box[];
  edges: Edge[];
  labels: Label[];
  slots: (Slot & { at: Point })[];
}

/** A measured part of the diagram. The flow runs along its axis, from top to bottom. */
interface Block {
  /** Where jumps attach, if that is not at `left` and `right`. */
  ports?: Record<'left' | 'right', number>;
  left: number;
  right: number;
  height: number;
  place: (scene: Scene, axis: number, top: number) => void;
}

function headHeight(task: Task): number {
  const rows = task.cases.length + (compensationOf(task) === undefined ? 0 : 1);
  return HEAD_HEIGHT + rows * ROW_HEIGHT;
}

function portOffset(caseIndex?: number): number {
  return caseIndex === undefined ? PORT_OUT : HEAD_HEIGHT + (caseIndex + 0.5) * ROW_HEIGHT;
}

function labelOf({ from, cause, caseIndex }: Transition): string | undefined {
  if (cause === 'skipped' && exitOf(from))
    return exitOf(from) === 'rejected' ? 'approved' : 'in time';
  if (cause === 'case') return from.cases[caseIndex ?? 0]?.name;
  if (cause === 'then') return from.kind === 'switch' ? 'no match' : undefined;
  return cause === 'skipped' ? 'if not' : 'caught';
}

/** Reports whether a transition is drawn straight down, to whatever is below its task. */
function isStraight({ from, to, cause }: Transition): boolean {
  if (exitOf(from)) return cause === 'skipped';
  const next = from.list.role === 'branches' ? undefined : from.list.tasks[from.index + 1];
  return next ? to === next : to === 'exit' || (to === 'end' && !from.list.owner);
}

function isStub(transition: Transition): boolean {
  const { from, to } = transition;
  const ends = to === 'end' || (to === 'exit' && !from.list.owner);
  return !isStraight(transition) && (ends || to === 'missing');
}

interface Row {
  task: Task;
  block: Block;
  top: number;
}

interface Jump {
  transition: Transition;
  source: Row;
  target?: Row;
  side: 'left' | 'right';
  from: number;
  to: number;
  /** The distance of its lane from the axis. */
  lane: number;
}

function reach({ task, block }: Row, side: Jump['side']): number {
  return block[side] + (side === 'right' && task.transitions.some(isStub) ? STUB_WIDTH : 0);
}

/** Gives shorter jumps the inner lanes. Jumps to one target may share a lane. */
function routeJumps(rows: Row[], exit: number): Jump[] {
  const span = ({ from, to }: Jump) => [Math.min(from, to), Math.max(from, to)] as const;
  const jumps = rows.flatMap((source) =>
    source.task.transitions
      .filter((transition) => !isStraight(transition) && !isStub(transition))
      .map((transition): Jump => {
        const target = typeof transition.to === 'object' ? rows[transition.to.index] : undefined;
        const from = source.top + portOffset(transition.caseIndex);
        const to = target ? target.top + PORT_IN : exit;
        return {
          transition,
          source,
          target,
          side: to > from ? 'right' : 'left',
          from,
          to,
          lane: 0,
        };
      }),
  );
  jumps.sort((a, b) => Math.abs(a.to - a.from) - Math.abs(b.to - b.from));
  jumps.forEach((jump, routed) => {
    const [top, bottom] = span(jump);
    const passed = rows.filter((row) => row.top <= bottom && row.top + row.block.height >= top);
    jump.lane = Math.max(...passed.map((row) => reach(row, jump.side))) + 2 * LANE;
    for (const other of jumps.slice(0, routed)) {
      const [otherTop, otherBottom] = span(other);
      if (other.side !== jump.side || otherTop > bottom || otherBottom < top) continue;
      jump.lane = Math.max(jump.lane, other.lane + (other.to === jump.to ? 0 : LANE));
    }
  });
  return jumps;
}

function placeJump(scene: Scene, jump: Jump, axis: number, top: number): void {
  const x = (distance: number) => axis + (jump.side === 'right' ? distance : -distance);
  const port = ({ block }: Row) => (block.ports ?? block)[jump.side];
  scene.edges.push({
    points: [
      [x(port(jump.source)), top + jump.from],
      [x(jump.lane), top + jump.from],
      [x(jump.lane), top + jump.to],
      [x(jump.target ? port(jump.target) : 0), top + jump.to],
    ],
    hasArrow: true,
    isError: jump.transition.cause === 'caught',
    transitions: [jump.transition],
  });
}

/** Draws the transitions of a task that need no lane. The straight one ends at `below`. */
function placeExits(scene: Scene, row: Row, axis: number, top: number, below: number): void {
  const { task, block } = row;
  const straight = task.transitions.filter(isStraight);
  const bottom = top + row.top + (exitOf(task) ? 0 : block.height);
  const isContinued = exitOf(task.list.tasks[task.index + 1]) !== undefined;
  if (straight.length > 0) {
    const isBranch = task.list.role === 'branches';
    scene.edges.push({
      points: [
        [axis, bottom],
        [axis, top + below],
      ],
      hasArrow:
        !isBranch && !isContinued && (task.index + 1 < task.list.tasks.length || !task.list.owner),
      transitions: straight,
    });
    const names = straight.map(labelOf);
    if (!names.includes(undefined)) {
      const at: Point = exitOf(task) ? [axis - 72, bottom + HEAD_HEIGHT] : [axis + 16, bottom + 14];
      scene.labels.push({ at, text: names.join(', '), role: 'branch' });
    }
  }
  for (const transition of task.transitions.filter(isStub)) {
    const isCaught = transition.cause === 'caught';
    const y = top + row.top + portOffset(transition.caseIndex) + (isCaught ? ROW_HEIGHT : 0);
    const at: Point = [axis + block.right + 18, y];
    const role = transition.to === 'missing' ? 'missing' : 'end';
    scene.edges.push({
      points: [[axis + block.right, y], at],
      hasArrow: true,
      isError: isCaught,
      transitions: [transition],
    });
    scene.labels.push({ at, text: role === 'end' ? 'End' : '?', role });
  }
}

/** `place` of a column can stretch its last edge down to `bottom`. */
interface Column extends Block {
  place: (scene: Scene, axis: number, top: number, bottom?: number) => void;
}

function emptyColumn(list: TaskList): Column {
  const height = EMPTY_SLOT.height + 2 * GAP;
  return {
    left: EMPTY_SLOT.width / 2,
    right: EMPTY_SLOT.width / 2,
    height,
    place(scene, axis, top, bottom = top + height) {
      const points: Point[] = [
        [axis, top],
        [axis, bottom],
      ];
      scene.edges.push({ points, hasArrow: !list.owner, isError: list.role === 'catch' });
      scene.slots.push({ list, index: 0, at: [axis, top + height / 2] });
    },
  };
}

function column(list: TaskList, tasks: Task[], isEditable: boolean): Column {
  if (tasks.length === 0) return emptyColumn(list);
  const isBranch = list.role === 'branches';
  const gap = isBranch ? GAP / 2 : GAP;
  let height = gap;
  const rows = tasks.map((task): Row => {
    const row = { task, block: taskBlock(task, isEditable), top: height };
    height += row.block.height + gap;
    return row;
  });
  const jumps = isBranch ? [] : routeJumps(rows, height - 6);
  const width = (side: Jump['side']) =>
    Math.max(
      ...rows.map((row) => reach(row, side)),
      ...jumps.filter((jump) => jump.side === side).map(({ lane }) => lane),
    );
  return {
    left: width('left'),
    right: width('right'),
    height,
    place(scene, axis, top, bottom = top + height) {
      const addSlot = (index: number, y: number) => {
        if (!isBranch) scene.slots.push({ list, index, at: [axis, top + y - gap / 2 - 2] });
      };
      const points: Point[] = [
        [axis, top],
        [axis, top + gap],
      ];
      scene.edges.push({
        points,
        hasArrow: true,
        enters: tasks[0],
        isError: list.role === 'catch',
      });
      rows.forEach((row, index) => {
        addSlot(index, row.top);
        row.block.place(scene, axis, top + row.top);
        placeExits(scene, row, axis, top, rows[index + 1]?.top ?? bottom - top);
      });
      addSlot(rows.length, height);
      for (const jump of jumps) placeJump(scene, jump, axis, top);
    },
  };
}

function canLeave(tasks: Task[]): boolean {
  const exits = tasks.flatMap((task) => task.transitions).filter(({ to }) => to === 'exit');
  return tasks.length === 0 || exits.length > 0;
}

/** Connects a column at `x` to the axis of its container, above and below. */
function placeBeside(
  scene: Scene,
  tasks: Task[],
  isError: boolean,
  [axis, top]: Point,
  [x, bottom]: Point,
): void {
  const corner = (y: number, step: number): Point[] => [
    [axis, y],
    [axis, y + step],
    [x, y + step],
    [x, y + 2 * step],
  ];
  scene.edges.push({ points: corner(top, PADDING), hasArrow: false, isError, enters: tasks[0] });
  if (canLeave(tasks)) {
    scene.edges.push({ points: corner(bottom, -PADDING), hasArrow: false, leaves: tasks.at(-1) });
  }
}

function forkBlock(list: TaskList, isEditable: boolean): Block {
  if (list.tasks.length === 0) return emptyColumn(list);
  const branches = list.tasks.map((task) => ({ task, block: column(list, [task], isEditable) }));
  const margin = isEditable ? GAP / 2 : 0;
  const width = branches.reduce((sum, { block }) => sum + block.left + block.right + GAP, -GAP);
  const height = Math.max(...branches.map(({ block }) => block.height)) + 4 * PADDING;
  return {
    left: width / 2 + margin,
    right: width / 2 + margin,
    height,
    place(scene, axis, top) {
      let x = axis - width / 2;
      const y = top + 2 * PADDING + GAP / 2 + HEAD_HEIGHT / 2;
      scene.slots.push({ list, index: 0, at: [x - GAP / 2 + 3, y] });
      for (const { task, block } of branches) {
        x += block.left;
        placeBeside(scene, [task], false, [axis, top], [x, top + height]);
        block.place(scene, x, top + 2 * PADDING, top + height - 2 * PADDING);
        x += block.right + GAP;
        scene.slots.push({ list, index: task.index + 1, at: [x - GAP / 2 - 3, y] });
      }
    },
  };
}

function tryBlock(task: Task, attempt: TaskList, handler: TaskList, isEditable: boolean): Block {
  const main = column(attempt, attempt.tasks, isEditable);
  if (handler.tasks.length === 0 && !isEditable) return main;
  const side = column(handler, handler.tasks, isEditable);
  const offset = main.right + PADDING + side.left;
  const height = Math.max(main.height + PADDING, side.height + 2 * PADDING) + 2 * PADDING;
  const type = stringAt(task.body, ['catch', 'errors', 'with', 'type']);
  return {
    left: main.left,
    right: offset + side.right,
    height,
    place(scene, axis, top) {
      const points: Point[] = [
        [axis, top],
        [axis, top + 2 * PADDING],
      ];
      scene.edges.push({ points, hasArrow: false, enters: task });
      main.place(scene, axis, top + 2 * PADDING, top + height);
      placeBeside(scene, handler.tasks, true, [axis, top], [axis + offset, top + height]);
      side.place(scene, axis + offset, top + 2 * PADDING, top + height - 2 * PADDING);
      const text = `on ${type === undefined ? 'error' : lastSegment(type)}`;
      scene.labels.push({ at: [axis + offset / 2, top + PADDING], text, role: 'error' });
    },
  };
}

function innerBlock(task: Task, isEditable: boolean): Block | undefined {
  const [first, second] = task.lists;
  if (!first) return undefined;
  if (second) return tryBlock(task, first, second, isEditable);
  if (first.role === 'branches') return forkBlock(first, isEditable);
  return column(first, first.tasks, isEditable);
}

/** An exit branches off, so that the line of the usual answer runs straight past it. */
function exitBlock(task: Task, box: Block): Block {
  return {
    left: CARD_WIDTH / 2,
    right: ASIDE + box.left + box.right,
    height: box.height,
    ports: { left: -ASIDE, right: ASIDE + box.left + box.right },
    place(scene, axis, top) {
      const points: Point[] = [
        [axis, top],
        [axis, top + PORT_IN],
        [axis + ASIDE, top + PORT_IN],
      ];
      scene.edges.push({ points, hasArrow: true, enters: task });
      box.place(scene, axis + ASIDE + box.left, top);
    },
  };
}

/** The reminders hang below the task that waits. */
function remindedBlock(asking: Task, remind: Task, isEditable: boolean): Block {
  const [main, side] = [taskBlock(asking, isEditable), boxBlock(remind, isEditable)];
  const offset = main.height + 2 * PADDING;
  return {
    left: main.left,
    right: Math.max(main.right, ASIDE + side.left + side.right),
    height: offset + side.height,
    ports: main,
    place(scene, axis, top) {
      const down = (x: number, to: number): Point[] => [
        [x, top + main.height],
        [x, top + to],
      ];
      main.place(scene, axis, top);
      side.place(scene, axis + ASIDE + side.left, top + offset);
      scene.edges.push(
        { points: down(axis, offset + side.height), hasArrow: false, leaves: asking.list.owner },
        { points: down(axis + 2 * ASIDE, offset), hasArrow: true, enters: remind },
      );
    },
  };
}

/** The `try` and the `fork` that release 0.4.0 wrote for a deadline and reminders get no box. */
function taskBlock(task: Task, isEditable: boolean): Block {
  const { deadline, reminders } = waitingOf(task) ?? {};
  const inner = task.lists[0]?.tasks[0];
  if (inner && task === deadline) return taskBlock(inner, isEditable);
  if (inner && task === reminders?.race) return remindedBlock(inner, reminders.remind, isEditable);
  const box = boxBlock(task, isEditable);
  return exitOf(task) ? exitBlock(task, box) : box;
}

function boxBlock(task: Task, isEditable: boolean): Block {
  const inner = innerBlock(task, isEditable);
  const head = headHeight(task);
  const half = (side: 'left' | 'right') =>
    Math.max(CARD_WIDTH / 2, inner ? inner[side] + PADDING : 0);
  const [left, right, height] = [half('left'), half('right'), head + (inner?.height ?? 0)];
  return {
    left,
    right,
    height,
    place(scene, axis, top) {
      scene.boxes.push({ task, x: axis - left, y: top, width: left + right, height });
      inner?.place(scene, axis, top + head);
    },
  };
}

/** Lays out a graph. An editable diagram also has room for the lists that are still empty. */
export function layOut({ root }: Graph, isEditable: boolean): Scene {
  const block = column(root, root.tasks, isEditable);
  const axis = MARGIN + block.left;
  const top = MARGIN + TERMINAL.height;
  const scene: Scene = {
    width: axis + block.right + MARGIN,
    height: 2 * top + block.height,
    start: [axis, top - TERMINAL.height / 2],
    end: [axis, top + block.height + TERMINAL.height / 2],
    boxes: [],
    edges: [],
    labels: [],
    slots: [],
  };
  block.place(scene, axis, top);
  return scene;
}
