import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { shellWord } from './snippets';

test('a shell reads quoted text back unchanged', () => {
  const words = ['plain', '', `it's "$(echo no)" \`echo no\` \\ * ; #`, 'two\nlines'];
  const output = execFileSync('sh', ['-c', `printf '%s|' ${words.map(shellWord).join(' ')}`]);
  expect(output.toString()).toBe(`${words.join('|')}|`);
});
