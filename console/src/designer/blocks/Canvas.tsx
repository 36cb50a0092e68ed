// Draws a process from top to bottom. A block is one card, and its branches are columns below it.
// A branch without blocks is only a mark on the card.
import {
  createContext,
  Fragment,
  memo,
  useContext,
  useEffect,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
  type DragEvent,
  type KeyboardEvent,
  type RefObject,
} from 'react';
import '../../diagram/diagram.css';
import { KindIcon } from '../../diagram/KindIcon';
import { reveal } from '../../diagram/reveal';
import { NEW_TASK_TYPE } from '../../diagram/useDragging';
import { Icon, type Tone } from '../../ui';
import { isEqual } from '../edit/changes';
import { offerOf, type Offered } from '../model/palette';
import { isAsked, REQUEST, type Block, type Branch, type Exit } from '../model/process';
import { scheduleWords } from '../model/schedule';
import { partName } from '../model/taskNames';
import { isClosing, type Slot } from '../model/tree';
import './canvas.css';
import { namedFields, type Design, type Named } from './context';
import { Viewport } from './Viewport';
import { branchWords, exitWords, ICONS, markWords, summaryOf, withNames } from './words';

const BLOCK_TYPE = 'application/x-pawl-block';

export const STATES = {
  visited: 'Reached',
  decided: 'Decided',
  unfinished: 'Not finished',
  unreached: 'Not reached',
  current: 'Waiting',
  failed: 'Incident', // The step itself may have succeeded.
  undone: 'Undone',
  warning: 'Has a warning',
  error: 'Has an error',
};
export type State = keyof typeof STATES;

/** The task at the end of a process. It has a state while a run has not reached it. */
export const END = partName(REQUEST, 'exit');

/** A number on a card. */
export interface Figure {
  text: string;
  tone: Tone;
  /** From 0 to 1. */
  heat?: number;
}

export interface Gestures {
  onAdd: (slot: Slot) => void;
  onDrop: (offer: string, slot: Slot) => void;
  onMove: (id: string, slot: Slot) => void;
  onRemove: (id: string) => void;
}

interface CanvasProps {
  label: string;
  design: Design;
  /** By the ID of a block. */
  states: ReadonlyMap<string, State>;
  figures?: ReadonlyMap<string, Figure[]>;
  /** Set for one run, whose cards show the answer that was given instead of all that are possible. */
  run?: { position?: string };
  selected?: string;
  onSelect: (id?: string) => void;
  gestures?: Gestures;
}

const Drawing = createContext<(CanvasProps & { fields: Named[] }) | undefined>(undefined);
const useDrawing = () => useContext(Drawing) as CanvasProps & { fields: Named[] };

// An edit changes few cards and gaps. They take plain data, so that the others are not rendered
// again, and their event handlers find the canvas's current props here.
const Latest = createContext<RefObject<CanvasProps> | undefined>(undefined);
const useLatest = () => useContext(Latest) as RefObject<CanvasProps>;

interface GapProps {
  slot: Slot;
  label: string;
  isEditable: boolean;
}

const Gap = memo(function Gap({ slot, label, isEditable }: GapProps) {
  const latest = useLatest();
  const [isOver, setOver] = useState(false);
  if (!isEditable) return <div className="block-gap" />;

  const onDragOver = (event: DragEvent) => {
    if (!event.dataTransfer.types.some((type) => [BLOCK_TYPE, NEW_TASK_TYPE].includes(type)))
      return;
    event.preventDefault();
    setOver(true);
  };
  const onDrop = ({ dataTransfer }: DragEvent) => {
    const moved = dataTransfer.getData(BLOCK_TYPE);
    setOver(false);
    if (moved) latest.current.gestures?.onMove(moved, slot);
    else latest.current.gestures?.onDrop(dataTransfer.getData(NEW_TASK_TYPE), slot);
  };
  return (
    <button
      type="button"
      className="block-gap"
      data-over={isOver || undefined}
      aria-label={`Add a block ${label}`}
      tabIndex={-1}
      onClick={() => latest.current.gestures?.onAdd(slot)}
      onDragOver={onDragOver}
      onDragLeave={() => setOver(false)}
      onDrop={onDrop}
    >
      <Icon name="plus" size={12} />
    </button>
  );
}, isEqual);

interface MarkProps {
  text: string;
  exit?: Exit['kind'];
  hasClock: boolean;
}

function markOf({ exit, on }: Branch, words: string, design: Design, fields: Named[]): MarkProps {
  const end = exit ? `${words && ' → '}${exitWords(exit, design, fields)}` : '';
  const hasClock = words !== '' && (on === 'time' || on === 'reminder');
  return { text: words + end, exit: exit?.kind, hasClock };
}

function Mark({ text, exit, hasClock }: MarkProps) {
  return (
    <span className="block-mark" data-exit={exit} title={text}>
      {hasClock && <Icon name="clock" size={11} />}
      <span className="truncate">{text}</span>
    </span>
  );
}

interface CardProps {
  id: string;
  title: string;
  offer: Offered | 'Custom';
  summary: string;
  marks: MarkProps[];
  state?: State;
  figures?: Figure[];
  isSelected: boolean;
  isEditable: boolean;
}

const Card = memo(function Card(props: CardProps) {
  const { id, title, offer, summary, marks, state, figures = [], isSelected, isEditable } = props;
  const latest = useLatest();
  const onKeyDown = (event: KeyboardEvent) => {
    const { design, onSelect, gestures } = latest.current;
    const slot = design.places.get(id)?.slot;
    const step = event.altKey && { ArrowUp: -1, ArrowDown: 2 }[event.key];
    if (event.key === 'Enter' || event.key === ' ') onSelect(id);
    else if (event.key === 'Delete' || event.key === 'Backspace') gestures?.onRemove(id);
    else if (step && slot) gestures?.onMove(id, { ...slot, index: Math.max(0, slot.index + step) });
    else return;
    event.preventDefault();
  };
  return (
    <div
      className="block-card"
      role="button"
      data-block={id}
      data-state={state}
      aria-pressed={isSelected}
      tabIndex={isSelected ? 0 : -1}
      draggable={isEditable}
      onDragStart={({ dataTransfer }) => dataTransfer.setData(BLOCK_TYPE, id)}
      onClick={() => latest.current.onSelect(id)}
      onKeyDown={onKeyDown}
    >
      <div className="block-head">
        <KindIcon {...ICONS[offer]} />
        <strong className="truncate">{title}</strong>
        <span className="grow truncate muted">{summary}</span>
        {state && !(state === 'decided' && figures.length > 0) && (
          <span className="block-state">{STATES[state]}</span>
        )}
        {figures.map(({ text, tone }, at) => (
          <span key={at} className={`block-state tone-${tone}`}>
            {text}
          </span>
        ))}
      </div>
      {figures[0]?.heat !== undefined && (
        <div className="block-heat" style={{ width: `${100 * figures[0].heat}%` }} />
      )}
      {marks.length > 0 && (
        <div className="block-marks">
          {marks.map((mark, at) => (
            <Mark key={at} {...mark} />
          ))}
        </div>
      )}
    </div>
  );
}, isEqual);

function BlockView({ block }: { block: Block }) {
  const { design, fields, states, figures, run, selected, gestures } = useDrawing();
  const branches = block.custom ? [] : block.branches;
  const isColumn = ({ on, blocks }: Branch) =>
    on === 'body' || on === 'case' || (on !== 'reminder' && blocks.length > 0);
  const marks = branches.filter(
    (each) => !run && !isColumn(each) && (each.on !== 'otherwise' || each.exit),
  );
  const reminders = branches.flatMap(({ on, blocks }) => (on === 'reminder' ? blocks : []));
  return (
    <div className="block" data-holds={branches.some(isColumn) || undefined}>
      {isClosing(block) && <span className="block-label">After every outcome</span>}
      <Card
        id={block.id}
        title={block.title}
        offer={offerOf(block)}
        summary={summaryOf(block, design, fields)}
        marks={marks.map((branch) =>
          markOf(branch, markWords(block, branch, fields), design, fields),
        )}
        state={states.get(block.id)}
        figures={figures?.get(block.id)}
        isSelected={block.id === selected}
        isEditable={gestures !== undefined}
      />
      {reminders.length > 0 && (
        <div className="block-reminders" role="group" aria-label={`Reminder of ${block.title}`}>
          {reminders.map((each) => (
            <BlockView key={each.id} block={each} />
          ))}
        </div>
      )}
      {branches.some(isColumn) && (
        <div className="block-branches">
          {branches.map((branch, at) => {
            const words = branchWords(branch, fields);
            const name = `${block.title}, ${words || `branch ${at + 1}`}`;
            return (
              isColumn(branch) && (
                <div key={at} className="block-branch" role="group" aria-label={name}>
                  {words && <span className="block-label">{words}</span>}
                  <List blocks={branch.blocks} at={{ block: block.id, branch: at }} name={name} />
                  {branch.exit && (
                    <Mark
                      {...markOf(branch, '', design, fields)}
                      {...(run && { exit: undefined })}
                    />
                  )}
                </div>
              )
            );
          })}
        </div>
      )}
    </div>
  );
}

function List(props: { blocks: Block[]; at: Omit<Slot, 'index'>; name: string }) {
  const { blocks, at, name } = props;
  const isEditable = useDrawing().gestures !== undefined;
  return (
    <>
      {blocks.map((block, index) => (
        <Fragment key={block.id}>
          <Gap slot={{ ...at, index }} label={`before ${block.title}`} isEditable={isEditable} />
          <BlockView block={block} />
        </Fragment>
      ))}
      <Gap
        slot={{ ...at, index: blocks.length }}
        label={`at the end of ${name}`}
        isEditable={isEditable}
      />
    </>
  );
}

export function Canvas(props: CanvasProps) {
  const { label, design, selected, onSelect, gestures } = props;
  const { process } = design;
  const root = useRef<HTMLDivElement>(null);
  const hasFocus = useRef(false);
  const fields = useMemo(() => namedFields(design), [design]);
  const asked = process.fields.filter(isAsked).map((field) => field.label);

  const latest = useRef(props);
  useLayoutEffect(() => {
    latest.current = props;
  });

  // A card that moves or is deleted loses the focus, which then goes to the selection.
  useEffect(() => {
    const card = root.current?.querySelector<HTMLElement>('[aria-pressed=true]');
    if (hasFocus.current && document.activeElement === document.body) card?.focus();
  }, [design, selected]);
  useEffect(() => {
    root.current?.querySelector('[aria-pressed=true]')?.scrollIntoView({ block: 'nearest' });
  }, [selected]);

  const position = props.run?.position;
  useEffect(() => {
    const canvas = root.current;
    const card = position && canvas?.querySelector(`[data-block="${CSS.escape(position)}"]`);
    if (!canvas || !card) return;

    // The canvas shrinks when the banners above it have loaded.
    const observer = new ResizeObserver(() => reveal(canvas, card));
    observer.observe(canvas);
    return () => observer.disconnect();
  }, [position]);

  const onKeyDown = (event: KeyboardEvent) => {
    const step = !event.altKey && { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (!step) return;
    event.preventDefault();
    const items = [...event.currentTarget.querySelectorAll<HTMLElement>('button, [role=button]')];
    const next = items[items.indexOf(event.target as HTMLElement) + step];
    next?.focus();
    if (next?.hasAttribute('aria-pressed')) onSelect(next.dataset.block);
  };
  return (
    <Drawing value={{ ...props, fields }}>
      <div
        ref={root}
        className="block-canvas"
        role="group"
        aria-label={label}
        onKeyDown={onKeyDown}
        onFocus={() => (hasFocus.current = true)}
        onBlur={({ relatedTarget }) => (hasFocus.current = relatedTarget === null)}
        onClick={({ target }) =>
          (target as Element).matches('.block-canvas, .block-flow') && onSelect()
        }
      >
        <Viewport>
          <button
            type="button"
            className="block-terminal"
            aria-pressed={gestures !== undefined && selected === undefined}
            tabIndex={selected === undefined ? 0 : -1}
            onClick={() => onSelect()}
          >
            <Icon name={process.schedule ? 'clock' : 'play'} size={12} />
            <strong>Start</strong>
            <span className="truncate muted">
              {process.schedule ? scheduleWords(process.schedule) : asked.join(', ')}
            </span>
          </button>
          <Latest value={latest}>
            <List blocks={process.blocks} at={{ branch: 0 }} name="the process" />
          </Latest>
          <div className="block-terminal">
            {props.states.has(END) ? (
              <span className="muted">{STATES.unreached}:</span>
            ) : (
              <Icon name="check" size={12} />
            )}
            <span className="truncate">{withNames(process.outcome, fields)}</span>
          </div>
          {gestures && process.blocks.length === 0 && (
            <p className="block-hint muted">
              Name the process and list its fields. Then add blocks from the palette.
            </p>
          )}
        </Viewport>
      </div>
    </Drawing>
  );
}
