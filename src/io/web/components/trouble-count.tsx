/** A badge with the number of problems that a tab would show. */

import { Icon } from './icon.tsx';

export interface TroubleCountProps {
  readonly count: number;
  /** The count in words, such as `2 receivers fail`, for the tooltip and for screen readers. */
  readonly words: string;
  /** Whether the badge is red. Only failing deliveries are that urgent. */
  readonly isUrgent?: boolean;
}

export function TroubleCount({ count, isUrgent = false, words }: TroubleCountProps) {
  if (count === 0) return null;
  return (
    <span class={isUrgent ? 'failing urgent' : 'failing'} title={words}>
      <Icon name="warning" />
      <span aria-hidden="true">{count > 99 ? '99+' : count}</span>
      <span class="hidden-text">({words})</span>
    </span>
  );
}
