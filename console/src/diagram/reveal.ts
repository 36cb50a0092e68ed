import { HEAD_HEIGHT } from './layout';

/** Scrolls only the diagram. `scrollIntoView` would also scroll the page around it. */
export function reveal(scroller: HTMLElement, item: Element): void {
  const [view, box] = [scroller.getBoundingClientRect(), item.getBoundingClientRect()];
  const isAbove = box.top < view.top || box.top + HEAD_HEIGHT > view.bottom;
  const isBeside = box.left < view.left || box.left + Math.min(box.width, 200) > view.right;
  scroller.scrollBy(
    isBeside ? box.left - view.left - Math.max(16, (view.width - box.width) / 2) : 0,
    isAbove ? box.top - view.top - view.height / 2 + HEAD_HEIGHT : 0,
  );
}
