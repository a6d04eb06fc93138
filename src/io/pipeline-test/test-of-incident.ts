/**
 * Creates a test from an incident: the same inputs at regular intervals, and receivers that fail
 * when they failed.
 *
 * Promise: pure; the result can be written to a file and read back.
 */

import { labelPairs } from '../../commands/labels.ts';
import { MINUTE_MS, SECOND_MS } from '../lib/time/durations.ts';
import type { Incident, Reading, RecordedAttempt } from './incident.ts';
import type { UserAction, PipelineTest, TestOverride, TestReceiver } from './pipeline-test.ts';
import type { Samples } from './series-notation.ts';
import type { Span } from './test-times.ts';

/** Common intervals; the longest one that loses no reading is used. */
const INTERVALS_MS = [1, 2, 5, 10, 15, 20, 30, 60].map((seconds) => seconds * SECOND_MS);
/** A shorter answer counts as immediate. */
const LATENCY_MS_MIN = SECOND_MS;

export function testOfIncident(name: string, incident: Incident): PipelineTest {
  const { alerts, from, series, to } = incident;
  const startAt = wholeSeconds(from);
  const endMs = wholeSeconds(to - startAt) + SECOND_MS;
  const intervalMs = intervalOf([...series.values()]);
  return {
    name,
    line: 1,
    startAt,
    endMs,
    intervalMs,
    series: [...series]
      .filter(([, readings]) => readings.length > 0)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([each, readings]) => {
        return { name: each, samples: samplesOf(readings, { startAt, endMs, intervalMs }) };
      }),
    alerts: alerts.map(({ from: firesAt, labels, to: endsAt }) => {
      const atMs = wholeSeconds(firesAt - startAt);
      const forMs =
        endsAt === null ? null : Math.max(SECOND_MS, wholeSeconds(endsAt - startAt) - atMs);
      return { atMs, forMs, labels, annotations: [] };
    }),
    pings: incident.pings.map(({ at, ping }) => ({ atMs: wholeSeconds(at - startAt), ping })),
    results: [],
    people: [...silencesOf(incident, startAt), ...acksOf(incident, startAt)].sort(
      (a, b) => a.atMs - b.atMs,
    ),
    overrides: overridesOf(incident, startAt),
    receivers: receiversOf(incident, startAt),
    expect: { pages: [], none: [], withheld: [] },
  };
}

function wholeSeconds(ms: number): number {
  return Math.max(0, Math.floor(ms / SECOND_MS) * SECOND_MS);
}

/** By the usual distance of two readings of one series. */
function intervalOf(all: readonly (readonly Reading[])[]): number {
  const distances = all.flatMap((readings) =>
    readings.slice(1).map(({ at }, i) => at - (readings[i]?.at ?? at)),
  );
  if (distances.length === 0) return MINUTE_MS;
  const median = distances.sort((a, b) => a - b)[distances.length >>> 1] ?? 0;
  // A little less than the distance, because monitors are not exact.
  return INTERVALS_MS.findLast((each) => each <= median * 1.05) ?? SECOND_MS;
}

/** The last reading of each step; at a step of two, the later one counts. */
function samplesOf(
  readings: readonly Reading[],
  { endMs, intervalMs, startAt }: Pick<PipelineTest, 'endMs' | 'intervalMs' | 'startAt'>,
): Samples {
  const steps = Math.floor(endMs / intervalMs) + 1;
  const samples = Array.from({ length: steps }, (): number | null => null);
  for (const { at, value } of readings) {
    const step = Math.min(steps - 1, Math.ceil((at - startAt) / intervalMs));
    samples[step] = value;
  }
  return samples.slice(0, samples.findLastIndex((value) => value !== null) + 1);
}

function acksOf({ acks }: Incident, startAt: number): readonly UserAction[] {
  return acks.map(({ ack, at, labels }) => {
    // It is rounded up, so that it follows the notification that it answers.
    const atMs = Math.ceil((at - startAt) / SECOND_MS) * SECOND_MS;
    const matchers = [...labelPairs(labels)].map(
      ([name, value]) => ({ name, op: '=', value }) as const,
    );
    if (ack === null) return { kind: 'unack', atMs, matchers };
    const forMs =
      ack.expiresAt === 0 ? null : Math.max(SECOND_MS, wholeSeconds(ack.expiresAt - at));
    return { kind: 'ack', atMs, forMs, matchers, by: ack.author || 'somebody' };
  });
}

function silencesOf({ silences }: Incident, startAt: number): readonly UserAction[] {
  return silences.flatMap(({ by, expiredAt, from, matchers, to }): readonly UserAction[] => {
    const atMs = wholeSeconds(from - startAt);
    const forMs = Math.max(SECOND_MS, wholeSeconds(to - startAt) - atMs);
    const silence: UserAction = { kind: 'silence', atMs, forMs, matchers, by: by || 'somebody' };
    if (expiredAt === null) return [silence];
    const endsMs = Math.max(atMs, wholeSeconds(expiredAt - startAt));
    return [silence, { kind: 'expire', atMs: endsMs, matchers }];
  });
}

/** The overrides that cover a part of the range. An override that began before the range begins with the test. */
function overridesOf({ overrides, to }: Incident, startAt: number): readonly TestOverride[] {
  return overrides
    .filter(({ endsAt, startsAt }) => endsAt > startAt && startsAt <= to)
    .map(({ at, cancelledAt, endsAt, person, schedule, startsAt }) => {
      const atMs = wholeSeconds(startsAt - startAt);
      return {
        schedule,
        person,
        atMs,
        forMs:
          endsAt > to + SECOND_MS
            ? null
            : Math.max(SECOND_MS, wholeSeconds(endsAt - startAt) - atMs),
        createdMs: wholeSeconds(at - startAt),
        cancelledMs: cancelledAt === null ? null : wholeSeconds(cancelledAt - startAt),
      };
    });
}

function receiversOf({ tries }: Incident, startAt: number): readonly TestReceiver[] {
  const byIntegration = new Map<string, RecordedAttempt[]>();
  for (const each of tries.toSorted((a, b) => a.at - b.at)) {
    const known = byIntegration.get(each.integration);
    if (known === undefined) byIntegration.set(each.integration, [each]);
    else known.push(each);
  }
  return [...byIntegration].flatMap(([name, all]) => {
    const down = outagesOf(all, startAt);
    const latencyMs = latencyOf(all);
    return down.length === 0 && latencyMs === 0 ? [] : [{ name, down, latencyMs }];
  });
}

/** From the first of several failures to the next delivery. */
function outagesOf(tries: readonly RecordedAttempt[], startAt: number): readonly Span[] {
  const outages: Span[] = [];
  let from: number | null = null;
  for (const { at, isDelivered } of tries) {
    const atMs = wholeSeconds(at - startAt);
    if (!isDelivered) from ??= atMs;
    else if (from !== null) {
      outages.push({ from, to: Math.max(atMs, from + SECOND_MS) });
      from = null;
    }
  }
  return from === null ? outages : [...outages, { from, to: Infinity }];
}

function latencyOf(tries: readonly RecordedAttempt[]): number {
  const times = tries.filter(({ isDelivered }) => isDelivered).map(({ tookMs }) => tookMs);
  const median = times.sort((a, b) => a - b)[times.length >>> 1] ?? 0;
  return median < LATENCY_MS_MIN ? 0 : wholeSeconds(median);
}
