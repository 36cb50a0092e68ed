// Turns a process into a definition. A released format freezes its encodings: `read` accepts a
// block only if writing it again gives the same task. Format 1 is written only for that purpose.
//
// Each block is one task, whose `metadata.designer` has the block's settings. taskNames.ts names
// the tasks that it needs inside.
import { isObject, valueAt } from '../../lib/json';
import {
  askCall,
  durationOf,
  enteredJq,
  expression,
  mapValues,
  originOf,
  ownField,
  resultsJq,
  stepCall,
  type Scope,
} from './calls';
import { onMigrateOf } from './migration';
import { onSetJq } from './decisions/edits';
import { startFields } from './facts';
import { noticeTasks } from './notices';
import {
  DONE,
  ENDED_BY,
  isAsked,
  isHarmless,
  REQUEST,
  type Block,
  type Branch,
  type Exit,
  type Field,
  type Process,
} from './process';
import { previewOf } from './previews';
import { lookupCall } from './recipients';
import { formSchema, recordJq, shownSchema, type Members } from './record';
import { reversalsOf } from './reversals';
import { cronOf } from './schedule';
import { tidyJq } from './snapshots';
import { clearedBy, correctionOf, sendersTo, stageOf } from './stages';
import { partName, withTail } from './taskNames';
import {
  attributesTask,
  bindingTask,
  ending,
  endingEarly,
  indexing,
  preparing,
  restoring,
  saving,
  storing,
  task,
  type Task,
} from './tasks';
import {
  allBlocks,
  endingsOf,
  explains,
  hasAnswer,
  isClosing,
  OUTCOME,
  ownBlocks,
  recordsOf,
  splitAtOutcome,
  writtenBy,
} from './tree';
import { conditionJq, escaped, readerOf, textOf, valueOf } from './values';

export const FORMAT = 2;

const EXITS = 'https://pawl.dev/exits/';
const TIMEOUT = 'https://serverlessworkflow.io/spec/1.0.0/errors/timeout';
const STATUSES = { stop: 409, finish: 200, expire: 410, back: 303 };
const SHARED = { pawl: { context: 'shared' } };

/** A service refuses a request by these. A 409 can also mean that an earlier attempt is running. */
const REFUSALS = [400, 402, 404, 410, 422];

const REASON_LENGTH_MAX = 500;

const canUndo = (blocks: Block[]) =>
  allBlocks(blocks).some((block) => block.custom ?? (block.kind === 'step' && block.undo));

function exitTask(block: Block, at: number, scope: Scope): Members | undefined {
  const branch = block.branches[at];
  const exit = branch?.exit;
  if (!exit) return undefined;
  const [name, title] =
    exit.kind === 'back'
      ? [partName(exit.to, 'stage'), partName(block.id, 'correction', at)]
      : [exit.endsRequest ? REQUEST : scope.record, textOf(exit.outcome, readerOf(scope.records))];
  const reason = explains(branch) && {
    detail: expression(`$context.${scope.record}.${block.id}.reason // ""`),
  };
  return {
    raise: { error: { type: EXITS + name, status: STATUSES[exit.kind], title, ...reason } },
  };
}

function branchTask(block: Block, at: number, scope: Scope): Members | undefined {
  const branch = block.branches[at];
  if (!branch) return undefined;

  // "Send back" restores the record at the end of its round.
  const isBack = branch.exit?.kind === 'back';
  const restored = isBack ? [] : restoring(partName(block.id, 'record-restore', at), branch, scope);
  const tasks = [...restored, ...listTasks(branch.blocks, scope)];
  const exit = exitTask(block, at, scope);
  if (tasks.length === 0) return exit;
  return { do: [...tasks, ...(exit ? [task(partName(block.id, 'exit'), exit)] : [])] };
}

/** Takes the first branch whose condition holds. One without a condition is the default. */
function choosing(block: Block, cases: [Branch, string?][], scope: Scope): Task[] {
  const branches = cases.map(([branch, when]) => {
    const at = block.branches.indexOf(branch);
    return { name: partName(block.id, 'branch', at), when, body: branchTask(block, at, scope) };
  });
  if (!branches.some(({ body }) => body)) return [];

  const jumps: Task[] = branches.map(({ name, when, body }) => ({
    [name]: { ...(when && { when }), then: body ? name : 'exit' },
  }));
  if (branches.every(({ when }) => when)) jumps.push({ otherwise: { then: 'exit' } });
  return [
    task(partName(block.id, 'switch'), { switch: jumps }),
    ...branches.flatMap(({ name, body }) =>
      body ? [task(name, body.raise ? body : { ...body, then: 'exit' })] : [],
    ),
  ];
}

const answerOf = (block: Block, label: string): Members =>
  hasAnswer(block) ? { [block.id]: { answer: escaped(label) } } : {};

function caughtJq(block: Block, branch: Branch): string {
  if (branch.on !== 'error') return `.type == "${TIMEOUT}"`;
  const statuses = branch.status === undefined ? REFUSALS : [branch.status];

  // With an effect, the service may have done the work, which only an operator can find out.
  const ignoresEffect = block.kind === 'step' && isHarmless(block);
  return (
    `(.status | IN(${statuses.join(', ')})) and ` +
    (ignoresEffect ? '' : '.effect == null and ') +
    '(.type | test("/(expression|configuration|timeout|outcome-unknown)$") | not)'
  );
}

/** The error of a service's call has its address, so only its response is for people. */
function reasonJq(block: Block): string {
  const messages =
    block.kind === 'step' && block.action.type === 'service'
      ? '($error.data | objects | .body | (strings | select(test("^\\\\s*<") | not)), ' +
        '(objects | (.error | objects), . | .message, .detail, .error, .title)), ' +
        '"Status " + ($error.status | tostring)'
      : '$error.message, $error.detail, $error.title';
  return `[${messages} | strings | select(. != "")][0] // "" | .[:${REASON_LENGTH_MAX}]`;
}

/** Returns the call of a block with its deadline and error exits. Its output goes to the record. */
function calling(block: Block, scope: Scope): Task[] {
  let call: Members;
  let result: Members;
  if (block.kind === 'ask') {
    const hasButtons = block.branches.some(({ on }) => on === 'answer');
    const hasReason = block.branches.some((each) => each.on === 'answer' && each.needsReason);
    const answer = {
      answer: hasButtons ? '${ .value.answer }' : DONE,
      ...(hasReason && { reason: '${ .value.reason }' }),
      by: '${ .by }',
    };
    call = askCall(block, scope);
    result = { ...mapValues(enteredJq(block, scope), expression), [block.id]: answer };
  } else if (block.kind === 'step') {
    const received = resultsJq(block.results, originOf(block.action), scope);
    call = stepCall(block, scope);
    result = { ...mapValues(received, expression), ...answerOf(block, DONE) };
  } else return [];

  const deadline = block.branches.find((branch) => branch.on === 'time');
  if (deadline) call.timeout = { after: durationOf(deadline.time, scope.process.zone) };
  const isRaced = block.branches.some(({ on }) => on === 'reminder');
  const tasks = [task(block.id, call)];
  if (block.kind === 'step' && block.action.type === 'mail' && block.action.findsPeople)
    tasks.unshift(
      task(partName(block.id, 'people'), lookupCall(block.action, readerOf(scope.records))),
    );
  if (Object.keys(result).length > 0)
    tasks.push(task(partName(block.id, 'result'), { set: result }));
  else if (isRaced) tasks.push(task(partName(block.id, 'result'), { set: '${ {} }' }));

  const caught = block.branches.filter(({ on }) => on === 'error' || on === 'time');
  const [first] = caught;
  if (!first) return tasks;
  const tests = caught.map(
    (branch) => `(${caughtJq(block, branch)}) then ${JSON.stringify(branch.label)}`,
  );
  const label = `$error | if ${tests.join(' elif ')} else null end`;
  const answer = caught.length > 1 ? expression(label) : escaped(first.label);
  const reason = caught.some(explains) && { reason: expression(reasonJq(block)) };
  const missed = { [block.id]: { answer, ...reason } };
  const filter = caught.every(({ on }) => on === 'time')
    ? { errors: { with: { type: TIMEOUT } } }
    : { when: caught.map((branch) => `(${caughtJq(block, branch)})`).join(' or ') };
  const handler = { ...filter, do: [task(partName(block.id, 'missed'), { set: missed })] };
  return [task(partName(block.id, 'attempt'), { try: tasks, catch: handler })];
}

/** Returns what competes in a block, except reminders. The winner's output goes to the record. */
function rivalsOf(block: Block, scope: Scope): Task[][] {
  if (block.kind === 'ask' || block.kind === 'step') return [calling(block, scope)];
  return block.branches.flatMap((branch, at): Task[][] => {
    const name = partName(block.id, 'on', at);
    const won = (label: string, values: Members = {}) => {
      const set = { ...values, ...answerOf(block, label) };
      return task(partName(block.id, 'won', at), {
        set: Object.keys(set).length > 0 ? set : '${ {} }',
      });
    };
    if (branch.on === 'body') {
      const body = branchTask(block, at, scope);
      return [[...(body ? [task(partName(block.id, 'branch', at), body)] : []), won(DONE)]];
    }
    if (branch.on === 'time')
      return [
        [task(name, { wait: durationOf(branch.time, scope.process.zone) }), won(branch.label)],
      ];
    if (branch.on !== 'signal') return [];

    const listen = { to: { one: { with: { type: branch.signal } } } };
    const received = resultsJq(branch.results ?? {}, 'service', scope);
    const values = mapValues(received, (jq) => expression(`.[0] | ${jq}`));
    const metadata = { pawl: { signalsOnly: true } };
    // A cancellation may never come. It ends with its group, which the linter does not know.
    const patience = block.kind === 'group' && { timeout: { after: 'P36500D' } };
    return [[task(name, { listen, ...patience, metadata }), won(branch.label, values)]];
  });
}

/** Writes a block that waits for one of several things, and then takes that branch. */
function waiting(block: Block, scope: Scope): Task[] {
  const { id, branches } = block;
  const reminders = branches.flatMap((branch, at): Task[][] => {
    if (branch.on !== 'reminder') return [];
    const body = branchTask(block, at, scope);
    if (!body) return [];
    const pause = task(partName(id, 'on', at), {
      wait: durationOf(branch.time, scope.process.zone),
    });
    return [[pause, task(partName(id, 'branch', at), { ...body, then: partName(id, 'on', at) })]];
  });
  const rivals = [...rivalsOf(block, scope), ...reminders];
  const fork = {
    compete: true,
    branches: rivals.map((each, at) => task(partName(id, 'rival', at), { do: each })),
  };
  const pawl: Members = { ...SHARED.pawl };
  if (block.kind === 'ask' && block.notify !== undefined) {
    fork.branches.push(task(partName(id, 'notice'), { do: noticeTasks(block, scope) }));
    pawl.background = [partName(id, 'notice')];
  }
  const tasks =
    fork.branches.length > 1
      ? [task(partName(id, 'race'), { fork, metadata: { pawl } })]
      : (rivals[0] ?? []);

  const written = writtenBy(block);
  if (hasAnswer(block) || written.length > 0)
    Object.assign(Object.values(tasks.at(-1) ?? {})[0] ?? {}, storing(scope, written));
  tasks.push(...indexing(id, written, scope));

  const answer = `$context.${scope.record}.${id}.answer`;
  const endings = endingsOf(block);
  const interrupted = branches.flatMap((each) => (endings.includes(each) ? [] : each.blocks));
  if (block.kind === 'group' && endings.length > 0 && canUndo(interrupted)) {
    const undo = { call: 'pawl.compensate', with: { scope: partName(id, 'block') } };
    const expiring = endings
      .filter(({ exit }) => exit?.kind === 'expire')
      .map(({ label }) => label);
    const tests = [DONE, ...expiring].map((label) => `${answer} != ${JSON.stringify(label)}`);
    tasks.push(task(partName(id, 'undo'), { if: tests.join(' and '), ...undo }));
  }
  const cases = endings.map((branch): [Branch, string] => [
    branch,
    `${answer} == ${JSON.stringify(branch.label)}`,
  ]);
  return [...tasks, ...choosing(block, cases, scope)];
}

/** Runs the blocks of a request or an item, and gives its record an outcome. */
function scopeTask(outcome: string, scope: Scope, blocks = scope.blocks): Task {
  const { record } = scope;
  const reached = ending(
    textOf(outcome, readerOf(scope.records)),
    { isStopped: false, endedBy: 'end' },
    scope,
  );
  const tasks = [...listTasks(blocks, scope), task(partName(record, 'exit'), reached)];

  // A correction can be given up, which is a Stop.
  const exitsOf = (list: Block[]) =>
    list.flatMap(({ branches }) => branches.flatMap(({ exit }) => exit ?? []));
  const endsRequest = (exit: Exit) => exit.kind !== 'back' && exit.endsRequest;
  const isLeft =
    exitsOf(ownBlocks(blocks)).some((exit) =>
      exit.kind === 'back' ? exit.correct : !exit.endsRequest,
    ) ||
    (record === REQUEST && exitsOf(allBlocks(blocks)).some(endsRequest)) ||
    (record === REQUEST && scope.process.request?.mayWithdraw === 'exit');
  if (!isLeft) return task(partName(record, 'branch', 0), { do: tasks });

  const isStopped = expression(`$error.status != ${STATUSES.finish}`);
  const endedBy = expression(
    `if $error.status == ${STATUSES.stop} then "stop" ` +
      `elif $error.status == ${STATUSES.expire} then "expire" else "finish" end`,
  );
  const undo = { if: `$error.status == ${STATUSES.stop}`, call: 'pawl.compensate' };
  const handler = [
    task(partName(record, 'outcome'), ending('${ $error.title }', { isStopped, endedBy }, scope)),
    ...(canUndo(blocks) ? [task(partName(record, 'undo'), undo)] : []),
  ];
  const errors = { with: { type: EXITS + record } };
  return task(partName(record, 'branch', 0), { try: tasks, catch: { errors, do: handler } });
}

const opening = (record: string, jq: string) =>
  task(partName(record, 'open'), {
    set: expression(jq),
    export: { as: `$context + {${record}: .}` },
  });

function looping(block: Block & { kind: 'each' }, outer: Scope): Members {
  const { id, list, atATime = 1 } = block;
  const scope = { ...outer, record: id, blocks: block.branches[0]?.blocks ?? [] };
  const keys = ownField(outer, list)?.columns?.map(({ key }) => key) ?? [];
  const isOld = outer.process.format === 1;
  const item = isOld
    ? `$item | {${keys.join(', ')}}`
    : '{outcome: null, is_stopped: false} + $item';

  // A stopped item passes through the loop, so that it keeps its place in the list.
  const skip = task(partName(id, 'skip'), {
    if: `$context.${id}.is_stopped == true`,
    ...NOTHING,
    then: 'exit',
  });
  const skips = isOld || block.withStopped ? [] : [skip];
  const { items, ...options } = endingEarly(block, outer) ?? {
    items: '.',
    collect: `$context.${id}`,
  };
  const tasks = [opening(id, item), ...skips, scopeTask(DONE, scope)];
  if (block.final) tasks.push(task(partName(id, 'final'), { call: 'pawl.commit' }));
  return {
    for: { in: `$context.${outer.record}.${list}` },
    do: tasks,
    output: { as: `{${list}: ${items}}` },
    ...storing(outer, [list]),
    metadata: { pawl: { ...options, ...(atATime > 1 && { concurrency: atATime }) } },
  };
}

const NOTHING = { set: '${ {} }' };

function bodyOf(block: Block, scope: Scope): Members {
  const reader = readerOf(scope.records);
  const inOrder = (tasks: Task[]) => (tasks.length > 0 ? { do: tasks } : NOTHING);
  switch (block.kind) {
    case 'ask':
    case 'step':
    case 'wait':
    case 'group':
      return inOrder(waiting(block, scope));
    case 'choice': {
      const cases = block.branches.map((branch): [Branch, string?] =>
        branch.on === 'case' ? [branch, conditionJq(branch.when, reader, scope.process)] : [branch],
      );
      return inOrder(choosing(block, cases, scope));
    }
    case 'parallel': {
      const branches = block.branches.map((_, at) =>
        task(partName(block.id, 'branch', at), branchTask(block, at, scope) ?? NOTHING),
      );
      return { fork: { branches }, metadata: SHARED };
    }
    case 'each':
      return looping(block, scope);
    case 'set': {
      const set = mapValues(block.values, (value, key) =>
        valueOf(value, reader, ownField(scope, key)),
      );
      const keys = Object.keys(set);
      return keys.length > 0 ? { set, ...storing(scope, keys) } : NOTHING;
    }
    case 'custom':
      return NOTHING;
  }
}

/** Drops the members that are undefined, which YAML cannot hold. */
const plain = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

/** An Update is a single task, so its attributes follow it. */
const updateIndex = (block: Block, scope: Scope) =>
  block.kind === 'set' ? indexing(block.id, writtenBy(block), scope) : [];

function blockTasks(block: Block, scope: Scope): Task[] {
  if (block.custom) return [block.custom as Task, ...updateIndex(block, scope)];
  const body = bodyOf(block, scope);
  const branches = block.branches.map((branch) => ({ ...branch, blocks: undefined }));
  const metadata = { ...(body.metadata as Members), designer: plain({ ...block, branches }) };
  return [task(partName(block.id, 'block'), { ...body, metadata }), ...updateIndex(block, scope)];
}

function stageTask(target: Block, stage: Block[], scope: Scope): Task {
  const { id } = target;
  const round = [
    ...blockTasks(target, scope),
    ...listTasks(stage.slice(1), scope),
    task(partName(id, 'exit'), { set: { returnedBy: null } }),
  ];
  const handler = [
    ...(canUndo(stage) ? [task(partName(id, 'undo-round'), { call: 'pawl.compensate' })] : []),
    task(partName(id, 'back'), { set: { returnedBy: '${ $error.title }' } }),
  ];

  const { process, record, records } = scope;
  const corrections = sendersTo(target, stage).flatMap((sender) => {
    const { block, branch, at } = sender;
    const name = partName(block.id, 'correction', at);
    const tasks = restoring(withTail(name, 'restore'), branch, scope);
    if (branch.exit?.kind === 'back' && branch.exit.correct)
      tasks.push(...waiting(correctionOf(sender, record, process), scope));

    const body = { if: `.returnedBy == "${name}"`, do: tasks, output: { as: '$input' } };
    return tasks.length > 0 ? task(name, body) : [];
  });

  // The answers outlast the correction, which can show the reason.
  const answers = ownBlocks(stage)
    .filter(hasAnswer)
    .map((block) => block.id);
  const cleared =
    process.format === 1 ? clearedBy(stage, scope.blocks, records.get(record) ?? []) : answers;
  const set = expression(`{${cleared.map((key) => `${key}: null`).join(', ')}}`);
  const clear = task(partName(id, 'clear'), { set, ...storing(scope, cleared) });

  const errors = { with: { type: EXITS + partName(id, 'stage') } };
  return task(partName(id, 'stage'), {
    do: [
      task(partName(id, 'round'), { try: round, catch: { errors, do: handler } }),
      task(partName(id, 'returned'), {
        if: '.returnedBy != null',
        do: [...corrections, clear, ...saving(partName(id, 'save-again'), target, scope)],
        then: partName(id, 'round'),
      }),
    ],
  });
}

function listTasks(blocks: Block[], scope: Scope): Task[] {
  const exits = ownBlocks(blocks).flatMap(({ branches }) => branches.map(({ exit }) => exit));
  const targets = new Set(exits.map((exit) => exit?.kind === 'back' && exit.to));
  const tasks: Task[] = [];
  let end = 0;
  for (const [index, block] of blocks.entries()) {
    if (index < end) continue;
    const stage = targets.has(block.id) ? stageOf(blocks.slice(index)) : [];
    tasks.push(...preparing(block, scope));
    tasks.push(...(stage.length > 0 ? [stageTask(block, stage, scope)] : blockTasks(block, scope)));
    end = index + stage.length;
  }
  return tasks;
}

function closingTasks(steps: Block[], scope: Scope): Task[] {
  if (steps.length === 0) return [];

  // A withdrawal must not undo a request whose outcome is being announced.
  const binding = scope.process.request?.mayWithdraw ? [bindingTask(REQUEST, scope)] : [];
  return [task(partName(REQUEST, 'branch', 1), { do: [...binding, ...listTasks(steps, scope)] })];
}

/** By key, the schemas that show fields. The items of a loop's list also have their outcomes. */
export function shownSchemas(fields: Field[], blocks: Block[]): Members {
  const loops = ownBlocks(blocks).filter(({ kind }) => kind === 'each');
  const schemas = fields.map((field) => {
    const hasOutcomes = loops.some((loop) => writtenBy(loop).includes(field.key));
    const columns = hasOutcomes ? [...(field.columns ?? []), OUTCOME] : field.columns;
    return [field.key, shownSchema({ ...field, columns })] as const;
  });
  return Object.fromEntries(schemas);
}

function requestOf(
  { request, fields, blocks, detailed }: Process,
  scope: Scope,
): Members | undefined {
  if (!request) return undefined;
  const seen = fields.filter(({ key }) => request.sees.includes(key));
  const binds =
    request.withdrawUntil !== undefined || request.mayWithdraw === 'exit' || blocks.some(isClosing);
  const ofInput = { records: scope.records, jq: (ref: string) => ref.slice(REQUEST.length) };
  return {
    ...(request.title !== '' && { title: textOf(request.title, ofInput) }),
    outcome: detailed ? ['outcome', ENDED_BY] : ['outcome'],
    ...((seen.length > 0 || binds) && {
      record: REQUEST,
      fields: shownSchemas(seen, blocks),
    }),
    ...(!request.hidesDecisions && { decisions: true }),
    ...(request.showsHolders && { holders: true }),
    ...(request.mayWithdraw && { withdraw: request.mayWithdraw }),
  };
}

/** Returns the schema of the start form. */
export function startSchema(process: Process): Members {
  const { fields, request, zone } = process;
  const entered = fields.filter(isAsked).map(({ key }) => key);
  const preview = previewOf(process, fields, {
    entered,
    visible: request?.sees ?? [],
    isNew: true,
  });
  return { ...formSchema(startFields(process), zone), ...(request && preview) };
}

/** Sets members and removes those that are undefined. The others keep their values and order. */
function merged(base: unknown, members: Members): Members {
  const all = Object.entries({ ...(isObject(base) ? base : {}), ...members });
  return Object.fromEntries(all.filter(([, value]) => value !== undefined));
}

/**
 * Returns `base` with the process in it. Its name, version and other settings stay. The linter
 * repeats each of the `problems`.
 */
export function write(process: Process, base: unknown, problems?: string[]): Members {
  const { fields, blocks, schedule, zone } = process;
  const records = recordsOf(process);
  const reversals = reversalsOf(process, records);
  const scope: Scope = { process, records, reversals, record: REQUEST, blocks };
  const [deciding, closing] = splitAtOutcome(process);
  const asked = startFields(process);
  const entered = fields.filter(isAsked).map(({ key }) => key);
  const hasSnapshots = reversals.byBranch.size + reversals.prefilled.size > 0;
  const tidy = hasSnapshots ? ` | ${tidyJq(records.get(REQUEST) ?? [])}` : '';

  const metadata = valueAt(base, 'document', 'metadata');
  const pawl = merged(valueAt(metadata, 'pawl'), {
    // Blocks are always safe. An older design keeps the word, so that its text stays the same.
    defaults: valueAt(metadata, 'pawl', 'defaults') === 'safe' ? 'safe' : undefined,
    onSet: process.format === 1 ? undefined : onSetJq(records, zone, hasSnapshots),
    onMigrate: process.format === 1 ? undefined : onMigrateOf(process, records),
    request: requestOf(process, scope),
    schedule: schedule && { timeZone: zone, overlap: 'skip' },
  });
  const designer = plain({
    ...process,
    format: process.format ?? FORMAT,
    blocks: undefined,
    problems,
  });
  return merged(base, {
    document: merged(valueAt(base, 'document'), { metadata: merged(metadata, { pawl, designer }) }),
    schedule: schedule && { cron: cronOf(schedule) },
    input:
      asked.length > 0 || process.request
        ? { schema: { document: startSchema(process) } }
        : undefined,
    do: [
      opening(REQUEST, recordJq(fields, 'form', zone)),
      ...indexing(partName(REQUEST, 'open'), entered, scope),
      scopeTask(process.outcome, scope, deciding),
      ...(process.format === 1 ? [] : [attributesTask(REQUEST, ['outcome'])]),
      ...closingTasks(closing, scope),
      task(partName(REQUEST, 'result'), { set: expression(`$context.${REQUEST}${tidy}`) }),
    ],
  });
}
