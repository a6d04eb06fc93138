/**
 * Adds the pages that a member has sent without a majority to the timeline of an incident. Such a page is usually older
 * than its incident, because the cluster learns of the alert only when the member has a leader again.
 */

import { fingerprint } from '#commands/labels.ts';
import type { Outage } from '#service/api/common-schemas.ts';
import type { AlertingState } from '#state/state.ts';
import { AFTERMATH_MS, type Members } from '../incidents/members.ts';
import {
  LONE_EVENTS_MAX,
  lonePageKey,
  lonePageSentence,
  type LonePageEvent,
} from '../timeline/events/lone-pages.ts';
import type { TimelineEvent } from '../timeline/timeline-event.ts';
import type { Lines } from './lines.ts';

export class LonePageLines {
  readonly #members: Members;
  /** The period around the incident's first firing. The alerts of a page that was recorded then may have been handed over. */
  readonly #start: Readonly<Record<'from' | 'to', number>>;
  /** The pages about the incident's alerts, each of them once. */
  readonly #pages = new Map<string, LonePageEvent>();
  /** When each alert last ended before the incident, by fingerprint. The pages up to then belong to an earlier incident. */
  readonly #endedBefore = new Map<string, number>();

  constructor(members: Members, start: Readonly<Record<'from' | 'to', number>>) {
    [this.#members, this.#start] = [members, start];
  }

  /** Takes any event, also from before or after the incident. */
  take(event: TimelineEvent): void {
    if (
      event.what === 'resolved' &&
      event.at < (this.#members.of(event.fingerprint)?.first.seenAt ?? 0)
    )
      this.#endedBefore.set(event.fingerprint, event.at);
    if (event.what !== 'lonePage' || this.#pages.size >= LONE_EVENTS_MAX) return;
    const key = lonePageKey(event);
    if (this.#members.of(fingerprint(event.labels)) && !this.#pages.has(key))
      this.#pages.set(key, event);
  }

  /** `outages` has the outages from the beginning of `start` on. */
  addTo(lines: Lines, outages: readonly Outage[], state: AlertingState | null): void {
    const { from, to } = this.#start;
    const earliest = Math.min(from, ...outages.map((each) => Date.parse(each.from)));
    for (const page of [...this.#pages.values()].sort((a, b) => a.sentAt - b.sentAt)) {
      const { at, integration, labels, result, sentAt } = page;
      const key = fingerprint(labels);
      const member = this.#members.of(key);
      // A member that was only cut off leaves no outage. It commits its records when it hands its alerts over.
      const isRecent = sentAt >= earliest || (at >= from && at <= to);
      if (member === undefined || !isRecent) continue;
      const previousEnd = this.#endedBefore.get(key) ?? 0;
      const end = member.latest.end?.at ?? Infinity;
      if (sentAt < previousEnd + AFTERMATH_MS || sentAt >= end + AFTERMATH_MS) continue;
      const sentence = lonePageSentence(page, state);
      lines.add(
        { at: sentAt, what: 'lonePage' },
        {
          kind: `${page.node} ${integration} ${result}`,
          merging: 'always',
          members: [member],
          isTrouble: result !== 'delivered' && result !== 'accepted',
          text: (line) => `${sentence}, about ${this.#members.name(line.members)}`,
        },
      );
    }
  }
}
