// The blocks that an analyst can add, as they start.
import { DONE, type Action, type Block, type Branch, type Exit, type Process } from './process';
import { allBlocks, newName, usualNotice } from './tree';

const stop = (outcome: string): Exit => ({ kind: 'stop', outcome });
const body = (label: string): Branch => ({ on: 'body', label, blocks: [] });

/** The branches that can be added to a block. */
export const BRANCHES = {
  answer: { on: 'answer', label: 'Other', blocks: [] },
  deadline: {
    on: 'time',
    label: 'Deadline',
    time: { amount: 7, unit: 'days' },
    blocks: [],
    exit: { kind: 'expire', outcome: 'No answer in time' },
  },
  time: { on: 'time', label: 'Time is up', time: { amount: 1, unit: 'days' }, blocks: [] },
  reminder: { on: 'reminder', label: 'Reminder', time: { amount: 2, unit: 'days' }, blocks: [] },
  error: { on: 'error', label: 'Refused', blocks: [], exit: stop('Refused') },
  event: { on: 'signal', label: 'Received', signal: '', blocks: [] },
  cancellation: {
    on: 'signal',
    label: 'Cancelled',
    signal: 'cancel',
    blocks: [],
    exit: stop('Cancelled'),
  },
  case: { on: 'case', label: '', when: { tests: [] }, blocks: [] },
  branch: body(''),
} satisfies Record<string, Branch>;

/**
 * Adds a branch before "Otherwise", or an answer before the deadline. Tasks are named by the
 * position of their branch, so a deadline in which a run can wait keeps its place for migrations.
 */
export function withBranch(branches: Branch[], branch: Branch): Branch[] {
  const last = branches.at(-1);
  const isBare = last?.on === 'time' && last.blocks.length === 0 && last.exit?.kind !== 'back';
  const staysLast = last?.on === 'otherwise' || (isBare && branch.on !== 'reminder');
  return branches.toSpliced(branches.length - Number(staysLast), 0, branch);
}

const PREFIXES = { service: 'api.', sql: 'sql.', mail: 'mail.', worker: '' };

/** Returns the step types of connected workers that fit an action. */
export function callsFor(type: Action['type'], stepTypes: readonly string[]): string[] {
  const isOwn = (call: string) => /\./.test(call) && !/^(api|sql|mail|model)\./.test(call);
  return stepTypes.filter((call) =>
    type === 'worker' ? isOwn(call) : call.startsWith(PREFIXES[type]),
  );
}

export function newAction(type: Action['type'], stepTypes: readonly string[]): Action {
  const [call = ''] = callsFor(type, stepTypes);
  if (type === 'service') return { type, call, method: 'post', path: '', values: {} };
  if (type === 'sql') return { type, call, sql: '', parameters: [] };
  return type === 'mail'
    ? { type, call, to: '', subject: '', text: '' }
    : { type, call, values: {} };
}

type Settings<B = Block> = B extends Block ? Omit<B, 'id' | 'title'> : never;

const person = () => ({
  kind: 'ask' as const,
  subject: '',
  groups: [],
  users: [],
  show: [],
  fields: [],
});
const step = (type: Action['type']) => (stepTypes: readonly string[]) =>
  ({
    kind: 'step',
    action: newAction(type, stepTypes),
    results: {},
    branches: [],
  }) satisfies Settings;

interface Offer {
  group: string;
  hint: string;
  settings: (stepTypes: readonly string[]) => Settings;
}

export const PALETTE = {
  Approval: {
    group: 'People',
    hint: 'Ask a person to approve, reject or send back',
    settings: () => ({
      ...person(),
      except: ['requester'],
      branches: [
        { on: 'answer', label: 'Approve', blocks: [] },
        {
          on: 'answer',
          label: 'Reject',
          needsReason: true,
          refuses: true,
          blocks: [],
          exit: stop('Rejected'),
        },
        BRANCHES.deadline,
      ],
    }),
  },
  Form: {
    group: 'People',
    hint: 'Ask a person to do something or to fill in fields',
    settings: () => ({ ...person(), except: [], branches: [BRANCHES.deadline] }),
  },
  Mail: { group: 'People', hint: 'Send a mail', settings: step('mail') },
  Service: { group: 'Systems', hint: 'Call a named service', settings: step('service') },
  SQL: { group: 'Systems', hint: 'Read or change a database', settings: step('sql') },
  Worker: { group: 'Systems', hint: 'Call a step of your own worker', settings: step('worker') },
  Choice: {
    group: 'Flow',
    hint: 'Take the first case whose condition holds',
    settings: () => ({
      kind: 'choice',
      branches: [BRANCHES.case, { on: 'otherwise', label: 'Otherwise', blocks: [] }],
    }),
  },
  Parallel: {
    group: 'Flow',
    hint: 'Run branches at the same time, and wait for all of them',
    settings: () => ({ kind: 'parallel', branches: [body(''), body('')] }),
  },
  'For each': {
    group: 'Flow',
    hint: 'Run blocks for each item of a list',
    settings: () => ({ kind: 'each', list: '', branches: [body('')] }),
  },
  Group: {
    group: 'Flow',
    hint: 'Give several blocks one deadline, reminder or cancellation',
    settings: () => ({ kind: 'group', branches: [body('')] }),
  },
  Wait: {
    group: 'Flow',
    hint: 'Wait for some time, or until a date',
    settings: () => ({ kind: 'wait', branches: [BRANCHES.time] }),
  },
  Event: {
    group: 'Flow',
    hint: 'Wait for the first of several events',
    settings: () => ({ kind: 'wait', branches: [BRANCHES.event, BRANCHES.deadline] }),
  },
  Update: {
    group: 'Flow',
    hint: 'Give fields new values',
    settings: () => ({ kind: 'set', values: {}, branches: [] }),
  },
} satisfies Record<string, Offer>;

export type Offered = keyof typeof PALETTE;

export function newBlock(name: Offered, process: Process, stepTypes: readonly string[]): Block {
  const offer: Offer = PALETTE[name];
  const block: Block = { id: newName(process, name), title: name, ...offer.settings(stepTypes) };

  // An analyst who has turned off the notices of the other tasks wants none for this one.
  const isFirst = !allBlocks(process.blocks).some(({ kind }) => kind === 'ask');
  const notify = isFirst ? callsFor('mail', stepTypes)[0] : usualNotice(process.blocks);
  return block.kind === 'ask' && notify ? { ...block, notify } : block;
}

/** Returns the entry of the palette that a block is an instance of. */
export function offerOf(block: Block): Offered | 'Custom' {
  const has = (trigger: Branch['on']) => block.branches.some(({ on }) => on === trigger);
  if (block.custom) return 'Custom';
  if (block.kind === 'ask') return has('answer') ? 'Approval' : 'Form';
  if (block.kind === 'wait') return has('signal') ? 'Event' : 'Wait';
  const names = {
    service: 'Service',
    sql: 'SQL',
    mail: 'Mail',
    worker: 'Worker',
    choice: 'Choice',
    parallel: 'Parallel',
    each: 'For each',
    group: 'Group',
    set: 'Update',
    custom: 'Custom',
  } as const;
  return names[block.kind === 'step' ? block.action.type : block.kind];
}

export const emptyProcess = (zone: string): Process => ({
  fields: [],
  blocks: [],
  outcome: DONE,
  zone,
  marked: true,
});
