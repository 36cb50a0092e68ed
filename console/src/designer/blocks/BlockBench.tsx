// The editor of a process of blocks. Each edit changes the tree, and writes the YAML from it.
import { useMemo, useRef, useState } from 'react';
import { stringAt } from '../../diagram/graph';
import { useStore } from '../../lib/store';
import { Tabs } from '../../ui';
import { DesignerContext } from '../context';
import { useStepTypes } from '../deployed';
import { applyToValue } from '../edit/changes';
import {
  Notices,
  TABS,
  TextPane,
  useAttempts,
  useDraftNamespace,
  useTextSize,
  useUndoKeys,
} from '../frame';
import { accept } from '../model/acceptance';
import { adopt } from '../model/adopt';
import {
  withCorrections,
  withDistinctApprovers,
  withLookups,
  withMinimums,
  withoutOrphans,
  withTitle,
} from '../model/defaults';
import { hasLinks } from '../model/facts';
import { newBlock, PALETTE, type Offered } from '../model/palette';
import { isComputed, REQUEST, type Block, type Process } from '../model/process';
import { remember } from '../model/read';
import { rewrite } from '../model/text';
import {
  copyOf,
  insertBlock,
  moveBlock,
  newName,
  removeBlock,
  replaceBlock,
  splitAtOutcome,
  withIds,
  type Slot,
} from '../model/tree';
import { nameFor, titleIn } from '../names';
import { AddTaskDialog, Palette } from '../Palette';
import { Problems } from '../Problems';
import type { Template, TemplateGroups } from '../templates';
import type { TestSetup } from '../testing/setup';
import { TestOutcome } from '../testing/TestOutcome';
import { TestPanel } from '../testing/TestPanel';
import { useTestRun } from '../testing/useTestRun';
import { Toolbar } from '../Toolbar';
import type { OpenDraft } from '../useDraft';
import { useLint } from '../useLint';
import { Adoption } from './Adoption';
import { BlockInspector } from './BlockInspector';
import { Canvas, type Gestures } from './Canvas';
import { designOf, EditingContext, namedFields } from './context';
import { failureOf } from './failure';
import './inspector.css';
import { designProblems, hasErrors, withOwn, writeChecked } from './problems';
import { ProcessInspector } from './ProcessInspector';
import { trialOf } from './rounds';
import { filledIn, hideDerived, showDefaults, showingDefaults, showNewEntries } from './shown';
import { statesOf } from './states';
import { inputOf, outputFields } from './trial';
import { TrialPanel } from './TrialPanel';
import { ICONS, pathWords } from './words';

const GROUPS: TemplateGroups = {};
for (const [name, { group, hint }] of Object.entries(PALETTE))
  (GROUPS[group] ??= []).push({
    id: name,
    label: name,
    name,
    hint,
    body: {},
    ...ICONS[name as Offered],
  });

/** The cluster does not know the address of its console, so the first link saves it. */
const withOrigin = (process: Process): Process =>
  process.origin === undefined && hasLinks(process)
    ? { ...process, origin: location.origin }
    : process;

export function BlockBench(props: OpenDraft & { process: Process }) {
  const { editor, save, process: stored } = props;
  // The text keeps an older format until the first edit.
  const process = useMemo(() => adopt(stored), [stored]);
  const snapshot = useStore(editor.store);
  const { source, good, graph } = snapshot;
  const draft = useStore(props.draft);
  const { setup } = draft;
  const namespace = useDraftNamespace(good);
  const { stepTypes } = useStepTypes(namespace);
  const [tab, setTab] = useState<(typeof TABS)[number]['id']>('inspector');
  const [isTesting, setTesting] = useState(false);
  // The inspector stays in place while its block gets another ID, so it has a key of its own.
  const [chosen, setChosen] = useState<{ id?: string; key?: string }>({});
  // No run knows these blocks yet, so their tasks can still be named after their titles.
  const undeployed = useRef(new Set<string>());
  const [adding, setAdding] = useState<Slot>();
  const text = useTextSize('designer.blocks.text', 'hidden');
  const attempts = useAttempts(source);
  useUndoKeys(editor);

  const design = useMemo(() => designOf(process), [process]);
  const [deployed, setDeployed] = useState(() =>
    draft.basedOn ? filledIn(design) : new Set<string>(),
  );
  const own = useMemo(() => designProblems(design, stored), [design, stored]);
  const isComplete = !hasErrors(own);
  const lint = withOwn(useLint(editor, source), own, design);
  const run = useTestRun(good, setup, isTesting && isComplete, trialOf);
  const states = statesOf(design, run.overlay);
  for (const { task, severity } of lint.problems) if (task) states.set(task, severity);

  const place = design.places.get(chosen.id ?? '');
  const select = (id?: string) => {
    if (id !== chosen.id) setChosen({ id, key: id });
    setTab('inspector');
  };
  const edit = (edited: Process, base = good.value) =>
    attempts.attempt(() => {
      let next = withLookups(withOrigin(withoutOrphans(process, edited)));
      next = withDistinctApprovers(process, { ...next, detailed: true, marked: true });
      next = withCorrections(process, withMinimums(process, next));
      next = hideDerived(process, next, deployed);
      next = withTitle(process, titleIn(good.value), next, titleIn(base));

      // A deployed task keeps its fields, and gains only the new entries that it approves.
      const isNew = (id: string) => !draft.basedOn || undeployed.current.has(id);
      next = showNewEntries(design, next, deployed);
      next = showDefaults(next, showingDefaults(design, edited, isNew));

      const value = writeChecked(next, base);
      editor.replaceSource((old) => remember(rewrite(old, value), next));
    });
  const insert = (block: Block, next: Process) => {
    edit(next);
    undeployed.current.add(block.id);
    select(block.id);
  };
  const add = (offer: string, slot: Slot) => {
    if (!Object.hasOwn(PALETTE, offer)) return;
    const block = newBlock(offer as Offered, process, stepTypes);
    insert(block, showDefaults(insertBlock(process, slot, block), [block.id]));
  };
  const retitle = (block: Block, title: string) => {
    const next = replaceBlock(process, { ...block, title });
    if (!undeployed.current.has(block.id)) return void edit(next);

    const id = newName(withIds(process, new Map([[block.id, '']])), title);
    if (!edit(withIds(next, new Map([[block.id, id]])))) return;
    undeployed.current.add(id);
    setChosen({ ...chosen, id });
  };
  const after = place
    ? { ...place.slot, index: place.slot.index + 1 }
    : { branch: 0, index: splitAtOutcome(process)[0].length };
  const copy = (original: Block) => {
    const block = copyOf(process, original);
    insert(block, insertBlock(process, after, block));
  };
  const gestures: Gestures = {
    onAdd: setAdding,
    onDrop: add,
    onMove: (id, slot) => edit(moveBlock(process, id, slot)),
    onRemove(id) {
      const ids = [...design.places.keys()];
      edit(removeBlock(process, id));
      select(ids[ids.indexOf(id) - 1]);
    },
  };

  const name = stringAt(good.value, ['document', 'name']) ?? '';
  const rename = (title: string) => {
    // A deployed process keeps its name, or its next version would be another process.
    const names = { title: title.trim(), name: draft.basedOn ? name : nameFor(title) };
    const set = (base: unknown, [key, value]: [string, string]) =>
      applyToValue(base, { op: 'set', path: ['document', key], value });
    if (names.title !== '') edit(process, Object.entries(names).reduce(set, good.value));
  };
  const records = place?.records ?? [REQUEST];
  const fields = design.records.get(records.at(-1) ?? REQUEST) ?? [];
  const { blocks: points, end } = design.availability;
  const editing = {
    ...design,
    stepTypes,
    readable: namedFields(design, records.toReversed()),
    writable: fields.filter((field) => !isComputed(field) && !field.key.includes('.')),
    available: place ? points.get(place.block.id)?.before : end,
    edit,
    select,
  };
  const designer = {
    source: good,
    graph,
    setup,
    stepTypes,
    apply: editor.apply,
    attempt: (action: () => Parameters<typeof editor.apply>[0]) =>
      void attempts.attempt(() => editor.apply(action())),
  };
  const changeSetup = (change: Partial<TestSetup>) => save({ setup: { ...setup, ...change } });
  const titlesOf = (path: string[]) => path.flatMap((pointer) => pathWords(pointer, design) ?? []);

  return (
    <DesignerContext value={designer}>
      <EditingContext value={editing}>
        <div className={`designer text-${text.size}`}>
          <Toolbar
            editor={editor}
            snapshot={snapshot}
            draft={draft}
            onDeployed={(basedOn) => {
              undeployed.current.clear();
              setDeployed(filledIn(design));
              save({ basedOn });
            }}
            namespace={namespace}
            lint={lint}
            blankReason={process.blocks.length === 0 ? 'Add a block first.' : undefined}
            isTesting={isTesting}
            onToggleTest={() => {
              setTesting(!isTesting);
              if (text.size === 'expanded') text.setSize('normal');
              setTab(isTesting ? 'inspector' : 'test');
            }}
          />
          <Palette groups={GROUPS} onAdd={({ id }) => add(id, after)} />
          <div className="designer-canvas">
            <Canvas
              label="Canvas"
              design={design}
              states={states}
              selected={place?.block.id}
              onSelect={select}
              gestures={gestures}
            />
            <Notices editor={editor} source={source} text={text} attempts={attempts} />
            <Adoption stored={stored} onAdopt={() => edit(process)} />
            {isTesting && isComplete && (
              <TestOutcome
                run={run}
                titlesOf={titlesOf}
                fields={outputFields(process)}
                failureOf={(result) =>
                  failureOf(result, good.value, design, inputOf(design, setup))
                }
              />
            )}
            <Problems
              lint={lint}
              onShow={({ task }) => select(task)}
              onAccept={({ doubts = [] }) => edit(accept(process, doubts))}
            />
          </div>
          <div className="designer-panel">
            <Tabs
              label="Panels"
              tabs={TABS}
              value={tab}
              onChange={(next) => {
                setTab(next);
                if (next === 'test') setTesting(true);
              }}
            >
              {tab === 'test' ? (
                <TestPanel run={run} onChange={changeSetup}>
                  {!isComplete ? (
                    <p className="muted">Fix the errors below the canvas first.</p>
                  ) : (
                    <TrialPanel name={name} run={run} onChange={changeSetup} />
                  )}
                </TestPanel>
              ) : place ? (
                <BlockInspector
                  key={chosen.key}
                  place={place}
                  onAdd={setAdding}
                  onRename={(title) => retitle(place.block, title)}
                  onCopy={() => copy(place.block)}
                  onRemove={() => gestures.onRemove(place.block.id)}
                />
              ) : (
                <ProcessInspector title={titleIn(good.value)} onRename={rename} />
              )}
            </Tabs>
          </div>
          <TextPane editor={editor} text={text} />
        </div>
        {adding && (
          <AddTaskDialog
            title="Add a block"
            groups={GROUPS}
            onClose={() => setAdding(undefined)}
            onAdd={({ id }: Template) => {
              setAdding(undefined);
              add(id, adding);
            }}
          />
        )}
      </EditingContext>
    </DesignerContext>
  );
}
