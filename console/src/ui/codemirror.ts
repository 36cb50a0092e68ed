import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import type { Extension } from '@codemirror/state';
import { EditorView } from '@codemirror/view';
import { tags } from '@lezer/highlight';

const panel = {
  backgroundColor: 'var(--surface)',
  color: 'var(--text)',
  borderColor: 'var(--border)',
};

const theme = EditorView.theme({
  '&': { ...panel, height: '100%', fontSize: 'var(--text-sm)' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { fontFamily: 'var(--font-mono)', lineHeight: '1.6' },
  '.cm-content': { caretColor: 'var(--text)' },
  '.cm-cursor': { borderLeftColor: 'var(--text)' },
  '.cm-gutters': { ...panel, color: 'var(--text-muted)' },
  '.cm-activeLine, .cm-activeLineGutter': { backgroundColor: 'var(--surface-sunken)' },
  '.cm-panels': panel,
  '.cm-tooltip': { ...panel, borderRadius: 'var(--radius)', boxShadow: 'var(--shadow-lg)' },
  '.cm-tooltip-autocomplete ul li[aria-selected]': {
    backgroundColor: 'var(--accent-bg)',
    color: 'var(--text)',
  },
});

const highlighting = HighlightStyle.define([
  { tag: tags.propertyName, color: 'var(--code-key)' },
  { tag: tags.string, color: 'var(--code-string)' },
  { tag: tags.number, color: 'var(--code-number)' },
  { tag: [tags.bool, tags.null, tags.keyword, tags.labelName], color: 'var(--code-keyword)' },
  { tag: [tags.comment, tags.meta], color: 'var(--text-muted)' },
]);

/** The console's colours, and the nonce without which the CSP blocks CodeMirror's styles. */
export const editorAppearance: Extension = [
  EditorView.cspNonce.of(
    document.querySelector<HTMLMetaElement>('meta[property=csp-nonce]')?.nonce ?? '',
  ),
  theme,
  syntaxHighlighting(highlighting),
];
