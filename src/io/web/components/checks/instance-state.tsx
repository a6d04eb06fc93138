/** Renders the state of one instance of a check. */

import type { EvaluationAnswer, InstanceState } from '#service/api/evaluations.ts';
import { toneOfSeverity } from '../../core/tones.ts';
import type { IconName } from '../icon.tsx';
import { Mark, SEVERITY_ICONS, type Tone } from '../mark.tsx';

const STATES: Readonly<Record<InstanceState, readonly [Tone, IconName, string]>> = {
  firing: ['bad', 'firing', 'firing'],
  deferred: ['bad', 'pause', 'deferred'],
  pending: ['calm', 'pending', 'pending'],
  'no-data': ['calm', 'question', 'no data'],
  ok: ['good', 'check', 'ok'],
};

export interface InstanceMarkProps {
  readonly state: InstanceState;
  readonly unknown?: EvaluationAnswer['unknown'];
  /** The severity of the alert. A firing warning is shown in yellow, and a firing notice in blue. */
  readonly severity?: string | null | undefined;
}

export function InstanceMark({ severity, state, unknown }: InstanceMarkProps) {
  const own = state === 'firing' ? toneOfSeverity(severity ?? '') : 'calm';
  if (own !== 'calm') {
    return (
      <Mark tone={own} icon={SEVERITY_ICONS[own]} title={`Severity: ${severity}`}>
        firing
      </Mark>
    );
  }
  const [tone, icon, usual] = STATES[state];
  const words = state === 'no-data' && unknown?.cause === 'not-evaluated' ? 'unknown' : usual;
  return (
    <Mark tone={tone} icon={icon}>
      {words}
    </Mark>
  );
}
