/**
 * Works out how far back a request to Graphite must read. The monitor's `from` is only the minimum.
 *
 * Every request covers two polls, two buckets of `summarize`, and a closed step of its slowest series. The first request,
 * and the first after an outage, also covers the windows of the checks.
 *
 * Graphite answers a longer range from a coarser archive if the fine archive is too short, and the answer may be too large
 * or too slow. So a range that is only useful, and not needed, is a second request. If that fails, the first answer counts.
 */

import { DAY_MS, HOUR_MS } from '#base/lib/time/durations.ts';
import { longestBucketMs } from '#base/lib/time/graphite-spans.ts';
import { stepMsOf, type Rendered } from './rendered-json.ts';
import type { Outcome } from './target-groups.ts';

/** The functions that only name or select series, so that their points are as finished as the stored points. */
const KEEPS_POINTS = /^(?:alias\w*|seriesByTag|exclude|grep|group)$/;
/** The functions whose result depends on the whole range, so that a longer range would change its meaning. */
const USES_RANGE =
  /^(?:integral|aggregateLine|offsetToZero|minMax|mostDeviant|linearRegression|filterSeries|nPercentile|\w+[a-z]Percentile|(?:highest|lowest)(?!Current)\w*|(?:average|maximum|minimum)(?:Above|Below))$/;

/** The ranges that are tried in turn if a response has too few points to show its step, and how often that is done. */
const PROBES = { rangesMs: [3 * HOUR_MS, 3 * DAY_MS], everyMs: 6 * HOUR_MS } as const;

function functionsIn(target: string): readonly string[] {
  return target.replaceAll(/'[^']*'|"[^"]*"/g, '').match(/\w+(?=\s*\()/g) ?? [];
}

/** Whether Graphite computes the points of a target. Its last point is then unfinished until its step has ended. */
export function isComputed(target: string): boolean {
  return functionsIn(target).some((name) => !KEEPS_POINTS.test(name));
}

function usesRange(target: string): boolean {
  return functionsIn(target).some((name) => USES_RANGE.test(name));
}

/**
 * Returns one of a few names. Only targets with the same name share a request, because a response does not say which
 * target a series belongs to, and because a long range would make the series of other targets large or coarse.
 */
export function kindOfTarget(target: string, fromMs: number): string {
  if (!isComputed(target)) return 'stored';
  const bucketMs = longestBucketMs([target]);
  if (2 * bucketMs > fromMs) return bucketMs > HOUR_MS ? 'long buckets' : 'buckets';
  return usesRange(target) ? 'whole range' : 'computed';
}

/** Sends a request for a range. If `isOptional` is set, the request gives up in time for the poll to succeed without it. */
type AskRange = (rangeMs: number, isOptional: boolean) => Promise<Outcome>;

export interface RangeOptions {
  /** The length of the monitor's `from`, or 0 if that is no duration. Such a `from` is sent as it is. */
  readonly fromMs: number;
  readonly intervalMs: number;
  /** Returns how much history the windows of the checks need of the series that Graphite names `target`. */
  readonly pastMsOf: (target: string) => number;
}

/** Chooses the ranges for the targets of one kind. */
export class Ranges {
  readonly #options: RangeOptions;
  /** The range that the step of the slowest series has turned out to need. */
  #learnedMs = 0;
  #probedAt = -Infinity;
  #answeredAt = -Infinity;

  constructor(options: RangeOptions) {
    this.#options = options;
  }

  /** Returns Graphite's answer for the targets, and the length of the range that it covers. */
  async ask(
    targets: readonly string[],
    askRange: AskRange,
    nowMs: number,
  ): Promise<readonly [outcome: Outcome, rangeMs: number]> {
    const { fromMs, intervalMs } = this.#options;
    if (fromMs === 0) return [await askRange(0, false), 0];
    const bucketMs = longestBucketMs(targets);
    // Buckets may begin at the start of the range, so a longer range must consist of whole buckets.
    const rounded = (ms: number): number =>
      ms <= fromMs ? fromMs : Math.ceil(ms / (bucketMs || 1_000)) * (bucketMs || 1_000);
    const isFixed = targets.some(usesRange);
    // The newest closed bucket began up to two buckets ago.
    const rangeMs = rounded(Math.max(2 * bucketMs, isFixed ? 0 : 2 * intervalMs, this.#learnedMs));
    const outcome = await askRange(rangeMs, false);
    if (!outcome.ok) [this.#learnedMs, this.#probedAt] = [0, -Infinity];
    if (!outcome.ok || isFixed) return [outcome, rangeMs];

    const askWider = async (ms: number): Promise<Extract<Outcome, { ok: true }> | null> => {
      const wider = await askRange(ms, true).catch(() => null);
      return wider?.ok === true && keepsSteps(outcome.rendered, wider.rendered) ? wider : null;
    };
    if (nowMs - this.#probedAt >= PROBES.everyMs && hidesStep(outcome.rendered, targets, nowMs)) {
      this.#probedAt = nowMs;
      for (const ms of PROBES.rangesMs.filter((each) => each > rangeMs)) {
        const probe = await askWider(ms);
        if (probe === null) break;
        this.#learnedMs = Math.min(ms, 3 * longestStepMs(probe.rendered));
        if (!hidesStep(probe.rendered, targets, nowMs)) break;
      }
    }
    const unreadMs = nowMs - this.#answeredAt;
    this.#answeredAt = nowMs;
    const pastMs = unreadMs > rangeMs ? Math.min(unreadMs, this.#pastMs(outcome.rendered)) : 0;
    const widerMs = rounded(Math.max(pastMs, this.#learnedMs));
    const wider = widerMs > rangeMs ? await askWider(widerMs) : null;
    return wider === null ? [outcome, rangeMs] : [wider, widerMs];
  }

  /** Returns the longest history that a check needs of the series, with a margin for the steps at both ends. */
  #pastMs(rendered: Rendered): number {
    let pastMs = 0;
    for (const { target } of rendered.series)
      pastMs = Math.max(pastMs, this.#options.pastMsOf(target));
    return pastMs === 0 ? 0 : pastMs + 3 * longestStepMs(rendered);
  }
}

/**
 * Whether the range is too short for the step of a series. If no step begins within the range, Whisper returns only the
 * next step, which lies in the future. A computed series needs two points, because its last point is unfinished.
 */
function hidesStep({ series }: Rendered, targets: readonly string[], nowMs: number): boolean {
  const needsTwo = targets.some(isComputed);
  return series.some(
    ({ points }) =>
      points.length < 2 && (needsTwo || (points[0]?.seconds ?? Infinity) * 1_000 > nowMs),
  );
}

function longestStepMs({ series }: Rendered): number {
  return series.reduce((ms, each) => Math.max(ms, stepMsOf(each)), 0);
}

/** Whether the answer for a longer range is as fine as the first answer. */
function keepsSteps(first: Rendered, wider: Rendered): boolean {
  const steps = new Map(wider.series.map((each) => [each.target, stepMsOf(each)]));
  return first.series.every((each) => {
    const step = stepMsOf(each);
    const widerStep = steps.get(each.target) ?? Infinity;
    return step === 0 || widerStep <= step;
  });
}
