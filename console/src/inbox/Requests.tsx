/** A person's own requests, and the forms from which to submit another. */

import { Link, useSearchParams } from 'react-router';
import { api, type Schemas } from '../api/client';
import { usePages } from '../api/pages';
import { requestsLink } from '../shell/links';
import { allows, allowsSomewhere } from '../shell/permissions';
import { useSession } from '../shell/session';
import { Badge, Button, Empty, Icon, Loaded } from '../ui';
import { OwnRequest } from './OwnRequest';
import { Heading, useDates } from './parts';
import { RequestLink } from './RequestLink';
import { RequestPage } from './RequestPage';
import { partsOf, RequestStatus } from './RequestView';
import { Shown } from './Shown';

type Request = Schemas['SubmittedRequest'];

const POLL_MS = 5000;

function Item({ request }: { request: Request }) {
  const { id, namespace, title, status, submittedAt, outcome, tasks } = request;
  const dates = useDates();
  const link = requestsLink('requests', { namespace, request: id });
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
        <RequestStatus status={status} outcome={outcome} />
      </div>
      {tasks?.map((task) => (
        <p key={task.id} className="row small wrap">
          <Badge tone="warning">Waits for you</Badge>
          <Link to={link}>{task.title}</Link>
        </p>
      ))}
      {rest !== undefined && <Shown value={rest} />}
      {status === 'failed' && (
        <p className="muted small wrap">
          It could not be processed. Give an administrator this reference: {id}
        </p>
      )}
    </li>
  );
}

function RequestList() {
  const list = usePages(
    ['requests'],
    async (query, signal) => {
      const { requests, next } = await api.get('/v1/namespaces/{namespace}/requests', {
        path: { namespace: '-' },
        query,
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
      <Loaded query={list}>
        {(requests) =>
          requests.length === 0 && !list.hasMore ? (
            <div className="card">
              <Empty icon="inbox" title="You have no requests">
                After you submit one, its status and outcome appear here.
              </Empty>
            </div>
          ) : (
            <ul className="card inbox-list inbox-requests" aria-label="Requests">
              {requests.map((request) => (
                <Item key={request.id} request={request} />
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
  const [namespace, form, id] = ['namespace', 'form', 'request'].map((key) => params.get(key));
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
      <Link className="inbox-back" to={requestsLink('requests')}>
        <Icon name="left" /> Your requests
      </Link>
      {content}
    </>
  );
}
