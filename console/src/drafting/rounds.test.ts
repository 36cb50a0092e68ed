import { expect, test } from 'vitest';
import { definitionIn, propose } from './rounds';

const TEXT = 'document: {}\nnote: |\n  ```\n  code\n  ```\n';

test.each([
  TEXT,
  `Here:\n\`\`\`yaml\n${TEXT}\`\`\`\nStart it:\n\`\`\`sh\npawl wf start\n\`\`\``,
  `Before:\n\`\`\`\ndocument: 1\n\`\`\`\nAfter:\n\`\`\`\`yml\n${TEXT}\`\`\`\` `,
  `\`\`\`yaml\n${TEXT}\`\`\`\n`.replaceAll('\n', '\r\n'),
])('the definition is found in answer %#', (answer) => {
  expect(definitionIn(answer)).toBe(TEXT);
});

/** Each answer has a finding, which is an error if the answer starts with "bad". */
function proposalAfter(...answers: string[]) {
  return propose(
    { description: '', current: 'old\n', stepTypes: [], reference: '' },
    {
      ask: (_, at) => (answers[at] ? Promise.resolve(answers[at]) : Promise.reject(Error('down'))),
      lint(text) {
        const valid = !text.startsWith('bad');
        const severity = valid ? 'warning' : 'error';
        return Promise.resolve({ valid, findings: [{ severity, message: text }] });
      },
    },
  );
}

test('a correction that breaks the definition or fails does not lose the proposal', async () => {
  expect(await proposalAfter('bad', 'a', 'b', 'bad', 'c')).toMatchObject({ text: 'b\n' });
  expect(await proposalAfter('a')).toMatchObject({ text: 'a\n', failure: Error('down') });
  await expect(proposalAfter()).rejects.toThrow('down');
});

test('a warning that the draft already had causes no correction', async () => {
  expect(await proposalAfter('old', 'a')).toMatchObject({ text: 'old\n', findings: [{}] });
});
