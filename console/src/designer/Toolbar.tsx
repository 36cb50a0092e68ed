import { redo, undo } from '@codemirror/commands';
import { useState } from 'react';
import { useNavigate } from 'react-router';
import { stringAt } from '../diagram/graph';
import { DraftingButton } from '../drafting/DraftingButton';
import { download } from '../lib/files';
import { useDenial } from '../shell/session';
import { Badge, Button, Menu, toast, useTitle, type MenuItem } from '../ui';
import { ConvertDialog } from './convert/ConvertDialog';
import { CookbookDialog } from './CookbookDialog';
import { DeployDialog } from './DeployDialog';
import { draftOf, emptyBlocks, emptyDefinition, isStored, type Draft } from './drafts';
import { DraftsDialog } from './DraftsDialog';
import { encodeLike, hasMixedLineEnds } from './edit/encoding';
import { styleOf } from './edit/render';
import type { Editor, Snapshot } from './editor';
import { isDesigned } from './model/marker';
import { copiedText } from './names';
import { pickFile } from './pickFile';
import { obstacleOf } from './obstacle';
import type { Lint } from './useLint';

interface ToolbarProps {
  editor: Editor;
  snapshot: Snapshot;
  draft: Draft;
  /** The namespace that the definition names. */
  namespace: string;
  lint: Lint;
  /** Why there is nothing to test or deploy yet. */
  blankReason?: string;
  isTesting: boolean;
  onToggleTest: () => void;
  onDeployed: (basedOn: string) => void;
}

export function Toolbar({
  editor,
  snapshot,
  draft,
  namespace,
  lint,
  blankReason,
  isTesting,
  onToggleTest,
  onDeployed,
}: ToolbarProps) {
  const { source, good } = snapshot;
  const name = stringAt(good.value, ['document', 'name']) || 'untitled';
  const version = stringAt(good.value, ['document', 'version']);
  const [dialog, setDialog] = useState<'convert' | 'cookbook' | 'drafts' | 'deploy'>();
  const navigate = useNavigate();
  const denial = useDenial('deploy', namespace);
  const hasErrors =
    source.error ?? (lint.isCurrent && lint.problems.some(({ severity }) => severity === 'error'));
  useTitle(`${name} · Designer`);

  const open = ({ id }: Draft) => {
    setDialog(undefined);
    void navigate({ search: `draft=${id}` });
  };
  const importFile = (text: string, fileName: string) => {
    if (hasMixedLineEnds(text)) {
      toast(
        `${fileName} has mixed line ends. Editing it changes them all to the first.`,
        'warning',
      );
    }
    open(draftOf(draft.namespace, text));
  };
  const menu: MenuItem[] = [
    {
      label: 'New',
      icon: 'plus',
      onSelect: () => open(draftOf(draft.namespace, emptyBlocks(draft.namespace))),
    },
    { label: 'From a template', icon: 'plus', onSelect: () => setDialog('cookbook') },
    { label: 'Open a draft', icon: 'file', onSelect: () => setDialog('drafts') },
    { label: 'Import', icon: 'upload', onSelect: () => pickFile(importFile) },
    {
      label: 'Download',
      icon: 'download',
      onSelect: () => download(`${name}.${styleOf(good).isJson ? 'json' : 'yaml'}`, draft.file),
    },
  ];
  if (!source.error)
    menu.splice(2, 0, {
      label: 'Make a copy',
      icon: 'copy',
      onSelect: () => open(draftOf(draft.namespace, encodeLike(draft.file, copiedText(source)))),
    });
  // Only a user who already works with plain tasks is offered more of them.
  if (!isDesigned(good.value) && !source.error)
    menu.push(
      {
        label: 'New with plain tasks',
        icon: 'plus',
        onSelect: () => open(draftOf(draft.namespace, emptyDefinition(draft.namespace))),
      },
      { label: 'Convert to blocks', icon: 'workflow', onSelect: () => setDialog('convert') },
    );

  return (
    <div className="designer-toolbar">
      <h1 className="truncate">{name}</h1>
      {version && <Badge>{version}</Badge>}
      <span className="grow truncate small muted" role="status">
        {isStored(draft.id) ? (
          'Draft saved in this browser'
        ) : (
          <Badge tone="danger">Not saved: download the draft</Badge>
        )}
      </span>
      <Button
        variant="ghost"
        icon="undo"
        aria-label="Undo"
        disabledReason={snapshot.canUndo ? undefined : 'There is nothing to undo.'}
        onClick={() => undo(editor.view)}
      />
      <Button
        variant="ghost"
        icon="redo"
        aria-label="Redo"
        disabledReason={snapshot.canRedo ? undefined : 'There is nothing to redo.'}
        onClick={() => redo(editor.view)}
      />
      <Menu label="File" items={menu} />
      <DraftingButton editor={editor} namespace={namespace} />
      <Button
        icon={isTesting ? 'stop' : 'play'}
        disabledReason={isTesting ? undefined : blankReason}
        onClick={onToggleTest}
      >
        {isTesting ? 'Stop test' : 'Run test'}
      </Button>
      <Button
        variant="primary"
        icon="upload"
        disabledReason={denial ?? (hasErrors ? 'Fix the errors first.' : blankReason)}
        onClick={() => setDialog('deploy')}
      >
        Deploy
      </Button>
      {dialog === 'convert' && (
        <ConvertDialog
          definition={good.value}
          onConvert={(text) => open(draftOf(draft.namespace, text, draft.basedOn))}
          onClose={() => setDialog(undefined)}
        />
      )}
      {dialog === 'cookbook' && (
        <CookbookDialog
          namespace={draft.namespace}
          onChoose={(text) => open(draftOf(draft.namespace, text))}
          onClose={() => setDialog(undefined)}
        />
      )}
      {dialog === 'drafts' && (
        <DraftsDialog current={draft} onOpen={open} onClose={() => setDialog(undefined)} />
      )}
      {dialog === 'deploy' && (
        <DeployDialog
          namespace={namespace}
          name={name}
          file={draft.file}
          basedOn={draft.basedOn}
          problems={lint.problems}
          obstacle={obstacleOf(lint)}
          onDeployed={onDeployed}
          onClose={() => setDialog(undefined)}
        />
      )}
    </div>
  );
}
