// Finds the computed amounts that can escape an approval by being negative.
//
// An entry has the minimum 0, but a difference of two entries has none. For example, a refund of
// `Amount - Fee` needs an approval from 100 on. With a large fee, it is paid without one.
import { doubtful } from '../acceptance';
import type { Mistake } from '../check';
import { inputsOf, parseFormula, type Formula } from '../formula';
import { isComputed, isNumeric, type Block, type Field, type Ref, type Test } from '../process';
import { allBlocks, blocksBefore, changesSystem, fieldAt, isApproval } from '../tree';
import { refsIn } from '../values';
import type { Subject } from './approvals';
import { releasedBy } from './uses';

type Comparison = Pick<Test, 'field' | 'value'>;

/** Returns the stored fields from which the formula is computed. */
function sourcesOf(formula: Formula, fields: Field[]): Field[] {
  if ('left' in formula)
    return [formula.left, formula.right].flatMap((each) => sourcesOf(each, fields));
  if (formula.op === 'call') return formula.values.flatMap((each) => sourcesOf(each, fields));
  if (formula.op !== 'field') return [];

  const { field } = formula;
  if (field.formula !== undefined) return sourcesOf(parseFormula(field.formula, fields), fields);
  return isComputed(field) ? [] : [field];
}

/** Returns the fields that the formula subtracts, and that nothing limits. */
function unlimitedIn(formula: Formula, fields: Field[]): Field[] {
  const within = (each: Formula) => unlimitedIn(each, fields);
  if (formula.op === 'field') {
    const text = formula.field.formula;
    return text === undefined ? [] : within(parseFormula(text, fields));
  }
  if (formula.op === 'call') return formula.name === 'max' ? [] : formula.values.flatMap(within);
  if (!('left' in formula)) return [];
  if (formula.op !== '-') return [formula.left, formula.right].flatMap(within);

  // A field on both sides, as in `Price - Price * 0.1`, limits itself.
  const left = sourcesOf(formula.left, fields);
  const isLimited = (field: Field) =>
    field.max !== undefined ||
    field.today !== undefined ||
    field.compare !== undefined ||
    left.some((other) => other === field || other.compare?.key === field.key);
  return [
    ...within(formula.left),
    ...sourcesOf(formula.right, fields).filter((f) => !isLimited(f)),
  ];
}

const recordIn = (ref: Ref) => ref.slice(0, ref.indexOf('.'));

/** Returns what a Choice compares. A decision table stands for its cells. */
function comparisonsOf({ branches }: Block, { records }: Subject): Comparison[] {
  const tests = branches.flatMap((branch) => (branch.on === 'case' ? branch.when.tests : []));
  return tests.flatMap((test): Comparison[] => {
    const table = fieldAt(records, test.field)?.table;
    if (!table) return [test];

    return table.inputs.map((key, at) => ({
      field: `${recordIn(test.field)}.${key}`,
      value: table.rows.map(({ cells }) => cells[at]).join(' '),
    }));
  });
}

const testsSign = ({ value }: Comparison) =>
  value.split(/[\s<>=!,]/).some((word) => word !== '' && Number(word) <= 0);

/** Returns the field that can make the number negative, unless the analyst has provided for it. */
function causeOf(ref: Ref, comparisons: Comparison[], { records }: Subject): Field | undefined {
  const field = fieldAt(records, ref);
  if (!field || !isNumeric(field)) return undefined;

  const fields = records.get(recordIn(ref)) ?? [];
  const refOf = ({ key }: Field) => `${recordIn(ref)}.${key}`;
  const involved = new Set([field]);
  for (const each of involved)
    for (const input of fields) if (inputsOf(each, fields).includes(input.key)) involved.add(input);

  const signed = comparisons.filter(testsSign).map((each) => each.field);
  if ([...involved].some((each) => signed.includes(refOf(each)))) return undefined;

  const compared = comparisons.flatMap((each) => [each.field, ...refsIn(each.value)]);
  return unlimitedIn({ op: 'field', field }, fields).find(
    (each) => !compared.includes(refOf(each)),
  );
}

export function negativeAmounts(subject: Subject): Mistake[] {
  const found = new Map<Ref, Mistake>();
  for (const place of subject.places.values()) {
    if (!changesSystem(place.block)) continue;

    const sent = releasedBy(place.block, subject);
    const choices = blocksBefore(place).filter(({ kind }) => kind === 'choice');
    const comparisons = choices.flatMap((choice) => comparisonsOf(choice, subject));
    for (const choice of choices.filter((each) => allBlocks([each]).some(isApproval)))
      for (const { field: ref } of comparisonsOf(choice, subject)) {
        const cause = sent.includes(ref) && !found.has(ref) && causeOf(ref, comparisons, subject);
        if (!cause) continue;

        const message =
          `${fieldAt(subject.records, ref)?.label} can be negative, and then reaches ` +
          `"${place.block.title}" without the approval. ` +
          `Limit ${cause.label}, or add a case for a value below 0.`;
        found.set(ref, doubtful(choice.id, 'negative', [ref], message));
      }
  }
  return [...found.values()];
}
