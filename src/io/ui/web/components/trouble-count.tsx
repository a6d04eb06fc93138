/** A badge with the number of problems that a tab would show. */

import { Icon } from './icon.tsx';

interface TroubleCountProps {
  readonly count: number;
  /** The count in words, such as `2 receivers fail`, for the tooltip and for screen readers. */
  readonly words: string;
}

export function TroubleCount({ count, words }: TroubleCountProps) {
  if (count === 0) return null;
  return (
    <span class="failing" title={words}>
      <Icon name="warning" />
      <span aria-hidden="true">{count > 99 ? '99+' : count}</span>
      <span class="hidden-text">({words})</span>
    </span>
  );
}
