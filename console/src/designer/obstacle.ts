import type { Lint } from './useLint';

/** Returns why a draft cannot be deployed yet. A quick click must not overtake its warnings. */
export function obstacleOf({ isCurrent, error, problems }: Lint): string | undefined {
  if (!isCurrent) return error ? undefined : 'Checking the draft.';
  return problems.some(({ severity }) => severity === 'error')
    ? 'Fix the errors first.'
    : undefined;
}
