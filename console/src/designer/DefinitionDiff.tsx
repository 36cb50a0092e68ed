import { yaml } from '@codemirror/lang-yaml';
import { unifiedMergeView } from '@codemirror/merge';
import { EditorState } from '@codemirror/state';
import { EditorView, lineNumbers } from '@codemirror/view';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useEffect, useMemo, useRef, useState } from 'react';
import { api, type Schemas } from '../api/client';
import { capitalize, plural, taskName } from '../lib/format';
import { processChanges, type Change } from '../process/comparison';
import { isGenerated, titleOf, withLabels, withSubject } from '../process/names';
import { Consequences } from '../repairs/Consequences';
import { Badge, Checkbox, Loaded, type Tone } from '../ui';
import { editorAppearance } from '../ui/codemirror';
import './diff.css';
import { normalize } from './edit/encoding';
import { parseSource } from './edit/source';
import { read } from './model/read';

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

function Changes({ noun, changes }: { noun: string; changes: Change[] }) {
  return (
    <>
      {changes.length === 0 && <p className="muted">The {noun} are identical.</p>}
      <ul className="task-changes" aria-label={`Changed ${noun}`}>
        {changes.map(({ change, subject, parts }, index) => (
          <li key={index}>
            <Badge tone={TONES[change]}>{capitalize(change)}</Badge>
            <strong className="wrap">{subject}</strong>
            <span className="muted wrap">{parts.join(', ')}</span>
          </li>
        ))}
      </ul>
    </>
  );
}

interface BlockersProps {
  diff: Schemas['DefinitionDiff'];
  /** The old and the new definition, if they are shown as blocks. */
  blocks?: unknown;
  target?: unknown;
}

function Blockers({ diff, blocks, target }: BlockersProps) {
  const blockers = diff.migrationBlockers.filter(({ task }) => !isGenerated(blocks, task));
  if (blockers.length === 0) return null;
  return (
    <details className="migration-blockers">
      <summary>
        Open runs keep their version. A migration needs your input, or has to wait, at{' '}
        {plural(blockers.length, blocks ? 'block' : 'task')}.
      </summary>
      <ul>
        {blockers.map(({ task, otherTask, reason }) => (
          <li key={task} className="wrap">
            <strong>{titleOf(blocks, task)}</strong>:{' '}
            {withLabels(target, withSubject(blocks, reason, otherTask ?? task))}
          </li>
        ))}
      </ul>
    </details>
  );
}

const taskChange = ({ change, task, parts = [] }: Schemas['TaskChange']): Change => ({
  change,
  subject: task.startsWith('/do/') ? taskName(task) : 'The workflow',
  parts,
});

function compareDesigns(from: string, to: string) {
  const document = parseSource(normalize(from)).value;
  const before = read(document);
  const target = before && parseSource(normalize(to)).value;
  const after = read(target);
  return before && after && { document, target, changes: processChanges(before, after) };
}

/** Compares two versions: their blocks, or their tasks and texts, and where runs cannot migrate. */
export default function DefinitionDiff({ from, to }: DiffProps) {
  const query = useQuery({
    queryKey: ['designer', 'diff', from, to],
    queryFn: ({ signal }) => api.post('/v1/authoring/diff', { body: { from, to }, signal }),
    placeholderData: keepPreviousData,
    staleTime: Infinity,
    gcTime: 0,
  });
  const designs = useMemo(() => compareDesigns(from, to), [from, to]);
  const [showsTasks, setShowsTasks] = useState(false);
  const blocks = showsTasks ? undefined : designs;
  return (
    <div className="stack">
      {blocks && <Changes noun="blocks" changes={blocks.changes} />}
      <Loaded query={query}>
        {(diff) => (
          <>
            {!blocks && <Changes noun="tasks" changes={diff.changes.map(taskChange)} />}
            <Consequences list={diff.consequences} blocks={blocks?.target} />
            <Blockers diff={diff} blocks={blocks?.document} target={blocks?.target} />
          </>
        )}
      </Loaded>
      {designs && (
        <Checkbox
          label="Show generated tasks"
          checked={showsTasks}
          onChange={({ target }) => setShowsTasks(target.checked)}
        />
      )}
      {!blocks && <TextDiff from={from} to={to} />}
    </div>
  );
}
