/** Lists the senders that announce themselves to this cluster, and explains why an alert is held for a sender. */

import { timeOrNull } from '#base/lib/time/time-text.ts';
import { senderOf } from '#commands/input/senders.ts';
import { byCodePoint } from '#commands/labels.ts';
import { hasForwardHold } from '#fold/alerting/alerts/forward-holds.ts';
import { isMoving } from '#fold/alerting/alerts/shard-moves.ts';
import type { Alert, State } from '#state/state.ts';
import { entries, get } from '#state/store/table.ts';
import type { SendersAnswer } from '../../api/senders.ts';

export function senderRows({ senders }: State): SendersAnswer {
  // oxlint-disable-next-line walks/interruptible -- at most SENDERS_MAX rows
  return [...entries(senders)]
    .map(([name, { heardAt, state, terms }]) => ({
      name,
      state,
      heardAt: timeOrNull(heardAt),
      periodMs: terms.periodMs,
    }))
    .sort((a, b) => byCodePoint(a.name, b.name));
}

export function senderText({ senders }: State, name: string): string {
  const row = get(senders, name);
  if (row === undefined) return `The sender ${name} is forgotten`;
  const heard = row.heardAt === 0 ? 'never' : `last at ${timeOrNull(row.heardAt)}`;
  return `The sender ${name} is ${row.state === 'left' ? 'gone' : row.state} (announced ${heard})`;
}

/**
 * Explains why an alert keeps firing although its sender no longer refreshes it. Returns undefined if the alert is not
 * held.
 */
export function forwardHoldText(state: State, alert: Alert): string | undefined {
  const name = hasForwardHold(alert) ? senderOf(alert.generatorUrl) : null;
  if (name === null) return undefined;
  if (isMoving(state.senders, name, alert)) {
    return `${senderText(state, name)}. The alert may be moving to another shard. It fires until all shards are up, have the same \`of\`, and have had time to raise it`;
  }
  return `${senderText(state, name)}. The alert fires until that sender, or a shard that takes over, has had time to refresh it`;
}
