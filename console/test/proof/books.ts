// Runs requests in the engine, and keeps the books of the people and services around it. It knows
// nothing of records or blocks: only what forms showed, what was answered, and what services got.
//
// Every amount is another power of two, so a sum reveals the amounts in it.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { pawlProgram } from '../support/samples';
import type { Dice } from './random';

interface Property {
  readOnly?: boolean;
  oneOf?: { const: string }[];
}

interface Task {
  defaults?: Record<string, number>;
  title: string;
  form: { properties: Record<string, Property> };
}

interface Response {
  error?: unknown;
  answer?: { status?: string; output?: { outcome?: string } };
  steps?: {
    fence: string;
    run: string;
    step: number;
    input: { path: string; body: Record<string, number | { cost: number }[]> };
  }[];
  tasks?: { id: string; arguments: Task }[];
}

export function startSimulator() {
  const child = spawn(pawlProgram(), ['def', 'simulate'], { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return {
    send: async (request: string, members: object): Promise<Response> => {
      child.stdin.write(`${JSON.stringify({ request, ...members })}\n`);
      const response = JSON.parse((await lines.next()).value as string) as Response;
      if (response.error) throw new Error(JSON.stringify(response.error));
      return response;
    },
    stop: () => void child.stdin.end(),
  };
}

const AMOUNTS_MAX = 40;

interface Books {
  /** By its exponent, what each amount is for. */
  amounts: { subject: string; isCorrection?: boolean }[];
  /** Those that still count, in order. */
  decisions: { amount: number; isApproved: boolean }[];
  /** By title, the lengths of these two lists when a task last opened. */
  opened: Map<string, { amounts: number; decisions: number }>;
}

function complaintAbout(amount: number, { amounts, decisions }: Books): string | undefined {
  const subject = amounts[amount]?.subject;
  const own = decisions.findLast((each) => each.amount === amount);
  if (own) return own.isApproved ? undefined : `rejected ${subject}`;

  const isReplacement = decisions.some(
    (each) => each.isApproved && amounts[each.amount]?.subject === subject && each.amount < amount,
  );
  return isReplacement ? `changed ${subject}` : undefined;
}

/** Answers a task. "Reject" refuses all that it shows, and any other refusal its newest amount. */
function decide({ title, form, defaults = {} }: Task, books: Books, dice: Dice): object {
  const { amounts, decisions, opened } = books;
  opened.set(title, { amounts: amounts.length, decisions: decisions.length });

  const [first, second = first] = form.properties.answer?.oneOf?.map((each) => each.const) ?? [];
  const isCorrection = first === 'Submit again';
  const answer = isCorrection || dice(3) > 0 ? first : second;

  const output: Record<string, unknown> = { answer };
  const shown = Object.entries(form.properties).flatMap(([key, property]) => {
    const value = defaults[key];
    if (value === undefined) return [];

    let amount = Math.log2(value);
    if (!property.readOnly && answer === first)
      amount = amounts.push({ subject: amounts[amount]?.subject ?? '', isCorrection }) - 1;
    if (!property.readOnly) output[key] = 2 ** amount;
    return amount;
  });

  const newest = Math.max(...shown);
  const round = opened.get(answer?.replace('Back to ', '') ?? '');
  if (answer === 'Approve' || answer === 'Reject')
    decisions.push(...shown.map((amount) => ({ amount, isApproved: answer === 'Approve' })));
  else if (answer === 'Decline') decisions.push({ amount: newest, isApproved: false });
  else if (round) {
    decisions.length = round.decisions;
    if (newest >= round.amounts && !amounts[newest]?.isCorrection)
      decisions.push({ amount: newest, isApproved: false });
  }
  return output;
}

/** Runs one request. Returns a complaint, or `valid`, for each amount that a service got. */
export async function audit(
  { send }: ReturnType<typeof startSimulator>,
  definition: string,
  workflowId: string,
  dice: Dice,
): Promise<string[]> {
  const amounts = ['price', 'fee', 'line 1', 'line 2'].map((subject) => ({ subject }));
  const books: Books = { amounts, decisions: [], opened: new Map() };
  const input = { price: 1, fee: 2, lines: [{ cost: 4 }, { cost: 8 }], urgent: dice(2) === 0 };
  const entries: string[] = [];

  let response = await send('start', { definition, workflowId, input });
  while (amounts.length < AMOUNTS_MAX) {
    const [[step] = [], [task] = []] = [response.steps, response.tasks];
    if (task)
      response = await send('decide', {
        task: task.id,
        output: decide(task.arguments, books, dice),
      });
    else if (step) {
      for (const value of Object.values(step.input.body).flat()) {
        const sum = typeof value === 'number' ? value : value.cost;
        const parts = [...amounts.keys()].filter((amount) => Math.floor(sum / 2 ** amount) % 2);
        entries.push(...parts.map((amount) => complaintAbout(amount, books) ?? 'valid'));
      }
      const report = { fence: step.fence, run: step.run, step: step.step, outcome: 'completed' };
      response = await send('report', { report });
    } else {
      const { answer } = await send('result', { workflowId });
      if (answer?.status === 'completed') break;
      throw new Error(JSON.stringify(await send('why', { workflowId })));
    }
  }
  return entries;
}
