/** Turns the pages of people into interruptions, and finds the local hour of each interruption. */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { localTimeIn } from '#base/lib/time/zone.ts';

/** A page that was delivered, or that may have been delivered. */
export interface CountedPage {
  /** The latest name of the person, and the name at the time of the page. */
  readonly person: string;
  readonly nameThen: string;
  readonly at: number;
  /** The time zone of the person's hours. */
  readonly zone: string;
  readonly isDelivered: boolean;
  /** The names of the alerts that the page was about. */
  readonly alertnames: readonly string[];
  readonly teams: readonly string[];
}

export interface Interruption {
  readonly person: string;
  /** The time of the first page. */
  readonly at: number;
  /** The local weekday. Monday is 0. */
  readonly weekday: number;
  readonly hour: number;
  /** `unconfirmed` takes the place of the time of day if none of the pages is known to have arrived. */
  readonly kind: 'working' | 'sleep' | 'other' | 'unconfirmed';
  readonly alertnames: Set<string>;
}

/**
 * An interruption includes the pages of this time after its first page. Later pages do not prolong it. Otherwise a page
 * every four minutes would count once for a whole night.
 */
export const INTERRUPTION_MS = 5 * MINUTE_MS;
const WORKING_HOURS = { from: 8, to: 18, days: 5 } as const;
const SLEEP_HOURS = { from: 22, to: 8 } as const;

export function interruptionsOf(pages: readonly CountedPage[]): readonly Interruption[] {
  return [...Map.groupBy(pages, ({ person }) => person).values()].flatMap((unsorted) => {
    const own = unsorted.toSorted((a, b) => a.at - b.at);
    const delivered = own.filter(({ isDelivered }) => isDelivered);
    return [...merged(delivered), ...merged(unconfirmedAlone(own))];
  });
}

/** Returns the unconfirmed pages that have no delivered page within five minutes. `pages` is in the order of time. */
function unconfirmedAlone(pages: readonly CountedPage[]): readonly CountedPage[] {
  const alone: CountedPage[] = [];
  let deliveredAt = -Infinity;
  for (const page of pages) {
    if (page.isDelivered) {
      deliveredAt = page.at;
      while (page.at - (alone.at(-1)?.at ?? -Infinity) < INTERRUPTION_MS) alone.pop();
    } else if (page.at - deliveredAt >= INTERRUPTION_MS) alone.push(page);
  }
  return alone;
}

/** Merges the pages of one person, which are in the order of time. */
function merged(pages: readonly CountedPage[]): readonly Interruption[] {
  const interruptions: Interruption[] = [];
  for (const page of pages) {
    const last = interruptions.at(-1);
    if (last === undefined || page.at - last.at >= INTERRUPTION_MS)
      interruptions.push(interruptionBy(page));
    else for (const name of page.alertnames) last.alertnames.add(name);
  }
  return interruptions;
}

function interruptionBy({ alertnames, at, isDelivered, person, zone }: CountedPage): Interruption {
  const local = localTimeIn(at, zone);
  const weekday = (local.weekday + 6) % 7;
  const hour = Math.floor(local.minuteOfDay / 60);
  const kind = isDelivered ? timeOfDay(weekday, hour) : 'unconfirmed';
  return { person, at, weekday, hour, kind, alertnames: new Set(alertnames) };
}

function timeOfDay(weekday: number, hour: number): Interruption['kind'] {
  if (hour >= SLEEP_HOURS.from || hour < SLEEP_HOURS.to) return 'sleep';
  const { days, from, to } = WORKING_HOURS;
  return weekday < days && hour >= from && hour < to ? 'working' : 'other';
}
