/**
 * Counts the firing alerts and active silences. The sizes of the tables would be too high, because they keep resolved
 * alerts and expired silences for a while.
 */

import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { silenceStatus } from '#fold/alerting/muting/silences.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import { isFiring } from '#views/views.ts';
import type { NodeStatusAnswer } from '../../api/status.ts';

export function* activeCounts({
  now,
  state,
}: StateAtTime): Interruptible<NodeStatusAnswer['active']> {
  const active = { alerts: 0, silences: 0 };
  for (const [, alert] of entries(state.alerts)) {
    if (isFiring(alert, now)) active.alerts++;
    yield;
  }
  for (const [, silence] of entries(state.silences)) {
    if (silenceStatus(silence, now) === 'active') active.silences++;
    yield;
  }
  return active;
}
