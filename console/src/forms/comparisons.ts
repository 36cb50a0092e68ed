// `x-compare`: a rule between two fields of a form. The cluster enforces the same rule.
import { valueAt } from '../lib/json';
import { isNumeric } from '../lib/numbers';
import type { FormField } from './schema';

/** The orders that satisfy each relation, and its words for amounts and for times. */
const RELATIONS = new Map<unknown, [orders: number[], amount: string, time?: string]>([
  ['<', [[-1], 'be less than', 'be before']],
  ['<=', [[-1, 0], 'be at most', 'not be after']],
  ['>', [[1], 'be greater than', 'be after']],
  ['>=', [[0, 1], 'be at least', 'not be before']],
  ['=', [[0], 'equal']],
  ['!=', [[-1, 1], 'differ from']],
]);

export interface Comparison {
  is: unknown;
  field: unknown;
}

export function comparisonsOf(schema: Record<string, unknown>): Comparison[] {
  const rules: unknown[] = Array.isArray(schema['x-compare']) ? schema['x-compare'] : [];
  return rules.map((rule) => ({ is: valueAt(rule, 'is'), field: valueAt(rule, 'field') }));
}

function comparable({ kind }: FormField, value: unknown) {
  if (typeof value === 'string') return kind === 'date-time' ? Date.parse(value) : value;
  return isNumeric(value) ? value : undefined;
}

/** Returns the first rule of `member` that `value`, an object of `form`, breaks. */
export function comparisonError(form: FormField, member: FormField, value: unknown) {
  const own = comparable(member, valueAt(value, member.name));
  for (const { is, field } of member.comparisons ?? []) {
    const [sibling, relation] = [form.fields.find(({ name }) => name === field), RELATIONS.get(is)];
    if (!sibling || !relation || own === undefined) continue;
    const other = comparable(
      sibling,
      sibling.isReadOnly ? sibling.default : valueAt(value, sibling.name),
    );
    if (other === undefined || isNumeric(other) !== isNumeric(own)) continue;

    const [orders, amount, time = amount] = relation;
    const isTime = member.kind.startsWith('date') || member.isTimeOfDay;
    if (!orders.includes(Number(own > other) - Number(own < other)))
      return `${member.label} must ${isTime ? time : amount} ${sibling.label}.`;
  }
  return undefined;
}
