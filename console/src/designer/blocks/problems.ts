// The design errors and the linter's findings, each at its block.
import { mistakesOf } from '../model/check';
import { blockAt } from '../model/read';
import type { Lint, Problem } from '../useLint';
import type { Design } from './context';

const START = 'Start';

/** These findings advise a change of the YAML, for which the inspector has a control. */
const ADVICE: Partial<Record<string, string>> = {
  'accumulating-compensations':
    'A run can keep 1,024 undos. If the list can be longer, make the items of its loop final.',
  'no-timeout': 'It may wait forever. Add a deadline.',
};

export const designProblems = ({ process, places }: Design): Problem[] =>
  mistakesOf(process).map(({ block, message, isWarning }) => ({
    severity: isWarning ? 'warning' : 'error',
    message,
    detail: message,
    place: places.get(block ?? '')?.block.title ?? START,
    task: block,
    from: 0,
    to: 0,
  }));

export const hasErrors = (problems: Problem[]) =>
  problems.some(({ severity }) => severity === 'error');

/** In the result, the `task` of a problem is the ID of its block. */
export function withOwn(lint: Lint, own: Problem[], { places }: Design): Lint {
  // What the linter says about an incomplete process only repeats its errors, in terms of YAML.
  if (hasErrors(own)) return { ...lint, problems: own, isCurrent: true };

  const titleOf = (id?: string) => places.get(id ?? '')?.block.title;
  const problems = lint.problems.map((problem) => {
    const task = blockAt(problem.task ?? '', places);
    const named = problem.message.replace(/'(\w+)(-\w+)?'/g, (quoted, id: string) =>
      places.has(id) ? `"${titleOf(id)}"` : quoted,
    );
    const message = ADVICE[problem.reason ?? ''] ?? named;
    return { ...problem, task, message, place: titleOf(task) ?? START };
  });
  return { ...lint, problems: [...own, ...problems] };
}
