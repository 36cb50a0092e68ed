import { useState } from 'react';
import { ApiError } from '../api/client';
import { useDeployed, useStepTypes } from '../designer/deployed';
import type { Editor } from '../designer/editor';
import { mockableTypes } from '../designer/testing/setup';
import { useStore } from '../lib/store';
import { useDenial } from '../shell/session';
import { Button, Dialog, ErrorState, Field, Notice, Select, TextArea } from '../ui';
import { relayName, type Relay } from './relay';
import { Review } from './Review';
import { CORRECTIONS_MAX } from './rounds';
import { ModelSetup, RelaySetup } from './Setup';
import { useDrafting } from './useDrafting';

interface DraftingProps {
  editor: Editor;
  namespace: string;
}

interface DialogProps extends DraftingProps {
  description: string;
  onDescribe: (description: string) => void;
  onClose: () => void;
}

/** Returns whether the relay can be used, and otherwise what to show instead. */
function useRelay(relay: Relay) {
  const { namespace, model } = relay;
  const name = model ? relayName(model) : undefined;
  const { data, error, refetch } = useDeployed(namespace, name);
  if (error instanceof ApiError && error.status === 404)
    return { obstacle: <RelaySetup key={model} relay={relay} onDeployed={() => refetch()} /> };
  if (!data) return { obstacle: error && <ErrorState error={error} /> };
  if (mockableTypes(data.definition).includes(model)) return { isReady: true };
  const conflict = `The definition ${name} does not call ${model}. Rename one of them.`;
  return { obstacle: <ErrorState error={conflict} /> };
}

function DraftingDialog({ editor, namespace, description, onDescribe, onClose }: DialogProps) {
  const current = useStore(editor.store).source.text;
  const { stepTypes, error: workersError } = useStepTypes(namespace);
  const [chosen, choose] = useState<string>();
  const served = stepTypes.filter((type) => /^model\.[^*]+$/.test(type));
  // The choice, and with it the proposal, stays if its connector goes away.
  const model = chosen ?? served[0] ?? '';
  const { isReady, obstacle } = useRelay({ namespace, model });
  const drafting = useDrafting({ namespace, model });
  const { data: proposal, isPending, correction } = drafting;

  const ask = () => {
    choose(model);
    drafting.mutate({ description, current, stepTypes });
  };
  const apply = (text: string) => {
    editor.replaceText(text);
    onDescribe('');
    onClose();
  };
  const reasonNotToAsk = () => {
    if (!served.includes(model)) return `No connector serves ${model}.`;
    if (!isReady) return 'Deploy the relay first.';
    return description.trim() ? undefined : 'Enter a description first.';
  };
  const footer = (
    <>
      <span className="grow muted" role="status">
        {isPending && `Waiting for ${model}…`}
        {isPending && correction > 0 && ` (correction ${correction} of ${CORRECTIONS_MAX})`}
      </span>
      {isPending && <Button onClick={drafting.stop}>Stop</Button>}
      <Button
        variant={proposal?.valid ? 'default' : 'primary'}
        busy={isPending}
        disabledReason={reasonNotToAsk()}
        onClick={ask}
      >
        {proposal ? 'Ask again' : 'Ask the model'}
      </Button>
      {proposal && (
        <Button
          variant={proposal.valid ? 'primary' : 'default'}
          onClick={() => apply(proposal.text)}
        >
          Apply to the draft
        </Button>
      )}
    </>
  );

  return (
    <Dialog title="Draft with a model" wide onClose={onClose} footer={model && footer}>
      {!model &&
        (workersError ? <ErrorState error={workersError} /> : <ModelSetup namespace={namespace} />)}
      {model && (
        <Field
          label="Describe the process, or the change"
          hint={`This text, the draft and the names of the step types are sent to ${model}, and stored in a run in the namespace ${namespace}.`}
        >
          <TextArea
            rows={proposal ? 2 : 4}
            value={description}
            readOnly={isPending}
            onChange={({ target }) => onDescribe(target.value)}
          />
        </Field>
      )}
      {served.some((type) => type !== model) && (
        <Field label="Model">
          <Select
            value={model}
            disabled={isPending}
            onChange={({ target }) => choose(target.value)}
          >
            {[...new Set([...served, model])].map((type) => (
              <option key={type}>{type}</option>
            ))}
          </Select>
        </Field>
      )}
      {obstacle}
      {drafting.error && <ErrorState title="There is no proposal" error={drafting.error.message} />}
      {proposal && drafting.variables.current !== current && (
        <Notice tone="warning" role="alert" title="The draft has changed since you asked">
          Applying the proposal reverts those changes. Ask again to keep them.
        </Notice>
      )}
      {proposal && <Review current={current} proposal={proposal} />}
    </Dialog>
  );
}

/** Keeps the description while the dialog is closed. */
export function DraftingButton(props: DraftingProps) {
  const [isOpen, setOpen] = useState(false);
  const [description, setDescription] = useState('');
  const denials = [useDenial('read', props.namespace), useDenial('start', props.namespace)];
  return (
    <>
      <Button icon="edit" disabledReason={denials.find(Boolean)} onClick={() => setOpen(true)}>
        Describe
      </Button>
      {isOpen && (
        <DraftingDialog
          {...props}
          description={description}
          onDescribe={setDescription}
          onClose={() => setOpen(false)}
        />
      )}
    </>
  );
}
