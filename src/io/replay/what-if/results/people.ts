/** Who was paged on each side of a what-if, and how often at night. */

import type { Config } from '../../../../commands/config.ts';
import { compareStrings } from '../../../../projections/store/compare-strings.ts';
import type { WhatIfDocument } from '../../../api/what-if.ts';
import { isNight, zoneOfPerson } from '../../messages/nights.ts';
import type { WhatIfMessage } from './messages.ts';

type PersonCounts = NonNullable<WhatIfDocument['people']>[number];

export type Sides<Value> = Readonly<Record<'a' | 'b', Value>>;

/** Whether a person got a message about a firing alert. */
export function isPage(message: WhatIfMessage | null): message is WhatIfMessage {
  return (
    message?.result === 'delivered' &&
    message.onCall?.person !== undefined &&
    message.firing.length > 0
  );
}

/** One decision is one page, however many integrations it has. Without `zone`, nights are those of the schedules. */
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
