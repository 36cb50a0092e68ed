// Converts the arguments and the result of a task that calls a system or a person, or that listens.
import { stringAt, type Members } from '../../diagram/graph';
import { isServiceRequest, resourceOf } from '../data/resources';
import { isEqual } from '../edit/changes';
import { isApproval, type Waiting } from '../edit/waiting';
import { mapValues } from '../model/calls';
import { BRANCHES, callsFor } from '../model/palette';
import type { Action, Ask, Branch, Field, Step, Template } from '../model/process';
import { onlyRef } from '../model/values';
import { NOT_THE_STARTER, placeholderOf } from '../templates';
import { itemsOf, membersOf, reject, rejectValue, type Conversion } from './conversion';
import { argumentOf, fieldsOf, receive, templateOf } from './data';

const valuesOf = (at: Conversion, values: unknown) =>
  mapValues(membersOf(at, values), (value) => argumentOf(at, value));

/** Leaves out the examples of the old palette, so that the designer still asks for real names. */
function namesOf(at: Conversion, key: string, list: unknown): Template[] {
  const names = itemsOf(list).map((name) => templateOf(at, name));
  if (names.some((name) => name.includes(','))) reject(at, 'a name with a comma');
  return names.filter((name) => !placeholderOf(key, name));
}

/** Returns the path of an endpoint. Its origin and its login belong to a named service. */
function pathOf(at: Conversion, endpoint: unknown): string {
  const uri = stringAt(endpoint, ['uri']) ?? stringAt(endpoint, []) ?? '';
  const [, origin, path = ''] = /^(https?:\/\/[\w.:-]+)(\/[^?#]*)?$/.exec(uri) ?? [];
  if (!origin) rejectValue(at, 'URL', uri);

  at.changes.add(
    `${at.place} needs a named service for ${origin}. The service holds the login, and decides ` +
      'whether a request may be repeated.',
  );
  return path;
}

function requestOf(at: Conversion, call: string, given: unknown): Action {
  const method = stringAt(given, ['method'])?.toLowerCase() ?? '';
  if (!/^(get|post|put|patch|delete)$/.test(method)) rejectValue(at, 'method', method);

  const isNamed = call !== 'http';
  const sent = method === 'get' || method === 'delete' ? 'query' : 'body';
  const members = membersOf(at, given, ['method', isNamed ? 'path' : 'endpoint', sent]);
  if (isEqual(members.body, {})) reject(at, 'an empty body');

  const path = isNamed ? (members.path ?? '') : pathOf(at, members.endpoint);
  return {
    type: 'service',
    call: isNamed ? call : '',
    method,
    path: templateOf(at, path, ' | @uri'),
    values: valuesOf(at, members[sent]),
  };
}

function actionOf(at: Conversion, body: Members): Action {
  const call = stringAt(body, ['call']) ?? '';
  if (call === 'http' || isServiceRequest(body)) return requestOf(at, call, body.with);

  if (resourceOf(body) === 'mail') {
    const { to, subject, text } = membersOf(at, body.with, ['to', 'subject', 'text']);
    return {
      type: 'mail',
      call,
      to: namesOf(at, 'to', to).join(', '),
      subject: templateOf(at, subject),
      text: templateOf(at, text),
    };
  }

  const isWorker = callsFor('worker', [call]).length > 0 && !call.startsWith('pawl.');
  if (!isWorker) rejectValue(at, 'step type', call);
  if (body.with === undefined) reject(at, 'the previous result as its arguments');
  return { type: 'worker', call, values: valuesOf(at, body.with) };
}

/** Returns the schema of an `input` or `output` that does not transform its value. */
export const schemaOf = (at: Conversion, holder: unknown) =>
  membersOf(at, membersOf(at, holder, ['schema']).schema, ['document']).document;

function resultFields(at: Conversion, schema: unknown): Field[] {
  if (schema !== undefined)
    at.changes.add(
      `${at.place} converts its result to the types of its fields, instead of validating it.`,
    );
  return fieldsOf(at, schema);
}

/** `key` is the member of `$context` in which the task kept its result. */
export function stepOf(at: Conversion, body: Members, key?: string): Step {
  const { pawl } = membersOf(at, body.metadata, ['pawl']);
  const { compensate, atMostOnce, harmless } = membersOf(at, pawl, [
    'compensate',
    'atMostOnce',
    'harmless',
  ]);
  const action = actionOf(at, body);

  const repeatsAsBefore = atMostOnce === undefined || (!atMostOnce && action.type !== 'service');
  if (!repeatsAsBefore && body.call !== 'http') rejectValue(at, 'setting', 'atMostOnce');

  if (action.type === 'mail' && atMostOnce === undefined)
    at.changes.add('A mail whose outcome is unknown is still sent again, but without a warning.');

  const fields = resultFields(at, schemaOf(at, body.output));
  const results = receive(at, fields, key ? [`$context.${key}`] : []);
  if (compensate === undefined)
    return { kind: 'step', action, results, ...(harmless === true && { harmless }) };

  // Only the undo knows the result as `$output`.
  const sources = new Map(at.sources);
  for (const field of at.fields)
    if (Object.hasOwn(results, field.key)) sources.set(`$output.${results[field.key]}`, field);
  const undo = actionOf({ ...at, sources }, membersOf(at, compensate, ['call', 'with']));
  return { kind: 'step', action, results, undo };
}

const ASK_ARGUMENTS = ['title', 'groups', 'users', 'except', 'show', 'form', 'requiredToReject'];

export function askOf(
  at: Conversion,
  { task, key }: Waiting,
  id: string,
): Ask & { needsReason: boolean } {
  const given = membersOf(at, task.body.with, ASK_ARGUMENTS);
  if (given.except !== undefined && !isEqual(given.except, NOT_THE_STARTER))
    rejectValue(at, 'excluded users', given.except);

  const form = fieldsOf(at, given.form);
  const toReject = itemsOf(given.requiredToReject);
  const reason = form.find((field) => isEqual(toReject, [field.key]));
  const needsReason = isApproval(task) && reason?.type === 'text' && reason.optional === true;
  if (toReject.length > 0 && !needsReason) rejectValue(at, 'setting', 'requiredToReject');

  const settings = {
    subject: templateOf(at, given.title),
    groups: namesOf(at, 'groups', given.groups),
    users: namesOf(at, 'users', given.users),
    except: given.except ? ['requester'] : [],
    show: Object.values(membersOf(at, given.show)).map(
      (value) => onlyRef(templateOf(at, value)) ?? rejectValue(at, 'shown value', value),
    ),
  };

  const paths = key ? [`$context.${key}.value`] : [];
  const entered = form.filter(
    (field) => field !== reason && !(isApproval(task) && field.key === 'approved'),
  );
  const fields = Object.keys(receive(at, entered, paths));
  if (reason)
    for (const path of paths)
      at.sources.set(`${path}.${reason.key}`, { ...reason, key: `${id}.reason` });

  at.changes.add(
    'Human tasks have new forms, so a program that answers one must change. Approve and Reject ' +
      'are values of "answer", and a rejection needs no field except its reason.',
  );
  return { kind: 'ask', ...settings, fields, needsReason };
}

export function signalOf(at: Conversion, { task: { body }, key }: Waiting): Branch {
  const { to } = membersOf(at, body.listen, ['to']);
  const filter = membersOf(at, membersOf(at, to, ['one']).one, ['with', 'correlate']);
  const { type: signal } = membersOf(at, filter.with, ['type']);
  if (typeof signal !== 'string') rejectValue(at, 'event type', signal);

  at.changes.add(
    `${at.place} takes any signal ${signal} that is sent to its workflow. Published events no ` +
      'longer reach it.',
  );
  const { items } = membersOf(at, schemaOf(at, body.output), ['type', 'items']);
  const results = receive(at, resultFields(at, items), key ? [`$context.${key}[0]`] : []);
  return { ...BRANCHES.event, signal, results };
}
