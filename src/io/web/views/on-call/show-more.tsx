/** Limits a long list to its first items, and provides a button that shows more. */

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { Button } from '../../components/button.tsx';
import { counted } from '../../core/counted.ts';

const MORE = 50;

export function useShowMore<Item>(
  items: readonly Item[],
  first: number,
  noun: string,
): readonly [shown: readonly Item[], more: ComponentChildren] {
  const [count, setCount] = useState(first);
  const left = items.length - count;
  const more = left > 0 && (
    <Button kind="quiet" icon="down" onClick={() => setCount(count + MORE)}>
      {counted(left, `more ${noun}`)}
    </Button>
  );
  return [items.slice(0, count), more];
}
