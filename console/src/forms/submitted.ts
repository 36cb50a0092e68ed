import { isObject, valueAt } from '../lib/json';
import { applyRules } from './conditions';
import type { FormField } from './schema';

/** Returns the value without the members that its form hides, at any depth. */
function visibleOf(field: FormField, value: unknown): unknown {
  const { item, fields, rules } = field;
  if (item && Array.isArray(value)) return value.map((each) => visibleOf(item, each));
  if (field.kind !== 'object' || !isObject(value)) return value;

  const inner = fields.map((each) => [each.name, visibleOf(each, valueAt(value, each.name))]);
  return applyRules(rules, { ...value, ...Object.fromEntries(inner) }).value;
}

/** Returns what a form sends: neither hidden fields, nor those that it only shows. */
export function submittedOf(form: FormField, value: unknown): unknown {
  const visible = visibleOf(form, value);
  if (!isObject(visible)) return visible;
  const shown = form.fields.filter(({ isReadOnly }) => isReadOnly).map(({ name }) => name);
  return Object.fromEntries(Object.entries(visible).filter(([name]) => !shown.includes(name)));
}
