import { useMemo, useState } from 'react';
import { sentence } from '../lib/format';
import { Button, Dialog } from '../ui';
import RunCanvas from './blocks/RunCanvas';
import { useDesigner } from './context';
import { cookbook } from './cookbook';
import { resourceOfType } from './data/resources';
import { parseSource } from './edit/source';

interface CookbookDialogProps {
  namespace: string;
  onChoose: (text: string) => void;
  onClose: () => void;
}

export function CookbookDialog({ namespace, onChoose, onClose }: CookbookDialogProps) {
  const mail = useDesigner().stepTypes.find((type) => resourceOfType(type) === 'mail');
  const patterns = useMemo(() => cookbook(namespace, mail), [namespace, mail]);
  const [name, setName] = useState(patterns[0]?.name);
  const text = patterns.find((pattern) => pattern.name === name)?.text ?? '';
  const document = useMemo(() => parseSource(text).value, [text]);

  return (
    <Dialog
      title="New from a template"
      wide
      onClose={onClose}
      onSubmit={() => onChoose(text)}
      footer={
        <Button type="submit" variant="primary">
          Use this template
        </Button>
      }
    >
      <div className="template-preview">
        <div className="gallery">
          {['Business processes', 'Patterns for developers'].map((heading, index) => (
            <div key={heading} role="group" aria-label={heading}>
              <h3>{heading}</h3>
              {patterns
                .filter(({ isProcess }) => isProcess === (index === 0))
                .map((pattern) => (
                  <button
                    key={pattern.name}
                    type="button"
                    aria-pressed={pattern.name === name}
                    onClick={() => setName(pattern.name)}
                  >
                    <strong>{sentence(pattern.name)}</strong>
                    <span className="small">{pattern.summary}</span>
                  </button>
                ))}
            </div>
          ))}
        </div>
        <RunCanvas key={name} label="Diagram of the template" document={document} />
      </div>
    </Dialog>
  );
}
