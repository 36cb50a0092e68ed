/** Runs functions on the real engine, without a cluster, and with a clock that skips. */
import { type BaggageOption, readBaggage, writeBaggage } from '../baggage.js';
import type { Duration } from '../duration.js';
import { invalid, PawlError, type Problem, RejectedError, WorkflowFailedError } from '../errors.js';
import { type StartAtOption, writeStartAt } from '../instant.js';
import { parse, stringify } from '../json.js';
import type { DataOf, Definition, Fixed, Message } from '../typed.js';
import { Warnings } from '../values.js';
import { Cancellation, checkNotStopped, withCancellation } from '../worker/cancellation.js';
import { makeStep } from '../worker/made-step.js';
import { chunker } from '../worker/progress.js';
import {
  completed,
  type Ending,
  failed,
  reportParts,
  type StreamingStep,
  type WorkerHandler,
} from '../worker/step.js';
import { FunctionHost, type TurnReader } from './host.js';
import { whenIdle } from './idle.js';
import type { Journal } from './journal.js';
import { type Json, RULES } from './protocol.js';
import { type News, type OpenedTask, Simulator } from './simulator.js';
import { type AnyStep, withCheckedResult, withHandlers } from './steps.js';
import { whenQuiet } from './unrecorded.js';
import { checked, copied, milliseconds } from './values.js';
import type { AnyFunction } from './workflow.js';

/** Ends the wait for a run that never finishes, such as an endless loop with a sleep. */
const ADVANCES_MAX = 10_000;
const ALWAYS_REPLAYED_OPERATIONS = 100;
const CACHE_SIZE = 100;

/** A replay for every turn exposes nondeterminism, but a long run can afford only a few. */
function wantsReplay({ turn, lastId }: Journal): boolean {
  return Math.max(turn, lastId) <= ALWAYS_REPLAYED_OPERATIONS || Number.isInteger(Math.log2(turn));
}

type Assigned = News['steps'][number];

/** Declared as a method, so that a mock can state the type of its input. */
type Mock = { mock(input: unknown, step: StreamingStep): unknown }['mock'];

export interface SandboxOptions {
  /** The functions, and the YAML text of any other definitions. */
  workflows: readonly (AnyFunction | string)[];
  /** Declared steps whose real handlers run. */
  steps?: readonly AnyStep[];
  /** Replace handlers, by step type or by the name of an inline step. They receive the input. */
  mocks?: Readonly<Record<string, Mock>>;
  /**
   * Caches functions as a worker does. By default, every turn replays the function, which exposes
   * nondeterminism; after 100 operations, only every turn whose number is a power of two does.
   */
  cacheSize?: number;
  /** Default: `pawl`, from `PATH`. */
  program?: string;
}

type StartOptions = { id?: string } & StartAtOption;

/** A workflow in a sandbox. Each method returns when all that can happen now has happened. */
export interface SandboxRun<Output> {
  readonly id: string;
  signal<Data>(signal: string | Message<Data, void>, ...data: DataOf<Data>): Promise<void>;
  /** Skips time until the reply. A refusal is a `RejectedError`. */
  update<Data, Reply>(update: string | Message<Data, Reply>, ...data: DataOf<Data>): Promise<Reply>;
  state<State = unknown>(): Promise<State | undefined>;
  cancel(): Promise<void>;
  /** Retries the step or the turn of an incident. */
  retry(options?: {
    acceptArguments?: boolean;
    accept?: boolean;
    renewDeadline?: boolean;
  }): Promise<void>;
  /** Gives the step of an incident this result. */
  skip(output?: unknown): Promise<void>;
  /**
   * Skips time until the run has finished. Rejects with a `WorkflowFailedError`, or with the code
   * `INCIDENT_OPEN`, or with `TIMEOUT` if the run waits for something that cannot happen by itself.
   */
  result(): Promise<Output>;
}

const typeOf = (message: string | Message<unknown, unknown>): string =>
  typeof message === 'string' ? message : message.type;

export class Sandbox {
  /** The type or inline name and the input of every attempt at a step, in order. */
  readonly calls: [name: string, input: unknown][] = [];
  /** The type or inline name of the step, and the value, of every chunk that was streamed. */
  readonly chunks: [name: string, chunk: unknown][] = [];
  /** The human tasks that have opened. */
  readonly tasks: OpenedTask[] = [];
  readonly #simulator: Simulator;
  readonly #host: FunctionHost;
  readonly #warnings = new Warnings(console);
  readonly #mocks: ReadonlyMap<string, Mock>;
  readonly #handlers = new Map<string, WorkerHandler>();
  readonly #running = new Map<string, Cancellation>();
  readonly #sleepers = new Set<{ until: number; wake: () => void }>();
  readonly #readTurns: TurnReader = ({ fence, run, step }, after) =>
    this.#send({ request: 'turns', fence, run, step, after, rules: RULES });
  #undeployed: (AnyFunction | string)[];
  #deployed: Promise<void> | undefined;
  /** The latest request for a turn step, until the clock would move again. */
  #wake: Promise<unknown> | undefined;
  #onChange: (() => void)[] = [];
  #failure: Error | undefined;
  #startedAt: number | undefined;
  #now = 0;
  #runCount = 0;

  constructor(options: SandboxOptions) {
    const { workflows, steps = [], mocks = {}, cacheSize, program = 'pawl' } = options;
    const functions = workflows.filter((each) => typeof each !== 'string');
    if (!functions.every((each) => each['~function'])) {
      throw invalid('workflows must be the results of workflow()');
    }
    const calls = functions.flatMap((each) => each['~function'].calls);
    for (const each of withHandlers([...steps, ...calls])) {
      this.#handlers.set(each.type, each['~step'].handler as WorkerHandler);
    }
    this.#mocks = new Map(Object.entries(mocks));
    this.#undeployed = [...workflows];
    this.#host = new FunctionHost(functions, cacheSize ?? CACHE_SIZE, console);
    if (cacheSize === undefined) this.#host.wantsReplay = wantsReplay;
    this.#host.wake = (run, fence) => {
      this.#wake = this.#requestTurn(run, fence);
    };
    this.#simulator = new Simulator(program, (news) => this.#receive(news));
  }

  /** The virtual time, which starts on 1 January 2026. */
  get now(): Date {
    return new Date(this.#now);
  }

  get elapsedMs(): number {
    return this.#now - (this.#startedAt ?? 0);
  }

  /** Starts a workflow, and runs it until it waits. */
  start<Input, Output>(
    definition: string | Definition<Input, Output>,
    input: Fixed<Input>,
    options: StartOptions & BaggageOption,
  ): Promise<SandboxRun<Output>>;
  start<Input, Output>(
    definition: string | Definition<Input, Output>,
    ...rest: undefined extends Input
      ? [input?: Fixed<Input>, options?: StartOptions]
      : [input: Fixed<Input>, options?: StartOptions]
  ): Promise<SandboxRun<Output>>;
  async start<Input, Output>(
    definition: string | Definition<Input, Output>,
    input?: unknown,
    { id = `test-${++this.#runCount}`, baggage, startAt }: StartOptions & BaggageOption = {},
  ): Promise<SandboxRun<Output>> {
    const { name, version } =
      typeof definition === 'string'
        ? { name: definition, version: undefined }
        : (definition as AnyFunction);
    const given = checked(`the input of ${name}`, input);
    await this.#act({
      request: 'start',
      definition: name,
      version,
      workflowId: id,
      input: given,
      baggage: writeBaggage(baggage),
      startAt: writeStartAt(startAt),
    });
    return this.workflow(id);
  }

  /** Returns the newest run with an ID. */
  workflow<Output = unknown>(id: string): SandboxRun<Output> {
    const control = async (action: string, members?: Json): Promise<void> => {
      await this.#act({ request: 'control', workflowId: id, action, ...members });
    };
    const send = (type: string, data: unknown, reply?: true): Promise<Json> => {
      const event = { type, data: checked(`the data of ${type}`, data) };
      return this.#act({ request: 'signal', workflowId: id, event, reply });
    };
    return {
      id,
      signal: async (signal, ...[data]) => void (await send(typeOf(signal), data)),
      update: async (update, ...[data]) =>
        (await this.#reply(id, await send(typeOf(update), data, true))) as never,
      state: () => this.#state(id) as Promise<never>,
      cancel: () => control('cancel'),
      retry: ({ acceptArguments, accept, renewDeadline } = {}) =>
        control('retry', { acceptArguments, accept, renewDeadline }),
      skip: (output) => control('skip', { output }),
      result: () => this.#result(id) as Promise<Output>,
    };
  }

  /** Moves the clock, and runs all that happens on the way. */
  async skip(duration: Duration): Promise<void> {
    await this.#settle();
    const until = this.#now + milliseconds(duration);
    while (this.#now < until) await this.#advance(until);
  }

  /** Lets a mock or a handler take virtual time. */
  sleep(duration: Duration): Promise<void> {
    return new Promise((wake) => {
      this.#sleepers.add({ until: this.#now + milliseconds(duration), wake });
      this.#noteChange();
    });
  }

  async publish(
    type: string,
    data?: unknown,
    { subject }: { subject?: string } = {},
  ): Promise<void> {
    await this.#act({ request: 'publish', event: { type, data, subject } });
  }

  /** Completes one of `tasks` with the values for its form. */
  async decide({ id }: { id: string }, value?: unknown): Promise<void> {
    await this.#act({ request: 'decide', task: id, output: value });
  }

  /** Completes the detached step whose `idempotencyKey` is `key`. */
  async completeStep(key: string, output?: unknown): Promise<void> {
    await this.#act({ request: 'finish', key, output: output ?? null });
  }

  close(): Promise<void> {
    this.#host.wake = undefined;
    for (const cancellation of this.#running.values()) cancellation.abort();
    return this.#simulator.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #send<Answer>(request: Json): Promise<Answer> {
    return this.#simulator.send(stringify(request)) as Promise<Answer>;
  }

  async #requestTurn(run: string, fence: string): Promise<void> {
    try {
      await this.#send({ request: 'turns', fence, run, step: 0 });
    } catch (error) {
      // Other errors mean that the run has moved on, or that the sandbox is closed.
      if (error instanceof PawlError && error.code === 'BETWEEN_ATTEMPTS') {
        await this.#requestTurn(run, fence);
      }
    }
  }

  async #act<Answer>(request: Json): Promise<Answer> {
    await this.#settle();
    const answer = await this.#send<Answer>(request);
    await this.#settle();
    return answer;
  }

  async #deploy(): Promise<void> {
    for (const each of this.#undeployed.splice(0)) {
      const definition = typeof each === 'string' ? each : parse(each.definition());
      await this.#send({ request: 'deploy', definition });
    }
  }

  /** Waits until every step has been reported, or sleeps in virtual time. */
  async #settle(): Promise<void> {
    await (this.#deployed ??= this.#deploy());
    do {
      while (!this.#failure && this.#running.size > this.#sleepers.size) {
        await new Promise<void>((resolve) => this.#onChange.push(resolve));
      }
      await whenIdle();
      await this.#wake;
    } while (!this.#failure && this.#running.size > this.#sleepers.size);
    if (this.#failure) throw this.#failure;
  }

  #noteChange(): void {
    for (const wake of this.#onChange.splice(0)) wake();
  }

  /** Moves the clock to the next timer, or to `limit`. Returns false if nothing can happen. */
  async #advance(limit = Infinity): Promise<boolean> {
    await whenQuiet();
    if (this.#wake) {
      await this.#settle();
      this.#wake = undefined;
      return true;
    }

    const until = Math.min(limit, ...[...this.#sleepers].map((sleeper) => sleeper.until));
    const before = this.#now;
    const request = { request: 'advance', until: until === Infinity ? undefined : until };
    const { idle } = await this.#send<{ idle: boolean }>(request);
    const hasWork = this.#running.size > 0;

    for (const sleeper of this.#sleepers) {
      if (sleeper.until <= this.#now && this.#sleepers.delete(sleeper)) sleeper.wake();
    }
    await this.#settle();
    return !idle || hasWork || this.#now > before;
  }

  /** Skips time until `look` finds something. */
  async #await<Found>(id: string, look: () => Promise<Found | undefined>): Promise<Found> {
    await this.#settle();
    for (let count = 0; ; count++) {
      const found = await look();
      if (found) return found;

      const { waits } = await this.#send<{ waits: Json[] }>({ request: 'why', workflowId: id });
      const incidents = waits.filter(({ incident }) => incident !== undefined);
      const text = (incidents.length > 0 ? incidents : waits).map(({ says }) => says).join('\n');
      if (incidents.length > 0) throw new PawlError(`${id}: ${text}`, { code: 'INCIDENT_OPEN' });
      if (count === ADVANCES_MAX || !(await this.#advance())) {
        throw new PawlError(`${id} does not get further by itself: ${text}`, { code: 'TIMEOUT' });
      }
    }
  }

  async #state(id: string): Promise<unknown> {
    type Shown = { state?: unknown; oversizedState?: number };
    const { state, oversizedState } = await this.#act<Shown>({ request: 'show', workflowId: id });
    if (!oversizedState) return state;

    const message = `the state of ${id} has ${oversizedState} bytes, and the limit is 16 KiB`;
    throw new PawlError(`${message}; expose less`, { code: 'LIMIT' });
  }

  async #result(id: string): Promise<unknown> {
    type Result = { status: string; output?: unknown; fault?: Problem };
    const { status, output, fault } = await this.#await(id, async () => {
      const result = await this.#send<Result>({ request: 'result', workflowId: id });
      return /^(completed|faulted|cancelled|terminated)$/.test(result.status) ? result : undefined;
    });
    if (status === 'completed') return output ?? null;

    const detail = fault?.detail ?? fault?.title;
    throw new WorkflowFailedError(`${id} is ${status}${detail ? `: ${detail}` : ''}`, {
      code: 'WORKFLOW_FAILED',
      outcome: 'accepted',
      response: { error: fault },
    });
  }

  async #reply(workflowId: string, { run, id, source }: Json): Promise<unknown> {
    try {
      const { reply } = await this.#await(workflowId, async () => {
        const answer = await this.#send<Json>({ request: 'reply', run, id, source });
        return answer.replied ? answer : undefined;
      });
      return reply ?? null;
    } catch (cause) {
      if (!(cause instanceof PawlError && cause.reason === 'signal-rejected')) throw cause;
      throw new RejectedError(cause.response?.detail, { cause, data: cause.values.data });
    }
  }

  #receive({ now, steps, revoked, tasks, warnings = [] }: News): void {
    for (const { source, message } of warnings) this.#warnings.add(source, message);
    this.#now = now;
    this.#startedAt ??= now;
    this.tasks.push(...tasks);
    for (const fence of revoked) this.#running.get(fence)?.abort();
    for (const assigned of steps) {
      const cancellation = new Cancellation();
      this.#running.set(assigned.fence, cancellation);
      void this.#serve(assigned, cancellation)
        .catch((error: unknown) => (this.#failure ??= error as Error))
        .finally(() => {
          this.#running.delete(assigned.fence);
          this.#noteChange();
        });
    }
  }

  async #serve(assigned: Assigned, cancellation: Cancellation): Promise<void> {
    const ending = this.#host.isTurn(assigned)
      ? await this.#host.turn(assigned, this.#readTurns)
      : await this.#execute(assigned, cancellation);
    let answer: { turn?: string } | undefined;
    try {
      // A revoked step reports too, because its function may wait until it has stopped.
      const report = reportParts(assigned, ending).join('');
      answer = (await this.#simulator.send(`{"request":"report","report":${report}}`)) as Json;
    } catch (error) {
      if (!(error instanceof PawlError) || error.code === 'INVALID') throw error;
    } finally {
      this.#host.settle(assigned.fence, answer?.turn === 'accepted');
    }
  }

  async #execute(assigned: Assigned, cancellation: Cancellation): Promise<Ending> {
    const { namespace, workflowId, run, attempt, idempotencyKey, fence } = assigned;
    let { type, input } = assigned;
    let handler = this.#handlers.get(type);
    try {
      if (this.#host.serves(type)) {
        ({
          name: type,
          closure: handler,
          input,
        } = await this.#host.inline(assigned, this.#readTurns));
      }
    } catch (error) {
      return failed(error);
    }

    const mock = this.#mocks.get(type);
    if (mock) handler = withCheckedResult(type, (step) => mock(step.input, step as StreamingStep));
    if (!handler) throw invalid(`the step ${type} has no handler; add it to steps or to mocks`);
    this.calls.push([type, copied(input)]);

    let isDetached = false;
    const detach = (): void => void (isDetached = true);
    const stream = chunker((chunk) => void this.chunks.push([type, parse(chunk)]));
    const members = { type, namespace, workflowId, run, attempt, idempotencyKey, fence };
    const baggage = readBaggage(assigned.baggage);
    try {
      const step = makeStep(input, { ...members, baggage, detach, stream });
      const output: unknown = await handler(withCancellation(step, cancellation));
      if (isDetached) return { outcome: 'detached', members: '' };
      checkNotStopped(step);
      return await this.#host.carry(assigned, completed(output), output, this.#now);
    } catch (error) {
      return failed(error);
    }
  }
}
