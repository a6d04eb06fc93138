/**
 * Shows a list of any length by rendering only the visible rows. Rows have one height; one row at a
 * time may be open, with a part below it of any height.
 */

import type { RefObject } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';

export interface Sight {
  /** The rows to render: `from` up to, but not including, `to`. */
  readonly from: number;
  readonly to: number;
}

interface List {
  readonly count: number;
  readonly rowHeight: number;
  /** The open row, or -1, and the height of the part below it. */
  readonly open: number;
  readonly openHeight: number;
}

/**
 * Additional rows beyond the edges; the range moves by half of them, so that most scrolling renders
 * nothing.
 */
const SPARE = 10;

/** The visible rows of the list in `container`; updated when the page scrolls. */
export function useSight(container: RefObject<HTMLElement | null>, list: List): Sight {
  const { count, rowHeight, open, openHeight } = list;
  const [sight, setSight] = useState<Sight>(() => sightOf(list, 0, innerHeight));
  useLayoutEffect(() => {
    const look = (): void => {
      const top = container.current?.getBoundingClientRect().top ?? 0;
      const next = sightOf({ count, rowHeight, open, openHeight }, -top, innerHeight);
      setSight((now) => (now.from === next.from && now.to === next.to ? now : next));
    };
    look();
    addEventListener('scroll', look, { passive: true });
    addEventListener('resize', look);
    return () => {
      removeEventListener('scroll', look);
      removeEventListener('resize', look);
    };
  }, [container, count, rowHeight, open, openHeight]);
  return { from: Math.min(sight.from, count), to: Math.min(sight.to, count) };
}

/** The row at `y` pixels from the top of the list. */
export function rowAt({ rowHeight, open, openHeight }: List, y: number): number {
  const below = (open + 1) * rowHeight;
  if (open < 0 || y <= below) return Math.floor(y / rowHeight);
  return Math.max(open, Math.floor((y - openHeight) / rowHeight));
}

/** The rows between `top` and `top + height`, both in pixels from the top of the list. */
export function sightOf(list: List, top: number, height: number): Sight {
  const { count } = list;
  const step = SPARE / 2;
  const from = Math.floor((rowAt(list, top) - step) / step) * step;
  const to = Math.ceil((rowAt(list, top + height) + step) / step) * step;
  return { from: Math.max(0, Math.min(from, count)), to: Math.max(0, Math.min(to, count)) };
}
