/** What the pages of the inbox have in common. */

import { useEffect, useRef } from 'react';
import type { Schemas } from '../api/client';
import { formatRelative } from '../lib/format';
import { useNow } from '../lib/hooks';
import { useStore } from '../lib/store';
import { timeStyle } from '../lib/time';
import { useSession } from '../shell/session';
import { Badge, useTitle } from '../ui';

export const LIST_KEY = 'inbox';

const SOON_MS = 86_400_000;
const DUE = { dateStyle: 'medium', timeStyle: 'short' } as const;
const localDates = new Intl.DateTimeFormat(undefined, DUE);
const utcDates = new Intl.DateTimeFormat(undefined, { ...DUE, timeStyle: 'long', timeZone: 'UTC' });

export const stalledText = (id: string) =>
  `It cannot continue until an administrator attends to it. Give them this reference: ${id}`;

export function useDates(): Intl.DateTimeFormat {
  return useStore(timeStyle) === 'utc' ? utcDates : localDates;
}

/** Takes the focus, so that a keyboard or a screen reader continues at the top of the new view. */
export function Heading({ children }: { children: string }) {
  const ref = useRef<HTMLHeadingElement>(null);
  useTitle(children);
  useEffect(() => ref.current?.focus(), []);
  return (
    <h1 ref={ref} className="wrap" tabIndex={-1}>
      {children}
    </h1>
  );
}

export function TaskStatus({
  dueAt,
  claimedBy,
}: Pick<Schemas['HumanTask'], 'dueAt' | 'claimedBy'>) {
  const { name } = useSession();
  const now = useNow();
  const dates = useDates();
  const due = dueAt ? Date.parse(dueAt) : undefined;
  return (
    <span className="row muted small">
      {due === undefined ? 'No due date' : <time dateTime={dueAt}>Due {dates.format(due)}</time>}
      {due !== undefined && due - now < SOON_MS && (
        <Badge tone="warning">{formatRelative(due, now)}</Badge>
      )}
      {claimedBy && (
        <Badge tone={claimedBy === name ? 'accent' : 'neutral'}>
          Claimed by {claimedBy === name ? 'you' : claimedBy}
        </Badge>
      )}
    </span>
  );
}
