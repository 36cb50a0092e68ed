// A run has one banner, with one action in view. Its other repairs are in a menu, and the other
// things to know about it are folded below, so that its diagram stays on the first screen.
import type { ReactNode } from 'react';
import { Link, useNavigate } from 'react-router';
import { Button, Menu, Notice, type IconName, type Tone } from '../../ui';

export type Action = {
  label: string;
  /** The case that it suits, such as "If the data is wrong". */
  purpose?: string;
  /** It is unsafe or useless in any other case, so the purpose always stands beside it. */
  isConditional?: boolean;
  /** It is possible, but not recommended. */
  isOptional?: boolean;
  icon?: IconName;
  disabledReason?: string;
} & ({ to: string } | { onSelect: () => void });

export interface Message {
  tone: Tone;
  title: string;
  body?: ReactNode;
  /** Best first. */
  actions?: Action[];
  /** It leads only if there is no other message. */
  isMinor?: boolean;
}

const TITLES_MAX = 3;
const URGENCY: Tone[] = ['danger', 'warning', 'accent', 'success', 'neutral'];

const rankOf = ({ tone, isMinor }: Message) => (isMinor ? URGENCY.length : URGENCY.indexOf(tone));

function Actions({ best, others, leads }: { best: Action; others: Action[]; leads: boolean }) {
  const navigate = useNavigate();
  return (
    <>
      {best.isConditional && <span>{best.purpose}:</span>}
      {'to' in best ? (
        <Link className="button" to={best.to}>
          {best.label}
        </Link>
      ) : (
        <Button
          icon={best.icon}
          variant={leads && !best.isOptional ? 'primary' : 'default'}
          disabledReason={best.disabledReason}
          onClick={best.onSelect}
        >
          {best.label}
        </Button>
      )}
      {others.length > 0 && (
        <Menu
          label="Other repairs"
          items={others.map((action) => ({
            label: action.purpose ? `${action.purpose}: ${action.label}` : action.label,
            icon: action.icon,
            disabledReason: action.disabledReason,
            onSelect: 'to' in action ? () => navigate(action.to) : action.onSelect,
          }))}
        />
      )}
    </>
  );
}

function MessageNotice({ message, leads = false }: { message: Message; leads?: boolean }) {
  const { tone, title, body, actions: [best, ...others] = [] } = message;
  return (
    <Notice
      tone={tone}
      title={title}
      actions={best && <Actions best={best} others={others} leads={leads} />}
    >
      {body}
    </Notice>
  );
}

export function Banner({ messages }: { messages: Message[] }) {
  const [first, ...rest] = messages.toSorted((a, b) => rankOf(a) - rankOf(b));
  if (!first) return null;

  const titles = [...new Set(rest.map(({ title }) => title))];
  return (
    <section className="why stack" aria-label="Why">
      <MessageNotice message={first} leads />
      {rest.length > 0 && (
        <details className="also">
          <summary>
            Also: {titles.slice(0, TITLES_MAX).join(' · ')}
            {titles.length > TITLES_MAX && ` · and ${titles.length - TITLES_MAX} more`}
          </summary>
          <div className="stack">
            {rest.map((message, index) => (
              <MessageNotice key={index} message={message} />
            ))}
          </div>
        </details>
      )}
    </section>
  );
}
