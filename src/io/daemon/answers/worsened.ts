/**
 * Finds the alerts of intakes that have got worse since a message. A button, a code or a key of that message must not
 * stop their escalation, because the person may have seen only the warning.
 */

import type { AckLink } from '#base/lib/ack-links.ts';
import { counted } from '#base/lib/text/counted.ts';
import type { AnswerChannel } from '#commands/actor.ts';
import { isPartOfRise } from '#service/queries/why-not/replacement.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { existing } from '#state/store/table.ts';

/** Returns the firing `alerts` that are worse than the message of `link` says. */
export function* worsenedAmong(
  state: State,
  alerts: readonly string[],
  { channel, link }: { readonly channel: AnswerChannel; readonly link: AckLink },
): Interruptible<ReadonlySet<string>> {
  // A chat's message is edited when the label `severity` rises, and then names the new severity.
  const showsRises = channel === 'slack' || channel === 'telegram';
  const worsened = new Set<string>();
  for (const key of alerts) {
    const { firedIndex = 0, renewedAt = 0 } = existing(state.alerts, key);
    const hasRisen = firedIndex >= link.index && isPartOfRise(state, key);
    if (renewedAt > link.decidedAt || (hasRisen && !showsRises)) worsened.add(key);
    yield;
  }
  return worsened;
}

export function worsenedText(count: number): string {
  return `This does not cover ${counted(count, 'alert')} that got worse after the message. Open the link, or answer the message about that change, which may still be on its way.`;
}
