import { useMemo, useState } from 'react';
import { Diagram } from '../diagram/Diagram';
import { Button, CodeBlock, Dialog, Field, Select } from '../ui';
import { cookbook } from './cookbook';
import { parseSource } from './edit/source';

interface CookbookDialogProps {
  namespace: string;
  onChoose: (text: string) => void;
  onClose: () => void;
}

export function CookbookDialog({ namespace, onChoose, onClose }: CookbookDialogProps) {
  const [patterns] = useState(() => cookbook(namespace));
  const [name, setName] = useState(patterns[0]?.name);
  const text = patterns.find((pattern) => pattern.name === name)?.text ?? '';
  const document = useMemo(() => parseSource(text).value, [text]);
  const summary = /^(#.*\n)*/.exec(text)?.[0].replace(/^# */gm, '');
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
      <Field label="Template" hint={summary}>
        <Select value={name} onChange={({ target }) => setName(target.value)}>
          {patterns.map((pattern) => (
            <option key={pattern.name}>{pattern.name}</option>
          ))}
        </Select>
      </Field>
      <div className="template-preview">
        <Diagram key={name} label="Diagram of the template" document={document} />
        <CodeBlock label="Preview" text={text} />
      </div>
    </Dialog>
  );
}
