// Every dialog and form of the console is double-clicked by a browser test. That test names the
// source file in a call of `pressOnce` or `submit`, once for each of the file's dialogs and forms.
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

/** The others are made of these. */
const SHARED = [
  'forms/ActionDialog.tsx',
  'forms/useChange.ts',
  'pages/common.tsx',
  'ui/Dialog.tsx',
];

/** One entry for each dialog that has no submit button. */
const WITHOUT_SUBMIT = [
  'designer/DeployDialog.tsx', // the result
  'designer/DraftsDialog.tsx',
  'designer/Palette.tsx',
  'designer/blocks/FormPreview.tsx',
  'designer/controls/FieldPicker.tsx',
  'designer/convert/ConvertDialog.tsx', // the rejection
  'pages/namespace/IncidentsPage.tsx', // the rejections
  'pages/workflow/actions/ReplyDialog.tsx',
];

const countOf = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].length;

/** A change that no dialog or form sends has a button of its own. */
const formCount = (source: string) =>
  Math.max(
    countOf(source, /<(ActionDialog|ConfirmButton|Dialog|form)\b/g),
    countOf(source, /\buse(Change|Mutation)\(/g),
  );

test('a browser test double-clicks every dialog and form', () => {
  const forms = globSync('**/*.{ts,tsx}', { cwd: 'src', exclude: ['**/*.test.*'] })
    .filter((file) => !SHARED.includes(file))
    .flatMap((file) => Array<string>(formCount(readFileSync(`src/${file}`, 'utf8'))).fill(file));
  const pressed = globSync('e2e/*.spec.ts').flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(/\bsource: '([^']+)'/g)].map(([, source]) => source),
  );

  expect(forms.length).toBeGreaterThan(40);
  expect([...pressed, ...WITHOUT_SUBMIT].sort()).toEqual(forms.sort());
});
