import { useState, type DragEvent, type RefObject } from 'react';
import { contains, type Graph, type Slot, type Task } from './graph';
import type { Point, Scene } from './layout';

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

export interface Dragging {
  slot?: Slot;
  moved?: Task;
  handlers: Partial<
    Record<
      `onDrag${'Start' | 'Enter' | 'Over' | 'Leave' | 'End'}` | 'onDrop',
      (event: DragEvent) => void
    >
  >;
}

/** Tracks dropping a new task and moving a task. */
export function useDragging(
  canvas: RefObject<HTMLElement | null>,
  graph: Graph,
  scene: Scene,
  zoom: number,
  editing?: Editing,
): Dragging {
  const [moved, setMoved] = useState<Task>();
  const [slot, setSlot] = useState<Slot>();
  if (!editing) return { handlers: {} };

  const locate = (event: DragEvent): Slot | undefined => {
    const { types } = event.dataTransfer;
    const origin = canvas.current?.getBoundingClientRect();
    if (!origin) return undefined;

    const at: Point = [(event.clientX - origin.x) / zoom, (event.clientY - origin.y) / zoom];
    if (types.includes(NEW_TASK_TYPE)) return nearestSlot(scene, at);

    const isOwn = types.includes(INTERNAL_TYPE) && scene.boxes.some(({ task }) => task === moved);
    return isOwn ? nearestSlot(scene, at, moved) : undefined;
  };
  const onDragOver = (event: DragEvent) => {
    const next = locate(event);
    if (!next) return;
    event.preventDefault();
    setSlot(next);
  };
  const onDragEnd = () => {
    setMoved(undefined);
    setSlot(undefined);
  };
  const handlers: Dragging['handlers'] = {
    onDragStart(event) {
      if (!(event.target instanceof HTMLElement)) return;
      const pointer = event.target.closest<HTMLElement>('[data-task]')?.dataset.task;
      const task = graph.tasks.get(pointer ?? '');
      if (!task) return;
      event.dataTransfer.setData(INTERNAL_TYPE, task.pointer);
      event.dataTransfer.effectAllowed = 'move';
      setMoved(task);
    },
    onDragEnter: onDragOver,
    onDragOver,
    onDragLeave(event) {
      const { relatedTarget, currentTarget } = event;
      if (!(relatedTarget instanceof Node && currentTarget.contains(relatedTarget)))
        setSlot(undefined);
    },
    onDragEnd,
    onDrop(event) {
      const target = locate(event);
      const data = event.dataTransfer.getData(NEW_TASK_TYPE);
      onDragEnd();
      if (!target) return;
      event.preventDefault();
      if (data) editing.onDrop(data, target);
      else if (moved) editing.onMove(moved, target);
    },
  };
  return { slot, moved, handlers };
}
