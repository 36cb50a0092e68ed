import type { Schemas } from '../../api/client';
import { stringifyJson } from '../../lib/json';
import { describeSummary, replaceSummaries } from '../../lib/large';

export type Choice = Schemas['Repair'];

const CONDITIONS: Partial<Record<string, string>> = {
  reported: 'If you trust the late report',
  happened: 'If it happened',
  'not-happened': 'If it did not',
  repeatable: 'If the service ignores a repeated key',
  'wrong-data': 'If the data is wrong',
  'wrong-definition': 'If the definition is wrong',
  corrected: 'After a correction',
  'corrected-code': 'After correcting the code',
  'earlier-runtime': 'With a worker on the earlier runtime',
  'intended-change': 'If the change is intended',
  'not-meant': 'If it is not meant for this run',
  'right-value': 'If it is right in this run',
  'always-right': 'If it is right in all runs',
};

/** The page of a workflow has a dialog for each of these operations. */
const PURPOSES: Partial<Record<string, string>> = {
  settle: 'To continue without repeating it',
  retry: 'To try again',
  set: 'To give the arguments yourself',
  migrate: 'To use another version',
  skip: 'To continue after it',
  move: 'To continue at another task',
  cancel: 'To compensate and end the run',
};

const EFFECTS: Partial<Record<string, string>> = {
  none: 'None, as far as pawl knows.',
  unknown: 'Unknown. Ask the service whether it happened.',
  harmless: 'Unknown, but the step is harmless.',
  done: 'It has happened.',
};

export const describeEffect = (effect = ''): string | undefined => EFFECTS[effect];

/** Returns the choices that the page can carry out, best first, each with the case that it suits. */
export function describeChoices(choices: Choice[]): { choice: Choice; label: string }[] {
  return choices.flatMap((choice) => {
    const purpose = PURPOSES[choice.operation];
    // A newer cluster can have further conditions, and a repair is unsafe without its condition.
    const label = choice.when === 'always' ? purpose : CONDITIONS[choice.when];
    return purpose && label ? [{ choice, label }] : [];
  });
}

export function describeLateReport({
  outcome,
  result,
  error,
  omitted,
}: Schemas['LateReport']): string {
  if (omitted) return `${outcome}, too large to show`;
  const shown = replaceSummaries(error ?? result ?? null, describeSummary);
  return `${outcome} with ${stringifyJson(shown)}`;
}
