import { useEffect, type ReactNode } from 'react';
import { Link } from 'react-router';
import type { Tone } from './Badge';

export function useTitle(title: string): void {
  useEffect(() => {
    document.title = `${title} · pawl`;
  }, [title]);
}

interface PageProps {
  title: string;
  /** Shown next to the title, such as a status. */
  badges?: ReactNode;
  description?: ReactNode;
  actions?: ReactNode;
  children: ReactNode;
}

export function Page({ title, badges, description, actions, children }: PageProps) {
  useTitle(title);
  return (
    <div className="page">
      <div className="page-head">
        <div>
          <div className="row">
            <h1 className="wrap">{title}</h1>
            {badges}
          </div>
          {description && <div className="muted wrap">{description}</div>}
        </div>
        {actions && <div className="row">{actions}</div>}
      </div>
      {children}
    </div>
  );
}

interface CardProps {
  title?: ReactNode;
  actions?: ReactNode;
  /** Omits the padding, for a table. */
  flush?: boolean;
  children: ReactNode;
}

export function Card({ title, actions, flush, children }: CardProps) {
  return (
    <section className="card">
      {title && (
        <div className="card-head">
          <h2 className="grow wrap">{title}</h2>
          {actions}
        </div>
      )}
      {flush ? children : <div className="card-body stack">{children}</div>}
    </section>
  );
}

/** Lists labelled values, and omits those that are missing. */
export function Facts({ items, inline }: { items: [string, ReactNode][]; inline?: boolean }) {
  return (
    <dl className={inline ? 'facts inline' : 'facts'}>
      {items.map(
        ([label, value], index) =>
          (value || value === 0) && (
            <div key={index}>
              <dt>{label}</dt>
              <dd>{value}</dd>
            </div>
          ),
      )}
    </dl>
  );
}

interface StatProps {
  label: string;
  value: ReactNode;
  note?: ReactNode;
  tone?: Tone;
  to?: string;
}

/** One figure. Put several into an element of class `stats`. */
export function Stat({ label, value, note, tone, to }: StatProps) {
  const className = `card stat${tone ? ` tone-${tone}` : ''}`;
  const content = (
    <>
      <span className="muted small">{label}</span>
      <strong>{value}</strong>
      {note && <span className="muted small">{note}</span>}
    </>
  );
  if (!to) return <div className={className}>{content}</div>;
  return (
    <Link className={className} to={to}>
      {content}
    </Link>
  );
}
