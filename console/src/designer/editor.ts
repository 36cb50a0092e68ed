// The CodeMirror document is the designer's only state. The diagram and the forms are derived from
// it and change it through `apply`, so they share its undo history.
import {
  defaultKeymap,
  history,
  historyKeymap,
  isolateHistory,
  redoDepth,
  undoDepth,
} from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { indentService } from '@codemirror/language';
import { lintGutter, lintKeymap } from '@codemirror/lint';
import { search, searchKeymap } from '@codemirror/search';
import {
  Annotation,
  Compartment,
  StateEffect,
  StateField,
  type Extension,
  type Text,
} from '@codemirror/state';
import { Decoration, EditorView, keymap, lineNumbers, type DecorationSet } from '@codemirror/view';
import { buildGraph, type Graph } from '../diagram/graph';
import { memoized } from '../lib/memoized';
import { createStore, type Store } from '../lib/store';
import { editorAppearance } from '../ui/codemirror';
import type { Action } from './edit/actions';
import { applyChanges } from './edit/changes';
import { difference } from './edit/difference';
import { rangeOf, taskAt, type Range } from './edit/positions';
import { EditError, parseSource, type Source } from './edit/source';

/** A longer text is parsed after a pause in typing instead of after each key. */
const INSTANT_PARSE_CHARACTERS = 16_000;
const PARSE_DELAY_MS = 200;

export interface Snapshot {
  /** The latest text that was parsed. */
  source: Source;
  /** The latest text without a syntax error, and its tasks. */
  good: Source;
  graph: Graph;
  selected: string | null;
  canUndo: boolean;
  canRedo: boolean;
}

export interface Editor {
  view: EditorView;
  store: Store<Snapshot>;
  /** Applies an action as one step of the history, or throws an `EditError`. */
  apply: (action: Action) => void;
  replaceText: (text: string) => void;
  /** Replaces the source as one step of the history, or throws an `EditError`. */
  replaceSource: (edit: (source: Source) => Source) => void;
  select: (pointer: string | null) => void;
  /** Puts the cursor at an offset and selects the task there. */
  goTo: (offset: number) => void;
  /** CodeMirror parses the text after each edit to highlight it, which a hidden text can skip. */
  setVisible: (isVisible: boolean) => void;
}

// One edit reads the whole text several times.
const textOf = memoized((doc: Text) => doc.toString());

const YAML = yaml();
const language = new Compartment();
const byDesigner = Annotation.define<boolean>();
const highlight = StateEffect.define<Range | undefined>();
const selectedLine = Decoration.line({ class: 'cm-selected-task' });

const selectedLines = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(lines, { effects, changes, newDoc }) {
    const effect = effects.find((each) => each.is(highlight));
    if (!effect) return lines.map(changes);
    const range = effect.value;
    if (!range) return Decoration.none;
    const [first, last] = [newDoc.lineAt(range.from).number, newDoc.lineAt(range.to).number];
    const starts = Array.from(
      { length: last - first + 1 },
      (_, at) => newDoc.line(first + at).from,
    );
    return Decoration.set(starts.map((start) => selectedLine.range(start)));
  },
  provide: (field) => EditorView.decorations.from(field),
});

// The YAML mode would align the line after `- name:` with the name instead of nesting it.
const indentTaskBody = indentService.of((context, position) => {
  const dash = /^( *- +)[^#]*: *$/.exec(context.lineAt(position, -1).text)?.[1];
  return dash !== undefined && context.simulatedBreak === position
    ? dash.length + context.unit
    : undefined;
});

export function createEditor(
  text: string,
  onChange: (text: string) => void,
  extensions: Extension,
): Editor {
  const first = parseSource(text);
  const store = createStore<Snapshot>({
    source: first,
    good: first,
    graph: buildGraph(first.value),
    selected: null,
    canUndo: false,
    canRedo: false,
  });
  let timer: ReturnType<typeof setTimeout> | undefined;

  /** Brings the store up to date with the text. `selected` undefined follows the cursor. */
  const publish = (selected?: string | null, parsed?: Source) => {
    clearTimeout(timer);
    const { state } = view;
    const before = store.get();
    const current = textOf(state.doc);
    const source =
      parsed ?? (current === before.source.text ? before.source : parseSource(current));
    const good = source.error ? before.good : source;
    const graph = good === before.good ? before.graph : buildGraph(good.value);
    if (selected === undefined) {
      const cursor = state.selection.main.head;
      selected = source.error ? before.selected : (taskAt(source, graph, cursor)?.pointer ?? null);
    }
    const task = graph.tasks.get(selected ?? '');
    const range = task && rangeOf(source, task);
    view.dispatch({ effects: highlight.of(range) });
    store.set({
      source,
      good,
      graph,
      selected,
      canUndo: undoDepth(state) > 0,
      canRedo: redoDepth(state) > 0,
    });
    return range;
  };

  const view: EditorView = new EditorView({
    doc: text,
    extensions: [
      editorAppearance,
      language.of([]),
      indentTaskBody,
      lineNumbers(),
      lintGutter(),
      history(),
      search({ top: true }),
      selectedLines,
      extensions,
      keymap.of([...defaultKeymap, ...historyKeymap, ...searchKeymap, ...lintKeymap]),
      EditorView.contentAttributes.of({ 'aria-label': 'YAML', tabindex: '0' }),
      EditorView.updateListener.of(({ docChanged, selectionSet, transactions, state }) => {
        if (docChanged) onChange(textOf(state.doc));
        if (transactions.some((each) => each.annotation(byDesigner))) return;
        if (docChanged && state.doc.length > INSTANT_PARSE_CHARACTERS) {
          clearTimeout(timer);
          timer = setTimeout(publish, PARSE_DELAY_MS);
        } else if (docChanged || selectionSet) {
          publish();
        }
      }),
    ],
  });

  const write = (next: string) =>
    view.dispatch({
      changes: difference(textOf(view.state.doc), next),
      annotations: [byDesigner.of(true), isolateHistory.of('full')],
    });

  const change = (edit: (source: Source) => Source): Source => {
    const { source } = store.get();
    if (source.text !== textOf(view.state.doc)) {
      throw new EditError('The YAML has just changed. Try again.');
    }
    const edited = edit(source);
    if (edited.text !== source.text) write(edited.text);
    return edited;
  };

  // The history restores the cursor, so undo also selects the task that was selected then.
  const select = (pointer: string | null, parsed?: Source) => {
    const anchor = publish(pointer, parsed)?.from;
    if (anchor === undefined) return;
    view.dispatch({
      selection: { anchor },
      effects: EditorView.scrollIntoView(anchor, {
        y: 'start',
        x: 'end',
        yMargin: 24,
        xMargin: 160,
      }),
      annotations: byDesigner.of(true),
    });
  };

  return {
    view,
    store,
    select,
    apply({ changes, select: pointer }) {
      const { selected } = store.get();
      const edited = change((source) => applyChanges(source, changes));
      if (pointer === undefined) publish(selected, edited);
      else select(pointer, edited);
    },
    replaceSource: (edit) => void publish(null, change(edit)),
    replaceText(next) {
      if (next === textOf(view.state.doc)) return;
      write(next);
      publish(store.get().selected);
    },
    setVisible: (isVisible) =>
      view.dispatch({ effects: language.reconfigure(isVisible ? YAML : []) }),
    goTo(offset) {
      const anchor = Math.min(offset, view.state.doc.length);
      view.focus();
      view.dispatch({
        selection: { anchor },
        effects: EditorView.scrollIntoView(anchor, { y: 'center' }),
      });
    },
  };
}
