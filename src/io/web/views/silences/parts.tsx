/** Components that the list of silences and the page of one silence share. */

import type { ListedSilence } from '#service/api/silences.ts';
import { Mark, type MarkProps } from '../../components/mark.tsx';
import { counted } from '../../core/counted.ts';
import { filterOf, type Silence } from './actions.ts';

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

const STATE_MARKS: Readonly<Record<ListedSilence['status']['state'] | 'idle', MarkProps>> = {
  active: { tone: 'info', icon: 'silences', children: 'active' },
  idle: {
    tone: 'calm',
    icon: 'pause',
    children: 'active, idle',
    title: 'No firing alert matches it now',
  },
  pending: { tone: 'warn', icon: 'pending', children: 'not begun' },
  expired: { tone: 'calm', icon: 'check', children: 'expired' },
};

export function StateMark({ matching, status }: Pick<ListedSilence, 'matching' | 'status'>) {
  const isIdle = status.state === 'active' && matching === 0;
  return <Mark {...STATE_MARKS[isIdle ? 'idle' : status.state]} />;
}

/** Returns a phrase such as `1 alert` or `4 alerts`. */
export function alertsText(count: number): string {
  return counted(count, 'alert');
}
