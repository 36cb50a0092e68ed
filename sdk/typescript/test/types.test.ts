import { fileURLToPath } from 'node:url';

import ts from 'typescript';
import { expect, test } from 'vitest';

test('steps and handlers have the documented types', { timeout: 120_000 }, () => {
  const names = ['handlers', 'code', 'functions', 'plain', 'members'];
  const paths = names.map((name) => fileURLToPath(new URL(`${name}.types.ts`, import.meta.url)));
  const program = ts.createProgram(paths, {
    target: ts.ScriptTarget.ES2022,
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.es2022.d.ts'],
    types: ['node'],
    strict: true,
    skipLibCheck: true,
  });
  const errors = ts.getPreEmitDiagnostics(program);
  expect(ts.formatDiagnostics(errors, ts.createCompilerHost({}))).toBe('');
});
