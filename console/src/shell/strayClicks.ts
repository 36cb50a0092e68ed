/**
 * The first click of a double click can close a dialog, open one, or turn Claim into Release. The
 * second click was not meant for whatever is under the pointer by then.
 */
export function ignoreStrayClicks(): void {
  let first: { button: Element | null; text?: string | null } = { button: null };

  const onClick = (event: MouseEvent) => {
    const button = (event.target as Element).closest('button');
    const text = button?.textContent;
    if (event.detail === 1) first = { button, text };
    if (event.detail < 2 || (button === first.button && text === first.text)) return;

    event.preventDefault();
    event.stopPropagation();
  };
  document.addEventListener('click', onClick, { capture: true });
}
