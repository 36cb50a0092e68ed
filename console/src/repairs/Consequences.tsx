import type { Schemas } from '../api/client';
import { capitalize } from '../lib/format';
import { withSubject } from '../process/names';
import { Notice, Time } from '../ui';

/** The operator has asked for these. */
const REQUESTED = ['deadline-renewed', 'value-kept'];

interface ConsequencesProps {
  list?: Schemas['Consequence'][];
  /** The new version, if it is shown as blocks. */
  blocks?: unknown;
}

/** Shows what a new version means for data and deadlines. */
export function Consequences({ list = [], blocks }: ConsequencesProps) {
  if (list.length === 0) return null;
  return (
    <Notice tone={list.every(({ kind }) => REQUESTED.includes(kind)) ? 'neutral' : 'warning'}>
      {list.map(({ kind, message, task, title, dueAt }) => (
        <p key={message} className="wrap">
          {title
            ? message.replace(`'${title}'`, () => title)
            : capitalize(withSubject(blocks, message, task))}
          {dueAt && kind !== 'deadline-expired' && (
            <>
              , <Time value={dueAt} />
            </>
          )}
          .
        </p>
      ))}
    </Notice>
  );
}
