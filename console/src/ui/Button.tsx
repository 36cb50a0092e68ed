import type { ComponentProps } from 'react';
import { Icon, type IconName } from './Icon';

export interface ButtonProps extends ComponentProps<'button'> {
  variant?: 'default' | 'primary' | 'danger' | 'ghost';
  small?: boolean;
  /** A button without children needs an `aria-label`. */
  icon?: IconName;
  busy?: boolean;
  /** Disables the button and says why. It stays focusable, so that the reason can be read. */
  disabledReason?: string;
}

export function Button(props: ButtonProps) {
  const { variant, small, icon, busy, disabledReason, children, className, onClick, ...rest } =
    props;
  const inactive = Boolean(disabledReason) || busy;
  const classes = ['button', variant, small && 'small', !children && 'icon-only', className];
  return (
    <button
      type="button"
      {...rest}
      className={classes.filter(Boolean).join(' ')}
      title={disabledReason ?? rest.title ?? rest['aria-label']}
      aria-disabled={inactive || undefined}
      onClick={inactive ? (event) => event.preventDefault() : onClick}
    >
      {busy ? <span className="spinner" /> : icon && <Icon name={icon} size={small ? 14 : 16} />}
      {children}
    </button>
  );
}
