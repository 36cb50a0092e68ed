import { useState, type ReactNode } from 'react';
import { Button } from '../../ui';
import { useDesigner } from '../context';
import type { Change } from '../edit/changes';
import { ValueField, type ValueFieldProps } from '../inspector/fields';

interface BuilderProps {
  /** The same member as text. */
  text: ValueFieldProps;
  /** False if the controls cannot show the value, which is then edited as text. */
  canShow: boolean;
  children: ReactNode;
}

/** A group of controls for one member, with a switch to its text. */
export function Builder({ text, canShow, children }: BuilderProps) {
  const [prefersText, setPrefersText] = useState(false);
  const { label, hint } = text;
  return (
    <div className="builder">
      {canShow && !prefersText ? (
        <div className="field" role="group" aria-label={label}>
          <span className="builder-label">{label}</span>
          {children}
          {hint && <div className="field-hint">{hint}</div>}
        </div>
      ) : (
        <ValueField type="yaml" {...text} />
      )}
      {canShow && (
        <Button
          small
          variant="ghost"
          icon={prefersText ? 'list' : 'edit'}
          aria-label={`Edit ${label} as ${prefersText ? 'a form' : 'text'}`}
          onClick={() => setPrefersText(!prefersText)}
        />
      )}
    </div>
  );
}

export function RemoveButton({ what, changes }: { what: string; changes: () => Change[] }) {
  const { attempt } = useDesigner();
  return (
    <Button
      small
      variant="ghost"
      icon="close"
      aria-label={`Remove ${what}`}
      onClick={() => attempt(() => ({ changes: changes() }))}
    />
  );
}
