/** Counts how often each person was notified on each side of a what-if, and how often at night. */

import type { Config } from '#commands/config/config.ts';
import type { WhatIfDocument } from '#service/api/what-if.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { isNight, zoneOfPerson } from '../../messages/nights.ts';
import { isPageOf } from '../../messages/pages.ts';
import type { WhatIfMessage } from './messages.ts';

type PersonCounts = NonNullable<WhatIfDocument['people']>[number];

export type Sides<Value> = Readonly<Record<'a' | 'b', Value>>;

/** Whether the message is a delivered page. */
export function isPage(message: WhatIfMessage | null): message is WhatIfMessage {
  if (message?.result !== 'delivered' || message.onCall === undefined) return false;
  const { firing, onCall, reason } = message;
  return isPageOf({ onCall, reason }, firing);
}

/**
 * Returns the counts for each person. A decision counts once, however many integrations delivered it. If `zone` is
 * null, nights follow the zone of the person's schedule.
 */
export function peopleOf(
  pages: Sides<readonly WhatIfMessage[]>,
  configs: Sides<Config | undefined>,
  zone: string | null,
): PersonCounts[] {
  const people = new Map<string, PersonCounts>();
  for (const [side, night] of [
    ['a', 'nightA'],
    ['b', 'nightB'],
  ] as const) {
    const decisions = new Map(
      pages[side].map((page) => [
        JSON.stringify([page.receiver, page.group, page.decidedAt]),
        page,
      ]),
    );
    for (const { endedAt, onCall, receiver: name } of decisions.values()) {
      const counts = people.get(name) ?? { name, a: 0, b: 0, nightA: 0, nightB: 0 };
      people.set(name, counts);
      counts[side]++;
      if (isNight(endedAt, zone ?? zoneOfPerson(configs[side], name, onCall?.schedule)))
        counts[night]++;
    }
  }
  return [...people.values()].sort((one, other) => compareStrings(one.name, other.name));
}
