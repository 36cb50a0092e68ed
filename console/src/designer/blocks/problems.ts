// The design errors and the linter's findings, each at its block.
import { memoized } from '../../lib/memoized';
import { doubtful, isAccepted } from '../model/acceptance';
import { adoptionNotes } from '../model/adopt';
import { doubtfulSteps, mistakesOf, roundedAmounts, type Mistake } from '../model/check';
import { closingMistakes } from '../model/closing';
import { approvalWarnings } from '../model/decisions/approvals';
import { outdatedByCorrection } from '../model/decisions/corrections';
import { doubtfulEndings } from '../model/decisions/endings';
import { outdatedByEntry } from '../model/decisions/entries';
import { alwaysUndone, lostEntries } from '../model/decisions/futile';
import { negativeAmounts } from '../model/decisions/negative';
import { unfinishedBlocks } from '../model/decisions/unfinished';
import { unseenEntries } from '../model/decisions/unseen';
import { interruptedSteps } from '../model/decisions/votes';
import type { Process } from '../model/process';
import { blockAt } from '../model/read';
import { parseName } from '../model/taskNames';
import { write } from '../model/write';
import type { Lint, Problem } from '../useLint';
import { adviceFor, DOUBTFUL, FORBIDDEN } from './advice';
import { designOf, type Design } from './context';

const START = 'Start';

const NOT_ADOPTED = 'It still follows older rules. Edit it to adopt the newer ones.';

const errorsOf = memoized((design: Design) => [
  ...mistakesOf(design.process),
  ...alwaysUndone(design),
  ...closingMistakes(design),
]);
const warningsOf = memoized((design: Design) => [
  ...approvalWarnings(design),
  ...lostEntries(design),
  ...interruptedSteps(design),
  ...outdatedByCorrection(design),
  ...outdatedByEntry(design),
  ...unfinishedBlocks(design),
  ...unseenEntries(design),
  ...negativeAmounts(design),
  ...roundedAmounts(design),
  ...doubtfulSteps(design),
  ...doubtfulEndings(design),
]);

const isOpen = ({ doubts }: Pick<Mistake, 'doubts'>, { process }: Design) =>
  !doubts?.every((doubt) => isAccepted(process, doubt));

/** `stored` is the process as the text has it, which may be of an older format. */
export function designProblems(design: Design, stored = design.process): Problem[] {
  const problems = (severity: Problem['severity'], mistakes: Mistake[]) =>
    mistakes.map(({ block, message, doubts }) => ({
      doubts,
      severity,
      message,
      detail: message,
      place: design.places.get(block ?? '')?.block.title ?? START,
      task: block,
      from: 0,
      to: 0,
    }));

  const errors = errorsOf(design);
  if (errors.length > 0) return problems('error', errors);

  const outdated = adoptionNotes(stored).length > 0 ? [{ message: NOT_ADOPTED }] : [];
  return problems('warning', [
    ...outdated,
    ...warningsOf(design).filter((each) => isOpen(each, design)),
  ]);
}

/** Writes the process with its problems, so that every other way to deploy it shows them too. */
export function writeChecked(process: Process, base: unknown) {
  const problems = designProblems(designOf(process)).map(
    ({ place, message }) => `${place}: ${message}`,
  );
  return write(process, base, problems.length > 0 ? problems : undefined);
}

export const hasErrors = (problems: Problem[]) =>
  problems.some(({ severity }) => severity === 'error');

function atItsBlock(problem: Problem, design: Design): Problem {
  const { places } = design;
  const titleOf = (id?: string) => places.get(id ?? '')?.block.title;
  const named = problem.message.replace(/'([\w-]+)'/g, (quoted, name: string) => {
    const { id } = parseName(name);
    return places.has(id) ? `"${titleOf(id)}"` : quoted;
  });
  const { block, message = named } = {
    block: blockAt(problem.task ?? '', places),
    ...adviceFor(problem, design),
  };

  const isCustom = places.get(block ?? '')?.block.custom !== undefined;
  const severity = FORBIDDEN.has(problem.reason ?? '') && !isCustom ? 'error' : problem.severity;

  const { reason = '', values = {} } = problem;
  const about = Object.values(values).filter((value) => typeof value === 'string');
  const isDoubtful = severity === 'warning' || DOUBTFUL.has(reason);
  const doubts = isDoubtful ? doubtful(block ?? '', reason, about, message).doubts : undefined;
  return { ...problem, severity, doubts, task: block, message, place: titleOf(block) ?? START };
}

/** In the result, the `task` of a problem is the ID of its block. */
export function withOwn(lint: Lint, own: Problem[], design: Design): Lint {
  // What the linter says about an incomplete process only repeats its errors, in terms of YAML.
  if (hasErrors(own)) return { ...lint, problems: own, isCurrent: true };

  const found = lint.problems.map((problem) => atItsBlock(problem, design));
  const problems = [...found.filter((each) => isOpen(each, design)), ...own];

  // One card stands for several tasks, whose findings can have the same sentence.
  const distinct = new Map(problems.map((each) => [`${each.task} ${each.message}`, each]));
  return { ...lint, problems: [...distinct.values()] };
}
