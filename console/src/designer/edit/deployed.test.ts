import { expect, test } from 'vitest';
import { isDeployedAs } from './deployed';

const definition = (pawl?: object) => ({
  document: { name: 'a', ...(pawl && { metadata: { pawl } }) },
  do: [],
});

test.each([
  [undefined, { defaults: 'safe' }, true],
  [{ priority: 1 }, { defaults: 'safe', priority: 1 }, true],
  [undefined, { defaults: 'safe', priority: 1 }, false],
  [undefined, { defaults: 'standard' }, false],
  [{ defaults: 'safe' }, undefined, false],
])('a draft with %j and a version with %j are the same: %s', (draft, stored, isSame) => {
  expect(isDeployedAs(definition(draft), definition(stored))).toBe(isSame);
});
