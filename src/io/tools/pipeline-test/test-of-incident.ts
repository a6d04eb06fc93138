/**
 * Creates a test from an incident. The test has the same inputs, with readings aligned to regular intervals, and its
 * receivers fail at the same times. The result can be written to a file and read back.
 */

import { MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { ABSENCES, peopleOfOverride } from '#commands/on-call/overrides.ts';
import { equalMatchers } from '#state/match/matching.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Incident, Reading, RecordedAttempt } from './incident.ts';
import { requestOfEvent } from './intake-requests.ts';
import type {
  UserAction,
  PipelineTest,
  TestOverride,
  TestPoint,
  TestReceiver,
  TestRequest,
} from './pipeline-test.ts';
import type { Samples } from './series-notation.ts';
import type { Span } from './test-times.ts';

/**
 * The candidates for the test's interval. The longest that does not exceed the usual distance between readings is used.
 */
const INTERVALS_MS = [1, 2, 5, 10, 15, 20, 30, 60].map((seconds) => seconds * SECOND_MS);
/**
 * A point counts as late if its delay exceeds the usual delay of its series by more than this many steps. It is then
 * written under `points`.
 */
const LATE_STEPS = 2;
/** The maximum number of items in `points`, each of which takes a line. Further points are dropped. */
const POINTS_MAX = 10_000;
/** A receiver that responds faster than this is treated as responding immediately. */
const LATENCY_MS_MIN = SECOND_MS;

export function testOfIncident(name: string, incident: Incident): PipelineTest {
  const { alerts, aligned, from, series, to } = incident;
  const startAt = wholeSeconds(from);
  const endMs = wholeSeconds(to - startAt) + SECOND_MS;
  const intervalMs = intervalOf([...series.values()]);
  // The inputs of one check must keep their relative timestamps, so they all get the shift of the most punctual input.
  const alignedShiftMs = Math.min(
    ...[...aligned]
      .map((each) => series.get(each) ?? [])
      .filter(({ length }) => length > 0)
      .map((readings) => usualDelayMs(readings, intervalMs)),
  );
  const placed = [...series]
    .filter(([, readings]) => readings.length > 0)
    .sort(([a], [b]) => compareStrings(a, b))
    .map(([each, readings]) => {
      const ownMs = usualDelayMs(readings, intervalMs);
      const isAligned = aligned.has(each);
      const shiftMs = isAligned ? alignedShiftMs : ownMs;
      return placeReadings(
        each,
        readings,
        { startAt, endMs, intervalMs },
        { isAligned, ownMs, shiftMs },
      );
    });
  return {
    name,
    line: 1,
    startAt,
    endMs,
    intervalMs,
    hasBundles: incident.hasBundles,
    series: placed.map(({ name: each, samples }) => ({ name: each, samples })),
    points: placed.flatMap(({ points }) => points).slice(0, POINTS_MAX),
    alerts: alerts.map(({ from: firesAt, labels, to: endsAt }) => {
      const atMs = wholeSeconds(firesAt - startAt);
      const forMs =
        endsAt === null ? null : Math.max(SECOND_MS, wholeSeconds(endsAt - startAt) - atMs);
      return { atMs, forMs, labels, annotations: [] };
    }),
    pings: incident.pings.map(({ at, ping }) => ({ atMs: wholeSeconds(at - startAt), ping })),
    intakes: requestsOf(incident, startAt),
    results: [],
    people: [
      ...silencesOf(incident, startAt),
      ...acksOf(incident, startAt),
      ...closesOf(incident, startAt),
    ].sort((a, b) => a.atMs - b.atMs),
    overrides: overridesOf(incident, startAt),
    receivers: receiversOf(incident, startAt),
    expect: { pages: [], none: [], withheld: [] },
  };
}

function wholeSeconds(ms: number): number {
  return Math.max(0, Math.floor(ms / SECOND_MS) * SECOND_MS);
}

/** Chooses the test's interval from the median distance between two readings of a series. */
function intervalOf(all: readonly (readonly Reading[])[]): number {
  const distances = all.flatMap((readings) =>
    [...new Set(readings.map(({ time }) => time))]
      .sort((a, b) => a - b)
      .flatMap((time, i, times) => (i === 0 ? [] : [time - (times[i - 1] ?? time)])),
  );
  if (distances.length === 0) return MINUTE_MS;
  const median = distances.sort((a, b) => a - b)[distances.length >>> 1] ?? 0;
  // Allow 5%, because readings do not arrive at exact intervals.
  return INTERVALS_MS.findLast((each) => each <= median * 1.05) ?? SECOND_MS;
}

/** Returns the median delay of a series in whole steps. The sender's clock may be wrong by that much. */
function usualDelayMs(readings: readonly Reading[], intervalMs: number): number {
  const delays = readings.map(({ at, time }) => at - time).sort((a, b) => a - b);
  return Math.trunc((delays[delays.length >>> 1] ?? 0) / intervalMs) * intervalMs;
}

interface Placement {
  /** Whether a check puts the points of the series into steps of its own. */
  readonly isAligned: boolean;
  /** The usual delay of the series. */
  readonly ownMs: number;
  /** The time that is added to each timestamp. */
  readonly shiftMs: number;
}

/**
 * Puts each reading of a series at the step of its timestamp. If two readings fall on one step, the later reading wins.
 * A reading that arrived late or out of order becomes an item of `points` instead.
 */
function placeReadings(
  name: string,
  readings: readonly Reading[],
  { endMs, intervalMs, startAt }: Pick<PipelineTest, 'endMs' | 'intervalMs' | 'startAt'>,
  { isAligned, ownMs, shiftMs }: Placement,
): { readonly name: string; readonly samples: Samples; readonly points: readonly TestPoint[] } {
  const steps = Math.floor(endMs / intervalMs) + 1;
  const samples = Array.from({ length: steps }, (): number | null => null);
  const points: TestPoint[] = [];
  let newestTime = -Infinity;
  let newestStep = 0;
  for (const { at, replaces, time, value } of readings) {
    // A reading without a timestamp is placed at its arrival.
    const sinceStartMs = time === at ? at - startAt : time + shiftMs - startAt;
    // The steps of a check end at multiples of the interval, so an aligned reading must not move across such a time.
    const ownStep = isAligned
      ? Math.floor((sinceStartMs + (startAt % intervalMs)) / intervalMs)
      : Math.ceil(sinceStartMs / intervalMs);
    const step = Math.min(steps - 1, ownStep);
    const isOnTime = time > newestTime && at - time - ownMs <= LATE_STEPS * intervalMs;
    if (time === at || (isOnTime && step >= 0)) {
      samples[step] = value;
      newestStep = step;
    } else {
      const atMs = Math.max(wholeSeconds(at - startAt), newestStep * intervalMs);
      points.push({ series: name, value, atMs, timeMs: step * intervalMs, replaces });
    }
    if (time !== at || shiftMs === 0) newestTime = Math.max(newestTime, time);
  }
  const end = samples.findLastIndex((value) => value !== null) + 1;
  return { name, samples: samples.slice(0, end), points };
}

function acksOf({ acks }: Incident, startAt: number): readonly UserAction[] {
  return acks.map(({ ack, at, labels, reassigned }) => {
    // Round the time up, so that the acknowledgement still follows the notification that it answers.
    const atMs = Math.ceil((at - startAt) / SECOND_MS) * SECOND_MS;
    const matchers = equalMatchers(labels);
    if (reassigned !== undefined)
      return {
        kind: 'reassign',
        atMs,
        forMs: null,
        matchers,
        by: reassigned.author,
        to: reassigned.to,
      };
    if (ack === null) return { kind: 'unack', atMs, matchers };
    const forMs =
      ack.expiresAt === 0 ? null : Math.max(SECOND_MS, wholeSeconds(ack.expiresAt - at));
    return {
      kind: 'ack',
      atMs,
      forMs,
      matchers,
      by: ack.author || 'somebody',
      ...(ack.takenFrom !== undefined && { take: true }),
    };
  });
}

/** Leaves out the events of an intake that a later reload has added, because the test's configuration lacks it. */
function requestsOf(
  { config, definitions, intakes }: Incident,
  startAt: number,
): readonly TestRequest[] {
  const defined = definitions.flatMap(({ definition }) => definition.model.intakes ?? []);
  const known = new Map(
    [...defined, ...(config.config.intakes ?? [])].map((each) => [each.name, each]),
  );
  return intakes.events
    .toSorted((a, b) => a.at - b.at)
    .flatMap(({ action, at, id, intake: name, labels }) => {
      const intake = known.get(name);
      if (intake === undefined) return [];
      return [
        { atMs: wholeSeconds(at - startAt), request: requestOfEvent(intake, action, id, labels) },
      ];
    });
}

function closesOf({ intakes }: Incident, startAt: number): readonly UserAction[] {
  return intakes.closes.map(({ at, by, labels }) => ({
    kind: 'close',
    // Round the time up, so that the close still follows an acknowledgement of the same second.
    atMs: Math.ceil((at - startAt) / SECOND_MS) * SECOND_MS,
    forMs: null,
    matchers: equalMatchers(labels),
    by: by || 'somebody',
  }));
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

/**
 * Returns the overrides that cover a part of the range. An override that began before the range begins with the test.
 */
function overridesOf({ overrides, to }: Incident, startAt: number): readonly TestOverride[] {
  return overrides
    .filter(({ endsAt, startsAt }) => endsAt > startAt && startsAt <= to)
    .map((override) => {
      const { absence, at, cancelledAt, despite, endsAt, schedule, startsAt } = override;
      const atMs = wholeSeconds(startsAt - startAt);
      return {
        schedule,
        ...(schedule === ABSENCES && absence && { away: absence.person }),
        people: peopleOfOverride(override),
        atMs,
        forMs:
          endsAt > to + SECOND_MS
            ? null
            : Math.max(SECOND_MS, wholeSeconds(endsAt - startAt) - atMs),
        // An override beats an absence only if it is created later.
        createdMs: wholeSeconds(at - startAt) + (despite === undefined ? 0 : SECOND_MS),
        cancelledMs: cancelledAt === null ? null : wholeSeconds(cancelledAt - startAt),
      };
    });
}

function receiversOf({ tries }: Incident, startAt: number): readonly TestReceiver[] {
  const oldestFirst = tries.toSorted((a, b) => a.at - b.at);
  const byIntegration = Map.groupBy(oldestFirst, ({ integration }) => integration);
  return [...byIntegration].flatMap(([name, all]) => {
    const down = outagesOf(all, startAt);
    const latencyMs = latencyOf(all);
    return down.length === 0 && latencyMs === 0 ? [] : [{ name, down, latencyMs }];
  });
}

/** Returns the outages of an integration. Each lasts from a failed attempt until the next successful attempt. */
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
