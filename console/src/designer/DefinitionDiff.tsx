import { yaml } from '@codemirror/lang-yaml';
import { unifiedMergeView } from '@codemirror/merge';
import { EditorState } from '@codemirror/state';
import { EditorView, lineNumbers } from '@codemirror/view';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useEffect, useRef } from 'react';
import { api, type Schemas } from '../api/client';
import { capitalize, plural, taskName } from '../lib/format';
import { Badge, Loaded, type Tone } from '../ui';
import { editorAppearance } from '../ui/codemirror';
import './diff.css';
import { normalize } from './edit/encoding';

interface DiffProps {
  /** The source texts of two versions. */
  from: string;
  to: string;
}

const TONES: Record<Schemas['TaskChange']['change'], Tone> = {
  added: 'success',
  removed: 'danger',
  moved: 'accent',
  changed: 'warning',
};

export function TextDiff({ from, to }: DiffProps) {
  const parent = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const view = new EditorView({
      parent: parent.current ?? undefined,
      doc: normalize(to),
      extensions: [
        editorAppearance,
        yaml(),
        lineNumbers(),
        EditorState.readOnly.of(true),
        EditorView.contentAttributes.of({ 'aria-label': 'Changes in the text', tabindex: '0' }),
        unifiedMergeView({
          original: normalize(from),
          mergeControls: false,
          collapseUnchanged: { margin: 3 },
        }),
      ],
    });
    return () => view.destroy();
  }, [from, to]);
  return <div ref={parent} className="text-diff" />;
}

function TaskChanges({ changes, migrationBlockers: blockers }: Schemas['DefinitionDiff']) {
  return (
    <>
      {changes.length === 0 && <p className="muted">The tasks are identical.</p>}
      <ul className="task-changes" aria-label="Changed tasks">
        {changes.map(({ change, task, parts = [] }, index) => (
          <li key={index}>
            <Badge tone={TONES[change]}>{capitalize(change)}</Badge>
            <strong className="wrap" title={task}>
              {task.startsWith('/do/') ? taskName(task) : 'The workflow'}
            </strong>
            <span className="muted wrap">{parts.join(', ')}</span>
          </li>
        ))}
      </ul>
      {blockers.length > 0 && (
        <details className="migration-blockers">
          <summary>
            Open runs keep their version. They cannot migrate while at{' '}
            {plural(blockers.length, 'task')}.
          </summary>
          <ul>
            {blockers.map(({ task, reason }) => (
              <li key={task} className="wrap">
                <strong>{taskName(task)}</strong>: {reason}
              </li>
            ))}
          </ul>
        </details>
      )}
    </>
  );
}

/** Compares two versions: their tasks, where runs cannot migrate, and their texts. */
export default function DefinitionDiff({ from, to }: DiffProps) {
  const query = useQuery({
    queryKey: ['designer', 'diff', from, to],
    queryFn: ({ signal }) => api.post('/v1/authoring/diff', { body: { from, to }, signal }),
    placeholderData: keepPreviousData,
    staleTime: Infinity,
    gcTime: 0,
  });
  return (
    <div className="stack">
      <Loaded query={query}>{(diff) => <TaskChanges {...diff} />}</Loaded>
      <TextDiff from={from} to={to} />
    </div>
  );
}
