/** One line of an alert's timeline. */

import type { ComponentChildren } from 'preact';
import { Icon, type IconName } from '../../../components/icon.tsx';
import type { Tone } from '../../../components/mark.tsx';
import { Time } from '../../../components/time/time.tsx';

interface StepProps {
  readonly icon: IconName;
  readonly tone?: Tone | undefined;
  /** When the step happened, or when it is due. */
  readonly at?: string | null;
  /** A step is `next` if it has not happened yet, and `minor` if it is shown only with the details. */
  readonly kind?: 'next' | 'minor' | undefined;
  /** What a person wrote. */
  readonly note?: string | undefined;
  readonly children: ComponentChildren;
}

export function Step({ icon, tone = 'calm', at, kind, note, children }: StepProps) {
  return (
    <li class={kind}>
      <span class={`step-icon tone-${tone}`}>
        <Icon name={icon} />
      </span>
      <div>
        <p class="sentence">{children}</p>
        {note !== undefined && <blockquote dir="auto">{note}</blockquote>}
      </div>
      <p class="when">{at && <Time at={at} />}</p>
    </li>
  );
}
