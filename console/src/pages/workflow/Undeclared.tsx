import { useTaskName } from '../../process/context';
import type { Step } from './listedWork';

/** Names the declaration with which some of these steps would need no operator. */
export function Undeclared({ steps }: { steps: Step[] }) {
  const taskName = useTaskName();
  const names = new Set(steps.filter((step) => step.undeclared).map(({ task }) => taskName(task)));
  if (names.size === 0) return null;
  return (
    <p>
      If it never matters whether {[...names].join(' or ')} has run, declare it{' '}
      <code>harmless</code>. Later runs then list it only as a note.
    </p>
  );
}
