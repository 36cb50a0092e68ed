// What the editor of blocks and the editor of plain tasks have in common.
import { redo, undo } from '@codemirror/commands';
import { useCallback, useEffect, useState, type ReactNode } from 'react';
import { stringAt } from '../diagram/graph';
import { readPreference, writePreference } from '../lib/store';
import { useNamespace } from '../shell/session';
import { Button, Notice } from '../ui';
import { EditError, type Source } from './edit/source';
import type { Editor } from './editor';

export const TABS = [
  { id: 'inspector', label: 'Inspector' },
  { id: 'test', label: 'Test' },
] as const;

/** Extends the editor's undo keys to the page, except to a field with typing of its own to undo. */
export function useUndoKeys({ view }: Editor): void {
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

/** Returns the namespace that the definition names, or else that of the page. */
export function useDraftNamespace({ value }: Source): string {
  const pageNamespace = useNamespace();
  const named = stringAt(value, ['document', 'namespace']) ?? '';
  return /^[a-z\d][a-z\d-]{0,62}$/i.test(named) ? named : pageNamespace;
}

type Size = 'hidden' | 'normal' | 'expanded';

export function useTextSize(preference: string, initial: Size) {
  const [size, setSize] = useState<Size>(
    (readPreference(preference) ?? initial) === 'hidden' ? 'hidden' : 'normal',
  );
  useEffect(() => void writePreference(preference, size), [preference, size]);
  return { size, setSize };
}

type TextSize = ReturnType<typeof useTextSize>;

/** Remembers why an edit was declined, until the text changes. */
export function useAttempts({ text }: Source) {
  const [declined, setDeclined] = useState<{ message: string; text: string }>();
  return {
    message: declined?.text === text ? declined.message : undefined,
    dismiss: () => setDeclined(undefined),
    /** Returns false if the edit was declined. */
    attempt(edit: () => void): boolean {
      try {
        edit();
        setDeclined(undefined);
        return true;
      } catch (error) {
        if (!(error instanceof EditError)) throw error;
        setDeclined({ message: error.message, text });
        return false;
      }
    },
  };
}

export function showError(editor: Editor, source: Source, { size, setSize }: TextSize): void {
  if (size === 'hidden') setSize('normal');
  editor.goTo(source.error?.offset ?? 0);
}

interface NoticesProps {
  editor: Editor;
  source: Source;
  text: TextSize;
  attempts: ReturnType<typeof useAttempts>;
  children?: ReactNode;
}

export function Notices({ editor, source, text, attempts, children }: NoticesProps) {
  return (
    <div className="designer-notices stack">
      {children}
      {source.error && (
        <Notice
          tone="warning"
          title="The diagram shows the last valid text"
          actions={
            <Button small onClick={() => showError(editor, source, text)}>
              Show
            </Button>
          }
        >
          {source.error.message}
        </Notice>
      )}
      {attempts.message !== undefined && (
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
              onClick={attempts.dismiss}
            />
          }
        >
          {attempts.message}
        </Notice>
      )}
    </div>
  );
}

export function TextPane({ editor, text: { size, setSize } }: { editor: Editor; text: TextSize }) {
  const isExpanded = size === 'expanded';
  const isVisible = size !== 'hidden';
  useEffect(() => editor.setVisible(isVisible), [editor, isVisible]);

  const mountEditor = useCallback(
    (parent: HTMLElement | null) => parent?.append(editor.view.dom),
    [editor],
  );
  return (
    <div className="designer-text">
      <div className="designer-text-head">
        <h2 className="grow">YAML</h2>
        <Button
          variant="ghost"
          small
          onClick={() => setSize(size === 'hidden' ? 'normal' : 'hidden')}
        >
          {size === 'hidden' ? 'Show the YAML' : 'Hide the YAML'}
        </Button>
        <Button
          variant="ghost"
          small
          icon={isExpanded ? 'down' : 'up'}
          onClick={() => setSize(isExpanded ? 'normal' : 'expanded')}
        >
          {isExpanded ? 'Show the inspector' : 'Expand'}
        </Button>
      </div>
      <div ref={mountEditor} className="code-editor" />
    </div>
  );
}
