import { useMutation } from '@tanstack/react-query';
import { Fragment, Suspense, useEffect, useRef, useState, useSyncExternalStore } from 'react';
import { Link, Navigate, Outlet, useLocation, useParams } from 'react-router';
import { isOutage, queryClient } from '../api/queries';
import { discardDrafts } from '../forms/drafts';
import { capitalize } from '../lib/format';
import { useStore, writePreference } from '../lib/store';
import { Button, Icon, Loading, toast, type IconName, TimeStyleMenu } from '../ui';
import { inboxLink, pageLink } from './links';
import { logOut } from './logOut';
import { manualLink } from './manual';
import { NamespaceSwitch } from './namespaces';
import { hasOnlyInbox } from './permissions';
import { NamespaceContext, useSession } from './session';
import { theme, toggleTheme } from './theme';
import './shell.css';

const NAVIGATION: Record<string, [page: string, label: string, icon: IconName][]> = {
  Operate: [
    ['', 'Overview', 'overview'],
    ['workflows', 'Workflows', 'workflow'],
    ['incidents', 'Incidents', 'alert'],
    ['tasks', 'Human tasks', 'inbox'],
    ['batches', 'Batches', 'layers'],
    ['schedules', 'Schedules', 'clock'],
    ['workers', 'Workers', 'worker'],
    ['limits', 'Limits', 'gauge'],
  ],
  Design: [
    ['definitions', 'Definitions', 'file'],
    ['designer', 'Designer', 'edit'],
  ],
  Measure: [['statistics', 'Statistics', 'chart']],
  Cluster: [
    ['nodes', 'Nodes', 'server'],
    ['credentials', 'Credentials', 'key'],
    ['audit', 'Audit log', 'list'],
  ],
};

/** The list that each detail page belongs to. */
const LISTS: Record<string, string> = { workflow: 'workflows', definition: 'definitions' };

function Navigation({ namespace, current }: { namespace: string; current: string }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <nav className="sidebar" aria-label="Pages" data-open={isOpen || undefined}>
      <Link className="brand" to={pageLink(namespace, '')} aria-label="pawl">
        <img src="/favicon.svg" alt="" width={24} height={24} />
        <span>pawl</span>
      </Link>
      <button
        type="button"
        className="button sidebar-menu"
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        <Icon name={isOpen ? 'close' : 'list'} />
        Menu
      </button>
      {Object.entries(NAVIGATION).map(([group, pages]) => (
        <Fragment key={group}>
          <div className="sidebar-group">
            <span>{group}</span>
          </div>
          {pages.map(([page, label, icon]) => (
            <Link
              key={page}
              to={pageLink(namespace, page)}
              title={label}
              onClick={() => setOpen(false)}
              aria-current={page === current ? 'page' : undefined}
            >
              <Icon name={icon} />
              <span>{label}</span>
            </Link>
          ))}
        </Fragment>
      ))}
    </nav>
  );
}

const cache = queryClient.getQueryCache();
// The cache also notifies while other components render, when React must not be updated.
const subscribe = (notify: () => void) => cache.subscribe(() => queueMicrotask(notify));

function currentOutage(): string | undefined {
  return cache
    .findAll({ type: 'active' })
    .map(({ state }) => state.error)
    .find(isOutage)?.message;
}

export function Outage() {
  const message = useSyncExternalStore(subscribe, currentOutage);
  return (
    <div className="grow" role="status">
      {message && (
        <div className="outage tone-warning" title={message}>
          <span className="spinner" />
          <span className="truncate">Reconnecting. {capitalize(message)}</span>
        </div>
      )}
    </div>
  );
}

export function Account() {
  const { name, permissions } = useSession();
  const isDark = useStore(theme) === 'dark';
  const isLeaving = useRef(false);
  const logout = useMutation({
    mutationFn: logOut,
    onSuccess() {
      discardDrafts();
      location.assign('/v1/sso/logout');
    },
    onError(error) {
      isLeaving.current = false;
      toast(`You are still logged in. ${error.message}`, 'danger');
    },
  });
  const leave = () => {
    if (isLeaving.current) return;
    isLeaving.current = true;
    logout.mutate();
  };
  return (
    <>
      <span className="muted truncate account" title={`Permissions: ${permissions.join(', ')}`}>
        {name}
      </span>
      <Button
        variant="ghost"
        icon={isDark ? 'sun' : 'moon'}
        aria-label={`Use the ${isDark ? 'light' : 'dark'} theme`}
        onClick={toggleTheme}
      />
      <Button variant="ghost" icon="logout" aria-label="Log out" onClick={leave} />
    </>
  );
}

/** Sends a user who can only complete tasks to the inbox, before any other page makes a request. */
export function OperatorPages() {
  return hasOnlyInbox(useSession().permissions) ? (
    <Navigate replace to={inboxLink()} />
  ) : (
    <Outlet />
  );
}

export function Shell() {
  const { namespace = 'default' } = useParams();
  const page = useLocation().pathname.split('/')[3] ?? '';
  const section = LISTS[page] ?? page;
  useEffect(() => void writePreference('namespace', namespace), [namespace]);
  return (
    <NamespaceContext value={namespace}>
      <div className="shell">
        <a className="skip-link button" href="#content">
          Skip to content
        </a>
        <Navigation namespace={namespace} current={section} />
        <header className="topbar">
          <NamespaceSwitch page={section} />
          <Outage />
          <TimeStyleMenu />
          <Link className="button ghost" to={inboxLink()}>
            <Icon name="inbox" />
            Inbox
          </Link>
          <a className="button ghost" href={manualLink(section)} target="_blank" rel="noreferrer">
            <Icon name="info" />
            Manual
          </a>
          <Account />
        </header>
        <main id="content" key={`${namespace}/${page}`} tabIndex={-1}>
          <Suspense fallback={<Loading />}>
            <Outlet />
          </Suspense>
        </main>
      </div>
    </NamespaceContext>
  );
}
