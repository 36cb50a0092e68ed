import { useState } from 'react';
import { useNavigate } from 'react-router';
import { Button, Empty } from '../ui';
import { CookbookDialog } from './CookbookDialog';
import { draftOf } from './drafts';

/** Explains an empty canvas, and offers the templates. */
export function Welcome({ namespace }: { namespace: string }) {
  const [isChoosing, setChoosing] = useState(false);
  const navigate = useNavigate();
  return (
    <div className="designer-welcome">
      <Empty
        icon="workflow"
        title="Build a process"
        action={<Button onClick={() => setChoosing(true)}>Start from a template</Button>}
      >
        Name the process and list the fields of its start form. Then add tasks from the palette.
      </Empty>
      {isChoosing && (
        <CookbookDialog
          namespace={namespace}
          onChoose={(text) => void navigate({ search: `draft=${draftOf(namespace, text).id}` })}
          onClose={() => setChoosing(false)}
        />
      )}
    </div>
  );
}
