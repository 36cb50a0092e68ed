import { useRef, useState, type KeyboardEvent } from 'react';
import { Button } from './Button';
import { Icon, type IconName } from './Icon';

export interface MenuItem {
  label: string;
  icon?: IconName;
  disabledReason?: string;
  onSelect: () => void;
}

interface MenuProps {
  label: string;
  items: MenuItem[];
  disabledReason?: string;
}

export function Menu({ label, items, disabledReason }: MenuProps) {
  const [open, setOpen] = useState(false);
  const trigger = useRef<HTMLButtonElement>(null);
  const close = () => {
    setOpen(false);
    trigger.current?.focus();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === 'Escape') return close();
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (!step) return;
    event.preventDefault();
    const buttons = [...event.currentTarget.querySelectorAll<HTMLElement>('[role=menuitem]')];
    const at = buttons.findIndex((button) => button === document.activeElement);
    buttons.at((at + step) % buttons.length)?.focus();
  };
  return (
    <div
      className="menu"
      onKeyDown={onKeyDown}
      onBlur={(event) => event.currentTarget.contains(event.relatedTarget) || setOpen(false)}
    >
      <Button
        ref={trigger}
        aria-haspopup="menu"
        aria-expanded={open}
        disabledReason={disabledReason}
        onClick={() => setOpen(!open)}
      >
        {label}
        <Icon name="down" size={14} />
      </Button>
      {open && (
        // Safari does not focus a clicked button, so the menu would close before the click.
        <div
          className="popup"
          role="menu"
          aria-label={label}
          onMouseDown={(event) => event.preventDefault()}
        >
          {items.map(({ label, onSelect, ...item }, index) => (
            <Button
              key={label}
              {...item}
              role="menuitem"
              variant="ghost"
              autoFocus={index === 0}
              onClick={() => {
                close();
                onSelect();
              }}
            >
              {label}
            </Button>
          ))}
        </div>
      )}
    </div>
  );
}
