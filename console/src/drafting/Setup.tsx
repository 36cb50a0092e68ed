/** The two things that drafting needs first: a model, and its relay. */

import type { Schemas } from '../api/client';
import { request } from '../api/request';
import { useChange } from '../forms/useChange';
import { Findings, findingsOf } from '../pages/definitions/Findings';
import { useDenial } from '../shell/session';
import { Button, CodeBlock, ErrorState, Notice } from '../ui';
import { relaySource, type Relay } from './relay';

const RESOURCES = `model:
  writer:
    url: https://models.example.com/v1
    model: MODEL_NAME
    key: { env: MODEL_KEY }`;

export function ModelSetup({ namespace }: { namespace: string }) {
  return (
    <>
      <Notice title={`No model is connected in the namespace ${namespace}`}>
        Drafting works with a server that speaks OpenAI-compatible chat completions.
      </Notice>
      <p>
        Name the model in a file <code>resources.yaml</code>:
      </p>
      <CodeBlock label="Resource file" text={RESOURCES} />
      <p>
        Then set <code>MODEL_KEY</code> and start a connector. This dialog continues when it has
        connected.
      </p>
      <CodeBlock label="Command" text={`pawl connect -n ${namespace} --resources resources.yaml`} />
    </>
  );
}

export function RelaySetup({ relay, onDeployed }: { relay: Relay; onDeployed: () => unknown }) {
  const { namespace, model } = relay;
  const yaml = relaySource(relay);
  const denial = useDenial('deploy', namespace);
  const deploy = useChange({
    async mutationFn() {
      const deployment = await request('POST', '/v1/namespaces/{namespace}/definitions', {
        path: { namespace },
        yaml,
      });
      return findingsOf(deployment as Schemas['Deployment']);
    },
    onSuccess: (findings) => findings.length === 0 && onDeployed(),
  });
  if (deploy.data?.length)
    return (
      <>
        <Notice
          tone="success"
          title="The relay is deployed"
          actions={<Button onClick={() => void onDeployed()}>Continue</Button>}
        />
        <Findings findings={deploy.data} />
      </>
    );
  return (
    <>
      <Notice
        title={`Drafting with ${model} is not enabled yet`}
        actions={
          <Button busy={deploy.isPending} disabledReason={denial} onClick={() => deploy.mutate()}>
            Deploy the relay
          </Button>
        }
      >
        The designer reaches the model through this relay definition. Once it is deployed, everyone
        who can start workflows in this namespace can ask the model.
      </Notice>
      {deploy.error && <ErrorState error={deploy.error} />}
      <CodeBlock label="Relay definition" text={yaml} />
    </>
  );
}
