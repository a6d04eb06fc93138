/**
 * Defines Tocsin's own outages for all history tools, and words them.
 *
 * An outage is a second or more without a leader, for any reason: a lost majority, a restart of a single node, an
 * election. The `leader` event at its end records it, and even a thin file of the journal keeps that event.
 */

import { counted } from '#base/lib/text/counted.ts';
import { spanText, timeText, timeTextIn } from '#base/lib/time/time-text.ts';
import type { Outage } from '#service/api/common-schemas.ts';
import { GAP_MS } from '#state/time/gaps.ts';
import type { Stretch } from '../journal/stretches.ts';
import type { BelievedClock } from '../recording/believed-clock.ts';
import { isAfter, isBefore, type Range } from '../recording/point.ts';
import { NO_LEADER } from '../timeline/events/cluster.ts';
import type { EventOf, TimelineEvent } from '../timeline/timeline-event.ts';
import { PLANNED_MOVE_MS } from './plan.ts';

/** The most outages that one question keeps. Beyond this number, the shortest outage is forgotten. */
const OUTAGES_MAX = 1_000;
/** A note names this many of the longest outages, and this many of the newest. It counts the others. */
const NAMED_MAX = 3;

/** Collects the outages that a history reader passes, including outages just outside of its range. */
export class Outages {
  /** The stretches that begin with a forced recovery. */
  readonly recoveries: Stretch[] = [];
  /** The event that ends each outage, by its index. */
  readonly #ends = new Map<number, EventOf<'leader'>>();

  /** Takes the events of one entry, in log time. */
  take(events: readonly TimelineEvent[]): void {
    for (const event of events) {
      if (event.what !== 'leader' || event.leaderlessMs < GAP_MS) continue;
      if (this.#ends.set(event.index, event).size <= OUTAGES_MAX) continue;
      const ends = [...this.#ends.values()];
      this.#ends.delete(ends.reduce((a, b) => (b.leaderlessMs < a.leaderlessMs ? b : a)).index);
    }
  }

  /** Returns the outages that overlap a range, oldest first, with the times of the wall clock. */
  within({ from, to }: Range, clock: BelievedClock): readonly Outage[] {
    const ends = [...this.#ends.values()].sort((a, b) => a.index - b.index);
    const recovered = this.recoveries.map((each) => ends.find(({ index }) => index >= each.from));
    return ends.flatMap((end) => {
      const { index } = end;
      if (from !== null && isAfter(from, index, end.at)) return [];
      if (to !== null && isBefore(to, index, end.at - end.leaderlessMs + 1)) return [];
      const { at, leaderlessMs } = clock.inWallTime(end);
      if (leaderlessMs < GAP_MS) return [];
      const isRecovery = recovered.includes(end);
      const kindOfRecovery = leaderlessMs < PLANNED_MOVE_MS ? 'recovery' : 'lost history';
      const kind = isRecovery ? kindOfRecovery : 'no leader';
      const outage = { from: timeText(at - leaderlessMs), to: timeText(at), kind } as const;
      return [{ ...outage, text: outageText(outage, null) }];
    });
  }
}

export function outageMs({ from, to }: Pick<Outage, 'from' | 'to'>): number {
  return Date.parse(to) - Date.parse(from);
}

const FORCED = 'the cluster was recovered by force, with --standalone or from a backup';

/** The reason for each kind of outage. */
export const OUTAGE_REASONS: Readonly<Record<Outage['kind'], string>> = {
  'no leader': NO_LEADER,
  recovery: `it had no leader until ${FORCED}`,
  'lost history': `${FORCED}, which lost any record of that time`,
};

/** Returns the sentence about an outage. A null `zone` means UTC. `omitsDay` is for a line that has its own date. */
export function outageText(
  outage: Omit<Outage, 'text'>,
  zone: string | null,
  omitsDay = false,
): string {
  const times = [outage.from, outage.to].map((time) => timeTextIn(Date.parse(time), zone));
  const isOneDay = new Set(times.map((time) => time.slice(0, 10))).size === 1;
  const [from, to] = omitsDay && isOneDay ? times.map((time) => time.slice(11, 19)) : times;
  const lack = outage.kind === 'lost history' ? 'knows' : 'recorded';
  return `Tocsin ${lack} nothing from ${from} to ${to} (${spanText(outageMs(outage))}): ${OUTAGE_REASONS[outage.kind]}`;
}

/** Returns the lines that a command prints with its answer, because an outage may hide alerts. */
export function outageNotes(outages: readonly Outage[], zone: string | null): readonly string[] {
  const longest = outages.toSorted((a, b) => outageMs(b) - outageMs(a)).slice(0, NAMED_MAX);
  const named = outages.filter(
    (each, i) => longest.includes(each) || i >= outages.length - NAMED_MAX,
  );
  const more = outages.length - named.length;
  return [
    ...named.map((each) => `outage: ${outageText(each, zone)}`),
    ...(more > 0 ? [`outage: and ${counted(more, 'more outage')}; tocsin report lists them`] : []),
  ];
}
