// The recipients of a mail: addresses, people and groups.
import { ADDRESS, LINKS } from './facts';
import { REQUEST, type Action, type Template } from './process';
import type { Members } from './record';
import { fieldAt, type Records } from './tree';
import { displayJq, onlyRef, partsOf, refsIn, textOf, type Reader } from './values';

type Mail = Action & { type: 'mail' };

export const recipientsOf = ({ to }: Mail): Template[] =>
  to.trim() === '' ? [] : to.split(',').map((each) => each.trim());

/** Reports whether the recipient is the name of a user. */
export function isPerson(recipient: Template, records: Records): boolean {
  const field = fieldAt(records, onlyRef(recipient) ?? '');
  return field !== undefined && (field.type === 'person' || field.key.endsWith('.by'));
}

export const namesPeople = (mail: Mail, records: Records) =>
  mail.groups !== undefined || recipientsOf(mail).some((each) => isPerson(each, records));

/** Only a user can follow a link to the console, so a mail with one is for colleagues. */
export function goesOutside(mail: Mail, records: Records): boolean {
  const hasLink = LINKS.some(({ key }) => refsIn(mail.text).includes(`${REQUEST}.${key}`));
  const isUser = (recipient: Template) =>
    isPerson(recipient, records) || onlyRef(recipient) === `${REQUEST}.${ADDRESS.key}`;
  return !hasLink && !recipientsOf(mail).every(isUser);
}

/** Returns the task whose output `addressesJq` reads. */
export function lookupCall(mail: Mail, reader: Reader): Members {
  const texts = (templates: Template[] = []) => templates.map((each) => textOf(each, reader));
  const users = recipientsOf(mail).filter((each) => isPerson(each, reader.records));
  return { call: 'pawl.people', with: { users: texts(users), groups: texts(mail.groups) } };
}

/** A name without an address stays in the list, so the mail fails unless the name is an address. */
export function addressesJq(mail: Mail, { records, jq }: Reader): string {
  const textJq = (template: Template) =>
    partsOf(template)
      .map((part, at) =>
        at % 2 ? `(${jq(part)} | ${displayJq(fieldAt(records, part))})` : JSON.stringify(part),
      )
      .filter((part) => part !== '""')
      .join(' + ') || '""';
  return `([${recipientsOf(mail).map(textJq).join(', ')}] - map(.name)) + map(.email) | unique`;
}
