/** Binds a dialog to the task visit that it was opened for. */

import { taskSelector } from '../../../lib/format';
import { useTaskName } from '../../../process/context';
import { Facts, Notice, Time } from '../../../ui';
import type { RunState } from '../live';

function useNames() {
  const taskName = useTaskName();
  return (tasks: readonly string[]) => [...new Set(tasks.map(taskName))].join(', ');
}

/** Returns the visit of `task`, or of the whole run, and whether the run has left it by now. */
export function visitOf(opened: RunState, live: RunState, task?: string) {
  const wait = opened.waits.find((each) => each.visit && taskSelector(each) === task);
  const visit = wait?.visit ?? opened.visit;
  const isStale = visit !== undefined && ![live, ...live.waits].some((at) => at.visit === visit);
  const waits = wait ? [wait] : opened.waits.filter((each) => each.task);
  return { visit, isStale, waits };
}

type Visit = ReturnType<typeof visitOf>;

export const STALE_REASON = 'The workflow has moved on.';

export function VisitFacts({ waits }: Visit) {
  const namesOf = useNames();
  const tasks = waits.flatMap(({ task }) => task ?? []);
  const since = new Set(tasks).size === 1 ? waits.at(-1)?.since : undefined;
  return (
    <Facts
      inline
      items={[
        ['Opened at', namesOf(tasks)],
        ['Since', since && <Time value={since} />],
      ]}
    />
  );
}

export function MovedOn({ opened, live }: { opened: RunState; live: RunState }) {
  const namesOf = useNames();
  const [before, now] = [namesOf(opened.current), namesOf(live.current)];
  let change = `It is now at ${now}.`;
  if (live.waits.length === 0) change = 'It has finished.';
  else if (before === now) change = `It is at ${now} in another visit, or with other data.`;
  return (
    <Notice role="alert" tone="warning" title="The workflow has moved on">
      {change} Close this dialog, and check whether the change is still needed.
    </Notice>
  );
}
