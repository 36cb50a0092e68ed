import {
  useEffect,
  useMemo,
  useRef,
  type KeyboardEvent,
  type ReactNode,
  type SyntheticEvent,
} from 'react';
import { waitingOf } from '../designer/edit/waiting';
import { Button } from '../ui/Button';
import { Icon } from '../ui/Icon';
import { drawnTask, heatAt, runsAt, withHiddenStates } from './cards';
import { describeSlot } from './describe';
import './diagram.css';
import { Edges } from './Edges';
import { buildGraph, nearestTask, type Graph, type Task, type TaskList } from './graph';
import { layOut, type Box, type Point, type Scene } from './layout';
import { traceProgress, type Overlay } from './overlay';
import { reveal } from './reveal';
import { TaskCard } from './TaskCard';
import { useDragging, type Editing } from './useDragging';
import { useViewport } from './useViewport';

export type { Overlay };

export interface DiagramProps {
  /** The parsed definition. */
  document: unknown;
  overlay?: Overlay;
  selected?: string | null;
  onSelect?: (pointer: string | null) => void;
  label?: string;
  editing?: Editing;
}

const NO_OVERLAY: Overlay = {};
const ITEMS = '[data-task], [data-slot]';
const ZOOM_STEP = 1.25;

const positionOf = ([left, top]: Point) => ({ left, top });

/** Returns the tasks and slots in reading order, which is also the order of the arrow keys. */
function readingOrder(graph: Graph, scene: Scene): (Box | Scene['slots'][number])[] {
  const boxes = new Map(scene.boxes.map((box) => [box.task, box]));
  const slots = new Map(scene.slots.map((slot) => [`${slot.list.pointer}/${slot.index}`, slot]));
  const walk = (list: TaskList): ReturnType<typeof readingOrder> =>
    [
      slots.get(`${list.pointer}/0`),
      ...list.tasks.flatMap((task) => [
        boxes.get(task),
        ...task.lists.flatMap(walk),
        slots.get(`${list.pointer}/${task.index + 1}`),
      ]),
    ].filter((item) => item !== undefined);
  return walk(graph.root);
}

function drawnAt(graph: Graph, pointer?: string | null): Task | undefined {
  const task = nearestTask(graph, pointer ?? '');
  return task && drawnTask(task);
}

function cardOf(scroller: HTMLElement | null, pointer?: string): HTMLElement | undefined {
  const cards = scroller?.querySelectorAll<HTMLElement>('[data-task]') ?? [];
  return [...cards].find((card) => card.dataset.task === pointer);
}

/** Draws a definition, with a run or statistics on top of it. It fills its parent. */
export function Diagram(props: DiagramProps) {
  const { document: definition, overlay = NO_OVERLAY, onSelect, editing } = props;
  const isEditable = editing !== undefined;
  const scroller = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLDivElement>(null);
  const graph = useMemo(() => buildGraph(definition), [definition]);
  const scene = useMemo(() => layOut(graph, isEditable), [graph, isEditable]);
  const items = useMemo(() => readingOrder(graph, scene), [graph, scene]);
  const progress = useMemo(() => withHiddenStates(traceProgress(graph, overlay)), [graph, overlay]);
  const { isMeasured, zoom, zoomBy, fit, startPan } = useViewport(scroller, scene);
  const dragging = useDragging(canvas, graph, scene, zoom, editing);
  const selected = drawnAt(graph, props.selected);
  const tabStop = (scene.boxes.find(({ task }) => task === selected) ?? scene.boxes[0])?.task;

  // A diagram that is wider than the view opens at its start.
  useEffect(() => {
    const start = canvas.current?.querySelector('.diagram-terminal');
    if (isMeasured && scroller.current && start) reveal(scroller.current, start);
  }, [isMeasured]);

  const position = drawnAt(graph, overlay.current?.[0] ?? overlay.failed?.[0])?.pointer;
  useEffect(() => {
    const card = cardOf(scroller.current, position);
    if (scroller.current && card) reveal(scroller.current, card);
  }, [position, isMeasured]);

  // An edit replaces the card of a task whose pointer changes, which would drop the focus.
  useEffect(() => {
    const card = cardOf(scroller.current, selected?.pointer);
    if (!scroller.current || !card) return;
    reveal(scroller.current, card);
    const { activeElement, body } = document;
    if (activeElement === body || scroller.current.contains(activeElement)) {
      card.focus({ preventScroll: true });
    }
  }, [selected?.pointer]);

  const taskOf = ({ target }: SyntheticEvent): Task | undefined =>
    graph.tasks.get((target as Element).closest<HTMLElement>('[data-task]')?.dataset.task ?? '');

  const moveFocus = (event: KeyboardEvent): boolean => {
    const all = [...event.currentTarget.querySelectorAll<HTMLElement>(ITEMS)];
    const at = all.indexOf(event.target as HTMLElement);
    const to = { ArrowUp: at - 1, ArrowDown: at + 1, Home: 0, End: all.length - 1 }[event.key];
    const item = to === undefined ? undefined : all[to];
    item?.focus();
    if (item?.dataset.task) onSelect?.(item.dataset.task);
    return to !== undefined;
  };

  const handleKey = (event: KeyboardEvent): boolean => {
    const { key } = event;
    const task = taskOf(event);
    if (task && editing && event.altKey && (key === 'ArrowUp' || key === 'ArrowDown')) {
      const row = waitingOf(task)?.row ?? [task];
      const { list, index: first } = row[0];
      const index = first + (key === 'ArrowUp' ? -1 : row.length + 1);
      if (index >= 0 && index <= list.tasks.length) editing.onMove(task, { list, index });
    } else if (task && editing && (key === 'Delete' || key === 'Backspace')) editing.onRemove(task);
    else if (task && (key === 'Enter' || key === ' ')) onSelect?.(task.pointer);
    else if (key === 'Escape' && selected) onSelect?.(null);
    else return !event.altKey && moveFocus(event);
    return true;
  };

  const renderItem = (item: (typeof items)[number]): ReactNode => {
    if ('task' in item) {
      const { task } = item;
      return (
        <TaskCard
          key={task.pointer}
          box={item}
          state={progress.states.get(task)}
          visits={progress.visits.get(task)}
          marks={overlay.marks?.[task.pointer]}
          heat={heatAt(task, overlay.heat)}
          runs={runsAt(task, overlay.runs)}
          shares={overlay.shares?.[task.pointer]}
          isSelected={task === selected}
          isTabStop={task === tabStop}
          isEditable={isEditable}
          isMoved={task === dragging.moved}
        />
      );
    }
    if (!editing?.isOpen(item)) return null;
    const key = `${item.list.pointer}/${item.index}`;
    const isEmpty = item.list.tasks.length === 0;
    return (
      <button
        key={key}
        type="button"
        className={isEmpty ? 'diagram-slot empty' : 'diagram-slot'}
        style={positionOf(item.at)}
        tabIndex={tabStop ? -1 : 0}
        aria-label={`Add a task ${describeSlot(item)}`}
        data-slot={key}
        data-active={item === dragging.slot || undefined}
        onClick={() => editing.onAdd(item)}
      >
        <Icon name="plus" size={12} />
        {isEmpty && 'Add a task'}
      </button>
    );
  };

  return (
    <div className="diagram" role="group" aria-label={props.label ?? 'Diagram'}>
      <div
        ref={scroller}
        className="diagram-scroller"
        {...dragging.handlers}
        onPointerDown={(event) => {
          const isBackground = !(event.target as Element).closest(ITEMS);
          const { offsetX, offsetY, target } = event.nativeEvent;
          const { clientWidth, clientHeight } = event.currentTarget;
          const isScrollbar =
            target === event.currentTarget && (offsetX >= clientWidth || offsetY >= clientHeight);
          if (isBackground && !isScrollbar) startPan(event, () => onSelect?.(null));
        }}
        onClick={(event) => {
          const task = taskOf(event);
          if (task) onSelect?.(task.pointer);
        }}
        onKeyDown={(event) => handleKey(event) && event.preventDefault()}
      >
        <div
          className="diagram-extent"
          style={{ width: Math.floor(scene.width * zoom), height: Math.floor(scene.height * zoom) }}
        >
          <div
            ref={canvas}
            className="diagram-canvas"
            style={{ width: scene.width, height: scene.height, transform: `scale(${zoom})` }}
            data-dragging={dragging.slot ? true : undefined}
          >
            {scene.boxes.map(
              ({ task, x, y, width, height }) =>
                task.lists.length > 0 && (
                  <div
                    key={task.pointer}
                    className="diagram-frame"
                    style={{ left: x, top: y, width, height }}
                    data-selected={task === selected || undefined}
                  />
                ),
            )}
            <Edges scene={scene} progress={progress} />
            {scene.labels.map(({ at, text, role }, index) => (
              <span key={index} className={`diagram-label ${role}`} style={positionOf(at)}>
                {text}
              </span>
            ))}
            <span className="diagram-terminal" style={positionOf(scene.start)}>
              Start
            </span>
            {items.map(renderItem)}
            <span className="diagram-terminal" style={positionOf(scene.end)}>
              End
            </span>
          </div>
        </div>
      </div>
      <div className="diagram-controls">
        <Button
          variant="ghost"
          small
          icon="minus"
          aria-label="Zoom out"
          onClick={() => zoomBy(1 / ZOOM_STEP)}
        />
        <Button variant="ghost" small title="Zoom to 100%" onClick={() => zoomBy(1 / zoom)}>
          {Math.round(zoom * 100)}%
        </Button>
        <Button
          variant="ghost"
          small
          icon="plus"
          aria-label="Zoom in"
          onClick={() => zoomBy(ZOOM_STEP)}
        />
        <Button variant="ghost" small title="Show the whole diagram" onClick={fit}>
          Fit
        </Button>
      </div>
    </div>
  );
}
