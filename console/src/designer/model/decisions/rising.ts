// Finds the computed numbers that can rise when an item stops counting, such as a sum with a
// negative line. The formulas must be valid and have no cycle.
import { parseFormula, type Formula } from '../formula';
import { isNumeric, type Field } from '../process';

type Trend = 'stays' | 'falls' | 'any';

function isNeverNegative(formula: Formula, fields: Field[]): boolean {
  const holds = (each: Formula) => isNeverNegative(each, fields);
  if ('left' in formula) return formula.op !== '-' && holds(formula.left) && holds(formula.right);
  if (formula.op === 'call') {
    const { name, values } = formula;
    return name === 'count' || (name === 'max' ? values.some(holds) : values.every(holds));
  }
  if (formula.op !== 'field') return true;

  const { formula: text, table, min = -Infinity } = formula.column ?? formula.field;
  const record = (formula.column && formula.field.columns) ?? fields;
  if (text !== undefined) return isNeverNegative(parseFormula(text, record), record);
  if (!table) return min >= 0;
  return [table.otherwise, ...table.rows.map(({ value }) => value)].every(
    (each) => Number(each) >= 0,
  );
}

const combined = (trends: Trend[]): Trend =>
  trends.includes('any') ? 'any' : trends.includes('falls') ? 'falls' : 'stays';

function fieldTrend(field: Field, list: string, fields: Field[]): Trend {
  if (field.formula !== undefined)
    return trendOf(parseFormula(field.formula, fields), list, fields);

  const inputs = fields.filter(({ key }) => field.table?.inputs.includes(key));
  return inputs.every((input) => fieldTrend(input, list, fields) === 'stays') ? 'stays' : 'any';
}

function trendOf(formula: Formula, list: string, fields: Field[]): Trend {
  if (formula.op === 'field') return fieldTrend(formula.field, list, fields);
  if (formula.op === 'call') {
    const [items] = formula.values;
    if (formula.name === 'all') return 'stays';
    if (items?.op === 'field' && items.field.key === list)
      return isNeverNegative(formula, fields) ? 'falls' : 'any';
    return combined(formula.values.map((each) => trendOf(each, list, fields)));
  }
  if (!('left' in formula)) return 'stays';

  const { op, left, right } = formula;
  const [ofLeft, ofRight] = [trendOf(left, list, fields), trendOf(right, list, fields)];
  if ((op === '-' || op === '/') && ofRight !== 'stays') return 'any';

  const hasNegativeFactor =
    (op === '*' || op === '/') &&
    ((ofLeft !== 'stays' && !isNeverNegative(right, fields)) ||
      (ofRight !== 'stays' && !isNeverNegative(left, fields)));
  return hasNegativeFactor ? 'any' : combined([ofLeft, ofRight]);
}

/** `list` is the key of one of the `fields`. */
export const risingFields = (list: string, fields: Field[]): Field[] =>
  fields.filter((field) => isNumeric(field) && fieldTrend(field, list, fields) === 'any');
