import { redo, undo } from '@codemirror/commands';
import { useCallback, useEffect, useMemo, useState } from 'react';
import { useApi } from '../api/queries';
import { Diagram } from '../diagram/Diagram';
import { stringAt, type Slot } from '../diagram/graph';
import type { Editing } from '../diagram/useDragging';
import { readPreference, useStore, writePreference } from '../lib/store';
import { useNamespace } from '../shell/session';
import { Button, Notice, Tabs } from '../ui';
import { DesignerContext, type Designer } from './context';
import { useStepTypes } from './deployed';
import { addTask, type Action } from './edit/actions';
import {
  connectWithExits,
  moveWithExits,
  openSlot,
  removeWithExits,
  slotAfter,
} from './edit/approval';
import { withEscalation } from './edit/escalation';
import { addApproval } from './edit/intents';
import { EditError } from './edit/source';
import type { Editor } from './editor';
import { Inspector } from './inspector/Inspector';
import { AddTaskDialog, Palette } from './Palette';
import { Problems } from './Problems';
import { APPROVAL, templateGroups, type Template } from './templates';
import { afterRename } from './testing/setup';
import { TestOutcome } from './testing/TestOutcome';
import { TestPanel } from './testing/TestPanel';
import { useTestRun } from './testing/useTestRun';
import { Toolbar } from './Toolbar';
import type { OpenDraft } from './useDraft';
import { useLint } from './useLint';
import { Welcome } from './Welcome';

const TABS = [
  { id: 'inspector', label: 'Inspector' },
  { id: 'test', label: 'Test' },
] as const;

/** Extends the editor's undo keys to the page, except to a field with typing of its own to undo. */
function useUndoKeys({ view }: Editor): void {
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      const key = event.key.toLowerCase();
      const isOwn = (event.target as Element).closest(
        '.cm-editor, dialog, :is(input:not([type=checkbox]), textarea):not([data-applied])',
      );
      if (isOwn || !(event.ctrlKey || event.metaKey) || (key !== 'z' && key !== 'y')) return;
      event.preventDefault();
      (key === 'y' || event.shiftKey ? redo : undo)(view);
    };
    window.addEventListener('keydown', onKeyDown);
    return () => window.removeEventListener('keydown', onKeyDown);
  }, [view]);
}

export function Workbench({ editor, draft: draftStore, save, vocabulary }: OpenDraft) {
  const snapshot = useStore(editor.store);
  const { source, good, graph, selected } = snapshot;
  const draft = useStore(draftStore);
  const pageNamespace = useNamespace();
  const named = stringAt(good.value, ['document', 'namespace']) ?? '';
  const namespace = /^[a-z\d][a-z\d-]{0,62}$/i.test(named) ? named : pageNamespace;
  const [tab, setTab] = useState<(typeof TABS)[number]['id']>('inspector');
  const [isTesting, setTesting] = useState(false);
  const [textSize, setTextSize] = useState<'hidden' | 'normal' | 'expanded'>(
    readPreference('designer.text') === 'hidden' ? 'hidden' : 'normal',
  );
  useEffect(() => void writePreference('designer.text', textSize), [textSize]);
  const isTextExpanded = textSize === 'expanded';
  const [adding, setAdding] = useState<Slot>();
  const [declined, setDeclined] = useState<{ message: string; text: string }>();
  const { stepTypes, error: workersError } = useStepTypes(namespace);
  const { data: schema } = useApi('/v1/authoring/schema', {}, { immutable: true });
  const lint = useLint(editor, source);
  const run = useTestRun(good, draft.setup, isTesting);
  const task = graph.tasks.get(selected ?? '');
  useUndoKeys(editor);
  useEffect(
    () => void Object.assign(vocabulary, { schema, stepTypes }),
    [vocabulary, schema, stepTypes],
  );

  const apply = (action: Action) => {
    editor.apply(withEscalation(task, action));
    const setup = action.changes.reduce(
      (old, change) => afterRename(good.value, old, change),
      draft.setup,
    );
    if (setup !== draft.setup) save({ setup });
  };
  const attempt = (action: () => Action) => {
    try {
      apply(action());
      setDeclined(undefined);
      setTab('inspector');
    } catch (error) {
      if (!(error instanceof EditError)) throw error;
      setDeclined({ message: error.message, text: source.text });
    }
  };
  const designer: Designer = {
    source: good,
    graph,
    setup: draft.setup,
    stepTypes,
    apply,
    attempt,
  };
  const groups = useMemo(() => templateGroups(namespace, stepTypes), [namespace, stepTypes]);
  const add = ({ id, name, body }: Template, slot: Slot) =>
    attempt(() =>
      id === APPROVAL.id
        ? addApproval(good.value, openSlot(slot), name, body)
        : addTask(graph, openSlot(slot), name, body),
    );
  const editing: Editing = {
    onAdd: setAdding,
    isOpen: (slot) => openSlot(slot) === slot,
    onDrop(id, slot) {
      const template = Object.values(groups)
        .flat()
        .find((each) => each.id === id);
      if (template) add(template, slot);
    },
    onMove: (moved, slot) => attempt(() => moveWithExits(good.value, moved, slot)),
    onRemove: (removed) => attempt(() => removeWithExits(good.value, removed)),
    onConnect: (from, caseIndex, to) =>
      attempt(() => connectWithExits(good.value, from, caseIndex, to)),
  };
  const overlay = useMemo(() => ({ ...run.overlay, marks: lint.marks }), [run.overlay, lint.marks]);
  const mountEditor = useCallback(
    (parent: HTMLElement | null) => parent?.append(editor.view.dom),
    [editor],
  );
  const showError = () => {
    if (textSize === 'hidden') setTextSize('normal');
    editor.goTo(source.error?.offset ?? 0);
  };
  const showTab = (next: typeof tab) => {
    setTab(next);
    if (next === 'test') setTesting(true);
  };

  return (
    <DesignerContext value={designer}>
      <div className={`designer text-${textSize}`}>
        <Toolbar
          editor={editor}
          snapshot={snapshot}
          draft={draft}
          onDeployed={(basedOn) => save({ basedOn })}
          namespace={namespace}
          lint={lint}
          isTesting={isTesting}
          onToggleTest={() => {
            setTesting(!isTesting);
            if (!isTesting && isTextExpanded) setTextSize('normal');
            setTab(isTesting ? 'inspector' : 'test');
          }}
        />
        <Palette
          groups={groups}
          workersNote={
            workersError ? 'The workers cannot be listed.' : 'No worker offers other steps.'
          }
          onAdd={(template) =>
            add(
              template,
              task ? slotAfter(task) : { list: graph.root, index: graph.root.tasks.length },
            )
          }
        />
        <div className="designer-canvas">
          <Diagram
            label="Canvas"
            document={good.value}
            overlay={overlay}
            selected={selected}
            onSelect={(pointer) => {
              editor.select(pointer);
              if (pointer !== null) setTab('inspector');
            }}
            editing={editing}
          />
          <div className="designer-notices stack">
            {source.error && (
              <Notice
                tone="warning"
                title="The diagram shows the last valid text"
                actions={
                  <Button small onClick={showError}>
                    Show
                  </Button>
                }
              >
                {source.error.message}
              </Notice>
            )}
            {declined?.text === source.text && (
              <Notice
                tone="danger"
                role="alert"
                title="Nothing was changed"
                actions={
                  <Button
                    small
                    variant="ghost"
                    icon="close"
                    aria-label="Dismiss"
                    onClick={() => setDeclined(undefined)}
                  />
                }
              >
                {declined.message}
              </Notice>
            )}
          </div>
          {graph.tasks.size === 0 && !source.error && <Welcome namespace={draft.namespace} />}
          {isTesting && <TestOutcome run={run} />}
          <Problems
            lint={lint}
            onShow={(offset) => {
              editor.goTo(offset);
              setTab('inspector');
            }}
          />
        </div>
        <div className="designer-panel">
          <Tabs label="Panels" tabs={TABS} value={tab} onChange={showTab}>
            {tab === 'test' ? (
              <TestPanel
                run={run}
                onChange={(change) => save({ setup: { ...draft.setup, ...change } })}
              />
            ) : (
              <Inspector task={task} onShowError={source.error && showError} />
            )}
          </Tabs>
        </div>
        <div className="designer-text">
          <div className="designer-text-head">
            <h2 className="grow">YAML</h2>
            <Button
              variant="ghost"
              small
              onClick={() => setTextSize(textSize === 'hidden' ? 'normal' : 'hidden')}
            >
              {textSize === 'hidden' ? 'Show the YAML' : 'Hide the YAML'}
            </Button>
            <Button
              variant="ghost"
              small
              icon={isTextExpanded ? 'down' : 'up'}
              onClick={() => setTextSize(isTextExpanded ? 'normal' : 'expanded')}
            >
              {isTextExpanded ? 'Show the inspector' : 'Expand'}
            </Button>
          </div>
          <div ref={mountEditor} className="code-editor" />
        </div>
      </div>
      {adding && (
        <AddTaskDialog
          groups={groups}
          slot={adding}
          onClose={() => setAdding(undefined)}
          onAdd={(template) => {
            setAdding(undefined);
            const list = graph.lists.find(({ pointer }) => pointer === adding.list.pointer);
            if (list) add(template, { list, index: Math.min(adding.index, list.tasks.length) });
          }}
        />
      )}
    </DesignerContext>
  );
}
