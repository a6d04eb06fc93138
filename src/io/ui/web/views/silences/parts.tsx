/** Components that the list of silences and the page of one silence share. */

import type { ListedSilence } from '../../../../api/silences.ts';
import { Mark } from '../../components/mark.tsx';
import { counted } from '../../core/counted.ts';
import type { Silence } from './actions.ts';
import { filterOf } from './actions.ts';

/**
 * The maximum length shown of a matcher's value. Some regular expressions list hundreds of hosts; the edit form shows
 * the whole value.
 */
const SHOWN_MAX = 160;

function shortened(value: string): string {
  return value.length > SHOWN_MAX ? `${value.slice(0, SHOWN_MAX).toWellFormed()}…` : value;
}

export function Matchers({ matchers }: Pick<Silence, 'matchers'>) {
  return (
    <span class="labels">
      {matchers.map(filterOf).map(({ name, operator, value }) => (
        <span key={`${name}${operator}${value}`} class="label">
          <span class="name">
            {name}
            {operator}
          </span>
          <bdi title={value.length > SHOWN_MAX ? value : undefined}>{shortened(value)}</bdi>
        </span>
      ))}
    </span>
  );
}

export function StateMark({ matching, status }: Pick<ListedSilence, 'matching' | 'status'>) {
  switch (status.state) {
    case 'active':
      return matching === 0 ? (
        <Mark tone="calm" icon="pause" title="No firing alert matches it now">
          active, idle
        </Mark>
      ) : (
        <Mark tone="info" icon="silences">
          active
        </Mark>
      );
    case 'pending':
      return (
        <Mark tone="warn" icon="pending">
          not begun
        </Mark>
      );
    case 'expired':
      return (
        <Mark tone="calm" icon="check">
          expired
        </Mark>
      );
  }
}

/** Returns a phrase such as `1 alert` or `4 alerts`. */
export function alertsText(count: number): string {
  return counted(count, 'alert');
}
