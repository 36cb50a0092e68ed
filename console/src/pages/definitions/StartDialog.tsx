import { useState } from 'react';
import { useNavigate } from 'react-router';
import { api } from '../../api/client';
import { useDefinition } from '../../api/definitions';
import { withMembers, type RunPath } from '../../api/large';
import { ActionDialog } from '../../forms/ActionDialog';
import { PayloadEditor } from '../../forms/PayloadEditor';
import { defaultsOf, fieldsOf } from '../../forms/schema';
import { stringifyJson, tryParseJson, valueAt } from '../../lib/json';
import { summariesIn } from '../../lib/large';
import { workflowLink } from '../../shell/links';
import { useDenial } from '../../shell/session';
import { CodeBlock, Field, Input, LargeMembers, Loading, Select } from '../../ui';
import { curlCommand } from './snippets';

interface StartDialogProps {
  namespace: string;
  name: string;
  version: string;
  /** The initial input; by default, the defaults of the input schema. */
  input?: unknown;
  /** The run that has the large members of that input. */
  inputOf?: RunPath;
  onClose: () => void;
}

/** Starts a workflow from a form that follows its input schema, and opens the workflow. */
export function StartDialog({
  namespace,
  name,
  version,
  input,
  inputOf,
  onClose,
}: StartDialogProps) {
  const navigate = useNavigate();
  const definition = useDefinition(namespace, name, version);
  const fields = fieldsOf(valueAt(definition.data?.definition, 'input', 'schema', 'document'));
  const [edited, setText] = useState<string>();
  const [workflowId, setWorkflowId] = useState('');
  const [ifTaken, setIfTaken] = useState('fail');
  const denial = useDenial('start', namespace);
  const text = edited ?? stringifyJson(input ?? defaultsOf(fields), 2);
  const body = {
    definition: name,
    version,
    workflowId: workflowId.trim() || undefined,
    onConflict: workflowId.trim() && ifTaken === 'queue' ? ('queue' as const) : undefined,
    onReuse: workflowId.trim() && ifTaken === 'reuse' ? ('allow' as const) : undefined,
    input: tryParseJson(text).value,
  };
  // Neither a form nor a command can hold a large member.
  const isLarge = summariesIn(body.input).length > 0;
  return (
    <ActionDialog
      title={`Start ${name} ${version}`}
      submitLabel="Start"
      disabledReason={denial ?? (definition.isPending ? 'The definition is loading.' : undefined)}
      values={body}
      send={async (requestId) =>
        api.post('/v1/namespaces/{namespace}/workflows', {
          path: { namespace },
          body: inputOf ? await withMembers(inputOf, body) : body,
          requestId,
        })
      }
      onClose={onClose}
      onDone={(started) => {
        onClose();
        void navigate(workflowLink(namespace, started.workflowId, started.run));
      }}
    >
      <Field label="Workflow ID (optional)" hint="Default: generated.">
        <Input
          maxLength={255}
          value={workflowId}
          onChange={(event) => setWorkflowId(event.target.value)}
        />
      </Field>
      {body.workflowId && (
        <Field label="If a run has this ID">
          <Select value={ifTaken} onChange={(event) => setIfTaken(event.target.value)}>
            <option value="fail">Do not start</option>
            <option value="reuse">Start if it has finished</option>
            <option value="queue">Queue behind it</option>
          </Select>
        </Field>
      )}
      {definition.isPending ? (
        <Loading />
      ) : (
        <PayloadEditor
          label="Input"
          fields={isLarge ? [] : fields}
          text={text}
          onChange={setText}
        />
      )}
      <LargeMembers label="Input" value={body.input} />
      <details hidden={isLarge}>
        <summary>As a curl command</summary>
        <CodeBlock
          label="Command"
          text={curlCommand(`${location.origin}/v1/namespaces/${namespace}/workflows`, body)}
        />
      </details>
    </ActionDialog>
  );
}
