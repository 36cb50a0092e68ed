import type { Schemas } from '../api/client';
import { formatNumber, plural } from '../lib/format';
import './repairs.css';

export interface ErrorGroup {
  id: string;
  label: string;
  count: number;
  /** They differ only in IDs and numbers, and may be only the first few. */
  messages?: readonly Schemas['ErrorMessage'][];
}

interface ErrorChoiceProps {
  /** The most frequent first. */
  groups: readonly ErrorGroup[];
  /** The number of further errors, which are in none of the groups. */
  unlisted?: number;
  /** The other errors of the workflows that have the chosen one. */
  beside?: readonly ErrorGroup[];
  /** The ID of a group. Undefined stands for all. */
  value?: string;
  onChange: (id?: string) => void;
}

const SHOWN_MAX = 500;
const MESSAGES_MAX = 100;

const EFFECTS: Partial<Record<string, string>> = {
  none: 'no effect',
  unknown: 'effect unknown',
  done: 'has happened',
};

type Labelled = Pick<Schemas['IncidentError'], 'status' | 'effect' | 'detail' | 'messages'>;

/** Names a group by what sets it apart from the others. */
export function errorLabel({ status, effect = '', detail, messages = [] }: Labelled): string {
  const example = messages.length > 1 ? `such as ${detail}` : detail;
  return [status, EFFECTS[effect], example].filter(Boolean).join(' · ');
}

export const totalOf = (list: readonly { count: number }[]) =>
  list.reduce((sum, { count }) => sum + count, 0);

/** Lists the messages of a group that has several. */
export function GroupMessages({ group: { count, messages = [] } }: { group: ErrorGroup }) {
  if (messages.length <= 1) return null;
  const shown = messages.slice(0, MESSAGES_MAX);
  const rest = count - totalOf(shown);
  return (
    <details className="group-messages">
      <summary>Messages</summary>
      <ul>
        {shown.map(({ detail, count }) => (
          <li key={detail} className="wrap">
            {detail} ({formatNumber(count)})
          </li>
        ))}
        {rest > 0 && <li>{formatNumber(rest)} more with other IDs or numbers</li>}
      </ul>
    </details>
  );
}

/** Lists the errors that a bulk action would act on. */
export function ErrorChoice(props: ErrorChoiceProps) {
  const { groups, unlisted = 0, beside = [], value, onChange } = props;
  const included = new Map<string | undefined, number>(beside.map(({ id, count }) => [id, count]));
  if (groups.length === 0) return null;

  const rest = unlisted + totalOf(groups.slice(SHOWN_MAX));
  const option = ({ id, label, count }: Partial<ErrorGroup>) => (
    <label>
      <input type="radio" name="error" checked={value === id} onChange={() => onChange(id)} />
      <span className="grow wrap">
        {label}
        {included.has(id) && (
          <strong> (also affected in {plural(included.get(id) ?? 0, 'workflow')})</strong>
        )}
      </span>{' '}
      {count && <strong>{formatNumber(count)}</strong>}
    </label>
  );
  return (
    <fieldset className="error-choice">
      <legend>
        {groups.length > 1 ? `${formatNumber(groups.length)} different errors` : 'Error'}
      </legend>
      {option({ label: 'All of them' })}
      {groups.slice(0, SHOWN_MAX).map((group) => (
        <div key={group.id}>
          {option(group)}
          <GroupMessages group={group} />
        </div>
      ))}
      {rest > 0 && (
        <p>“All of them” includes {formatNumber(rest)} more, whose errors are less frequent.</p>
      )}
    </fieldset>
  );
}
