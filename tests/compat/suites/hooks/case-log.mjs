// A setup file of Vitest that writes the log of cases which results.py reads.
import { appendFileSync } from 'node:fs';
import { basename } from 'node:path';
import process from 'node:process';

import { beforeEach } from 'vitest';

const log = (line) => appendFileSync(process.env.SUITE_LOG, `${line.replaceAll('\n', ' ')}\n`);

beforeEach(({ task, onTestFinished }) => {
  const name = `${basename(task.file.name, '.test.ts')}::${task.name}`;
  log(`=== RUN ${name}`);
  onTestFinished(() => log(`--- ${task.result.state === 'pass' ? 'PASS' : 'FAIL'}: ${name}`));
});
