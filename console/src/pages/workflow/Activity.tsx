import { useCallback, useContext, useMemo, useState } from 'react';
import type { Schemas } from '../../api/client';
import { useGraphs } from '../../api/definitions';
import { isFunction } from '../../code/code';
import { Operations } from '../../code/Operations';
import { Conversation } from '../../conversation/Conversation';
import { transcriptOf } from '../../conversation/messages';
import { RequestView } from '../../inbox/RequestView';
import { formatNumber } from '../../lib/format';
import { useSearchParam } from '../../lib/hooks';
import { BlocksContext } from '../../process/context';
import { isGenerated, isSentNotice, titleOf } from '../../process/names';
import { ProcessDiagram } from '../../process/ProcessDiagram';
import { Button, Loaded, Tabs } from '../../ui';
import { isOpen } from '../common';
import { lastChoices, sourceVersionOf, withCases } from './cases';
import { Children, childrenOf } from './Children';
import { Data } from './Data';
import { hasEarlier, type History, type HistoryEvent } from './history/history';
import { HistoryList } from './HistoryList';
import { HumanTasks } from './HumanTasks';
import type { useHistory } from './live';
import { alignHistory, targetVersionOf } from './history/migrations';
import { isWithin, overlayOf, spansOf } from './history/progress';
import { Timeline } from './Timeline';

interface ActivityProps {
  workflow: Schemas['Workflow'];
  definition: { data: Schemas['Definition'] | undefined; error: unknown };
  current: readonly string[];
  history: ReturnType<typeof useHistory>;
}

const NO_EVENTS: HistoryEvent[] = [];

function omissionOf(history: History | undefined): string | undefined {
  if (hasEarlier(history)) return 'Loading earlier history events…';
  if (history?.previous)
    return `Only the newest ${formatNumber(history.events.length)} history events are shown.`;
  return history?.truncated ? 'Earlier history events are no longer stored.' : undefined;
}

/** The engine catches each error of an operation, to give it to the function. */
const isCaught = ({ event }: HistoryEvent) => event === 'fault-caught';

/** The diagram, and next to it the timeline, history and data. Selecting a task filters them. */
export function Activity({ workflow, definition, current, history }: ActivityProps) {
  const { namespace, run, status, version } = workflow;
  const hasTurns = isFunction(definition.data?.definition);
  const firstTab = hasTurns ? 'operations' : 'timeline';
  const [wantedTab, setTab] = useSearchParam('tab', firstTab);
  const [selected, setSelected] = useState<string | null>(null);
  const stored = history.data?.events ?? NO_EVENTS;
  const blocks = useContext(BlocksContext);
  const versions = useMemo(
    () => (blocks ? [version, ...stored.flatMap((event) => sourceVersionOf(event) ?? [])] : []),
    [blocks, version, stored],
  );
  const designs = useGraphs(namespace, workflow.definition, versions);
  const events = useMemo(
    () => (blocks ? withCases(stored, version, designs) : stored),
    [stored, blocks, version, designs],
  );

  const targets = useMemo(() => events.flatMap((event) => targetVersionOf(event) ?? []), [events]);
  const graphs = useGraphs(namespace, workflow.definition, targets);
  const aligned = useMemo(() => alignHistory(events, current, graphs), [events, current, graphs]);

  const hasFailed = status === 'faulted';
  const overlay = useMemo(
    () => ({
      ...overlayOf(aligned.events, hasFailed ? [] : aligned.current),
      chosen: lastChoices(aligned.events),
    }),
    [aligned, hasFailed],
  );
  const children = useMemo(() => childrenOf(workflow, events), [workflow, events]);
  const humanTasks = useMemo(
    () => events.filter(({ event }) => event === 'human-task-opened').length,
    [events],
  );
  const transcript = useMemo(() => transcriptOf(workflow, events), [workflow, events]);
  const tabs = [
    ...(workflow.request ? [{ id: 'request', label: 'Request' }] : []),
    ...(hasTurns ? [{ id: 'operations', label: 'Operations' }] : []),
    { id: 'timeline', label: 'Timeline' },
    { id: 'history', label: 'History' },
    { id: 'data', label: 'Data' },
    ...(transcript ? [{ id: 'conversation', label: 'Conversation' }] : []),
    ...(humanTasks ? [{ id: 'human', label: `Human tasks (${humanTasks})` }] : []),
    ...(children.length ? [{ id: 'children', label: `Children (${children.length})` }] : []),
  ];
  const tab = tabs.some(({ id }) => id === wantedTab) ? wantedTab : firstTab;
  const shown = useMemo(
    () =>
      selected ? events.filter((_, at) => isWithin(aligned.events[at]?.task, selected)) : events,
    [events, aligned, selected],
  );
  const spans = useMemo(
    () =>
      (tab === 'timeline' || tab === 'human' ? spansOf(aligned.events, aligned.current) : [])
        .filter(({ first }) => !selected || tab === 'human' || isWithin(first.task, selected))
        .filter(({ first }) => !hasTurns || !isCaught(first))
        .filter(({ first }) => !blocks || !isSentNotice(first.task))
        .filter(({ kind, first }) => kind !== 'task' || !isGenerated(blocks, first.task ?? '')),
    [tab, aligned, selected, hasTurns, blocks],
  );
  const isBookkeeping = useCallback(
    ({ event, task = '' }: HistoryEvent) =>
      /^(task|fault)-/.test(event) && isGenerated(blocks, task),
    [blocks],
  );
  const omission = omissionOf(history.data);

  return (
    <div className={hasTurns ? 'activity without-diagram' : 'activity'}>
      {!hasTurns && (
        <section className="card diagram-card" aria-label="Diagram">
          <Loaded query={definition}>
            {({ definition, name }) => (
              <ProcessDiagram
                document={definition}
                overlay={overlay}
                selected={selected}
                onSelect={setSelected}
                label={`Diagram of ${name}`}
              />
            )}
          </Loaded>
        </section>
      )}
      <section className="card panel" aria-label="Activity">
        <h2 className="visually-hidden">Activity</h2>
        <Tabs label="Activity" tabs={tabs} value={tab} onChange={setTab}>
          {tab === 'request' && workflow.request && <RequestView request={workflow.request} />}
          {tab === 'operations' && (
            <Loaded query={history}>
              {() => <Operations events={stored} isOpen={isOpen(status) || hasFailed} />}
            </Loaded>
          )}
          {tab === 'operations' && omission && (
            <p className="table-foot muted small" role="status">
              {omission}
            </p>
          )}
          {tab === 'data' && <Data workflow={workflow} />}
          {tab === 'conversation' && transcript && <Conversation {...transcript} />}
          {tab === 'human' && <HumanTasks spans={spans.filter(({ opened }) => opened)} />}
          {tab === 'children' && <Children workflow={workflow} rows={children} />}
          {(tab === 'timeline' || tab === 'history') && (
            <>
              {selected && (
                <div className="toolbar row selection">
                  <span className="grow truncate">
                    Showing only <strong>{titleOf(blocks, selected)}</strong>
                  </span>
                  <Button small onClick={() => setSelected(null)}>
                    Show all
                  </Button>
                </div>
              )}
              <Loaded query={history}>
                {({ previous }) =>
                  tab === 'timeline' ? (
                    <Timeline workflow={workflow} spans={spans} />
                  ) : (
                    <HistoryList
                      run={run}
                      events={shown}
                      isHidden={hasTurns ? isCaught : isBookkeeping}
                      isComplete={!previous && !selected}
                    />
                  )
                }
              </Loaded>
              {omission && (
                <p className="table-foot muted small" role="status">
                  {omission}
                </p>
              )}
            </>
          )}
        </Tabs>
      </section>
    </div>
  );
}
