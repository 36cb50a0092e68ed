/** The buttons of a human task, and what each of them sends. */

import { GIVE_UP, SUBMIT_AGAIN } from '../designer/model/process';
import { applyRules } from '../forms/conditions';
import { defaultsOf, formOf, type FormField } from '../forms/schema';
import { submittedOf } from '../forms/submitted';
import { plainText } from '../lib/format';
import { isObject } from '../lib/json';
import type { IconName } from '../ui';

export interface Answer {
  label: string;
  /** The confirmation. */
  done: string;
  icon?: IconName;
  /** The member that it adds to the form's data. */
  member?: Record<string, unknown>;
  /** The requester gives up a correction, which cannot be taken back. */
  givesUp?: boolean;
}

const COMPLETE: Answer = { label: 'Complete', done: 'Completed', icon: 'check' };
const APPROVAL: Answer[] = [
  { label: 'Approve', done: 'Approved', icon: 'check', member: { approved: true } },
  { label: 'Reject', done: 'Rejected', icon: 'close', member: { approved: false } },
];

export const isRejection = (answer?: Answer) => answer?.member?.approved === false;

function answersOf(field?: FormField): Answer[] {
  if (!field) return [COMPLETE];
  if (field.kind === 'boolean') return APPROVAL;

  const isCorrection = field.choices[0] === SUBMIT_AGAIN;
  return field.choices.map((choice, index) => {
    const label = field.choiceLabels[index] ?? plainText(choice);
    const givesUp = isCorrection && choice === GIVE_UP;
    return { label, done: label, member: { [field.name]: choice }, givesUp };
  });
}

/** Says of each field that only some answers require which answers those are. */
function notesOf({ fields, rules }: FormField, answers: Answer[]): Map<string, string> {
  const notes = new Map<string, string>();
  for (const { name } of fields) {
    const needing = answers.filter(({ member }) =>
      applyRules(rules, member).required.includes(name),
    );
    if (needing.length === 0 || needing.length === answers.length) continue;

    // A form is filled in for its first answer, so what that answer needs is simply required.
    const labels = needing.map(({ label }) => label).join(' or ');
    notes.set(name, needing[0] === answers[0] ? '' : `required for ${labels}`);
  }
  return notes;
}

/** The designer's form without fields. Any other object without members is entered as JSON. */
function asksNothing(schema: unknown): boolean {
  if (!isObject(schema)) return false;

  const { type, required, properties, ...others } = schema;
  const isEmpty = (part: unknown) =>
    (isObject(part) || Array.isArray(part)) && Object.keys(part).length === 0;
  return type === 'object' && [required, properties, others].every(isEmpty);
}

/** Buttons take the place of the field with `x-buttons`, or else of a boolean `approved`. */
export function decisionFormOf(schema: unknown) {
  const whole = formOf(schema);
  if (asksNothing(schema)) whole.kind = 'object';

  const decision =
    whole.fields.find(({ hasButtons, choices }) => hasButtons && choices.length > 0) ??
    whole.fields.find(({ name, kind }) => name === 'approved' && kind === 'boolean');
  const form = { ...whole, fields: whole.fields.filter((field) => field !== decision) };
  const answers = answersOf(
    decision?.hasButtons && decision.choices.length > 0
      ? { ...decision, kind: 'choice' }
      : decision,
  );
  return {
    form: (schema ?? null) === null ? undefined : form,
    answers,
    notes: notesOf(form, answers),
  };
}

/** A required list or group starts as an empty value, which a rejection can omit. */
function isBlank(value: unknown): boolean {
  return (
    value === undefined || (typeof value === 'object' && Object.values(value ?? {}).every(isBlank))
  );
}

/**
 * Returns the entries with which giving up changes nothing. A process keeps a required value that
 * the answer omits, but it empties an optional one, and one that the form then hides.
 */
function unchanged(form: FormField, displaced?: object): Record<string, unknown> {
  const defaults = { ...defaultsOf(form.fields), ...displaced };
  const { required } = applyRules(form.rules, { answer: SUBMIT_AGAIN });
  const hiddenCount = (value: unknown) => applyRules(form.rules, value).hidden.length;
  const isNeeded = (name: string) =>
    !required.includes(name) ||
    hiddenCount({ ...defaults, [name]: undefined }) !== hiddenCount(defaults);
  return Object.fromEntries(Object.entries(defaults).filter(([name]) => isNeeded(name)));
}

export function dataOf(
  form: FormField | undefined,
  answer: Answer,
  value: unknown,
  requiredToReject?: string[],
  displaced?: object,
): unknown {
  if (!form) return value;
  if (!answer.member) return submittedOf(form, value);
  if (answer.givesUp) return submittedOf(form, { ...unchanged(form, displaced), ...answer.member });

  const members = Object.entries(isObject(value) ? value : {}).filter(
    ([name, member]) =>
      !isRejection(answer) || (requiredToReject?.includes(name) ?? true) || !isBlank(member),
  );
  return submittedOf(form, { ...Object.fromEntries(members), ...answer.member });
}
