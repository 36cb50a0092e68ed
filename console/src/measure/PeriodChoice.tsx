import { useSearchParam } from '../lib/hooks';
import { Input } from '../ui';
import { Choice } from './Figure';
import { CUSTOM, formatDay, PERIODS, rangeOf, type Period } from './periods';

const OPTIONS = [...PERIODS, { id: CUSTOM, label: 'Custom range' }];
const INTERVALS = ['day', 'week', 'month'] as const;
const UNSET = '-'; // an empty day is one that the user has cleared
const DAY_MS = 86_400_000;

/** Keeps the period in the URL. `parameters` carry it to another page. */
export function usePeriod() {
  const today = formatDay(new Date());
  const [wantedId, setId] = useSearchParam('range', '1h');
  const [wantedFirst, setFirst] = useSearchParam('from', UNSET);
  const [wantedLast, setLast] = useSearchParam('to', UNSET);
  const first = wantedFirst === UNSET ? `${today.slice(0, 8)}01` : wantedFirst;
  const last = wantedLast === UNSET ? today : wantedLast;
  const [wantedInterval, setWantedInterval] = useSearchParam('interval');
  const id = OPTIONS.some((option) => option.id === wantedId) ? wantedId : '1h';
  const period: Period = id === CUSTOM ? { id, first, last } : { id };
  const range = rangeOf(period, new Date());
  const isLong = range !== undefined && +(range.until ?? new Date()) - +range.from > 2 * DAY_MS;
  if (isLong) period.interval = INTERVALS.find((each) => each === wantedInterval) ?? 'day';

  const dayInput = (label: string, value: string, set: (value: string) => void) => (
    <Input
      type="date"
      className="fit"
      aria-label={label}
      title={label}
      defaultValue={value}
      onChange={(event) => set(event.target.value)}
    />
  );
  const choice = (
    <>
      <Choice label="Period" value={id} options={OPTIONS} onChange={setId} />
      {id === CUSTOM && dayInput('First day', first, setFirst)}
      {id === CUSTOM && dayInput('Last day', last, setLast)}
      {period.interval && (
        <Choice
          label="Interval"
          value={period.interval}
          options={INTERVALS.map((each) => ({ id: each, label: `By ${each}` }))}
          onChange={setWantedInterval}
        />
      )}
    </>
  );
  const parameters = { range: id, from: period.first, to: period.last, interval: period.interval };
  return { period, range, choice, parameters };
}
