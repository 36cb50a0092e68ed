import { expect, test } from 'vitest';
import { textWords } from '../../diagram/words';
import { inTextBody } from '../inspector/escaping';
import { availableFields, type DataField } from './available';
import { conditionText, parseCondition, type Condition } from './conditions';
import { markedPath, textPath } from './marks';

const properties = { id: { type: 'string' }, note: { type: 'string' }, paid: { type: 'boolean' } };
const fields = availableFields({
  shapes: { '$workflow.input': { type: 'object', required: ['id'], properties } },
  root: {},
  sample: { input: { seen: 1 }, variables: {} },
  results: [],
  isOwnData: true,
});
const named = (name: string) => fields.find((field) => field.name === name) as DataField;

test('only a field that its schema makes optional is marked', () => {
  expect(['id', 'note', 'seen'].map((name) => markedPath(named(name)))).toEqual([
    '$workflow.input.id',
    '$workflow.input.note?',
    '.seen',
  ]);
});

test('in a text, an optional field has an empty default, and keeps its name', () => {
  expect(inTextBody(named('note'), '<a>')).toBe('$workflow.input.note? // "" | @html');
  expect(textPath(named('paid'))).not.toContain('//');
  expect(textWords(`\${ ${textPath(named('note'))} } \${ ${textPath(named('paid'))} }`)).toBe(
    '‹Note› ‹Paid›',
  );
});

test('the builder shows a comparison of marked fields', () => {
  const text = '.a.b? > $context.c? and .d <= 1';
  expect(conditionText(parseCondition(text) as Condition)).toBe(text);
});
