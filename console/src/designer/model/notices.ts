// Tells the candidates of a task about it by mail.
//
// The notice must neither delay nor stop the request. It therefore runs beside the task, in a
// branch that cannot win their race, and ignores every error.
import { isObject, valueAt } from '../../lib/json';
import { askCall, expression, mapValues, type Scope } from './calls';
import { ADDRESS, ADDRESS_INPUT, startFields, TASK_LINK } from './facts';
import { REQUEST, type Ask, type Block } from './process';
import type { Members } from './record';
import { parseName, partName } from './taskNames';
import { task, type Task } from './tasks';
import { readerOf, textOf } from './values';

const RECIPIENTS_MAX = 100;

const MAILS =
  `[range(0; .to | length; ${RECIPIENTS_MAX}) as $at | ` +
  `{to: .to[$at:$at + ${RECIPIENTS_MAX}], subject: (.title | gsub("[[:cntrl:]]+"; " "))}]`;

export function noticeTasks(block: Block & Ask, scope: Scope): Task[] {
  const { id, notify, requester } = block;
  const { title, users = [], groups = [], except = [] } = askCall(block, scope).with as Members;

  // The start form has the address even if the requester is no longer signed in.
  const isKnown = requester && startFields(scope.process).includes(ADDRESS_INPUT);
  const to = expression(`map(.email)${isKnown ? ` + [${ADDRESS.source} | values]` : ''} | unique`);

  const text = `A task waits for you:\n\n{${REQUEST}.${TASK_LINK.key}}\n`;
  const mail = {
    call: notify,
    with: {
      to: expression('$notice.to'),
      subject: expression('$notice.subject'),
      text: textOf(text, readerOf(scope.records)),
    },
    metadata: { pawl: { atMostOnce: false, harmless: true } },
  };
  const sending = [
    task(partName(id, 'people'), { call: 'pawl.people', with: { users, groups, except } }),
    task(partName(id, 'recipients'), { set: { to, title } }),
    task(partName(id, 'mails'), {
      for: { each: 'notice', at: 'notice_index', in: MAILS },
      do: [task(partName(id, 'mail'), mail)],
    }),
  ];
  const failed = task(partName(id, 'unnotified'), { set: expression('{}') });
  return [task(partName(id, 'notify'), { try: sending, catch: { do: [failed] } })];
}

/**
 * In some stored designs, an endless wait keeps a notice from winning. Returns the definition with
 * background branches in their place, as the next edit writes it.
 */
export function withBackgroundNotices(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withBackgroundNotices);
  if (!isObject(value)) return value;

  const body = mapValues(value, withBackgroundNotices);
  const [branches, options] = [
    valueAt(body, 'fork', 'branches'),
    valueAt(body, 'metadata', 'pawl'),
  ];
  if (!Array.isArray(branches) || !isObject(options)) return body;

  const [[name, branch] = ['']] = Object.entries((branches.at(-1) ?? {}) as Task);
  const tasks: unknown[] = Array.isArray(branch?.do) ? branch.do : [];
  const [last = ''] = Object.keys(tasks.at(-1) ?? {});
  if (parseName(name).part === 'notice' && parseName(last).part === 'notified') {
    tasks.pop();
    options.background = [name];
  }
  return body;
}
