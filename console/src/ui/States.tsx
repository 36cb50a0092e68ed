import type { ReactNode } from 'react';
import { ApiError } from '../api/request';
import { capitalize } from '../lib/format';
import type { Tone } from './Badge';
import { Icon, type IconName } from './Icon';

const ICONS: Record<Tone, IconName> = {
  neutral: 'info',
  accent: 'info',
  success: 'success',
  warning: 'alert',
  danger: 'alert',
};

interface NoticeProps {
  tone?: Tone;
  title?: ReactNode;
  actions?: ReactNode;
  role?: 'alert' | 'status';
  children?: ReactNode;
}

export function Notice({ tone = 'neutral', title, actions, role, children }: NoticeProps) {
  return (
    <div className={`notice tone-${tone}`} role={role}>
      <Icon name={ICONS[tone]} />
      <div className="grow">
        {title && <strong>{title}</strong>}
        {children && <div>{children}</div>}
      </div>
      {actions && <div className="row">{actions}</div>}
    </div>
  );
}

interface EmptyProps {
  icon?: IconName;
  title: string;
  /** Says how to get something here. */
  children?: ReactNode;
  action?: ReactNode;
}

export function Empty({ icon, title, children, action }: EmptyProps) {
  return (
    <div className="state">
      {icon && <Icon name={icon} size={22} />}
      <strong>{title}</strong>
      {children && <div>{children}</div>}
      {action}
    </div>
  );
}

export function Loading() {
  return (
    <div className="state loading" role="status">
      <span className="spinner" />
      Loading…
    </div>
  );
}

export function ErrorState({ error, title }: { error: unknown; title?: string }) {
  return (
    <Notice tone="danger" role="alert" title={title}>
      {capitalize(error instanceof Error ? error.message : String(error))}
      {error instanceof ApiError && error.outcome === 'unknown' && (
        <p>The change may have been applied.</p>
      )}
    </Notice>
  );
}

interface LoadedProps<T> {
  query: { data: T | undefined; error: unknown };
  children: (data: T) => ReactNode;
}

/** Renders the data of a query. Data that is already there stays during an outage. */
export function Loaded<T>({ query: { data, error }, children }: LoadedProps<T>) {
  const isOutage = error instanceof ApiError && error.retryable;
  if (error && !(isOutage && data !== undefined)) return <ErrorState error={error} />;
  return data === undefined ? <Loading /> : children(data);
}
