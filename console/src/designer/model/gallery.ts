// The business processes from which a draft can start. They name no people and no services, so
// the designer asks for those before it deploys one.
import { sentence } from '../../lib/format';
import { defaultTitle } from './defaults';
import { REQUESTER } from './facts';
import { BRANCHES, PALETTE } from './palette';
import { REQUEST, type Action, type Block, type Branch, type Field, type Process } from './process';
import { mapBlocks } from './tree';

const refOf = (key: string) => `{${REQUEST}.${key}}`;

const step = (id: string, title: string, action: Action, undo?: Action): Block => ({
  kind: 'step',
  id,
  title,
  action,
  undo,
  results: {},
  branches: [],
});

function service(method: string, path: string, ...sent: string[]): Action {
  const values = Object.fromEntries(sent.map((key) => [key, refOf(key)]));
  return { type: 'service', call: '', method, path, values };
}

const mail = (call: string, to: string, subject: string, text: string): Action => ({
  type: 'mail',
  call,
  to,
  subject,
  text,
});

const reminder = (action: Action): Branch => ({
  ...BRANCHES.reminder,
  time: { amount: 3, unit: 'days' },
  blocks: [step('reminder', 'Reminder', action)],
});

function approval(subject: string, ...more: Branch[]): Block {
  const settings = PALETTE.Approval.settings();
  const branches = [...settings.branches, ...more];
  return { ...settings, id: 'approval', title: 'Approval', subject, branches };
}

const AMOUNT: Field = { key: 'amount', label: 'Amount', type: 'money', currency: 'EUR' };
const EMAIL: Field = { key: 'email', label: 'Email', type: 'email' };
const EMPLOYEE = refOf(REQUESTER.key);
const FIRST_DAY: Field = { key: 'firstDay', label: 'First day', type: 'date' };

interface Entry extends Pick<Process, 'fields' | 'blocks' | 'outcome'> {
  name: string;
  summary: string;
}

function complaint(server: string): Entry {
  const toCustomer = (text: string) =>
    mail(server, refOf('email'), `Your complaint about order ${refOf('order')}`, text);
  const branches = [
    { ...BRANCHES.event, signal: 'customer.answered', results: { details: 'details' } },
    { ...BRANCHES.deadline, time: { amount: 14, unit: 'days' } as const },
    reminder(toCustomer('We are waiting for your answer.')),
  ];
  return {
    name: 'complaint',
    summary: 'Asks the customer for details, with reminders, and refunds after an approval.',
    fields: [
      { key: 'order', label: 'Order', type: 'text' },
      EMAIL,
      AMOUNT,
      { key: 'details', label: 'Details', type: 'paragraph', later: true },
    ],
    blocks: [
      step(
        'askCustomer',
        'Ask the customer',
        toCustomer(`Please tell us what happened, and quote ${refOf('request.reference')}.`),
      ),
      { kind: 'wait', id: 'reply', title: 'Reply', branches },
      approval(`Refund order ${refOf('order')}`),
      step('refund', 'Refund', service('post', '/refunds', 'order', 'amount')),
    ],
    outcome: 'Refunded',
  };
}

function expenseClaim(): Entry {
  const branches: Branch[] = [
    {
      ...BRANCHES.case,
      when: { tests: [{ field: `${REQUEST}.amount`, is: '>', value: '500' }] },
      blocks: [approval(`Expense of ${EMPLOYEE}`)],
    },
    { on: 'otherwise', label: 'Otherwise', blocks: [] },
  ];
  const values = { employee: EMPLOYEE, amount: refOf('amount') };
  return {
    name: 'expense-claim',
    summary: 'Pays an expense, and first asks for an approval if it is above 500.',
    fields: [{ key: 'purpose', label: 'Purpose', type: 'text' }, AMOUNT],
    blocks: [
      { kind: 'choice', id: 'largeAmount', title: 'Large amount', branches },
      step('pay', 'Pay', { type: 'service', call: '', method: 'post', path: '/payments', values }),
    ],
    outcome: 'Paid',
  };
}

function leaveRequest(server: string): Entry {
  const subject = `Leave for ${EMPLOYEE}`;
  const period = `From ${refOf('firstDay')} to ${refOf('lastDay')}.`;
  return {
    name: 'leave-request',
    summary: 'Asks a manager, reminds every three days, and notifies the personnel office.',
    fields: [
      FIRST_DAY,
      { key: 'lastDay', label: 'Last day', type: 'date', compare: { is: '>=', key: 'firstDay' } },
    ],
    blocks: [
      approval(subject, reminder(mail(server, '', subject, 'Please decide in your inbox.'))),
      step('notify', 'Notify', mail(server, '', subject, period)),
    ],
    outcome: 'Approved',
  };
}

function onboarding(server: string): Entry {
  const account = `/accounts/${refOf('login')}`;
  const time = { amount: 0, unit: 'days', from: `${REQUEST}.firstDay` } as const;
  const welcome = mail(server, refOf('email'), 'Welcome', `Your login is ${refOf('login')}.`);

  // An account that no manager has approved must not stay.
  const check = approval(`Onboard ${refOf('login')}`);
  const exit = { kind: 'stop', outcome: 'Not approved in time' } as const;
  const branches = check.branches.map((each) => (each.on === 'time' ? { ...each, exit } : each));
  return {
    name: 'onboarding',
    summary: 'Creates an account, deletes it unless a manager approves, and sends a welcome.',
    fields: [{ key: 'login', label: 'Login', type: 'text' }, EMAIL, FIRST_DAY],
    blocks: [
      step('account', 'Create the account', service('put', account), service('delete', account)),
      { ...check, branches },
      {
        kind: 'wait',
        id: 'morning',
        title: 'First morning',
        branches: [{ ...BRANCHES.time, time }],
      },
      step('welcome', 'Welcome', welcome),
    ],
    outcome: 'Onboarded',
  };
}

/** `server` is the step type that sends the mails. Only one that exists also sends notices. */
export function gallery(zone: string, server: string, exists: boolean) {
  const entries = [complaint(server), expenseClaim(), leaveRequest(server), onboarding(server)];
  return entries.map(({ name, summary, ...parts }) => {
    const request = { title: '', sees: parts.fields.map(({ key }) => key), showsHolders: true };
    const blocks = mapBlocks({ ...parts, zone }, (block) =>
      block.kind === 'ask' && exists ? { ...block, notify: server } : block,
    ).blocks;
    const process = { ...parts, blocks, zone, request, marked: true } satisfies Process;
    request.title = defaultTitle(sentence(name), process);
    return { name, summary, process };
  });
}
