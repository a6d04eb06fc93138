/**
 * Configurations for scenarios, written as models: what a YAML file would say after reading, with
 * every default that Alertmanager has. No file is parsed here.
 */

import type {
  Check,
  Config,
  InhibitRule,
  Integration,
  IntervalPart,
  Receiver,
  Route,
  TimeInterval,
} from '../../src/commands/config/config.ts';
import type { ExpressionCheck } from '../../src/commands/config/expression-checks.ts';
import type { Heartbeat } from '../../src/commands/input/heartbeats.ts';
import { labelsFrom } from '../../src/commands/labels.ts';
import type { Matcher } from '../../src/commands/matchers.ts';

type Labels = Readonly<Record<string, string>>;

const UNITS_MS = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** Milliseconds of a span such as `90s`, `5m`, `4h` or `7d`. */
export function span(text: string): number {
  const [, digits, unit] = /^(\d+)(ms|s|m|h|d)$/.exec(text) ?? [];
  if (digits === undefined) throw new Error(`'${text}' is not a span such as 5m`);
  return Number(digits) * UNITS_MS[unit as keyof typeof UNITS_MS];
}

/** A matcher from the text that people write: `severity=~"critical|page"`, quotes optional. */
export function matcher(text: string): Matcher {
  const [, name, op, value] = /^([^=!~]+)(=~|!~|!=|=)"?(.*?)"?$/.exec(text) ?? [];
  if (name === undefined || value === undefined) throw new Error(`'${text}' is not a matcher`);
  return { name, op: op as Matcher['op'], value };
}

export function matchers(...texts: readonly string[]): readonly Matcher[] {
  return texts.map(matcher);
}

interface RouteSketch {
  readonly to?: string;
  readonly when?: readonly string[];
  readonly by?: readonly string[] | 'all';
  readonly wait?: string;
  readonly interval?: string;
  readonly repeat?: string;
  readonly continue?: boolean;
  readonly mute?: readonly string[];
  readonly active?: readonly string[];
  readonly routes?: readonly Route[];
}

/** A route; what is left out is Alertmanager's default, grouped by `alertname`. */
export function route(sketch: RouteSketch = {}): Route {
  const { by = ['alertname'] } = sketch;
  return {
    receiver: sketch.to ?? 'team',
    matchers: matchers(...(sketch.when ?? [])),
    groupBy: by === 'all' ? [] : by,
    groupByAll: by === 'all',
    groupWaitMs: span(sketch.wait ?? '30s'),
    groupIntervalMs: span(sketch.interval ?? '5m'),
    repeatIntervalMs: span(sketch.repeat ?? '4h'),
    continue: sketch.continue ?? false,
    muteIntervals: sketch.mute ?? [],
    activeIntervals: sketch.active ?? [],
    routes: sketch.routes ?? [],
  };
}

/** A receiver with one webhook for each flag given; the flag is `send_resolved`. */
export function receiver(name: string, ...sendResolved: readonly boolean[]): Receiver {
  const flags = sendResolved.length === 0 ? [true] : sendResolved;
  const integrations = flags.map((flag, position): Integration => ({
    type: 'webhook',
    position,
    sendResolved: flag,
    settings: '{}',
  }));
  return { name, integrations };
}

interface CheckSketch {
  readonly name?: string;
  readonly series?: string;
  readonly above?: number;
  readonly below?: number;
  readonly outside?: readonly [low: number, high: number];
  readonly missing?: string;
  readonly recover?: number;
  readonly for?: string;
  readonly labels?: Labels;
  readonly annotations?: Labels;
}

/** A check; without a condition it is `above: 90`. */
export function check(sketch: CheckSketch = {}): Check {
  const name = sketch.name ?? 'HighCpu';
  return {
    name,
    series: sketch.series ?? 'servers.*.cpu',
    condition: conditionOf(sketch),
    forMs: span(sketch.for ?? '0s'),
    labels: labelsFrom(Object.entries({ alertname: name, ...sketch.labels })),
    annotations: labelsFrom(Object.entries(sketch.annotations ?? {})),
  };
}

export interface ExpressionSketch {
  readonly name?: string;
  /** One pattern, or named inputs. */
  readonly series?: string | Readonly<Record<string, string>>;
  readonly value?: string;
  readonly when?: string;
  /** One threshold, or levels with the highest last. */
  readonly above?: number | Readonly<Record<string, number>>;
  readonly below?: number;
  readonly outside?: readonly [number, number];
  readonly recover?: number;
  /** A duration, or N and M. */
  readonly for?: string | readonly [number, number];
  readonly keepFiringFor?: string;
  readonly cooldown?: string;
  readonly step?: string;
  readonly delay?: string;
  readonly staleAfter?: string;
  readonly noData?: ExpressionCheck['noData'];
}

export function expressionCheck(sketch: ExpressionSketch): ExpressionCheck {
  const { name = 'HighCpu', series = 'servers.*.cpu', above, below, for: lasts = '0s' } = sketch;
  const isNamed = typeof series !== 'string';
  const threshold =
    (above ?? below ?? sketch.outside) === undefined ? null : conditionOf(sketch as CheckSketch);
  return {
    name,
    inputs: Object.entries(isNamed ? series : { series }).map(([input, pattern]) => ({
      name: input,
      pattern,
    })),
    isNamed,
    value: sketch.value ?? null,
    when: sketch.when ?? null,
    levels:
      typeof above === 'object'
        ? Object.entries(above).map(([severity, bound]) => ({
            severity,
            threshold: conditionOf({ above: bound }),
          }))
        : [{ severity: null, threshold }],
    forMs: typeof lasts === 'string' ? span(lasts) : 0,
    among: typeof lasts === 'string' ? null : { count: lasts[0], readings: lasts[1] },
    keepFiringMs: span(sketch.keepFiringFor ?? '0s'),
    cooldownMs: span(sketch.cooldown ?? '0s'),
    staleAfterMs: span(sketch.staleAfter ?? '10m'),
    noData: sketch.noData ?? 'keep',
    ...(sketch.step && { stepMs: span(sketch.step) }),
    ...(sketch.delay && { delayMs: span(sketch.delay) }),
    labels: labelsFrom([['alertname', name]]),
    annotations: labelsFrom([]),
  };
}

export interface HeartbeatSketch extends Pick<CheckSketch, 'annotations' | 'labels' | 'name'> {
  readonly interval?: string;
  readonly cron?: string;
  readonly grace?: string;
  readonly keyHash?: string;
}

/** A heartbeat; by default `backup`, due each ten minutes with a grace of two. */
export function heartbeat(sketch: HeartbeatSketch = {}): Heartbeat {
  const { cron, name = 'backup' } = sketch;
  return {
    name,
    intervalMs: cron === undefined ? span(sketch.interval ?? '10m') : 0,
    cron: cron === undefined ? null : { expression: cron, zone: 'UTC' },
    graceMs: span(sketch.grace ?? '2m'),
    keyHash: sketch.keyHash ?? '',
    labels: labelsFrom(Object.entries({ alertname: name, ...sketch.labels })),
    annotations: labelsFrom(Object.entries(sketch.annotations ?? {})),
  };
}

function conditionOf({ above = 90, below, outside, missing, recover }: CheckSketch) {
  const none = { low: 0, high: 0, recoverLow: 0, recoverHigh: 0, missingMs: 0 };
  if (missing !== undefined) {
    return { ...none, kind: 'missing' as const, missingMs: span(missing) };
  }
  if (outside !== undefined) {
    const [low, high] = outside;
    return { ...none, kind: 'outside' as const, low, high, recoverLow: low, recoverHigh: high };
  }
  if (below !== undefined) {
    return { ...none, kind: 'below' as const, low: below, recoverLow: recover ?? below };
  }
  return { ...none, kind: 'above' as const, high: above, recoverHigh: recover ?? above };
}

export function inhibit(source: string, target: string, ...equal: readonly string[]): InhibitRule {
  return { sourceMatchers: matchers(source), targetMatchers: matchers(target), equal };
}

type Range = readonly [from: number, to: number];

/** A time interval of one part, each field a list of ranges. */
export function interval(
  name: string,
  part: Partial<Record<Exclude<keyof IntervalPart, 'zone'>, readonly Range[]>>,
  zone = 'UTC',
): TimeInterval {
  const ranges = (given: readonly Range[] = []) => given.map(([from, to]) => ({ from, to }));
  const { times, weekdays, daysOfMonth, months, years } = part;
  return {
    name,
    parts: [
      {
        times: ranges(times),
        weekdays: ranges(weekdays),
        daysOfMonth: ranges(daysOfMonth),
        months: ranges(months),
        years: ranges(years),
        zone,
      },
    ],
  };
}

/** A configuration that notifies `team` through one webhook, unless the arguments say otherwise. */
export function config(model: Partial<Config> = {}): Config {
  return {
    resolveTimeoutMs: span('5m'),
    route: route(),
    receivers: [receiver('team')],
    inhibitRules: [],
    timeIntervals: [],
    checks: [],
    monitors: [],
    ...model,
  };
}
