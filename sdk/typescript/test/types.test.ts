import { spawnSync } from 'node:child_process';

import { expect, test } from 'vitest';

test('steps and handlers have the documented types', () => {
  const names = ['handlers', 'functions', 'plain', 'members', 'durations'];
  const options = '--ignoreConfig --noEmit --strict --skipLibCheck --module nodenext --types node';
  const { status, stdout } = spawnSync(
    '../node_modules/.bin/tsc',
    [...options.split(' '), '--lib', 'esnext', ...names.map((name) => `${name}.types.ts`)],
    { cwd: import.meta.dirname, encoding: 'utf8' },
  );
  expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
});
