/** Finds the incident that an address opens: its id, or any minute and fingerprint of a member. */

import type { IncidentAddress } from '#base/lib/text/incident-id.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '#base/lib/time/durations.ts';
import { withJournal } from '../reader/plan.ts';
import type { Recording } from '../recording/recording.ts';
import type { Unknown } from '../recording/unknown.ts';
import { fitOf, respondsTo, type Firing } from './firing.ts';
import { leadInOf, UNCERTAIN_MS } from './grouping.ts';
import type { Incident } from './incident.ts';
import { readFirings } from './read-firings.ts';
import type { Reading } from './read-incidents.ts';

export type Lookup =
  | { readonly incident: Incident }
  /** `unknown` has the unknown parts around the minute of the address, which may hide the incident. */
  | { readonly incident: null; readonly unknown: readonly Unknown[] };

/** An address may lie this long after the end of the history, because a browser's clock may be ahead. */
const FUTURE_MS = HOUR_MS;
/** Each try to find the start of a long incident looks back this many times as far as the try before. */
const LOOK_BACK_FACTOR = 4;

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

/** `named` is the address that a page has named, if the address that was asked for is that page. */
type Found = Lookup & { readonly named?: IncidentAddress | null };

/** Reads backwards until it has the start of the incident. */
async function findWhole(
  recording: Recording,
  address: IncidentAddress,
  reading: Reading,
): Promise<Found> {
  for (let readsFrom = address.at; ;) {
    const found = await findFrom(recording, address, { ...reading, readsFrom });
    const { incident } = found;
    if (incident === null || !incident.isCarried) return found;
    // An incident that first appears later began before the history, or in a hole of it.
    const { seenAt, startedAt } = incident.first;
    const leadIn = leadInOf(readsFrom);
    if (seenAt >= leadIn + UNCERTAIN_MS || leadIn <= 0) return found;
    // The sender's start of the alert is only a hint, which mostly saves further tries.
    const next = address.at - (address.at - leadIn) * LOOK_BACK_FACTOR;
    readsFrom = Math.max(DAY_MS, startedAt < leadIn ? startedAt : next);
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
  return { incident: null, unknown: reader.unknown, ...(page && { named: respondsTo(page.labels) }) };
}
