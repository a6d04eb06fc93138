/**
 * Reads whole incidents for a search. An alert filter lets the reader skip most days, but it also hides the other members
 * of an incident. So the times at which the filter has found something are read again with a wider filter,
 * where that is needed.
 */

import { incidentOfRequest } from '#base/lib/text/responder-summary.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import { PAGE_ALERT_NAME } from '#commands/on-call/pages.ts';
import { equalMatchers, matchesAll } from '#state/match/matching.ts';
import { withJournal } from '../reader/plan.ts';
import type { Question } from '../reader/question.ts';
import type { HistoryReader } from '../reader/reader.ts';
import type { Recording } from '../recording/recording.ts';
import type { Period } from '../shifts/served-shifts.ts';
import { AlertFilter, isSelectedBy, type AlertQuery } from '../timeline/alert-filter.ts';
import type { Incident } from './incident.ts';
import { readFirings } from './read-firings.ts';

export type Reading = Pick<Question, 'isQuick' | 'journal' | 'onProgress'>;

export interface IncidentsQuestion extends Reading, Pick<Question, 'range'> {
  /** Selects the incidents of which this query selects a member. Null selects all incidents. */
  readonly alerts: AlertQuery | null;
  readonly wantsCarried: boolean;
  /** Called once with each incident of which an alert has fired in the range. The incidents come in no particular order. */
  readonly onIncident: (incident: Incident) => void;
}

/** Firings that are further apart than this belong to different incidents, unless firings between them connect them. */
const APART_MS = 2 * DAY_MS;

/** Also selects each page that adds a responder, because such a page has none of the labels of its incident. */
class WithResponders extends AlertFilter {
  override mayMatchJson(json: string): boolean {
    return super.mayMatchJson(json) || json.includes(PAGE_ALERT_NAME);
  }

  override matches(key: string | undefined, labels: Labels): boolean {
    return super.matches(key, labels) || incidentOfRequest(labels) !== null;
  }
}

/** Passes the incidents of a range to the listener, and returns the reader of the range. */
export async function readIncidents(
  recording: Recording,
  asked: IncidentsQuestion,
): Promise<HistoryReader> {
  const { alerts, onIncident, range, wantsCarried } = asked;
  if (alerts === null) return readFirings(recording, { ...asked, alertFilter: null });
  const question = await withJournal(recording, asked);
  const partial: Period[] = [];
  /** The labels that the homes of all partly read incidents have. Each hidden member has these labels too. */
  let shared: readonly Matcher[] | undefined;
  const reader = await readFirings(recording, {
    ...question,
    alertFilter: new WithResponders(alerts),
    // A carried part of an incident may have its beginning among the hidden members.
    wantsCarried: true,
    onIncident(incident) {
      const { end, first, isCarried } = incident;
      // If an edit has given an alert the wanted labels, its incident began under other labels.
      const isEdited = isCarried && first.isCarried && first.seenAt === first.startedAt;
      if (isEdited || !selectsAllOf(incident, alerts)) {
        partial.push({ from: first.seenAt, to: end?.at ?? Infinity });
        const labels = isEdited || end?.cause === 'replaced' ? [] : incident.home.labels;
        shared = (shared ?? equalMatchers(labels)).filter(
          ({ name, value }) => labelValue(labels, name) === value,
        );
      } else if (wantsCarried || !isCarried) onIncident(incident);
    },
  });
  const { beginsAt, endsAt } = reader;
  for (const { from, to } of joined(partial)) {
    await readFirings(recording, {
      ...question,
      range: {
        from: from <= beginsAt ? range.from : recording.clock.pointAt(Math.min(from, endsAt)),
        to: to >= endsAt ? range.to : recording.clock.pointAt(Math.max(to, beginsAt)),
      },
      alertFilter: shared?.length
        ? new WithResponders({ kind: 'matchers', matchers: shared })
        : null,
      // An incident without a wanted alert need not be followed to its end.
      selects: ({ fingerprint, labels }, isInRange) =>
        isInRange && isSelectedBy(alerts, labels, fingerprint),
      onIncident(incident) {
        if (!selectsAllOf(incident, alerts)) onIncident(incident);
      },
    });
  }
  return reader;
}

/** Whether the query selects each alert of the incident's home, so that it hides no member. */
function selectsAllOf({ home: { labels } }: Incident, query: AlertQuery): boolean {
  return (
    query.kind === 'matchers' &&
    query.matchers.every(({ name }) => labelValue(labels, name) !== '') &&
    matchesAll(query.matchers, labels)
  );
}

/** Joins the periods that one incident could span, and sorts them. */
function joined(periods: readonly Period[]): readonly Period[] {
  const all: { from: number; to: number }[] = [];
  for (const { from, to } of periods.toSorted((a, b) => a.from - b.from)) {
    const last = all.at(-1);
    if (last !== undefined && from <= last.to + APART_MS) last.to = Math.max(last.to, to);
    else all.push({ from, to });
  }
  return all;
}
