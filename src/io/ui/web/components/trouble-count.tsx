/** The number of problems behind a tab. */

import { Icon } from './icon.tsx';

interface TroubleCountProps {
  readonly count: number;
  /** `2 receivers fail`. */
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
