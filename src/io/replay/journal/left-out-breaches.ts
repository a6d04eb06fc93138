/** Tells readers about the breaches that the journal has left out, and restores the start of each such breach that fired. */

import { countedWithCommas } from '#base/lib/text/counted.ts';
import { labelsText } from '#commands/labels.ts';
import type { EventOf } from '../timeline/timeline-event.ts';
import { breachEventOf } from './annexes.ts';
import type { JournalRecord } from './records.ts';

/** Returns the sentence that an answer has if its range has left-out breaches; no sentence if `count` is 0. */
export function leftOutSentences(count: number): readonly string[] {
  if (count <= 0) return [];
  const breaches = countedWithCommas(count, 'breach', 'breaches');
  return [
    `to save space, the journal has left out about ${breaches} of this range; an alert that fired keeps the start of its breach`,
  ];
}

/** Follows consecutive records, and finds the firings and deferrals whose breach has no event. */
export class BreachStarts {
  readonly #fromAt: number;
  /** The labels of each alert whose breach has had an event, and has neither ended nor fired. */
  readonly #begun = new Set<string>();

  /** `fromAt` is the time of the entry before the first record. The event of an earlier breach may be in another file. */
  constructor(fromAt: number) {
    this.#fromAt = fromAt;
  }

  /** Inserts each missing breach into a record, before its firing or deferral. Returns the inserted events. */
  restore({ annexes, events }: JournalRecord): readonly EventOf<'breach'>[] {
    const restored: EventOf<'breach'>[] = [];
    for (const event of events.splice(0)) {
      if (event.what === 'firing' || event.what === 'deferred') {
        const breach = breachEventOf(event, annexes?.get(event));
        if (breach && breach.at > this.#fromAt && !this.#begun.has(labelsText(event.labels))) {
          restored.push(breach);
          events.push(breach);
        }
      }
      if (event.what === 'breach' || event.what === 'deferred')
        this.#begun.add(labelsText(event.labels));
      if (event.what === 'recovered' || event.what === 'firing')
        this.#begun.delete(labelsText(event.labels));
      events.push(event);
    }
    return restored;
  }
}
