import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { stringAt } from '../diagram/graph';
import { cookbook } from './cookbook';
import { parseSource } from './edit/source';

test('every definition of the cookbook is a template in the current namespace', () => {
  const definitions = readdirSync('../examples/patterns').filter((name) =>
    /(?<!\.test)\.yaml$/.test(name),
  );
  const patterns = cookbook('007');
  expect(definitions).toContain('fan-out.yaml');
  expect(patterns[0]?.isProcess).toBe(true);
  expect(
    patterns
      .filter(({ isProcess }) => !isProcess)
      .map(({ name }) => `${name}.yaml`)
      .sort(),
  ).toEqual(definitions.sort());
  for (const { text } of patterns) {
    expect(stringAt(parseSource(text).value, ['document', 'namespace'])).toBe('007');
    expect(text).not.toMatch(/namespace: patterns/);
  }
});
