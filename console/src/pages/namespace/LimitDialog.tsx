/** Edits the limits of a step type or of a definition's runs, or those of one of their keys. */

import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import { useApi } from '../../api/queries';
import { ActionDialog } from '../../forms/ActionDialog';
import { PayloadEditor } from '../../forms/PayloadEditor';
import { fieldsOf } from '../../forms/schema';
import { useDebounced } from '../../lib/hooks';
import { stringifyJson, tryParseJson } from '../../lib/json';
import { useDenial, useNamespace } from '../../shell/session';
import { Button, Field, Input, Notice, toast } from '../../ui';

type Limit = Schemas['LimitStatus'];
type Settings = Schemas['LimitSettings'];

const ROUTE = '/v1/namespaces/{namespace}/limits/{type}';
const TYPING_PAUSE_MS = 200;

/** A limit of the type `pawl.runs.NAME` counts the runs of a definition. */
export const countsRuns = (type: string) => type.startsWith('pawl.runs.');

const count = (title: string, description?: string) => ({
  type: 'integer',
  minimum: 1,
  title,
  description,
});
const text = (title: string, description: string) => ({ type: 'string', title, description });
const rate = (title: string) => text(title, 'For example 100/s, 5/m or 1/10s.');
const forEachKey = (properties: object) => ({ title: 'For each key', type: 'object', properties });

const RUN_FIELDS = fieldsOf({
  properties: {
    each: forEachKey({
      running: count('Runs at once'),
      runningFrom: text('Number from the input', 'An expression, such as .plan.slots.'),
    }),
    key: text('Key', "An expression over the run's input, such as .team."),
    running: count('Runs at once, of all keys together'),
  },
});

const STEP_FIELDS = fieldsOf({
  properties: {
    running: count('Concurrency limit', 'How many steps may run at once, of all keys together.'),
    rate: rate('Rate limit'),
    breaker: {
      title: 'Circuit breaker',
      description: 'For example {"failures": "50%", "wait": "10s"}.',
    },
    key: text('Key', "An expression over the step's input, such as .customer."),
    each: forEachKey({ running: count('Steps at once'), rate: rate('Rate') }),
  },
});

const keyFields = (type: string) =>
  fieldsOf({
    properties: countsRuns(type)
      ? { running: count('Runs at once') }
      : { running: count('Steps at once'), rate: rate('Rate'), weight: count('Weight') },
  });

function saved(onClose: () => void): void {
  toast('The limits were saved.');
  onClose();
}

export function LimitDialog({ limit, onClose }: { limit?: Limit; onClose: () => void }) {
  const namespace = useNamespace();
  const [typed, setTyped] = useState(limit?.type ?? '');
  const type = typed.trim();

  // Saving replaces all limits of a type, so the form starts with those that it has.
  const asked = useDebounced(type, TYPING_PAUSE_MS);
  const known = useApi(ROUTE, { path: { namespace, type: asked } }, { enabled: !limit && !!asked });
  const isLoading = !limit && (asked !== type || known.isLoading);
  const current = (limit ?? known.data)?.settings;
  const basis = !limit && current ? asked : '';
  const [edit, setEdit] = useState<{ text: string; basis: string }>();
  const shown = edit?.basis === basis ? edit.text : stringifyJson(current ?? {}, 2);
  const body = (tryParseJson(shown).value ?? {}) as Settings;
  return (
    <ActionDialog
      title={limit ? `Limits of ${limit.type}` : 'Set limits'}
      submitLabel="Save"
      disabledReason={isLoading ? 'The current limits are loading.' : undefined}
      values={[type, body]}
      send={(requestId) => api.put(ROUTE, { path: { namespace, type }, body, requestId })}
      onClose={onClose}
      onDone={() => saved(onClose)}
    >
      <p className="muted">
        These replace all limits of the type, including those that a definition declares. The type
        pawl.runs.NAME counts the runs of a definition.
      </p>
      {!limit && (
        <Field label="Step type">
          <Input required value={typed} onChange={(event) => setTyped(event.target.value)} />
        </Field>
      )}
      {basis && <Notice title={`${basis} already has the limits below`} />}
      <PayloadEditor
        // Controls keep their own text, which the limits of another type must replace.
        key={basis}
        label="Limits"
        fields={countsRuns(type) ? RUN_FIELDS : STEP_FIELDS}
        text={shown}
        onChange={(next) => setEdit({ text: next, basis })}
      />
    </ActionDialog>
  );
}

interface KeyLimitProps {
  limit: Limit;
  limitKey: string;
}

function KeyLimitDialog({ limit, limitKey, onClose }: KeyLimitProps & { onClose: () => void }) {
  const { namespace, type, settings, declaredBy } = limit;
  const others = Object.entries(settings?.keys ?? {}).filter(([key]) => key !== limitKey);
  const own = Object.entries(settings?.keys ?? {}).find(([key]) => key === limitKey)?.[1];
  const [shown, setShown] = useState(stringifyJson(own ?? {}, 2));
  const rule = (tryParseJson(shown).value ?? {}) as Schemas['LimitKeyRule'];
  const keys = Object.keys(rule).length > 0 ? [...others, [limitKey, rule] as const] : others;
  const body = { ...settings, keys: keys.length > 0 ? Object.fromEntries(keys) : undefined };
  return (
    <ActionDialog
      title={`Limits of ${type} for ${limitKey}`}
      submitLabel="Save"
      values={body}
      send={(requestId) => api.put(ROUTE, { path: { namespace, type }, body, requestId })}
      onClose={onClose}
      onDone={() => saved(onClose)}
    >
      <p className="muted">
        An empty field leaves the limit that every key has.
        {declaredBy && ` Later versions of ${declaredBy} will not change these limits.`}
      </p>
      <PayloadEditor label="Limits" fields={keyFields(type)} text={shown} onChange={setShown} />
    </ActionDialog>
  );
}

export function KeyLimitButton(props: KeyLimitProps) {
  const [isEditing, setEditing] = useState(false);
  return (
    <>
      <Button
        small
        aria-label={`Edit ${props.limit.type} for ${props.limitKey}`}
        disabledReason={useDenial('control')}
        onClick={() => setEditing(true)}
      >
        Edit
      </Button>
      {isEditing && <KeyLimitDialog {...props} onClose={() => setEditing(false)} />}
    </>
  );
}
