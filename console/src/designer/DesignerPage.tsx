import { useEffect, useMemo } from 'react';
import { Link, useNavigate, useSearchParams } from 'react-router';
import { isFunction } from '../code/code';
import { useStore } from '../lib/store';
import { useNamespace } from '../shell/session';
import { Empty, ErrorState, Loading } from '../ui';
import { BlockBench } from './blocks/BlockBench';
import './controls/controls.css';
import { sourceOf, useDeployed } from './deployed';
import './designer.css';
import { draftOf, emptyBlocks, listDrafts, readDraft, type Draft } from './drafts';
import { read } from './model/read';
import { useDraft, type OpenDraft } from './useDraft';
import { Workbench } from './Workbench';

function Bench(opened: OpenDraft) {
  const process = read(useStore(opened.editor.store).good.value);
  return process ? <BlockBench {...opened} process={process} /> : <Workbench {...opened} />;
}

function DraftPage({ draft }: { draft: Draft }) {
  const opened = useDraft(draft);
  return opened ? <Bench {...opened} /> : <Loading />;
}

/** Goes to the draft of a deployed definition, or else to the latest draft or a new one. */
function DraftRedirect({ name, version }: { name?: string; version?: string }) {
  const namespace = useNamespace();
  const navigate = useNavigate();
  const { data, error } = useDeployed(namespace, name, version);
  useEffect(() => {
    if (name !== undefined && (!data || isFunction(data.definition))) return;
    const draft = data
      ? draftOf(namespace, sourceOf(data), `${namespace}/${name}@${data.version}`)
      : (listDrafts(namespace)[0] ?? draftOf(namespace, emptyBlocks(namespace)));
    void navigate({ search: `draft=${draft.id}` }, { replace: true });
  }, [namespace, name, data, navigate]);
  if (isFunction(data?.definition))
    return (
      <Empty icon="file" title={`${name} is written as code`}>
        Change its function instead.
      </Empty>
    );
  if (!error) return <Loading />;
  return (
    <div className="page">
      <ErrorState error={error} title={`Cannot open ${name}`} />
    </div>
  );
}

export default function DesignerPage() {
  const [params] = useSearchParams();
  const id = params.get('draft');
  const draft = useMemo(() => (id === null ? undefined : readDraft(id)), [id]);
  if (draft) return <DraftPage key={id} draft={draft} />;
  if (id === null) {
    return (
      <DraftRedirect
        name={params.get('definition') ?? undefined}
        version={params.get('version') ?? undefined}
      />
    );
  }
  return (
    <Empty
      icon="file"
      title="This browser does not have that draft"
      action={<Link to={{ search: '' }}>Open the designer</Link>}
    >
      A draft stays in the browser in which it was written. To share one, download it.
    </Empty>
  );
}
