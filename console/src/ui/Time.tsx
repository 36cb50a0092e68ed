import { formatDuration, formatRelative } from '../lib/format';
import { useNow } from '../lib/hooks';

/** Shows an RFC 3339 time relative to now, and exactly in its tooltip. */
export function Time({ value }: { value: string | null | undefined }) {
  const now = useNow();
  if (!value) return <span className="muted">–</span>;
  return (
    <time
      className="nowrap"
      dateTime={value}
      title={`${new Date(value).toLocaleString()} (${value})`}
    >
      {formatRelative(Date.parse(value), now)}
    </time>
  );
}

/** Shows the time between two RFC 3339 times. It keeps counting while `to` is missing. */
export function Elapsed({ from, to }: { from: string; to?: string | null }) {
  const now = useNow();
  return (
    <span className="nowrap">{formatDuration((to ? Date.parse(to) : now) - Date.parse(from))}</span>
  );
}
