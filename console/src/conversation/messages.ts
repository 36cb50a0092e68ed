/** Finds chat messages in a run's data, which can have any shape. */

import type { Schemas } from '../api/client';
import { displayValue, valueAt } from '../lib/json';

export interface ToolCall {
  id: unknown;
  name: string;
  arguments: string;
  result?: string;
}

export interface Message {
  role: string;
  text: string;
  calls: ToolCall[];
}

export interface Transcript {
  messages: Message[];
  /** False if only the model's answers are known. */
  isComplete: boolean;
}

const ROLES: unknown[] = ['system', 'developer', 'user', 'assistant', 'tool'];

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
const isMessage = (value: unknown) => ROLES.includes(valueAt(value, 'role'));

/** A part without text, such as an image, appears as its type. */
function textOf(content: unknown): string {
  if (!Array.isArray(content)) return displayValue(content ?? '');
  return content
    .map((part: unknown) => {
      const type = valueAt(part, 'type');
      return displayValue(valueAt(part, 'text') ?? (typeof type === 'string' ? `[${type}]` : part));
    })
    .join('\n');
}

/** Moves each result to its call. Some providers use the same IDs in every turn. */
function messagesOf(values: unknown[]): Message[] {
  const messages: Message[] = [];
  for (const value of values) {
    const role = displayValue(valueAt(value, 'role'));
    const text = textOf(valueAt(value, 'content'));
    const answered = messages
      .at(-1)
      ?.calls.find(
        ({ id, result }) => id === valueAt(value, 'tool_call_id') && result === undefined,
      );
    if (role === 'tool' && answered) {
      answered.result = text;
      continue;
    }
    const calls = listOf(valueAt(value, 'tool_calls')).map((call) => ({
      id: valueAt(call, 'id'),
      name: displayValue(valueAt(call, 'function', 'name') ?? 'unnamed'),
      arguments: displayValue(valueAt(call, 'function', 'arguments') ?? ''),
    }));
    messages.push({ role, text, calls });
  }
  return messages;
}

/** Returns undefined for a run without a conversation. */
export function transcriptOf(
  { output, variables }: Pick<Schemas['Workflow'], 'output' | 'variables'>,
  events: readonly Pick<Schemas['HistoryEvent'], 'event' | 'type' | 'value'>[],
): Transcript | undefined {
  const kept = [output, variables]
    .map((data) => listOf(valueAt(data, 'messages')))
    .find((list) => list.length > 0 && list.every(isMessage));
  if (kept) return { messages: messagesOf(kept), isComplete: true };
  const answers = events
    .filter(({ event, type }) => event === 'step-completed' && type?.startsWith('model.'))
    .map(({ value }) => valueAt(value, 'message'))
    .filter(isMessage);
  return answers.length > 0 ? { messages: messagesOf(answers), isComplete: false } : undefined;
}
