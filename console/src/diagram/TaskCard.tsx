import { memo, type CSSProperties } from 'react';
import { formatNumber } from '../lib/format';
import { Icon } from '../ui/Icon';
import { compensationOf, describeTask, describeUndo, roleOf } from './describe';
import { KindIcon } from './KindIcon';
import type { Box } from './layout';
import type { Heat, Mark, RunCount, TaskState } from './overlay';
import { conditionWords } from './words';

interface TaskCardProps {
  box: Box;
  state?: TaskState;
  visits?: number;
  marks?: readonly Mark[];
  heat?: Heat;
  runs?: RunCount;
  shares?: Readonly<Record<string, number>>;
  isSelected: boolean;
  isTabStop: boolean;
  isEditable: boolean;
  isMoved: boolean;
}

const STATE_ICONS = {
  visited: 'check',
  current: 'play',
  failed: 'close',
  compensated: 'undo',
  abandoned: 'skip',
  stopped: 'alert',
  overdue: 'clock',
} as const;

const STATE_WORDS: Partial<Record<TaskState, string>> = {
  visited: 'completed',
  current: 'open',
  stopped: 'incident',
  overdue: 'deadline passed',
};

function RunBadges({ open, faulted, incidents = 0, compensating = 0 }: RunCount) {
  const badges = [
    [open - incidents - compensating, 'open', 'accent'],
    [compensating, 'compensating', 'warning'],
    [incidents, 'with an incident', 'danger'],
    [faulted, 'failed', 'danger'],
  ] as const;
  return badges
    .filter(([count]) => count > 0)
    .map(([count, word, tone]) => (
      <span key={word} className={`diagram-badge tone-${tone}`}>
        {formatNumber(count)} {word}
      </span>
    ));
}

export const TaskCard = memo(function TaskCard(props: TaskCardProps) {
  const { box, state, visits = 0, marks = [], heat, runs, shares, isEditable } = props;
  const { task } = box;
  const description = describeTask(task);
  const compensation = compensationOf(task);
  const severity = marks.some((mark) => mark.severity === 'error') ? 'error' : marks[0]?.severity;
  const messages = marks.map((mark) => `${mark.severity}: ${mark.message}`);
  const style = { left: box.x, top: box.y, width: box.width, '--heat': heat?.value };
  return (
    <div
      className={task.lists.length > 0 ? 'diagram-task container' : 'diagram-task'}
      style={style as CSSProperties}
      role="button"
      tabIndex={props.isTabStop ? 0 : -1}
      aria-pressed={props.isSelected}
      title={[task.name, description, ...messages].join('\n')}
      draggable={isEditable}
      data-task={task.pointer}
      data-state={state}
      data-severity={severity}
      data-drag={props.isMoved ? 'moved' : undefined}
    >
      <div className="diagram-head">
        <KindIcon kind={task.kind} role={roleOf(task)} />
        <div className="grow">
          <div className="diagram-name">
            <strong className="truncate">{task.name}</strong>
            {'if' in task.body && (
              <span className="diagram-flag" title={conditionWords(String(task.body.if), task)}>
                if
              </span>
            )}
            {'timeout' in task.body && <Icon name="clock" size={12} />}
          </div>
          <div className="diagram-detail truncate">{description}</div>
        </div>
      </div>
      {task.cases.map(({ name, when }, index) => {
        const share = shares && Object.hasOwn(shares, name) ? shares[name] : shares && 0;
        return (
          <div key={index} className="diagram-row">
            <span className="diagram-case truncate">{name}</span>
            <span
              className="diagram-detail truncate grow"
              title={when && conditionWords(when, task)}
            >
              {when === undefined ? 'otherwise' : conditionWords(when, task)}
            </span>
            {share !== undefined && <strong>{Math.round(share * 100)}%</strong>}
          </div>
        );
      })}
      {compensation !== undefined && (
        <div className="diagram-row diagram-compensation">
          <Icon name="undo" size={12} />
          <span className="visually-hidden">compensated by</span>
          <span className="diagram-detail truncate">{describeUndo(task)}</span>
        </div>
      )}
      <div className="diagram-badges">
        {heat && <span className="diagram-badge">{heat.label}</span>}
        {runs && <RunBadges {...runs} />}
        {severity && (
          <span className={`diagram-badge tone-${severity === 'error' ? 'danger' : 'warning'}`}>
            <Icon name="alert" size={11} />
            {marks.length}
            <span className="visually-hidden">{messages.join('. ')}</span>
          </span>
        )}
        {state && (
          <span className="diagram-badge diagram-state">
            <Icon name={STATE_ICONS[state]} size={11} />
            <span className={state === 'visited' ? 'visually-hidden' : undefined}>
              {STATE_WORDS[state] ?? state}
            </span>
            {visits > 1 && (state === 'visited' ? `${visits}×` : `(started ${visits}×)`)}
          </span>
        )}
      </div>
    </div>
  );
});
