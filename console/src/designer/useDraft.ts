import { useEffect, useState } from 'react';
import { newRequestId } from '../api/request';
import { DIRECTIVES } from '../diagram/graph';
import { createStore, type Store } from '../lib/store';
import { toast } from '../ui';
import { completion, type Vocabulary } from './completion';
import { readDraft, storageKey, writeDraft, type Draft } from './drafts';
import { encodeLike, normalize } from './edit/encoding';
import { createEditor, type Editor } from './editor';

export interface OpenDraft {
  editor: Editor;
  draft: Store<Draft>;
  save: (change: Partial<Draft>) => void;
  /** What the editor can complete. The page fills it in as its queries return. */
  vocabulary: Omit<Vocabulary, 'targets'>;
  /** Takes over what another tab has saved. */
  follow: () => void;
}

function open(initial: Draft): OpenDraft {
  const draft = createStore(initial);
  const vocabulary = { schema: undefined, stepTypes: [] };
  const save = (change: Partial<Draft>) => {
    const known = draft.get();
    const stored = readDraft(known.id);
    if (stored && stored.file !== known.file) {
      writeDraft({ ...stored, id: newRequestId() });
      toast(
        'Another tab changed this draft at the same time. Its text is kept as a separate draft.',
        'warning',
      );
    }
    const next = { ...known, ...change, changedAt: Date.now() };
    writeDraft(next);
    draft.set(next);
  };
  const onChange = (text: string) => {
    if (text === normalize(draft.get().file)) return;
    // Only the first text shows its line ends for certain: a later one may have a single line.
    save({ file: encodeLike(initial.file, text) });
  };
  const editor: Editor = createEditor(
    normalize(initial.file),
    onChange,
    completion(() => {
      const { graph, selected } = editor.store.get();
      const siblings = graph.tasks.get(selected ?? '')?.list.tasks ?? [];
      return { ...vocabulary, targets: [...siblings.map(({ name }) => name), ...DIRECTIVES] };
    }),
  );
  const follow = () => {
    const stored = readDraft(initial.id);
    if (!stored) return;
    draft.set(stored);
    editor.replaceText(normalize(stored.file));
  };
  return { editor, draft, save, vocabulary, follow };
}

/** Opens a draft in an editor, saves each change, and follows the changes of other tabs. */
export function useDraft(initial: Draft): OpenDraft | undefined {
  const [opened, setOpened] = useState<OpenDraft>();
  useEffect(() => {
    const next = open(initial);
    const onStorage = ({ key }: StorageEvent) => key === storageKey(initial.id) && next.follow();
    window.addEventListener('storage', onStorage);
    window.addEventListener('pageshow', next.follow);
    setOpened(next);
    return () => {
      window.removeEventListener('storage', onStorage);
      window.removeEventListener('pageshow', next.follow);
      next.editor.view.destroy();
    };
  }, [initial]);
  return opened;
}
