import { formatDuration, formatRelative } from '../lib/format';
import { useNow } from '../lib/hooks';
import { useStore } from '../lib/store';
import { formatAbsolute, offsetAt, timeStyle, type TimeStyle } from '../lib/time';
import { Menu } from './Menu';

const STYLES: Record<TimeStyle, string> = {
  local: 'Local time',
  utc: 'UTC',
  relative: 'Relative time',
};

export function TimeStyleMenu() {
  const items = Object.entries(STYLES).map(([style, label]) => ({
    label,
    onSelect: () => timeStyle.set(style as TimeStyle),
  }));
  return <Menu label={STYLES[useStore(timeStyle)]} items={items} />;
}

/** Shows an RFC 3339 time in the style that the user chose, and exactly in its tooltip. */
export function Time({ value }: { value: string | null | undefined }) {
  const now = useNow();
  const style = useStore(timeStyle);
  if (!value) return <span className="muted">–</span>;
  const time = Date.parse(value);
  if (Number.isNaN(time)) return value;
  const forms = [formatAbsolute(time, offsetAt(time, style)), formatRelative(time, now)];
  const [shown, other] = style === 'relative' ? forms.reverse() : forms;
  return (
    <time className="nowrap" dateTime={value} title={`${other} (${value})`}>
      {shown}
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
