import { expect, test } from 'vitest';
import { compareVersions, latestRelease } from './versions';

const descending = ['2.0.0-rc.10', '2.0.0-rc.2', '1.10.0+b-1', '1.2.0', '1.2.0-rc.1'];

test('versions are ordered by precedence', () => {
  expect([...descending].sort().sort((a, b) => compareVersions(b, a))).toEqual(descending);
});

test('a pre-release is not the latest release', () => {
  expect(latestRelease(descending.map((version) => ({ version })))?.version).toBe('1.10.0+b-1');
});
