import { useContext, useMemo, useState } from 'react';
import { download } from '../../lib/files';
import { plural, sentence, taskSelector } from '../../lib/format';
import { stringifyJson, valueAt } from '../../lib/json';
import { useStore } from '../../lib/store';
import { formatAbsolute, formatClock, offsetAt, timeStyle } from '../../lib/time';
import { BlocksContext } from '../../process/context';
import { Button, Empty, Facts, Input, JsonView, type Tone } from '../../ui';
import { detailOf, isExit, type HistoryEvent } from './history/history';
import { itemName } from './history/loops';
import { Rows } from './Rows';

function Clock({ value }: { value: string }) {
  const time = Date.parse(value);
  const offset = offsetAt(time, useStore(timeStyle));
  return (
    <time className="muted small" dateTime={value} title={formatAbsolute(time, offset)}>
      {formatClock(time, offset)}
    </time>
  );
}

function nameOf(event: HistoryEvent): string {
  if (event.isSettled) return 'Step settled as done';
  if (!isExit(event)) return sentence(event.event);
  const title = valueAt(event.value, 'title');
  return typeof title === 'string' ? `Outcome: ${title}` : 'Outcome';
}

function toneOf({ event, detail, warning }: HistoryEvent): Tone {
  if (warning && ['step-scheduled', 'step-completed', 'task-completed'].includes(event))
    return 'warning';
  if (isExit({ event, detail })) return 'accent';
  if (/failed|faulted|raised|rejected|lost/.test(event)) return 'danger';
  if (/completed|resolved|consumed/.test(event)) return 'success';
  if (/compensation-started|retry|paused|cancelled|terminated|dropped/.test(event))
    return 'warning';
  return event === 'operator-request' ? 'accent' : 'neutral';
}

function matches(event: HistoryEvent, words: string[]): boolean {
  const text = [event.event, taskSelector(event), event.type, detailOf(event), event.actor]
    .join(' ')
    .toLowerCase();
  return words.every((word) => text.includes(word));
}

function Details({ event }: { event: HistoryEvent }) {
  const blocks = useContext(BlocksContext);
  return (
    <>
      <Facts
        items={[
          ['Time', event.time],
          ['Task', !blocks && event.task],
          ['Item', event.items?.join(', ')],
          ['Type', event.type],
          ['Step', event.step],
          ['Attempt', event.attempt],
          ['Actor', event.actor],
          ['Detail', detailOf(event)],
          ['Warning', event.warning],
          ['Due', event.dueAt],
          ['Assignee', event.assignee],
          ['Fence', event.fence],
        ]}
      />
      {event.value !== undefined && <JsonView label="Value" value={event.value} />}
    </>
  );
}

const keyOf = (event: HistoryEvent) => event.key;

interface HistoryListProps {
  run: string;
  events: readonly HistoryEvent[];
  isComplete: boolean;
  /** Leaves events out of the list, but not out of the download. */
  isHidden?: (event: HistoryEvent) => boolean;
}

export function HistoryList({ run, events, isComplete, isHidden }: HistoryListProps) {
  const blocks = useContext(BlocksContext);
  const [filter, setFilter] = useState('');
  const [newestFirst, setNewestFirst] = useState(true);
  const rows = useMemo(() => {
    const words = filter.toLowerCase().split(' ').filter(Boolean);
    const shown = events.filter(
      (event) => !isHidden?.(event) && (!words.length || matches(event, words)),
    );
    return newestFirst ? shown.reverse() : shown;
  }, [events, filter, newestFirst, isHidden]);
  const save = () =>
    download(
      `${run}.jsonl`,
      events
        .map(
          (event) =>
            `${stringifyJson({ ...event, key: undefined, code: undefined, chosen: undefined, isSettled: undefined })}\n`,
        )
        .join(''),
    );
  return (
    <>
      <div className="toolbar row">
        <Input
          className="grow"
          type="search"
          aria-label="Filter history events"
          placeholder="Filter by event, task or type"
          value={filter}
          onChange={(event) => setFilter(event.target.value)}
        />
        <span className="muted small nowrap">{plural(rows.length, 'event')}</span>
        <Button
          variant="ghost"
          icon={newestFirst ? 'down' : 'up'}
          onClick={() => setNewestFirst(!newestFirst)}
        >
          {newestFirst ? 'Newest first' : 'Oldest first'}
        </Button>
        <Button
          variant="ghost"
          icon="download"
          aria-label="Download the history"
          disabledReason={
            isComplete ? undefined : 'Only a complete, unfiltered history can be downloaded.'
          }
          onClick={save}
        />
      </div>
      {rows.length === 0 ? (
        <Empty title="No history event matches" />
      ) : (
        <Rows
          label="History events"
          rows={rows}
          keyOf={keyOf}
          summary={(event) => (
            <>
              <Clock value={event.time} />
              <span className={`event-name tone-${toneOf(event)}`}>{nameOf(event)}</span>
              <span className="grow truncate">
                {itemName(event, blocks)}{' '}
                <span className="muted">
                  {[event.type, detailOf(event)].filter(Boolean).join(' · ')}
                </span>
              </span>
            </>
          )}
          details={(event) => <Details event={event} />}
        />
      )}
    </>
  );
}
