/** Finds the incident that an address opens: its id, or any minute and fingerprint of a member. */

import type { IncidentAddress } from '#base/lib/text/incident-id.ts';
import { incidentOfRequest } from '#base/lib/text/responder-summary.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { get } from '#state/store/table.ts';
import { withJournal } from '../reader/plan.ts';
import { sectionsOf } from '../reader/question.ts';
import { HistoryReader } from '../reader/reader.ts';
import type { Recording } from '../recording/recording.ts';
import type { Unknown } from '../recording/unknown.ts';
import { AlertFilter } from '../timeline/alert-filter.ts';
import { fitOf, type Firing } from './firing.ts';
import { leadInOf, UNCERTAIN_MS } from './grouping.ts';
import type { Incident } from './incident.ts';
import { readFirings, type FiringsQuestion } from './read-firings.ts';
import type { Reading } from './read-incidents.ts';

export type Lookup =
  | { readonly incident: Incident }
  /** `unknown` has the unknown parts around the minute of the address, which may hide the incident. */
  | { readonly incident: null; readonly unknown: readonly Unknown[] };

/** An address may lie this long after the end of the history, because a browser's clock may be ahead. */
const FUTURE_MS = HOUR_MS;
/** Each try to find the start of a long incident looks back this many times as far as the try before. */
const LOOK_BACK_FACTOR = 4;
/** For a list, a try that has looked back this far is the last try. Otherwise an alert that flaps for a year would slow every list. */
const LIST_LOOK_BACK_MS = 14 * DAY_MS;

/** Returns the whole incident. The address of a page that has added a responder opens the incident that the page names. */
export async function findIncident(
  recording: Recording,
  address: IncidentAddress,
  asked: Reading,
): Promise<Lookup> {
  const reading = await withJournal(recording, asked);
  const found = await findWhole(recording, address, reading);
  return found.named ? findWhole(recording, found.named, reading) : found;
}

/**
 * Gives a carried incident the `first` firing that {@link findIncident} would give it. That reads only the days around the
 * start, however long the incident has lasted. The incident stays carried, because it still lacks its earlier pages.
 */
export async function findStart(
  recording: Recording,
  incident: Incident,
  reading: Reading,
): Promise<void> {
  const { end, firings, first } = incident;
  const at = await firstSeenAt(recording, first, reading);
  // A cluster may have dozens of forgotten alerts, which are in every list. They have no duration and no time to acknowledge.
  if (
    end === null &&
    firings.every((each) => each.isCarried && each.dips === 0 && each.acknowledged === null)
  ) {
    incident.first = { ...first, startedAt: at, seenAt: at, timedFrom: at };
    return;
  }
  const address = { at: at - (at % MINUTE_MS), fingerprint: first.fingerprints[0] };
  const brief = { ...reading, readsUntil: at + DAY_MS };
  const { incident: found } = await findWhole(recording, address, brief, LIST_LOOK_BACK_MS);
  if (found !== null) incident.first = found.first;
}

/** Returns when the history first has the alert of a carried firing. The start that its sender gave may be weeks earlier. */
async function firstSeenAt(
  recording: Recording,
  { fingerprints: [fingerprint], seenAt, startedAt }: Firing,
  reading: Reading,
): Promise<number> {
  if (startedAt >= seenAt) return seenAt;
  let found = seenAt;
  const reader = new HistoryReader(recording, {
    ...reading,
    range: { from: recording.clock.pointAt(startedAt), to: recording.clock.pointAt(seenAt) },
    alertFilter: new AlertFilter({ kind: 'fingerprint', fingerprint }),
    sections: sectionsOf(['firing']),
    tables: [],
    startTables: ['alerts'],
    needsOnlyIncidents: true,
    onStart({ state }, { at }) {
      if (get(state.alerts, fingerprint)?.resolved === false) found = Math.min(found, at);
    },
  });
  for await (const events of reader.runs()) {
    for (const { at, what } of events) if (what === 'firing') found = Math.min(found, at);
    if (found < seenAt) break;
  }
  return found;
}

/** `named` is the address that a page has named, if the address that was asked for is that page. */
type Found = Lookup & { readonly named?: IncidentAddress | null };

/** Reads backwards until it has the start of the incident, or has looked back for `lookBackMs`. */
async function findWhole(
  recording: Recording,
  address: IncidentAddress,
  reading: Reading & Pick<FiringsQuestion, 'readsUntil'>,
  lookBackMs = Infinity,
): Promise<Found> {
  for (let readsFrom = address.at; ;) {
    const found = await findFrom(recording, address, { ...reading, readsFrom });
    const { incident } = found;
    if (incident === null || !incident.isCarried) return found;
    // An incident that first appears later began before the history, or in a hole of it.
    const { seenAt, startedAt } = incident.first;
    const leadIn = leadInOf(readsFrom);
    if (seenAt >= leadIn + UNCERTAIN_MS || leadIn <= Math.max(0, address.at - lookBackMs))
      return found;
    // The sender's start of the alert mostly saves further tries. For an alert that flaps, it leads back only one day.
    const hasHint = readsFrom === address.at && startedAt < leadIn;
    const next = address.at - (address.at - leadIn) * LOOK_BACK_FACTOR;
    readsFrom = Math.max(DAY_MS, hasHint ? startedAt : next);
  }
}

async function findFrom(
  recording: Recording,
  address: IncidentAddress,
  reading: Reading & { readonly readsFrom: number },
): Promise<Found> {
  const { at, fingerprint } = address;
  const { clock } = recording;
  const best = { fit: Infinity, incident: null as Incident | null };
  const pages: Firing[] = [];
  const reader = await readFirings(recording, {
    ...reading,
    range: { from: clock.pointAt(at), to: clock.pointAt(at + 2 * MINUTE_MS - 1) },
    alertFilter: null,
    wantsCarried: true,
    wantsOrigins: true,
    needsOnlyIncidents: true,
    selects: (firing) => firing.fingerprint === fingerprint && firing.seenAt < at + 2 * MINUTE_MS,
    onResponder: (page) => pages.push(page),
    onIncident(incident) {
      for (const firing of incident.firings) {
        const fit = fitOf(firing, address);
        if (fit < best.fit) Object.assign(best, { fit, incident });
      }
    },
  });
  const { incident } = best;
  if (incident !== null && at <= reader.endsAt + FUTURE_MS) return { incident };
  const page = pages.find((each) => fitOf(each, address) < Infinity);
  return {
    incident: null,
    unknown: reader.unknown,
    ...(page && { named: incidentOfRequest(page.labels) }),
  };
}
