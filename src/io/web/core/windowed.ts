/**
 * Shows a list of any length by rendering only the visible rows. All rows have the same height. One row at a time may
 * be open, and then has a panel of any height below it.
 */

import type { RefObject } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';

export interface RowRange {
  /** The rows to render: `from` up to, but not including, `to`. */
  readonly from: number;
  readonly to: number;
}

interface List {
  readonly count: number;
  readonly rowHeight: number;
  /** The index of the open row, or -1 if none is open, and the height of its panel. */
  readonly open: number;
  readonly openHeight: number;
}

/**
 * The number of extra rows rendered beyond the edges of the screen. The rendered range moves in jumps of half this
 * number, so most scroll events cause no rendering.
 */
const SPARE = 10;

/**
 * Returns the range of rows to render for the list in `container`, and updates it when the page scrolls. While the user
 * searches, each key may replace all rows, so the rows below the screen are left out until the page scrolls.
 */
export function useVisibleRows(
  container: RefObject<HTMLElement | null>,
  list: List,
  isSearching: boolean,
): RowRange {
  const { count, rowHeight, open, openHeight } = list;
  const [visibleRows, setVisibleRows] = useState<RowRange>(() =>
    visibleRowsOf(list, 0, innerHeight),
  );
  useLayoutEffect(() => {
    const look = (event?: Event): void => {
      const top = container.current?.getBoundingClientRect().top ?? 0;
      const { from, to } = visibleRowsOf(list, -top, innerHeight);
      const end = isSearching && !event ? rowAt(list, innerHeight - top) + 1 : to;
      const next = { from, to: Math.max(from, Math.min(to, end)) };
      setVisibleRows((now) => (now.from === next.from && now.to === next.to ? now : next));
    };
    look();
    addEventListener('scroll', look, { passive: true });
    addEventListener('resize', look);
    return () => {
      removeEventListener('scroll', look);
      removeEventListener('resize', look);
    };
  }, [container, count, rowHeight, open, openHeight, isSearching]);
  return { from: Math.min(visibleRows.from, count), to: Math.min(visibleRows.to, count) };
}

/** Returns the index of the row at `y` pixels from the top of the list. */
export function rowAt({ rowHeight, open, openHeight }: List, y: number): number {
  const below = (open + 1) * rowHeight;
  if (open < 0 || y <= below) return Math.floor(y / rowHeight);
  return Math.max(open, Math.floor((y - openHeight) / rowHeight));
}

/**
 * Returns the range of rows to render for a viewport that starts `top` pixels below the top of the list and is `height`
 * pixels high.
 */
export function visibleRowsOf(list: List, top: number, height: number): RowRange {
  const { count } = list;
  const step = SPARE / 2;
  const from = Math.floor((rowAt(list, top) - step) / step) * step;
  const to = Math.ceil((rowAt(list, top + height) + step) / step) * step;
  return { from: Math.max(0, Math.min(from, count)), to: Math.max(0, Math.min(to, count)) };
}
