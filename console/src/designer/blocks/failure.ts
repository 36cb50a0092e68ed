// Says why a test run has not completed, by the names of blocks and fields.
import { stringAt } from '../../diagram/graph';
import { computedOf } from '../../forms/computed';
import {
  formOf,
  Incomputable,
  mismatchText,
  type Computed,
  type Mismatch,
} from '../../forms/schema';
import { capitalize, taskName } from '../../lib/format';
import { valueAt } from '../../lib/json';
import { ownerOf, titleOf, withLabels } from '../../process/names';
import { startFields } from '../model/facts';
import { previewOf } from '../model/previews';
import { formSchema } from '../model/record';
import type { TestResult } from '../testing/useTestRun';
import type { Design } from './context';

function mismatchOf({ task, mismatch }: TestResult, document: unknown, design: Design): string {
  const { process, places, records } = design;
  const place = task === undefined ? undefined : places.get(ownerOf(document, task)?.id ?? '');
  const fields = place ? (records.get(place.records.at(-1) ?? '') ?? []) : startFields(process);
  const subject = task === undefined ? 'The input' : `The result of “${titleOf(document, task)}”`;
  const problem = mismatchText(formOf(formSchema(fields)), mismatch as Mismatch);
  return `${subject} does not fit its form. ${problem}`;
}

function incomputablesIn({ fields, value }: Computed): string[] {
  return fields.flatMap((field) => {
    const result = valueAt(value, field.name);
    if (result instanceof Incomputable) return `${field.label}: ${result.message}`;

    const rows: unknown[] = Array.isArray(result) ? result : [];
    return rows.flatMap((row, at) =>
      incomputablesIn({ ...field, value: row }).map((text) => `${field.label} ${at + 1}, ${text}`),
    );
  });
}

/** One task computes all formulas of the input, so its error cannot name the field. */
function formulaFailureOf({ process }: Design, input: unknown): string | undefined {
  const asked = startFields(process);
  const [entered = [], visible = []] = [asked, process.fields].map((fields) =>
    fields.map(({ key }) => key),
  );
  const preview = previewOf(process, process.fields, { entered, visible, isNew: true });
  const computed = computedOf({ ...formSchema(asked), ...preview }, input);
  const [first] = computed ? incomputablesIn(computed) : [];
  return first && `A formula fails with this input. ${first}`;
}

function messageOf(message: string, task: string, document: unknown): string {
  const titled = withLabels(document, message).replace(
    `'${taskName(task)}'`,
    () => `“${titleOf(document, task)}”`,
  );
  return capitalize(titled);
}

/** Returns undefined if the run has not failed, or if only the cluster's message can explain it. */
export function failureOf(result: TestResult, document: unknown, design: Design, input: unknown) {
  const { status, error, message, task = '', waiting = [] } = result;
  if (result.mismatch) return mismatchOf(result, document, design);
  if (status === 'incident' && message)
    return formulaFailureOf(design, input) ?? messageOf(message, task, document);
  if (status === 'endless') return 'It repeats the same blocks without an end.';
  if (status === 'blocked' && waiting.length > 0) {
    const titles = new Set(waiting.map((each) => `“${titleOf(document, each)}”`));
    return `It waits at ${[...titles].join(' and ')}, and no deadline ends that wait.`;
  }
  if (status !== 'failed') return undefined;

  const cause = stringAt(error, ['detail']) ?? stringAt(error, ['title']) ?? 'It has failed.';
  return messageOf(cause, stringAt(error, ['instance']) ?? '', document);
}
