import { expect, test } from 'vitest';
import { changesOf, patchOf } from './changes';

const before = { id: 2n ** 63n, to: { city: 'Cork', zip: 1 }, note: 'x' };
const after = { id: 2n ** 63n, to: { city: 'Lyon', zip: 1 }, added: null };

test('a patch has only the members that changed', () => {
  expect(patchOf(before, after)).toEqual({ to: after.to, added: null });
  expect(patchOf(before, { note: 'x' })).toBeUndefined();
  expect(patchOf(before, [1])).toEqual([1]);
});

test('changes and removals are listed by path', () => {
  expect(changesOf('input', before, { ...before, to: { zip: 1 } })).toEqual([
    { name: 'input.to.city', before: 'Cork', after: undefined },
  ]);
  expect(changesOf('input', before, after)).toEqual([
    { name: 'input.to.city', before: 'Cork', after: 'Lyon' },
    { name: 'input.note', before: 'x', after: undefined },
    { name: 'input.added', before: undefined, after: null },
  ]);
});
