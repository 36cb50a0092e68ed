/** The form of a new request. */

import { useMemo } from 'react';
import { useNavigate } from 'react-router';
import { api, ApiError, newRequestId, type Schemas } from '../api/client';
import { queryClient, refresh, useApi } from '../api/queries';
import { computedOf } from '../forms/computed';
import { useFormDraft } from '../forms/drafts';
import { defaultsOf, fieldErrorOf, requestFormOf } from '../forms/schema';
import { SchemaForm } from '../forms/SchemaForm';
import { submittedOf } from '../forms/submitted';
import { useSubmit } from '../forms/uploads';
import { useChange } from '../forms/useChange';
import { valueAt } from '../lib/json';
import { requestsLink } from '../shell/links';
import { Button, ErrorState, Loaded, toast } from '../ui';
import { Heading } from './parts';
import { Shown } from './Shown';

const ALREADY_SUBMITTED =
  'Your earlier attempt was submitted, without these changes. Submit again for a second request.';

const isConflict = (error: unknown) => error instanceof ApiError && error.code === 'CONFLICT';

function RequestForm({ offer }: { offer: Schemas['RequestForm'] }) {
  const { namespace, definition, title, summary } = offer;
  const navigate = useNavigate();
  const form = useMemo(() => requestFormOf(offer.form), [offer.form]);
  // The ID stays with the entries, so neither a second click nor a reload submits them twice.
  const [draft, setDraft, discardDraft] = useFormDraft<{ requestId: string; value: unknown }>(
    `${namespace}/${definition}`,
    () => ({ requestId: newRequestId(), value: defaultsOf(form.fields) }),
  );
  const submit = useChange({
    mutationFn() {
      setDraft(draft);
      // A draft can have fields that a newer form has dropped.
      const input = Object.fromEntries(
        form.fields.map(({ name }) => [name, valueAt(draft.value, name)]),
      );
      return api.post('/v1/namespaces/{namespace}/requests', {
        path: { namespace },
        body: { definition, input: submittedOf(form, input) },
        requestId: draft.requestId,
      });
    },
    onSuccess() {
      discardDraft();
      queryClient.removeQueries({ queryKey: ['api', 'requests'], type: 'inactive' });
      toast(`Submitted: ${title}`);
    },
    onError(error) {
      if (isConflict(error)) setDraft({ ...draft, requestId: newRequestId() });
      void refresh();
    },
  });
  const uploads = useSubmit();
  const rejection = useMemo(() => fieldErrorOf(form, submit.error), [form, submit.error]);
  let problem: Error | string | null = submit.error;
  if (rejection) problem = 'Nothing was submitted. Correct the marked field.';
  else if (isConflict(problem)) problem = ALREADY_SUBMITTED;
  return (
    <>
      <Heading>{title}</Heading>
      {summary && (
        <p>
          <Shown value={summary} />
        </p>
      )}
      {/* A request can rarely be taken back, so Enter in a field does not submit it. */}
      <form
        className="card card-body stack"
        aria-label="Your request"
        onSubmit={(event) => event.preventDefault()}
      >
        {form.fields.length > 0 && (
          <SchemaForm
            form={form}
            value={draft.value}
            computed={computedOf(offer.form, draft.value)}
            rejection={rejection}
            onChange={(value) => {
              setDraft({ ...draft, value });
              if (rejection) submit.reset();
            }}
          />
        )}
        {problem && <ErrorState error={problem} />}
        <div className="inbox-decisions">
          <Button
            variant="primary"
            busy={uploads.isWaiting || submit.isPending || submit.isSuccess}
            onClick={({ currentTarget }) => {
              const onSuccess = () => void navigate(requestsLink('requests'), { replace: true });
              void uploads.submit(currentTarget.form, () =>
                submit.mutate(undefined, { onSuccess }),
              );
            }}
          >
            Submit
          </Button>
        </div>
      </form>
    </>
  );
}

export function RequestPage({ path }: { path: { namespace: string; name: string } }) {
  const query = useApi('/v1/namespaces/{namespace}/request-forms/{name}', { path });
  return <Loaded query={query}>{(offer) => <RequestForm offer={offer} />}</Loaded>;
}
