// The TypeScript counterpart of stay.py.
import { appendFileSync } from 'node:fs';
import process from 'node:process';

import * as pawl from 'pawl-sdk/functions';

function effect(name, value) {
  appendFileSync(process.argv[2], `${JSON.stringify([name, value])}\n`);
  return value;
}

const release = pawl.step('release', ({ input }) => effect('release', input.output));
const book = pawl.step('book', ({ input }) => effect('book', input), { compensate: release });
const [notify, go] = [pawl.step('notify'), pawl.signal('go')];

async function body(_, guest) {
  await book(guest);
  try {
    await go();
  } finally {
    await notify(guest);
  }
}

const stay = pawl.workflow('stay', '1.0.0', body, { cleanUpMs: 36500 * 86_400_000 });

await new pawl.Worker({ workflows: [stay], steps: [book] }).run();
