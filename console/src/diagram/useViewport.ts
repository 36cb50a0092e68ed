import { useCallback, useEffect, useLayoutEffect, useRef, useState } from 'react';
import type { PointerEvent, RefObject } from 'react';

const ZOOM_MIN = 0.2;
const ZOOM_MAX = 2;
/** Below this zoom the text is hard to read, so a wide diagram scrolls instead. */
const AUTO_ZOOM_MIN = 0.6;
const PAN_THRESHOLD = 4;

const clamp = (value: number, least: number, most: number) =>
  Math.min(most, Math.max(least, value));

export interface Viewport {
  /** False until the zoom is fitted to the element. */
  isMeasured: boolean;
  zoom: number;
  zoomBy: (factor: number) => void;
  fit: () => void;
  /** Pans with the mouse, and calls `onClick` if the pointer is released where it was pressed. */
  startPan: (event: PointerEvent, onClick: () => void) => void;
}

/** Zooms and pans a scrolling element. The diagram fits its width until the user zooms. */
export function useViewport(
  scroller: RefObject<HTMLElement | null>,
  content: { width: number; height: number },
): Viewport {
  const [size, setSize] = useState({ width: 0, height: 0 });
  const [chosen, setChosen] = useState<number>();
  const zoom = chosen ?? clamp((size.width || content.width) / content.width, AUTO_ZOOM_MIN, 1);
  const shown = useRef(zoom);

  const zoomBy = useCallback((factor: number) => {
    setChosen((before) => clamp((before ?? shown.current) * factor, ZOOM_MIN, ZOOM_MAX));
  }, []);

  useLayoutEffect(() => {
    const element = scroller.current;
    if (!element) return;
    const measure = () => setSize({ width: element.clientWidth, height: element.clientHeight });
    const observer = new ResizeObserver(measure);
    measure();
    observer.observe(element);
    return () => observer.disconnect();
  }, [scroller]);

  // Keeps the middle of the view in place when the user zooms.
  useLayoutEffect(() => {
    const element = scroller.current;
    const factor = zoom / shown.current;
    shown.current = zoom;
    if (!element || chosen === undefined || factor === 1) return;
    const [x, y] = [element.clientWidth / 2, element.clientHeight / 2];
    element.scrollTo((element.scrollLeft + x) * factor - x, (element.scrollTop + y) * factor - y);
  }, [scroller, zoom, chosen]);

  // React's wheel listeners are passive, so they cannot stop the browser's own zoom.
  useEffect(() => {
    const element = scroller.current;
    const onWheel = (event: WheelEvent) => {
      if (!event.ctrlKey && !event.metaKey) return;
      event.preventDefault();
      zoomBy(Math.exp(-clamp(event.deltaY, -20, 20) / 150));
    };
    element?.addEventListener('wheel', onWheel, { passive: false });
    return () => element?.removeEventListener('wheel', onWheel);
  }, [scroller, zoomBy]);

  const startPan = (press: PointerEvent, onClick: () => void) => {
    const element = scroller.current;
    if (!element || press.button !== 0) return;
    const [left, top] = [element.scrollLeft + press.clientX, element.scrollTop + press.clientY];
    const gesture = new AbortController();
    const listen = (type: `pointer${'move' | 'up' | 'cancel'}`, on: (event: MouseEvent) => void) =>
      window.addEventListener(type, on, { signal: gesture.signal });
    let hasMoved = false;
    listen('pointermove', ({ clientX, clientY }) => {
      hasMoved ||= Math.hypot(clientX - press.clientX, clientY - press.clientY) > PAN_THRESHOLD;
      if (hasMoved && press.pointerType === 'mouse')
        element.scrollTo(left - clientX, top - clientY);
    });
    listen('pointercancel', () => gesture.abort());
    listen('pointerup', () => {
      gesture.abort();
      if (!hasMoved) onClick();
    });
  };

  const fit = () =>
    setChosen(
      clamp(Math.min(size.width / content.width, size.height / content.height), ZOOM_MIN, 1),
    );
  return { isMeasured: size.width > 0, zoom, zoomBy, fit, startPan };
}
