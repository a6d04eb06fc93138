/** Notes in the audit that an edit or a reload has changed no channel of a person, so that a tested phone stays tested. */

import type { Receiver } from '#commands/config/config.ts';
import { hasRule } from '#state/fold-rules.ts';
import { isSameList } from '#state/store/collections.ts';
import { SAME_CHANNELS } from '#state/tables/audit.ts';
import type { Transaction } from '#state/transaction.ts';

/**
 * Returns the detail for the audit, before `receivers` are applied. It is {@link SAME_CHANNELS} if they include existing
 * people, and each of these people keeps their channels. Otherwise it is empty.
 */
export function channelsDetail(tx: Transaction, receivers: readonly Receiver[]): string {
  const people = new Map(
    receivers.filter(({ isPerson }) => isPerson === true).map((each) => [each.name, each]),
  );
  if (people.size === 0 || !hasRule(tx, 'auditedSameChannels')) return '';
  const existing = tx.config?.command.config.receivers.filter(({ name }) => people.has(name)) ?? [];
  const isSame = existing.every((each) =>
    isSameList(channelsOf(each), channelsOf(people.get(each.name))),
  );
  return existing.length > 0 && isSame ? SAME_CHANNELS : '';
}

/** The delay and the urgency are left out, because they do not change where a page goes. */
function channelsOf(person: Receiver | undefined): readonly string[] {
  return person?.integrations.flatMap(({ settings, type }) => [type, settings]) ?? [];
}
