import { useEffect, useMemo, useState } from 'react';
import { useApi } from '../api/queries';
import { Diagram } from '../diagram/Diagram';
import { describeSlot } from '../diagram/describe';
import type { Slot } from '../diagram/graph';
import type { Editing } from '../diagram/useDragging';
import { useStore } from '../lib/store';
import { Notice, Tabs } from '../ui';
import { DesignerContext, type Designer } from './context';
import { useStepTypes } from './deployed';
import { addTask, type Action } from './edit/actions';
import {
  moveWithExits,
  openSlot,
  removeWithExits,
  slotAfter,
  withEscalation,
} from './edit/withExits';
import {
  Notices,
  showError,
  TABS,
  TextPane,
  useAttempts,
  useDraftNamespace,
  useTextSize,
  useUndoKeys,
} from './frame';
import { Inspector } from './inspector/Inspector';
import { isDesigned } from './model/marker';
import { AddTaskDialog, Palette } from './Palette';
import { Problems } from './Problems';
import { templateGroups, type Template } from './templates';
import { afterRename } from './testing/setup';
import { TestOutcome } from './testing/TestOutcome';
import { TestPanel } from './testing/TestPanel';
import { useTestRun } from './testing/useTestRun';
import { Toolbar } from './Toolbar';
import type { OpenDraft } from './useDraft';
import { useLint } from './useLint';
import { Welcome } from './Welcome';

/** The editor of plain tasks, for every definition that is not a process of blocks. */
export function Workbench({ editor, draft: draftStore, save, vocabulary }: OpenDraft) {
  const snapshot = useStore(editor.store);
  const { source, good, graph, selected } = snapshot;
  const draft = useStore(draftStore);
  const namespace = useDraftNamespace(good);
  const [tab, setTab] = useState<(typeof TABS)[number]['id']>('inspector');
  const [isTesting, setTesting] = useState(false);
  const text = useTextSize('designer.text', 'normal');
  const [adding, setAdding] = useState<Slot>();
  const attempts = useAttempts(source);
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
    if (attempts.attempt(() => apply(action()))) setTab('inspector');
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
  const add = ({ name, body }: Template, slot: Slot) =>
    attempt(() => addTask(graph, openSlot(slot), name, body));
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
  };
  const overlay = useMemo(() => ({ ...run.overlay, marks: lint.marks }), [run.overlay, lint.marks]);
  const showTab = (next: typeof tab) => {
    setTab(next);
    if (next === 'test') setTesting(true);
  };

  return (
    <DesignerContext value={designer}>
      <div className={`designer text-${text.size}`}>
        <Toolbar
          editor={editor}
          snapshot={snapshot}
          draft={draft}
          onDeployed={(basedOn) => save({ basedOn })}
          namespace={namespace}
          lint={lint}
          blankReason={graph.tasks.size === 0 ? 'Add a task first.' : undefined}
          isTesting={isTesting}
          onToggleTest={() => {
            setTesting(!isTesting);
            if (!isTesting && text.size === 'expanded') text.setSize('normal');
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
          <Notices editor={editor} source={source} text={text} attempts={attempts}>
            {isDesigned(good.value) && (
              <Notice tone="warning" title="The blocks cannot be shown">
                The YAML around them was changed by hand. Undo that change, or remove
                document.metadata.designer to continue with plain tasks.
              </Notice>
            )}
          </Notices>
          {graph.tasks.size === 0 && !source.error && <Welcome namespace={draft.namespace} />}
          {isTesting && <TestOutcome run={run} />}
          <Problems
            lint={lint}
            onShow={({ from }) => {
              editor.goTo(from);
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
              <Inspector
                task={task}
                onShowError={source.error && (() => showError(editor, source, text))}
              />
            )}
          </Tabs>
        </div>
        <TextPane editor={editor} text={text} />
      </div>
      {adding && (
        <AddTaskDialog
          groups={groups}
          title={`Add a task ${describeSlot(adding)}`}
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
