import { useState } from 'react';
import { Button, CodeBlock, Dialog, Field, Select } from '../ui';
import { cookbook } from './cookbook';

interface CookbookDialogProps {
  namespace: string;
  onChoose: (text: string) => void;
  onClose: () => void;
}

export function CookbookDialog({ namespace, onChoose, onClose }: CookbookDialogProps) {
  const [patterns] = useState(() => cookbook(namespace));
  const [name, setName] = useState(patterns[0]?.name);
  const text = patterns.find((pattern) => pattern.name === name)?.text ?? '';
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
      <Field label="Template">
        <Select value={name} onChange={({ target }) => setName(target.value)}>
          {patterns.map((pattern) => (
            <option key={pattern.name}>{pattern.name}</option>
          ))}
        </Select>
      </Field>
      <CodeBlock label="Preview" text={text} />
    </Dialog>
  );
}
