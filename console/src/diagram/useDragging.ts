import { useState, type DragEvent, type RefObject } from 'react';
import { contains, type Graph, type Slot, type Task } from './graph';
import { portOffset, TERMINAL, type Point, type Scene } from './layout';

/** The drag data type of a new task. The diagram passes its text to `Editing.onDrop`. */
export const NEW_TASK_TYPE = 'application/x-pawl-new-task';
const INTERNAL_TYPE = 'application/x-pawl-diagram';

/** The callbacks that make a diagram editable. */
export interface Editing {
  /** Reports whether a task can be added there. */
  isOpen: (slot: Slot) => boolean;
  onAdd: (slot: Slot) => void;
  onDrop: (data: string, slot: Slot) => void;
  onMove: (task: Task, slot: Slot) => void;
  onRemove: (task: Task) => void;
  onConnect: (from: Task, caseIndex: number | undefined, to: Task | 'end') => void;
}

interface Source {
  task: Task;
  /** Present if a transition is drawn from the task, absent if the task is moved. */
  port?: { caseIndex?: number };
}

interface Hover {
  slot?: Slot;
  target?: Task | 'end';
  line?: readonly [Point, Point];
}

function nearestSlot(scene: Scene, [x, y]: Point, moved?: Task): Slot | undefined {
  let nearest: Slot | undefined;
  let least = Infinity;
  for (const slot of scene.slots) {
    // Cards are wide, so the horizontal distance counts less.
    const distance = Math.hypot((slot.at[0] - x) / 2, slot.at[1] - y);
    if (distance < least && !(moved && contains(moved, slot.list))) {
      [nearest, least] = [slot, distance];
    }
  }
  return nearest;
}

/** Prefers a task in the list of `from`, since only those can be the target of a transition. */
function targetAt(scene: Scene, [x, y]: Point, from: Task): Hover['target'] {
  if (Math.hypot(scene.end[0] - x, scene.end[1] - y) < TERMINAL.width / 2) return 'end';
  const under = scene.boxes
    .filter((box) => x >= box.x && x <= box.x + box.width && y >= box.y && y <= box.y + box.height)
    .map(({ task }) => task);
  const target = under.find(({ list }) => list === from.list) ?? under.at(-1);
  return target && target !== from && !contains(target, from.list) ? target : undefined;
}

export interface Dragging extends Hover {
  moved?: Task;
  handlers: Partial<
    Record<
      `onDrag${'Start' | 'Enter' | 'Over' | 'Leave' | 'End'}` | 'onDrop',
      (event: DragEvent) => void
    >
  >;
}

/** Tracks dropping a new task, moving a task, and drawing a transition. */
export function useDragging(
  canvas: RefObject<HTMLElement | null>,
  graph: Graph,
  scene: Scene,
  zoom: number,
  editing?: Editing,
): Dragging {
  const [source, setSource] = useState<Source>();
  const [hover, setHover] = useState<Hover>({});
  if (!editing) return { handlers: {} };

  const locate = (event: DragEvent): Hover | undefined => {
    const { types } = event.dataTransfer;
    const origin = canvas.current?.getBoundingClientRect();
    if (!origin) return undefined;
    const at: Point = [(event.clientX - origin.x) / zoom, (event.clientY - origin.y) / zoom];
    if (types.includes(NEW_TASK_TYPE)) return { slot: nearestSlot(scene, at) };
    const box = scene.boxes.find(({ task }) => task === source?.task);
    if (!types.includes(INTERNAL_TYPE) || !box) return undefined;
    if (!source?.port) return { slot: nearestSlot(scene, at, box.task) };
    const port: Point = [box.x + box.width, box.y + portOffset(source.port.caseIndex)];
    return { target: targetAt(scene, at, box.task), line: [port, at] };
  };
  const onDragOver = (event: DragEvent) => {
    const next = locate(event);
    if (!next) return;
    event.preventDefault();
    setHover((before) => (!next.line && before.slot === next.slot ? before : next));
  };
  const onDragEnd = () => {
    setSource(undefined);
    setHover({});
  };
  const handlers: Dragging['handlers'] = {
    onDragStart(event) {
      if (!(event.target instanceof HTMLElement)) return;
      const { port } = event.target.dataset;
      const pointer = event.target.closest<HTMLElement>('[data-task]')?.dataset.task;
      const task = graph.tasks.get(pointer ?? '');
      if (!task) return;
      event.dataTransfer.setData(INTERNAL_TYPE, task.pointer);
      event.dataTransfer.effectAllowed = 'move';
      const caseIndex = port ? Number(port) : undefined;
      setSource({ task, port: port === undefined ? undefined : { caseIndex } });
    },
    onDragEnter: onDragOver,
    onDragOver,
    onDragLeave(event) {
      const { relatedTarget, currentTarget } = event;
      if (!(relatedTarget instanceof Node && currentTarget.contains(relatedTarget))) setHover({});
    },
    onDragEnd,
    onDrop(event) {
      const { slot, target } = locate(event) ?? {};
      const data = event.dataTransfer.getData(NEW_TASK_TYPE);
      onDragEnd();
      if (!slot && !target) return;
      event.preventDefault();
      if (slot && data) editing.onDrop(data, slot);
      else if (slot && source) editing.onMove(source.task, slot);
      else if (target && source) editing.onConnect(source.task, source.port?.caseIndex, target);
    },
  };
  return { ...hover, moved: source?.port ? undefined : source?.task, handlers };
}
