/** Lists the people of an incident: who was paged, who has answered, and who was asked for help. */

import { pageAuthor } from '#base/lib/text/alert-title.ts';
import { timeOrNull, timeText } from '#base/lib/time/time-text.ts';
import { labelValue } from '#commands/labels.ts';
import type { IncidentDocument } from '#service/api/incident.ts';
import { textsOf, type Firing } from '../incidents/firing.ts';
import type { Incident } from '../incidents/incident.ts';
import { Members } from '../incidents/members.ts';
import { answerJson } from '../incidents/rows.ts';
import type { SentPage } from '../incidents/sent-pages.ts';
import { interruptionsOf } from '../review/interruptions.ts';
import { IncidentTimeline } from './timeline.ts';

/** The most people and responders in a document. It keeps the first of each. */
const LISTED = { people: 100, responders: 20 } as const;
/** A failed attempt is left to the timeline if a retry or another channel has delivered the page within this time. */
const DELAY_MS_MIN = 10_000;

/** `pages` is oldest first. */
export function peopleOf(
  pages: readonly SentPage[],
  { answers, messages }: IncidentTimeline,
): IncidentDocument['people'] {
  const byPerson = Map.groupBy(pages, ({ person }) => person);
  const unreached = [...messages.failedAt.keys()].filter((name) => !messages.reached.has(name));
  const firstAt = (person: string): number =>
    messages.failedAt.get(person) ??
    Math.min(...[byPerson, answers.byPerson].map((all) => all.get(person)?.[0]?.at ?? Infinity));
  return [...new Set([...byPerson.keys(), ...answers.byPerson.keys(), ...unreached])]
    .sort((a, b) => firstAt(a) - firstAt(b))
    .slice(0, LISTED.people)
    .map((person) => {
      const sent = byPerson.get(person) ?? [];
      const own = sent.map(({ at: sentAt, deliveredAt, zone }) => {
        const at = deliveredAt ?? sentAt;
        const isDelivered = deliveredAt !== undefined;
        return { person, nameThen: person, at, zone, isDelivered, alertnames: [], teams: [] };
      });
      const unconfirmed = own.filter(({ isDelivered }) => !isDelivered);
      const deliveries = deliveryTimesOf(sent);
      const failedAt = messages.failedAt.get(person) ?? 0;
      const hasMattered =
        unreached.includes(person) || (deliveries[0] ?? 0) - failedAt >= DELAY_MS_MIN;
      const mayHaveArrived = unconfirmed.some(({ at }) => at < (deliveries[0] ?? Infinity));
      return {
        person,
        failedAt: hasMattered && !mayHaveArrived ? timeOrNull(failedAt) : null,
        pagedAt: timeOrNull(deliveries[0] ?? 0),
        pages: own.length - unconfirmed.length,
        channels: messages.channelsOf(person),
        unconfirmedAt: timeOrNull(unconfirmed[0]?.at ?? 0),
        unconfirmedPages: unconfirmed.length,
        wasWoken: interruptionsOf(own).some(({ kind }) => kind === 'sleep'),
        answers: answers.of(person, deliveries),
      };
    });
}

/** Returns the time of the first confirmed delivery among `pages`, or null if no delivery is confirmed. */
export function firstDeliveryOf(pages: readonly SentPage[]): string | null {
  return timeOrNull(deliveryTimesOf(pages)[0] ?? 0);
}

/** Returns the times of the confirmed deliveries, oldest first. */
function deliveryTimesOf(pages: readonly SentPage[]): readonly number[] {
  return pages.flatMap(({ deliveredAt }) => deliveredAt ?? []).sort((a, b) => a - b);
}

/** A page by hand that has added a responder, with a timeline of its own. So its pages and answers change no figure of the incident. */
export interface Request {
  readonly page: Firing;
  readonly timeline: IncidentTimeline;
}

/** Returns the requests for help of an incident. Pass the events of the incident's time to their timelines. */
export function requestsOf(incident: Incident): readonly Request[] {
  return incident.responders.slice(0, LISTED.responders).map((page) => {
    const alone = { ...incident, first: page, firings: [page], end: page.end };
    return { page, timeline: new IncidentTimeline(alone, new Members(alone)) };
  });
}

/** Describes a request for help, and adds its lines to the timeline of its incident. */
export function responderOf(
  { page, timeline }: Request,
  { lines }: IncidentTimeline,
): IncidentDocument['responders'][number] {
  const { acknowledged, closedBy, end, fingerprint, labels, startedAt } = page;
  const texts = textsOf(page);
  const to = labelValue(labels, 'to');
  const askedBy = pageAuthor(texts) ?? 'somebody';
  const tell = (at: number, sentence: string, isTrouble = false): unknown =>
    lines.add(
      { at, what: 'responder' },
      {
        kind: `${fingerprint} ${at} ${sentence}`,
        merging: 'burst',
        isTrouble,
        text: () => sentence,
      },
    );
  tell(startedAt, `${askedBy} asked ${to} for help`);
  for (const { at, isTrouble, text, what } of timeline.lines.worded())
    if (['paged', 'notified', 'failed'].includes(what))
      tell(Date.parse(at), `for the request for help, ${text}`, isTrouble);
  if (acknowledged !== null)
    tell(acknowledged.at, `${acknowledged.by} answered the request for help`);
  if (end !== null && closedBy !== undefined)
    tell(
      end.at,
      `${closedBy || 'somebody'} ${acknowledged === null ? 'cancelled' : 'closed'} the request for help to ${to}`,
    );
  const people = peopleOf(page.pages, timeline);
  return {
    fingerprint,
    to,
    askedBy,
    askedAt: timeText(startedAt),
    summary: texts.summary,
    paged: people.flatMap(({ pagedAt, person }) => (pagedAt === null ? [] : person)),
    people,
    acknowledged: answerJson(acknowledged),
    endedAt: timeOrNull(end?.at ?? 0),
  };
}
