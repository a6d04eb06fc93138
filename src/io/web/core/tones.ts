/** The tones in which states are shown, and the tone of each severity. */

import { severityOf, type Severity } from '#service/api/severity.ts';

export type Tone = 'bad' | 'warn' | 'info' | 'good' | 'calm';

const TONES: Readonly<Record<Severity, Tone>> = {
  critical: 'bad',
  warning: 'warn',
  info: 'info',
  other: 'calm',
};

export function toneOfSeverity(severity: string): Tone {
  return TONES[severityOf(severity)];
}
