// Runs many definitions through one start of `pawl def lint` or `pawl def test`.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pawlProgram } from './samples';
import { designOf } from '../../src/designer/blocks/context';
import { designProblems } from '../../src/designer/blocks/problems';
import { isEqual } from '../../src/designer/edit/changes';
import type { Process } from '../../src/designer/model/process';
import { read } from '../../src/designer/model/read';
import { render } from '../../src/designer/model/text';
import { write } from '../../src/designer/model/write';

export interface Trial {
  definition: unknown;
  steps?: Record<string, unknown>;
  scenarios: Record<string, unknown>;
}

export interface Verdict {
  /** The position of its trial. */
  trial: number;
  scenario: string;
  failures: { text: string }[];
  path: string[];
  /** The explanation of the incident at which the run has stopped. */
  incident?: string;
}

interface Finding {
  severity: string;
  reason: string;
  values?: Record<string, unknown>;
  message: string;
  line: number;
  column: number;
}

export const definitionOf = (process: Process, name = 'process') =>
  write(process, { document: { dsl: '1.0.3', namespace: 'default', name, version: '1.0.0' } });

function run<T>(words: string[], trials: Trial[]): (T & { trial: number })[] {
  const folder = mkdtempSync(join(tmpdir(), 'pawl-model-'));
  try {
    trials.forEach(({ definition, ...rest }, at) => {
      const scenarios = JSON.stringify({ definition: `${at}.yaml`, ...rest });
      writeFileSync(join(folder, `${at}.yaml`), render(definition));
      writeFileSync(join(folder, `${at}.test.yaml`), scenarios);
    });
    const options = { cwd: folder, encoding: 'utf8', maxBuffer: 1 << 28 } as const;
    const { stdout, stderr } = spawnSync(pawlProgram(), [...words, '.', '-o', 'json'], options);
    if (!stdout.startsWith('[') || stderr.includes('.yaml')) throw new Error(stderr + stdout);
    const results = JSON.parse(stdout) as (T & { file: string })[];
    return results.map((each) => ({ ...each, trial: Number(/\d+/.exec(each.file)) }));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export const verdictsOf = (trials: Trial[]) => run<Verdict>(['def', 'test'], trials);

export const findingsOf = (definitions: unknown[]) =>
  run<Finding>(
    ['def', 'lint', '--strict'],
    definitions.map((definition) => ({ definition, scenarios: {} })),
  );

/** Returns whatever goes wrong when a process is read back, linted and run. */
export function failuresOf(process: Process, scenario: object): string[] {
  const definition = definitionOf(process);
  const verdicts = verdictsOf([{ definition, scenarios: { only: scenario } }]);
  const findings = findingsOf([definition]).map(({ message }) => message);
  const failures = verdicts.flatMap(({ failures }) => failures.map(({ text }) => text));
  const isSame = isEqual(read(definition), process);
  return [...(isSame ? [] : ['it opens as other blocks']), ...findings, ...failures];
}

/** Returns the designer's problems, as if the analyst had accepted all those of these topics. */
export const problemsExcept = (process: Process, ...topics: string[]) =>
  designProblems(designOf(process)).filter(
    ({ doubts }) => !doubts?.every(({ topic }) => topics.includes(topic)),
  );
