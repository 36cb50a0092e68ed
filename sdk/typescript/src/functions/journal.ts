/** Turns an execution's inputs and commands into turns, and replays recorded turns. */
import { stringify } from '../json.js';
import { isCompatible } from '../values.js';
import { Changes, clauseOf, digestOf, type FoundRename } from './changes.js';
import { Uncaught } from './conclusion.js';
import { WorkflowCodeError } from './errors.js';
import { checkSize, oversizedState } from './excess.js';
import type { Execution } from './execution.js';
import { type Difference, differences, type Fields } from './fields.js';
import {
  CODE_ERROR,
  type Command,
  type Input,
  isInput,
  RULES,
  runtime,
  type Turn,
  type TurnPage,
} from './protocol.js';
import { renames } from './renames.js';

const COMMANDS_MAX = 512;
const SIGNAL_TYPES_MAX = 64;
const STATE_BYTES_MAX = 16_384;
const TURN_BYTES_MAX = 900_000;
const SHOWN_CHARACTERS_MAX = 200;

/** A replay must repeat these and the data. Durations, options, replies and outputs can change. */
const IDENTIFYING = [
  'command',
  'id',
  'name',
  'type',
  'call',
  'workflow',
  'workflowId',
  'operation',
];

function isSameCommand(now: Command, recorded: Command): boolean {
  const isAnswer = ({ command }: Command): boolean => command === 'reply' || command === 'reject';
  if (isAnswer(now) && isAnswer(recorded)) return now.signal === recorded.signal;
  return IDENTIFYING.every((key) => (now[key] ?? null) === (recorded[key] ?? null));
}

function changesOf(now: Command, recorded: Command, fields: Fields | undefined): Difference[] {
  if (now.command === 'human') return [];

  return ['arguments', 'correlate'].flatMap((key) => {
    const [own, other] = [now[key] ?? null, recorded[key] ?? null];
    return isCompatible(own, other) ? [] : differences(own, other, fields); // The first is faster.
  });
}

/** Returns a command as a call, with the part of its arguments that differs from `other`. */
function shown(command: Command | undefined, other?: Command): string {
  if (!command) return 'nothing';
  const textOf = (each?: Command): string => {
    const input = each?.arguments ?? each?.correlate;
    return input === undefined || input === null ? '' : stringify(input);
  };
  const [own, others] = [textOf(command), textOf(other)];
  let common = 0;
  while (common < own.length && own[common] === others[common]) common++;
  const text = common > 100 ? `...${own.slice(common - 100)}` : own;
  const cut =
    text.length > SHOWN_CHARACTERS_MAX ? `${text.slice(0, SHOWN_CHARACTERS_MAX)}...` : text;
  return `${command.name ?? command.command}(${cut})`;
}

function contrast(now: Command | undefined, recorded: Command | undefined): string {
  const origin = recorded?.source ? ` from ${recorded.source}` : '';
  return (
    `the function now does ${shown(now, recorded)}, but the history has ` +
    `${shown(recorded, now)}${origin}`
  );
}

function referenceTo(input: Input, isOwn: boolean): string {
  const { id, signal, at } = input as Partial<{ id: number; signal: string; at: number }>;
  return JSON.stringify({ input: input.input, id, signal, at: isOwn ? at : undefined });
}

/** The JSON of what a turn tells besides its events. A missing member has not changed. */
interface Visible {
  signals?: string;
  state?: string | undefined;
}

export interface TurnText {
  /** The JSON of the turn. */
  text: string;
  /** False if the execution has gone beyond the turn, and must be discarded. */
  isReusable: boolean;
}

/** An execution, and its position among the turns of its run. */
export class Journal {
  readonly execution: Execution;
  /** The number and the fence of the last accepted turn. */
  turn = 0;
  fence = '';
  /** The highest ID of an operation in those turns. */
  lastId = 0;
  /** The last turn in which the function began to wait for another type of signal. */
  gainedAt = 0;
  /** False if the last turn was replayed. */
  tookLastTurn = false;
  /** Commands that no turn has yet, from the index `#sent` on. */
  #commands: Command[] = [];
  #sent = 0;
  #sentId = 0;
  /** The JSON that the cluster has. After a replay, it is not known. */
  #signals: string | undefined = '[]';
  #state: string | undefined;
  #wasWithheld = false;
  #changes: Changes | undefined;
  /** The digests of the renames that need no further report. */
  readonly #knownRenames = new Set<string>();

  constructor(execution: Execution) {
    this.execution = execution;
  }

  get hasUnsent(): boolean {
    return this.#sent < this.#commands.length;
  }

  get hasChanges(): boolean {
    return this.#changes !== undefined;
  }

  /** Notes that the cluster has accepted the turn that `next` returned. */
  accept(fence: string): void {
    this.turn++;
    this.fence = fence;
    this.lastId = this.#sentId;
    this.tookLastTurn = !this.execution.isReplaying;
  }

  /**
   * Rejects with a `WorkflowCodeError` unless the function repeats the recorded commands. Changed
   * arguments are collected up to turn `count`, so that one incident names them all.
   */
  async replay(
    turns: readonly Turn[],
    { count = 0, accepted = [] }: Partial<TurnPage> = {},
  ): Promise<void> {
    try {
      await this.#repeat(turns, accepted);
    } catch (error) {
      throw this.#changes && error instanceof WorkflowCodeError
        ? this.#changes.followedBy(error)
        : error;
    }
    if (this.#changes && this.turn >= count) throw this.#changes.error();
  }

  async #repeat(turns: readonly Turn[], accepted: string[]): Promise<void> {
    this.execution.isReplaying = true;
    for (const { number, fence, events, more, memo, rules = 1 } of turns) {
      if (number !== this.turn + 1) {
        throw new WorkflowCodeError(`the history is missing turn ${this.turn + 1}`);
      }
      if (number === 1 && rules !== RULES) {
        throw new WorkflowCodeError(
          `the run follows rules ${rules}, which this SDK cannot replay; start a worker with ` +
            `${rules < RULES ? 'the SDK of 0.8.0' : 'a newer SDK'}, and retry`,
        );
      }

      for (const digest of memo?.extraMembers ?? []) this.#knownRenames.add(digest);
      this.execution.isOldTurn = memo?.runtime === undefined;
      for (const event of events) {
        if (isInput(event)) await this.#replayInput(event, accepted);
        else this.#match(event, accepted);
      }
      if (!more && this.hasUnsent) throw this.#mismatch(this.#commands[this.#sent], undefined);

      this.#signals = this.#state = undefined;
      this.accept(fence);
    }
    this.execution.isReplaying = this.execution.isOldTurn = false;
  }

  /**
   * Delivers inputs, and returns the next turn, or undefined if the function wants none of them.
   * `isOwn` means that the input is the result in the same report.
   */
  async next(inputs: readonly Input[], isOwn = false): Promise<TurnText | undefined> {
    const { execution } = this;
    const events: string[] = [];
    const room = { commands: COMMANDS_MAX, bytes: TURN_BYTES_MAX };
    this.#send(events, room);

    let visible = events.length > 0 ? this.#visible() : {};
    for (const input of inputs) {
      if (this.hasUnsent) break;
      if (!execution.wants(input)) continue;
      try {
        if (input.input === 'error' && this.#pausesAt(input)) throw new Uncaught(input.id);
        const commands = await this.#deliver(input);
        visible = this.#visible();
        this.#queue(commands);
      } catch (error) {
        // The inputs before a defect still count. The next turn then starts with the defect.
        const uncaught = error instanceof Uncaught && !isOwn ? error.id : undefined;
        if (uncaught === undefined && events.length === 0) throw error;
        if (uncaught !== undefined) visible = { ...visible, state: this.#exposed() };
        return { text: this.#text(events, visible, uncaught), isReusable: false };
      }

      events.push(referenceTo(input, isOwn));
      this.#send(events, room);
      // An older signal of a newly wanted type must not be overtaken by the remaining inputs.
      if (this.gainedAt > this.turn) break;
    }
    return events.length > 0 ? { text: this.#text(events, visible), isReusable: true } : undefined;
  }

  async #deliver(input: Input): Promise<Command[]> {
    const { execution } = this;
    const wanted = execution.mailbox.types();
    const commands = await execution.deliver(input);

    const hasGained = execution.mailbox.types().some((type) => !wanted.includes(type));
    if (hasGained) this.gainedAt = this.turn + 1;
    return commands;
  }

  /** Whether an error goes to an operator instead of the function. */
  #pausesAt({ id, error }: Input & { input: 'error' }): boolean {
    return error.type === CODE_ERROR || !!this.execution.operations.get(id)?.options.pauseOnError;
  }

  #queue(commands: Command[]): void {
    this.#commands = commands;
    this.#sent = 0;
  }

  #shift(): Command | undefined {
    const command = this.#commands[this.#sent++];
    if (command?.command !== 'cancel') this.#sentId = command?.id ?? this.#sentId;
    if (!this.hasUnsent) this.#queue([]);
    return command;
  }

  /** Moves commands into a turn while it has room. The first command always fits. */
  #send(events: string[], room: { commands: number; bytes: number }): void {
    while (this.hasUnsent && room.commands > 0) {
      const command = this.#commands[this.#sent] as Command;
      const text = stringify(command);
      const size = Buffer.byteLength(text);
      room.bytes -= size;
      if (room.bytes < 0 && room.commands < COMMANDS_MAX) return;
      checkSize(command, size);
      room.commands--;
      events.push(text);
      this.#checkFields(command, command); // The function can pass on a sender's extra member.
      this.#shift();
    }
  }

  /** Returns what the cluster must know of the function besides its commands. */
  #visible(): Visible {
    const state = this.#exposed();
    const signals = this.execution.isFinished ? [] : this.execution.mailbox.types();
    if (signals.length > SIGNAL_TYPES_MAX) {
      throw new WorkflowCodeError(
        `${this.execution.workflow['~function'].source}: the function listens for ` +
          `${signals.length} types of messages, and the limit is ${SIGNAL_TYPES_MAX}; remove a ` +
          'handler that has done its work with the function that ctx.on returns, and retry',
      );
    }

    return { signals: JSON.stringify(signals), state };
  }

  /** Returns the member with the state. An oversized state fails its reader, and not the run. */
  #exposed(): string | undefined {
    const state = this.execution.state();
    if (state === undefined) return undefined;

    const json = stringify(state);
    const size = Buffer.byteLength(json);
    const isWithheld = size > STATE_BYTES_MAX;
    if (isWithheld && !this.#wasWithheld) {
      this.execution.warn(oversizedState(this.execution.exposedAt, size));
    }
    this.#wasWithheld = isWithheld;
    return isWithheld ? `"oversizedState":${size}` : `"state":${json}`;
  }

  #text(events: string[], visible: Visible, uncaught?: number): string {
    const { signals = this.#signals, state = this.#state } = visible;
    // Unlike `join`, concatenation does not copy large arguments.
    const list = events.reduce((all, each) => (all ? `${all},${each}` : each), '');
    let text = `{"number":${this.turn + 1},"previous":"${this.fence}","events":[${list}]`;
    if (signals !== this.#signals) text += `,"signals":${signals}`;
    if (state !== this.#state) text += `,${state}`;
    if (this.turn === 0) text += `,"rules":${RULES}`;
    if (this.hasUnsent) text += ',"more":true';
    if (uncaught !== undefined) text += `,"uncaught":${uncaught}`;

    // What looks like a rename on arrival is recorded, so that unchanged code replays it.
    const extraMembers = this.#takeNewRenames().map(({ digest }) => digest);
    const memo = {
      runtime: runtime(),
      ...(extraMembers.length > 0 && { extraMembers }),
      ...this.execution.mailbox.takeMemo(),
    };
    text += `,"memo":${JSON.stringify(memo)}`;

    [this.#signals, this.#state] = [signals, state];
    return `${text}}`;
  }

  async #replayInput(input: Input, accepted: string[]): Promise<void> {
    if (this.hasUnsent) {
      throw this.#mismatch(this.#commands[this.#sent], undefined);
    }
    if (!this.execution.wants(input)) {
      const what = input.input === 'signal' ? `the signal ${input.type}` : `a ${input.input}`;
      throw this.#defect(undefined, `the function no longer waits for ${what}, which it received`);
    }

    try {
      this.#queue(await this.#deliver(input));
    } catch (error) {
      if (!(error instanceof Uncaught)) throw error;
      throw this.#defect(
        undefined,
        `the function no longer catches the error of operation ${error.id}`,
      );
    }
    this.#reportRenames(accepted);
  }

  #checkFields(now: Command, recorded: Command): void {
    const fields = this.execution.operations.get(now.id ?? 0)?.options.fields;
    if (!fields) return;

    const renamed = renames(now.arguments, recorded.arguments, fields, 'passed');
    this.execution.noteRenames(renamed, `the arguments of ${now.name ?? now.command}`, now.source);
  }

  #takeNewRenames(): FoundRename[] {
    const taken: FoundRename[] = [];
    for (const each of this.execution.foundRenames.splice(0)) {
      const { isByType, gained } = each.rename;
      // The turns of release 0.8.0 list no extra members.
      const mayBeExtra = isByType && (gained.length === 0 || this.execution.isOldTurn);
      if (mayBeExtra && this.execution.isReplaying) continue;

      if (!this.#knownRenames.has(each.digest)) taken.push(each);
      this.#knownRenames.add(each.digest);
    }
    return taken;
  }

  #reportRenames(accepted: string[]): void {
    for (const each of this.#takeNewRenames()) {
      if (accepted.includes(each.digest)) continue;
      (this.#changes ??= new Changes(each.message)).addRename(each);
    }
  }

  #match(recorded: Command, accepted: string[]): void {
    const now = this.#shift();
    if (!now || !isSameCommand(now, recorded)) throw this.#mismatch(now, recorded);

    this.#checkFields(now, recorded);
    this.#reportRenames(accepted);

    const fields = this.execution.operations.get(now.id ?? 0)?.options.fields;
    const found = changesOf(now, recorded, fields);
    if (!found[0]) return;

    const digest = digestOf(now, found);
    if (accepted.includes(digest)) return;

    const message = this.#located(now.source ?? recorded.source, contrast(now, recorded));
    (this.#changes ??= new Changes(message + clauseOf(found[0]))).add(now, found, digest);
    if (!fields) this.#changes.noteUntyped(now, found);
  }

  #mismatch(now: Command | undefined, recorded: Command | undefined): WorkflowCodeError {
    return this.#defect(now?.source ?? recorded?.source, contrast(now, recorded));
  }

  #defect(source: string | undefined, message: string): WorkflowCodeError {
    const remedy = 'restore the code or make it deterministic, and retry';
    return new WorkflowCodeError(`${this.#located(source, message)}; ${remedy}`);
  }

  #located(source: string | undefined, message: string): string {
    const line = source ?? this.execution.workflow['~function'].source;
    return `${line}: in turn ${this.turn + 1}, ${message}`;
  }
}
