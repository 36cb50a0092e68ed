import { capitalize, plural } from '../lib/format';
import { manualLink } from '../shell/manual';
import { Icon } from '../ui';
import type { Lint, Problem } from './useLint';

function summaryOf({ problems, error, isCurrent }: Lint): [tone: string, text: string] {
  if (error) return ['warning', `The definition is not checked. ${capitalize(error.message)}`];
  const errors = problems.filter(({ severity }) => severity === 'error').length;
  const warnings = problems.length - errors;
  if (problems.length === 0)
    return isCurrent ? ['success', 'No problems'] : ['neutral', 'Checking…'];
  const counts = [errors && plural(errors, 'error'), warnings && plural(warnings, 'warning')];
  return [errors > 0 ? 'danger' : 'warning', counts.filter(Boolean).join(', ')];
}

interface ProblemsProps {
  lint: Lint;
  onShow: (problem: Problem) => void;
  onAccept?: (problem: Problem) => void;
}

export function Problems({ lint, onShow, onAccept }: ProblemsProps) {
  const [tone, summary] = summaryOf(lint);
  return (
    <section className="problems" aria-label="Problems" aria-busy={!lint.isCurrent && !lint.error}>
      <div className={`problems-summary tone-${tone}`} role="status">
        <Icon
          name={tone === 'success' ? 'success' : tone === 'neutral' ? 'clock' : 'alert'}
          size={14}
        />
        <span className="truncate">{summary}</span>
      </div>
      <ul>
        {lint.problems.map((problem, index) => (
          <li key={index}>
            <button
              type="button"
              className={problem.severity === 'error' ? 'tone-danger' : 'tone-warning'}
              onClick={() => onShow(problem)}
            >
              <span className="problem-severity">{capitalize(problem.severity)}</span>
              <strong className="nowrap">{problem.place}</strong>
              <span className="grow wrap">{problem.message}</span>
            </button>
            {onAccept && problem.doubts && (
              <button type="button" className="problem-accept" onClick={() => onAccept(problem)}>
                Accept
              </button>
            )}
          </li>
        ))}
      </ul>
      {lint.problems.some(({ severity }) => severity === 'warning') && (
        <a className="problems-summary" href={manualLink('lint')} target="_blank" rel="noreferrer">
          Read about warnings in the manual
        </a>
      )}
    </section>
  );
}
