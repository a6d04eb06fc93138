/** Shows a state by a shape, a word and a colour, never by the colour alone. */

import type { Tone } from '../core/tones.ts';
import { Icon, type IconName } from './icon.tsx';

export type { Tone };

export const SEVERITY_ICONS: Readonly<Record<Tone, IconName>> = {
  bad: 'critical',
  warn: 'warning',
  info: 'info',
  good: 'check',
  calm: 'dot',
};

export interface MarkProps {
  readonly tone: Tone;
  readonly icon: IconName;
  readonly children: string;
  /** A longer text for the tooltip. */
  readonly title?: string | undefined;
}

export function Mark({ tone, icon, children, title }: MarkProps) {
  return (
    <span class={`mark tone-${tone}`} title={title}>
      <Icon name={icon} />
      {children}
    </span>
  );
}
