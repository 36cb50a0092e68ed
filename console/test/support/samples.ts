// Definitions for tests: the examples, and every example in the language reference.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const HEADER = "document: { dsl: '1.0.3', namespace: shop, name: sample, version: '1.0.0' }\n";

const EVERY_TRANSITION = `${HEADER}do:
  - first: { if: .a, set: { a: 1 }, then: choose }
  - stop: { if: .b, raise: { error: { type: validation, status: 400 } } }
  - choose:
      switch:
        - back: { when: .c, then: first }
        - out: { when: .d, then: exit }
        - over: { when: .e, then: continue }
        - far: { when: .f, then: last }
      then: both
  - guard:
      try:
        - leave: { if: .g, wait: PT1S, then: exit }
        - finish: { if: .h, wait: PT1S, then: end }
        - again: { call: a.b, then: again }
      catch: { then: last }
  - both:
      fork:
        compete: true
        branches:
          - left: { do: [{ one: { call: a.b, then: two } }, { two: { call: a.b, then: one } }] }
          - right: { for: { in: .items }, do: [{ each: { call: a.b } }] }
  - last: { set: { done: true }, then: end }
`;

export interface Sample {
  name: string;
  text: string;
}

function read(folder: string, pattern: RegExp): Sample[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const name = join(folder, entry.name);
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : read(name, pattern);
    return pattern.test(name) ? { name, text: readFileSync(join(ROOT, name), 'utf8') } : [];
  });
}

export const examples = read('examples', /\.yaml$/).filter(({ text }) => /^document:/m.test(text));

const reference = read('docs/reference/language', /\.md$/).flatMap(({ name, text }) =>
  [...text.matchAll(/^```yaml\n((?:- |document:)[^]*?)^```/gm)].map(([, block = ''], index) => ({
    name: `${name} #${index + 1}`,
    text: block.startsWith('- ') ? `${HEADER}do:\n${block}` : block,
  })),
);

export const samples: Sample[] = [
  ...examples,
  ...reference,
  { name: 'every transition', text: EVERY_TRANSITION },
];

/** Returns the path of the `pawl` program in the build under test. */
export function pawlProgram(): string {
  const path = join(process.env.PAWL_BUILD ?? join(ROOT, 'build/sim'), 'bin/pawl');
  if (!existsSync(path)) throw new Error(`${path} is missing; run scripts/build sim programs`);
  return path;
}
