import { useId, useLayoutEffect, useRef, type ReactNode } from 'react';
import { createPortal } from 'react-dom';
import { Button } from './Button';

interface DialogProps {
  title: string;
  onClose: () => void;
  /** Called for a button with `type="submit"`, and for Enter in a field. */
  onSubmit?: () => void;
  footer?: ReactNode;
  wide?: boolean;
  children: ReactNode;
}

/** A modal form. It is open for as long as it is rendered. */
export function Dialog({ title, onClose, onSubmit, footer, wide, children }: DialogProps) {
  const ref = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  useLayoutEffect(() => {
    const dialog = ref.current;
    dialog?.showModal();
    dialog?.querySelector<HTMLElement>('input, select, textarea')?.focus();
    return () => dialog?.close();
  }, []);
  return createPortal(
    <dialog
      ref={ref}
      className={wide ? 'dialog wide' : 'dialog'}
      aria-labelledby={titleId}
      onClose={(event) => event.currentTarget.open || onClose()}
    >
      <form
        onSubmit={(event) => {
          event.preventDefault();
          event.stopPropagation();
          onSubmit?.();
        }}
      >
        <div className="dialog-head">
          <h2 id={titleId} className="grow wrap">
            {title}
          </h2>
          <Button variant="ghost" small icon="close" aria-label="Close dialog" onClick={onClose} />
        </div>
        <div className="dialog-body stack">{children}</div>
        {footer && <div className="dialog-foot">{footer}</div>}
      </form>
    </dialog>,
    document.body,
  );
}
