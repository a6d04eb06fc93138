/** Measures how closely the run of a generated test reproduces the recorded incident. */

import { durationText } from '#base/lib/time/durations.ts';
import { fingerprint } from '#commands/labels.ts';
import type { Incident, RecordedAttempt } from './incident.ts';
import { pairItems } from './pairing.ts';
import type { PipelineTest } from './pipeline-test.ts';
import type { Run, SentNotification } from './run-test.ts';

/** A receiver that was down is retried within this time, so a notification may shift by as much. */
const BACK_OFF_MS = 30_000;

/** Returns a sentence that says how many notifications of the incident also occur in the run. */
export function similarityText(incident: Incident, test: PipelineTest, run: Run): string {
  const sent = incident.tries.filter(({ isDelivered }) => isDelivered);
  const toleranceMs = test.intervalMs + BACK_OFF_MS;
  const distanceMs = (a: RecordedAttempt, b: SentNotification): number =>
    Math.abs(a.at + a.tookMs - test.startAt - b.atMs);
  const partners = pairItems(sent, run.notifications, (a, b) => {
    const isNear = distanceMs(a, b) <= toleranceMs && a.integration === b.integration;
    return isNear && fingerprintsOf(a) === fingerprintsOf(b);
  });
  let found = 0;
  let furthestMs = 0;
  for (const [i, position] of partners.entries()) {
    const a = sent[i];
    const b = run.notifications[position];
    if (a === undefined || b === undefined) continue;
    found++;
    furthestMs = Math.max(furthestMs, distanceMs(a, b));
  }
  const others = run.notifications.length - found;
  const apart =
    found === 0 ? '' : `, at most ${durationText(Math.ceil(furthestMs / 1_000) * 1_000)} apart`;
  const more = others === 0 ? '' : `; ${others} more are only in the test`;
  return `${found} of ${sent.length} notifications of the record are in this test${apart}${more}`;
}

function fingerprintsOf({ firing }: Pick<RecordedAttempt, 'firing'>): string {
  return firing.map(fingerprint).sort().join();
}
