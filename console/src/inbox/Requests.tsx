/** A person's own requests, and the forms from which to submit another. */

import { Link, useSearchParams } from 'react-router';
import { api, type Schemas } from '../api/client';
import { usePages } from '../api/pages';
import { requestsLink } from '../shell/links';
import { allows, allowsSomewhere } from '../shell/permissions';
import { useSession } from '../shell/session';
import { Badge, Button, Empty, Icon, Loaded } from '../ui';
import { OwnRequest } from './OwnRequest';
import { Heading, stalledText, useDates } from './parts';
import { RequestLink } from './RequestLink';
import { RequestPage } from './RequestPage';
import { partsOf, RequestStatus } from './RequestView';
import { SearchBox, useSearchWords } from './SearchBox';
import { Shown } from './Shown';

type Request = Schemas['SubmittedRequest'];

const POLL_MS = 5000;

function Item({ request, q }: { request: Request; q?: string }) {
  const { id, namespace, title, status, stalled, submittedAt, outcome, tasks } = request;
  const dates = useDates();
  const link = requestsLink('requests', { q, namespace, request: id });
  const { rest } = partsOf(outcome);
  return (
    <li>
      <div className="row inbox-status">
        <div>
          <Link className="inbox-row-link" to={link}>
            <strong className="wrap">{title}</strong>
          </Link>
          <time className="row muted small" dateTime={submittedAt}>
            Submitted {dates.format(Date.parse(submittedAt))}
          </time>
        </div>
        <RequestStatus {...request} />
      </div>
      {tasks?.map((task) => (
        <p key={task.id} className="row small wrap">
          <Badge tone="warning">Waits for you</Badge>
          <Link to={link}>{task.title}</Link>
        </p>
      ))}
      {rest !== undefined && <Shown value={rest} />}
      {stalled && <p className="muted small wrap">{stalledText(id)}</p>}
      {status === 'failed' && (
        <p className="muted small wrap">
          It could not be processed. Give an administrator this reference: {id}
        </p>
      )}
    </li>
  );
}

function Nothing({ q, hasMore }: { q?: string; hasMore: boolean }) {
  if (hasMore) return <Empty icon="search" title="Nothing was found so far" />;
  if (q) return <Empty icon="search" title="No request has all of these words" />;
  return (
    <Empty icon="inbox" title="You have no requests">
      After you submit one, its status and outcome appear here.
    </Empty>
  );
}

function RequestList() {
  const q = useSearchWords();
  const list = usePages(
    ['requests', q],
    async (page, signal) => {
      const { requests, next } = await api.get('/v1/namespaces/{namespace}/requests', {
        path: { namespace: '-' },
        query: { ...page, q },
        signal,
      });
      return { rows: requests, next };
    },
    POLL_MS,
  );
  return (
    <>
      <div className="row inbox-status">
        <Heading>Your requests</Heading>
        <Link className="button primary" to={requestsLink('new')}>
          New request
        </Link>
      </div>
      <SearchBox label="Search your requests" />
      <Loaded query={list}>
        {(requests) =>
          requests.length === 0 ? (
            <div className="card">
              <Nothing q={q} hasMore={list.hasMore} />
            </div>
          ) : (
            <ul className="card inbox-list inbox-requests" aria-label="Requests">
              {requests.map((request) => (
                <Item key={request.id} request={request} q={q} />
              ))}
            </ul>
          )
        }
      </Loaded>
      {list.hasMore && (
        <Button busy={list.isLoadingMore} onClick={list.loadMore}>
          {q ? 'Search further' : 'Show more'}
        </Button>
      )}
    </>
  );
}

function FormList() {
  const list = usePages(['request-forms'], async (query, signal) => {
    const { forms, next } = await api.get('/v1/namespaces/{namespace}/request-forms', {
      path: { namespace: '-' },
      query,
      signal,
    });
    return { rows: forms, next };
  });
  const hasSeveralNamespaces = new Set(list.data?.map((form) => form.namespace)).size > 1;
  return (
    <>
      <Heading>New request</Heading>
      <Loaded query={list}>
        {(forms) =>
          forms.length === 0 && !list.hasMore ? (
            <div className="card">
              <Empty icon="file" title="No forms are offered to you yet" />
            </div>
          ) : (
            <ul className="card inbox-list" aria-label="Forms">
              {forms.map(({ namespace, definition, title, summary }) => (
                <li key={`${namespace}/${definition}`}>
                  <Link to={requestsLink('new', { namespace, form: definition })}>
                    <span className="grow">
                      <strong className="wrap">{title}</strong>{' '}
                      {hasSeveralNamespaces && <Badge>{namespace}</Badge>}
                      <span className="row muted small wrap">{summary}</span>
                    </span>
                    <Icon name="right" />
                  </Link>
                </li>
              ))}
            </ul>
          )
        }
      </Loaded>
      {list.hasMore && (
        <Button busy={list.isLoadingMore} onClick={list.loadMore}>
          Show more
        </Button>
      )}
    </>
  );
}

export default function Requests() {
  const { name, permissions } = useSession();
  const [params] = useSearchParams();
  const [namespace, form, id, q] = ['namespace', 'form', 'request', 'q'].map(
    (key) => params.get(key) || undefined,
  );
  const wantsTask = params.get('view') === 'task';
  if (namespace && id && (wantsTask || !allows(permissions, 'request', namespace)))
    return <RequestLink key={id} path={{ namespace, id }} />;

  if (!allowsSomewhere(permissions, 'request'))
    return (
      <>
        <Heading>Your requests</Heading>
        <Empty icon="key" title="You cannot submit requests">
          Ask an administrator to give “{name}” the request permission.
        </Empty>
      </>
    );

  let content = <FormList />;
  if (namespace && id) content = <OwnRequest key={id} path={{ namespace, id }} />;
  else if (params.get('view') !== 'new') return <RequestList />;
  else if (namespace && form)
    content = <RequestPage key={`${namespace}/${form}`} path={{ namespace, name: form }} />;
  return (
    <>
      <Link className="inbox-back" to={requestsLink('requests', { q })}>
        <Icon name="left" /> Your requests
      </Link>
      {content}
    </>
  );
}
