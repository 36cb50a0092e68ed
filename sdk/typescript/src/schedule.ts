/** The handle of a schedule. */
import { isSchedule } from './answers.js';
import type { Caller, ReadOptions, RequestOptions, WriteOptions } from './caller.js';
import { segment } from './connection.js';
import { type Duration, membersToMs } from './duration.js';
import type { Schemas } from './types.js';
import { requireUnchanged } from './values.js';
import { WorkflowHandle } from './workflow.js';

/** The settings need an input unless that can be undefined. */
export type ScheduleSettings<Input> = Pick<Schemas['ScheduleSettings'], 'overlap'> & {
  catchUpMs?: Duration;
} & ({ cron: string; timeZone?: string } | { everyMs: Duration }) &
  (undefined extends Input ? { input?: Input } : { input: Input });

type Answer = Promise<Schemas['Schedule']>;

/** One schedule. Only a schedule with a key can be set or deleted. */
export class ScheduleHandle<Input = unknown, Output = unknown> {
  /** `DEFINITION:KEY`, or the name of the definition for its own schedule. */
  readonly name: string;
  readonly #caller: Caller;

  /** Use `Client.schedule` to get a handle. */
  constructor(caller: Caller, name: string) {
    this.#caller = caller;
    this.name = name;
  }

  /**
   * Creates the schedule, or replaces its settings. It always starts the latest release. A paused
   * schedule stays paused, and unchanged timing keeps the next start.
   */
  async set(settings: ScheduleSettings<Input>, options: WriteOptions = {}): Answer {
    requireUnchanged(`the input of ${this.name}`, settings.input);
    const body = { ...membersToMs(settings), input: settings.input ?? null };
    return this.#send('PUT', '', { ...options, body });
  }

  /** Returns the settings, the next start and the counters. */
  show(options?: ReadOptions): Answer {
    return this.#send('GET', '', options);
  }

  /** Starts nothing until `resume`. */
  pause(options?: WriteOptions): Answer {
    return this.#send('POST', '/pause', options);
  }

  /** Continues at the next scheduled time. Missed starts are not made up. */
  resume(options?: WriteOptions): Answer {
    return this.#send('POST', '/resume', options);
  }

  /** Starts one additional workflow now. */
  async trigger(options?: WriteOptions): Promise<WorkflowHandle<Output>> {
    const { workflowId } = await this.#send('POST', '/trigger', options);
    return new WorkflowHandle(this.#caller, workflowId as string);
  }

  /** Deletes the schedule. Its open runs continue. */
  async delete(options?: WriteOptions): Promise<void> {
    await this.#send('DELETE', '', options);
  }

  #send(method: string, suffix: string, options: RequestOptions = {}): Answer {
    const route = { operation: 'schedule', method, isAnswer: isSchedule };
    return this.#caller.call(route, `schedules/${segment(this.name)}${suffix}`, options);
  }
}
