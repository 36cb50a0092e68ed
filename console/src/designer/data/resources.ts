// The calls of mail servers, databases and models. A user's worker can serve the same step types,
// so a call is recognised by its arguments, as lint does.
import { stringAt, valueAt, type Members } from '../../diagram/graph';
import { objectSchema } from './schemas';

export type Resource = 'mail' | 'sql' | 'model';

export function resourceOfType(type: string): Resource | undefined {
  return /^(mail|sql|model)\.[\w-]+$/.exec(type)?.[1] as Resource | undefined;
}

export function resourceOf(body: Members): Resource | undefined {
  const resource = resourceOfType(stringAt(body, ['call']) ?? '');
  if (resource === 'mail')
    return stringAt(body, ['with', 'subject']) === undefined ? undefined : resource;
  const list = valueAt(body, ['with', resource === 'sql' ? 'statements' : 'messages']);
  return Array.isArray(list) ? resource : undefined;
}

/** Reports whether the call is a request to a named service. */
export function isServiceRequest(body: Members): boolean {
  const isNamed = /^api\.[\w-]+$/.test(stringAt(body, ['call']) ?? '');
  return isNamed && stringAt(body, ['with', 'method']) !== undefined;
}

export const SQL_RESULT = objectSchema({
  results: {
    type: 'array',
    items: objectSchema({
      rowCount: { type: 'integer' },
      rows: { type: 'array', items: { type: 'object' } },
    }),
  },
});

/** Returns the schema of what a mock of the task has to return, if that is known. */
export function resultSchema(document: unknown, body: Members): unknown {
  if (body.call === 'pawl.human') return valueAt(body, ['with', 'form']);
  const isTransformed = valueAt(body, ['output', 'as']) !== undefined;
  const declared =
    valueAt(document, [
      'document',
      'metadata',
      'pawl',
      'steps',
      stringAt(body, ['call']) ?? '',
      'output',
    ]) ?? (isTransformed ? undefined : valueAt(body, ['output', 'schema', 'document']));
  if (declared !== undefined) return declared;
  const text = { type: 'string' };
  const value = valueAt(body, ['with', 'schema']);
  const resource = resourceOf(body);
  if (resource === 'model') return objectSchema(value ? { value, text } : { text });
  if (resource === 'sql') return SQL_RESULT;
  return (
    resource &&
    objectSchema({
      messageId: text,
      accepted: { type: 'array', items: text },
      rejected: { type: 'array', items: objectSchema({ address: text }), default: [] },
    })
  );
}
