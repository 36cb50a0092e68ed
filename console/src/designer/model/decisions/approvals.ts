// Finds the values that can reach a system although they were rejected, or changed after their
// approval. It follows every path through the blocks, and repeats that until "Send back" brings
// nothing new to its targets.
import { doubtful, isAccepted } from '../acceptance';
import type { Mistake } from '../check';
import {
  REQUEST,
  type Ask,
  type Block,
  type Branch,
  type Each,
  type Exit,
  type Process,
  type Ref,
} from '../process';
import { changeBefore, type Part, type Reversals } from '../reversals';
import { stageAt } from '../stages';
import {
  allBlocks,
  changesSystem,
  endingsOf,
  fieldAt,
  isApproval,
  isClosing,
  isRefusal,
  ownBlocks,
  splitAtOutcome,
  writtenBy,
  type Place,
  type Records,
} from '../tree';
import { onlyRef, refsIn } from '../values';
import { cellsOf, isWithin, type Cell, type Cells } from './cells';
import { risingFields } from './rising';
import {
  afterWrite,
  anyOf,
  decided,
  joined,
  standingsOf,
  UNDECIDED,
  updated,
  type Standing,
  type State,
} from './standing';
import { recordOf, releasedBy, seenIn, testedBy } from './uses';

export interface Subject {
  process: Process;
  records: Records;
  places: Map<string, Place>;
  reversals: Reversals;
}

interface Walk extends Subject {
  cells: Cells;
  /** By the ID of a block: the state at its start, and what "Send back" brings to it. */
  entries: Map<string, State>;
  returns: Map<string, State>;
  /** Every state of this pass in order, for whatever can interrupt a list of blocks. */
  passed: State[];
  exits: { block: Block; branch: Branch; exit: Exit; state: State }[];
  /** The approvals whose refusing branch holds the current block. */
  refusing: string[];
  warnings: Map<string, Mistake>;
}

const cellsWritten = (block: Block, walk: Walk, keys = writtenBy(block)) =>
  keys.flatMap((key) => walk.cells.written(`${recordOf(block, walk)}.${key}`));

const written = (state: State, cells: Cell[], { id }: Block) =>
  updated(state, cells, (all) => all.map((old) => afterWrite(old, id)));

const pathsOf = ({ keys, lists }: Part): string[] => [
  ...keys,
  ...Object.entries(lists).flatMap(([list, item]) => pathsOf(item).map((key) => `${list}.${key}`)),
];

// ---- what blocks read ----

/** Notes that the votes in the lists on which these fields depend have an effect. */
function reading(state: State, refs: Ref[], { cells }: Walk): State {
  const paths = refs.flatMap(cells.sent).map(({ stored }) => stored);
  return updated(
    state,
    paths.filter((path) => state.has(path)),
    () => [],
  );
}

// ---- steps ----

function warn(standing: Standing, step: Block, ref: Ref, walk: Walk): void {
  const label = fieldAt(walk.records, ref)?.label ?? ref;
  const title = (id: string) => `"${walk.places.get(id)?.block.title}"`;
  const note = (block: string, message: string) => {
    const key = `${standing.is} ${block}`;
    const warning = doubtful(block, standing.is, [step.id, ref], message);
    const isOpen = warning.doubts.some((doubt) => !isAccepted(walk.process, doubt));
    if (isOpen && !walk.warnings.has(key)) walk.warnings.set(key, warning);
  };
  if (standing.is === 'changed' && walk.places.get(standing.writer)?.block.kind === 'each')
    note(
      standing.writer,
      `A stopped item can raise ${label} after ${title(standing.by)} has approved it. Approve it ` +
        'after the loop. If only negative entries cause this, give those fields a minimum of 0.',
    );
  else if (standing.is === 'changed')
    note(
      standing.writer,
      `It changes ${label} after ${title(standing.by)} has approved it, and ${title(step.id)} ` +
        'can receive the new value. Have the change approved first.',
    );
  else if (standing.is === 'rejected' && !walk.refusing.includes(standing.by))
    note(
      standing.by,
      `After "${standing.answer}", ${title(step.id)} can still receive ${label}. ` +
        (isClosing(step)
          ? 'Send that value in a step that does not run after every outcome.'
          : `Stop at that answer, or move ${title(step.id)} into an answer that accepts.`),
    );
  else if (standing.is === 'unread')
    note(
      standing.by,
      `${title(step.id)} runs even if every item is rejected. After the loop, test a count or a ` +
        'sum of its list in a Choice, or let a rejection end the whole request.',
    );
}

function checkSent(step: Block, state: State, walk: Walk): void {
  const refs = releasedBy(step, walk);

  // A rejected applicant can be told. A mail that reports the decision may also name its subject.
  const isReport = isClosing(step) || refs.some((ref) => ref.endsWith('.answer'));
  const mayBeRejected = (ref: Ref) =>
    step.kind === 'step' &&
    step.action.type === 'mail' &&
    (isReport || refsIn(step.action.to).includes(ref));

  for (const ref of refs)
    for (const standing of walk.cells.sent(ref).flatMap((cell) => standingsOf(state, cell)))
      if (standing.is !== 'rejected' || !mayBeRejected(ref)) warn(standing, step, ref, walk);
  if (!changesSystem(step)) return;

  for (const [key, standings] of state)
    if (typeof key === 'string') for (const standing of standings) warn(standing, step, '', walk);
}

/** A copy of an approved value is approved, and a copy of a rejected one is rejected. */
function updating(block: Block & { kind: 'set' }, before: State, walk: Walk): State {
  return Object.entries(block.values).reduce((state, [key, value]) => {
    const copied = refsIn(value)
      .flatMap(walk.cells.sent)
      .flatMap((cell) => standingsOf(before, cell));
    const isApproved =
      onlyRef(value) && copied.length > 0 && copied.every(({ is }) => is === 'approved');
    return updated(state, cellsWritten(block, walk, [key]), (all) => [
      ...copied.filter(({ is }) => is !== 'empty'),
      ...(isApproved
        ? []
        : all.map((old) => (old.is === 'rejected' ? UNDECIDED : afterWrite(old, block.id)))),
    ]);
  }, before);
}

// ---- answers ----

/** Before the first approval or effect, a refusal has no agreed state to return to. */
function followsCommitment({ id }: Block, { places }: Walk): boolean {
  const blocks = [...places.values()].map(({ block }) => block);
  const earlier = blocks.slice(
    0,
    blocks.findIndex((block) => block.id === id),
  );
  return earlier.some((block) => isApproval(block) || changesSystem(block));
}

function refused(block: Block & Ask, branch: Branch, state: State, walk: Walk): State {
  const record = recordOf(block, walk);
  const rejection = { is: 'rejected', by: block.id, answer: branch.label } as const;
  const item = record === REQUEST ? [] : walk.cells.inRecord(record);
  const seen = [...seenIn(block, walk).flatMap(walk.cells.shown), ...item];

  // The answer is about a change if it restores one, or if only an acceptance applies the change.
  const reversal = branch.exit?.kind === 'back' ? undefined : walk.reversals.byBranch.get(branch);
  const applies = block.branches.some(
    (each) => each.on === 'answer' && !isRefusal(each) && each.blocks.length > 0,
  );
  const place = walk.places.get(block.id);
  const change = place && (reversal ?? applies) ? changeBefore(place) : [];
  const proposed = change
    .flatMap((each) => cellsWritten(each, walk))
    .filter((cell) => seen.includes(cell));
  if (!change[0] || proposed.length === 0 || !followsCommitment(change[0], walk))
    return decided(state, seen, rejection);

  const entered = cellsWritten(block, walk);
  const rejected = decided(state, [...proposed, ...entered], rejection);
  const earlier = walk.entries.get(reversal?.since ?? '');
  const restored = cellsWritten(block, walk, reversal?.keys ?? []);
  return updated(rejected, restored, (_, cell) => standingsOf(earlier, cell));
}

/** Returns the state when the block has stopped waiting and takes this branch, or none. */
function taking(block: Block, branch: Branch | undefined, before: State, walk: Walk): State {
  if (branch?.on === 'time' || branch?.on === 'error') return before;

  const keys = branch?.on === 'signal' ? Object.keys(branch.results ?? {}) : writtenBy(block);
  const state = written(before, cellsWritten(block, walk, keys), block);
  if (block.kind !== 'ask' || !branch || !isApproval(block)) return state;

  const seen = seenIn(block, walk);
  if (isRefusal(branch)) return refused(block, branch, reading(state, seen, walk), walk);
  return decided(reading(state, seen, walk), seen.flatMap(walk.cells.shown), {
    is: 'approved',
    by: block.id,
  });
}

// ---- the flow ----

function visitBranch(block: Block, branch: Branch, before: State, walk: Walk): State | undefined {
  const inner = isRefusal(branch) ? { ...walk, refusing: [...walk.refusing, block.id] } : walk;
  const state = visitList(branch.blocks, before, inner);
  if (!state || !branch.exit) return state;

  walk.exits.push({ block, branch, exit: branch.exit, state });
  return undefined;
}

function visitWaiting(block: Block, before: State, walk: Walk): State | undefined {
  const { kind, branches } = block;
  const reminders = branches.filter(({ on }) => on === 'reminder');
  const reminded = (state: State) =>
    joined(state, ...reminders.map((branch) => visitBranch(block, branch, state, walk)));

  if (kind === 'step') checkSent(block, before, walk);
  let state = reminded(before);

  let done: State | undefined;
  const body = branches.find(({ on }) => on === 'body');
  if (body) {
    const start = walk.passed.length;
    done = visitBranch(block, body, state, walk);
    state = joined(state, ...walk.passed.slice(start));
  } else if (kind !== 'wait' && !branches.some(({ on }) => on === 'answer'))
    done = taking(block, undefined, state, walk);

  // A reminder can change a value that the open task already shows, so it also counts as later.
  const ends = endingsOf(block).map((branch) =>
    visitBranch(block, branch, reminded(taking(block, branch, state, walk)), walk),
  );
  return anyOf([done && reminded(done), ...ends]);
}

/** Returns the result of a condition after this answer, or undefined if that does not decide it. */
function resultAfter({ by, answer }: Standing & { is: 'rejected' }, branch: Branch) {
  if (branch.on !== 'case') return undefined;

  const { any = false, tests } = branch.when;
  const results = tests.map(({ field, is, value }) =>
    field.endsWith(`.${by}.answer`) && (is === '=' || is === '!=')
      ? (value === answer) === (is === '=')
      : undefined,
  );
  if (results.includes(any)) return any;
  return results.includes(undefined) ? undefined : !any;
}

function visitChoice(block: Block, before: State, walk: Walk): State | undefined {
  const { branches } = block;
  const tested = branches.flatMap((branch) => (branch.on === 'case' ? testedBy(branch.when) : []));
  const state = reading(before, tested, walk);
  const keys = tested.some((ref) => ref.endsWith('.answer')) ? [...state.keys()] : [];

  const ends = branches.map((branch, at) => {
    const arrives = (standing: Standing) =>
      standing.is !== 'rejected' ||
      (resultAfter(standing, branch) !== false &&
        !branches.slice(0, at).some((earlier) => resultAfter(standing, earlier)));
    return visitBranch(
      block,
      branch,
      updated(state, keys, (all) => all.filter(arrives)),
      walk,
    );
  });
  return anyOf(ends);
}

/** Two orders are enough to put each branch before and after each other one. */
function visitParallel(block: Block, before: State, walk: Walk): State | undefined {
  const [start, firstExit] = [walk.passed.length, walk.exits.length];
  const ends = [block.branches, block.branches.toReversed()].map((order) =>
    order.reduce((state, branch) => visitBranch(block, branch, state, walk) ?? state, before),
  );

  // An exit can interrupt the other branches anywhere.
  const anywhere = anyOf(walk.passed.slice(start));
  for (const exit of walk.exits.slice(firstExit)) exit.state = joined(exit.state, anywhere);
  return anyOf(ends);
}

/** Reports whether the loop only collects decisions, which something after it has to read. */
function isVote({ branches }: Block): boolean {
  const inner = branches.flatMap(({ blocks }) => blocks);
  const endsItem = ({ exit }: Branch) => exit?.kind !== 'back' && !exit?.endsRequest;
  const refusals = ownBlocks(inner)
    .filter(isApproval)
    .flatMap((each) => each.branches.filter(isRefusal));
  return refusals.some(endsItem) && !allBlocks(inner).some(changesSystem);
}

/** An approval of a number also covers the lower one that stopped items leave, but no higher one. */
function cellsRaisedBy(loop: Block & Each, walk: Walk): Cell[] {
  const stopsItem = ({ exit }: Branch) =>
    exit?.kind === 'back' ? exit.correct : exit && exit.kind !== 'finish' && !exit.endsRequest;
  const inner = ownBlocks(loop.branches[0]?.blocks ?? []);
  if (!loop.until && !inner.some(({ branches }) => branches.some(stopsItem))) return [];

  const record = recordOf(loop, walk);
  const list = walk.cells.pathOf(`${record}.${loop.list}`);
  return risingFields(loop.list, walk.records.get(record) ?? [])
    .flatMap(({ key }) => walk.cells.sent(`${record}.${key}`))
    .filter(({ stored }) => isWithin(stored, list));
}

function visitLoop(loop: Block & Each, outer: State, walk: Walk): State {
  const list = `${recordOf(loop, walk)}.${loop.list}`;
  const before = reading(outer, [list], walk);
  const own = walk.cells.inRecord(loop.id);
  const opened = updated(before, own, (_, { original = '' }) => standingsOf(before, original));

  const [start, firstExit] = [walk.passed.length, walk.exits.length];
  const done = visitList(loop.branches[0]?.blocks ?? [], opened, walk);
  const finished = walk.exits
    .slice(firstExit)
    .filter(
      ({ block, exit }) =>
        exit.kind === 'finish' && !exit.endsRequest && recordOf(block, walk) === loop.id,
    );
  const counting = anyOf([done, ...finished.map(({ state }) => state)]);

  // The people in the loop also approve what they see of the request. A refusal ends an item.
  const after = new Map(
    updated(outer, [...outer.keys()], (all, key) => [
      ...all,
      ...standingsOf(counting, key).filter(({ is }) => is === 'approved'),
    ]),
  );
  for (const cell of own) if (cell.original) after.set(cell.original, standingsOf(counting, cell));
  if (isVote(loop)) after.set(walk.cells.pathOf(list), [{ is: 'unread', by: loop.id }]);

  // An interrupted loop leaves its list as it was.
  walk.passed.length = start;
  return updated(after, cellsRaisedBy(loop, walk), (all, cell) => [
    ...all,
    ...standingsOf(outer, cell)
      .filter(({ is }) => is === 'approved')
      .map((old) => afterWrite(old, loop.id)),
  ]);
}

function visitBlock(block: Block, state: State, walk: Walk): State | undefined {
  switch (block.kind) {
    case 'ask':
    case 'step':
    case 'wait':
    case 'group':
      return visitWaiting(block, state, walk);
    case 'choice':
      return visitChoice(block, state, walk);
    case 'parallel':
      return visitParallel(block, state, walk);
    case 'each':
      return visitLoop(block, state, walk);
    case 'set':
      return updating(block, state, walk);
    case 'custom':
      return state;
  }
}

function visitList(blocks: Block[], before: State, walk: Walk): State | undefined {
  let state: State | undefined = before;
  for (const block of blocks) {
    state = joined(state, walk.returns.get(block.id));
    walk.entries.set(block.id, joined(state, walk.entries.get(block.id)));
    walk.passed.push(state);

    state = visitBlock(block, state, walk);
    if (!state) return undefined;
  }
  return state;
}

// ---- "Send back" ----

/** The answers of a round no longer count, except for the values that stay. */
function returning({ block, branch, exit, state }: Walk['exits'][number], walk: Walk): void {
  const entry = exit.kind === 'back' && walk.entries.get(exit.to);
  if (!entry) return;

  const stage = allBlocks(stageAt(exit.to, walk.process, walk.places));
  const cellsUnder = (owner: Block, keys: string[]) => {
    const paths = keys.map((key) => walk.cells.pathOf(`${recordOf(owner, walk)}.${key}`));
    const own = walk.cells.inRecord(recordOf(block, walk));
    return own.filter(({ stored }) => paths.some((path) => isWithin(stored, path)));
  };
  const reversal = walk.reversals.byBranch.get(branch);
  const restored = cellsUnder(block, reversal ? pathsOf(reversal) : []);
  const staying = (owner: Block, keys: string[]) =>
    keys.length > 0 ? cellsUnder(owner, keys).filter((cell) => !restored.includes(cell)) : [];

  const kept = stage.flatMap((each) =>
    each.kind === 'each' ? [] : staying(each, writtenBy(each)),
  );
  let next = updated(entry, kept, (_, cell) => standingsOf(state, cell));

  // The corrections of the shorter rounds inside this one stay too.
  for (const each of stage)
    for (const { exit: inner } of each.branches)
      if (inner?.kind === 'back' && stage.slice(1).some(({ id }) => id === inner.to))
        next = joined(next, written(next, staying(each, inner.correct ?? []), each));

  next = written(next, cellsWritten(block, walk, exit.correct ?? []), block);
  walk.returns.set(exit.to, joined(walk.returns.get(exit.to) ?? next, next));
}

/** A request can also end at a correction, which the requester gives up. */
function endsRequest({ block, exit }: Walk['exits'][number], walk: Walk): boolean {
  const isOwn = recordOf(block, walk) === REQUEST;
  return exit.kind === 'back'
    ? isOwn && exit.correct !== undefined
    : isOwn || exit.endsRequest === true;
}

function visitProcess(start: State, walk: Walk): void {
  const [deciding, closing] = splitAtOutcome(walk.process);
  const reached = visitList(deciding, start, walk);
  if (closing.length === 0) return;

  const exits = walk.exits.filter((exit) => endsRequest(exit, walk));
  const ended = anyOf([reached, ...exits.map(({ state }) => state)]);
  if (ended) visitList(closing, ended, walk);
}

export function approvalWarnings(subject: Subject): Mistake[] {
  const { process, places } = subject;
  const cells = cellsOf(process, places);
  const start = updated(new Map(), cells.inRecord(REQUEST), (_, { startsEmpty }) => [
    startsEmpty ? { is: 'empty' } : UNDECIDED,
  ]);

  // The states in `returns` only grow, and there are finitely many.
  for (let returns = new Map<string, State>(); ;) {
    const fresh = { entries: new Map(), passed: [], exits: [], refusing: [], warnings: new Map() };
    const walk: Walk = { ...subject, ...fresh, cells, returns: new Map(returns) };
    visitProcess(start, walk);
    for (const exit of walk.exits) returning(exit, walk);

    if ([...walk.returns].every(([id, state]) => returns.get(id) === state))
      return [...walk.warnings.values()];
    returns = walk.returns;
  }
}
