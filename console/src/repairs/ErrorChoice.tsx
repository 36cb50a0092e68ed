import { useMemo } from 'react';
import { formatNumber, plural } from '../lib/format';
import './repairs.css';

const SHOWN_MAX = 500;

interface ErrorChoiceProps {
  /** Each error, once for each workflow or incident that has it. */
  errors: readonly string[];
  /** Likewise, the other errors of the workflows that have the chosen one. */
  beside?: readonly string[];
  /** Undefined stands for all. */
  value?: string;
  onChange: (error?: string) => void;
}

function countsOf(errors: readonly string[]) {
  const found = new Map<string, number>();
  for (const error of errors) found.set(error, (found.get(error) ?? 0) + 1);
  return [...found].sort((a, b) => b[1] - a[1]);
}

/** Lists the errors that a bulk action would act on, the most frequent first. */
export function ErrorChoice({ errors, beside = [], value, onChange }: ErrorChoiceProps) {
  const counts = useMemo(() => countsOf(errors), [errors]);
  const included = new Map(countsOf(beside));
  if (counts.length === 0) return null;
  const option = (error?: string, count?: number) => (
    <label key={error}>
      <input type="radio" name="error" checked={value === error} onChange={() => onChange(error)} />
      <span className="grow wrap">
        {error ?? 'All of them'}
        {error && included.has(error) && (
          <strong> (also affected in {plural(included.get(error) ?? 0, 'workflow')})</strong>
        )}
      </span>{' '}
      {count && <strong>{formatNumber(count)}</strong>}
    </label>
  );
  return (
    <fieldset className="error-choice">
      <legend>
        {counts.length > 1 ? `${formatNumber(counts.length)} different errors` : 'Error'}
      </legend>
      {option()}
      {counts.slice(0, SHOWN_MAX).map(([error, count]) => option(error, count))}
      {counts.length > SHOWN_MAX && (
        <p className="muted">
          Only the most frequent {SHOWN_MAX} are listed. To select similar ones, search for{' '}
          <code>@error = "their start*"</code>.
        </p>
      )}
    </fieldset>
  );
}
