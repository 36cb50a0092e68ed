// Saves the designer's example processes as drafts, and prints the browser's storage with the
// blocks of each draft. It is bundled inside console/src/designer of a release.
/* global console, localStorage */
import { BUSINESS } from 'business';
import { OFFICE } from 'office';
import { draftOf, writeDraft } from './drafts';
import { render } from './model/text';
import { write } from './model/write';

const blocks = {};
for (const [number, { process }] of Object.values({ ...OFFICE, ...BUSINESS }).entries()) {
  const document = { dsl: '1.0.3', namespace: 'office', name: `draft-${number}`, version: '1.0.0' };
  const draft = draftOf('office', render(write(process, { document })));
  const turns = { [process.blocks[0].id]: { data: '{}' } };
  writeDraft({ ...draft, setup: { ...draft.setup, now: '2024-01-10T08:00:00Z', turns } });
  blocks[draft.id] = process;
}

console.log(JSON.stringify({ storage: localStorage, blocks }));
