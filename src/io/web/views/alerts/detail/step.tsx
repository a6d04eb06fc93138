/** One line of an alert's timeline. It begins in lower case, because many lines begin with a name, which keeps its spelling. */

import { computed } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { Icon, type IconName } from '../../../components/icon.tsx';
import type { Tone } from '../../../components/mark.tsx';
import { Time } from '../../../components/time/time.tsx';
import { dayOf, startOf } from '../../../core/days.ts';
import { now } from '../../../core/time.ts';

interface StepProps {
  readonly icon: IconName;
  readonly tone?: Tone | undefined;
  /** When the step happened, or when it is due. */
  readonly at?: string | null;
  /** A step is `next` if it has not happened yet, and `minor` if it is shown only with the details. */
  readonly kind?: 'next' | 'minor' | undefined;
  /** What a person wrote. */
  readonly note?: ComponentChildren;
  /** Whether the step begins another firing. A rule then separates it from the steps before. */
  readonly beginsFiring?: boolean;
  readonly children: ComponentChildren;
}

export function Step({ icon, tone = 'calm', at, kind, note, beginsFiring, children }: StepProps) {
  return (
    <li class={beginsFiring ? 'begins-firing' : kind}>
      <span class={`step-icon tone-${tone}`}>
        <Icon name={icon} />
      </span>
      <div>
        <p class="sentence">{children}</p>
        {note}
      </div>
      <p class="when">{at && (kind === 'next' ? <Time at={at} /> : <ClockTime at={at} />)}</p>
    </li>
  );
}

const today = computed(() => startOf(dayOf(now.value)));

/** Shows the time of day, and also the date unless that is today. */
export function ClockTime({ at }: { readonly at: string }) {
  return <Time at={at} as="second" day={today.value} />;
}
