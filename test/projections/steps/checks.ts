/** Twenty ordinary checks. Each comes with what its senders truly measure, while all is well and during an incident. */

import type { ExpressionSketch } from '../../support/scenario-config.ts';

/** One host during one sending interval. */
export interface Moment {
  readonly isBad: boolean;
  /** The host's place in the fleet, from 0, and its share of the traffic. */
  readonly place: number;
  readonly share: number;
  readonly seconds: number;
  readonly uptime: number;
  readonly random: () => number;
}

export interface Metric {
  /** Null if the host sends nothing. */
  readonly measure: (moment: Moment) => number | null;
  /** A `counter` and a `stock` send their running total, and only a counter restarts. statsd leaves out a `count` of 0. */
  readonly type?: 'counter' | 'stock' | 'count';
  /** The metric's own interval in seconds, if it is longer than the interval of the other metrics. */
  readonly interval?: number;
  /** The share of an interval by which the metric is read after the other metrics. */
  readonly offset?: number;
}

export interface OrdinaryCheck extends Pick<ExpressionSketch, 'above' | 'below'> {
  readonly value: string;
  readonly for?: string;
  readonly metrics: Readonly<Record<string, Metric>>;
  /** Whether the check combines the series of several hosts. */
  readonly isFleet?: true;
  /** What the silence of all senders truly means. By default it means nothing. */
  readonly silence?: 'is bad' | 'is good';
}

const roughly = (value: number, { random }: Moment): number => value * (0.97 + 0.06 * random());

const gauge = (good: number, bad: number): Metric => ({
  measure: (m) => roughly(m.isBad ? bad : good, m),
});
const load = (bad: number): Metric => ({
  measure: (m) => roughly(m.share * (m.isBad ? bad : 400), m),
});
const perSecond = (type: NonNullable<Metric['type']>, good: number, bad: number): Metric => ({
  type,
  measure: ({ isBad, seconds }) => seconds * (isBad ? bad : good),
});
const served = (bad: number): Metric => ({
  type: 'counter',
  measure: (m) => m.seconds * load(bad).measure(m)!,
});
const produced: Metric = { measure: ({ uptime }) => 5_000 + 100 * uptime };
const consumed: Metric = { measure: (m) => produced.measure(m)! - (m.isBad ? 900 : 10) };
const requests: Metric = {
  type: 'count',
  measure: ({ seconds, share }) => Math.round(40 * share * seconds),
};
const errors: Metric = {
  type: 'count',
  measure: ({ isBad, random, seconds, share }) =>
    share * seconds * (isBad ? 4 : random() < 0.15 ? 0.6 : 0),
};
const thrown: Metric = {
  type: 'count',
  measure: ({ isBad, random, seconds }) => (isBad ? seconds : Number(random() < seconds / 400)),
};
const aliveUnlessBad: Metric = { measure: ({ isBad, place }) => (isBad && place > 0 ? null : 1) };
const slowOnFirstHost: Metric = {
  measure: (m) => roughly(m.isBad && m.place === 0 ? 900 : 150, m),
};

const isFleet = true;

export const CHECKS: Readonly<Record<string, OrdinaryCheck>> = {
  TrafficLow: {
    isFleet,
    value: 'sum(rps)',
    below: 340,
    metrics: { rps: load(100) },
    silence: 'is bad',
  },
  TrafficHigh: { isFleet, value: 'sum(rps)', above: 480, metrics: { rps: load(800) } },
  FewHosts: {
    isFleet,
    value: 'count(up)',
    below: 4,
    metrics: { up: aliveUnlessBad },
    silence: 'is bad',
  },
  HotHosts: { isFleet, value: 'sum(cpu > 90)', above: 2, metrics: { cpu: gauge(40, 97) } },
  SlowestHost: {
    isFleet,
    value: 'max(p95)',
    above: 500,
    for: '2m',
    metrics: { p95: slowOnFirstHost },
  },
  RateHigh: { isFleet, value: 'sum(rate(n, 5m))', above: 480, metrics: { n: served(800) } },
  RateLow: {
    isFleet,
    value: 'sum(rate(n, 2m))',
    below: 280,
    for: '1m',
    metrics: { n: served(100) },
    silence: 'is bad',
  },
  ErrorRatio: {
    isFleet,
    value: 'sum(sum(errors, 5m)) / sum(sum(requests, 5m))',
    above: 0.012,
    metrics: { errors, requests },
  },
  ErrorsNow: {
    isFleet,
    value: 'default(sum(errors), 0) / sum(requests)',
    above: 0.03,
    for: '1m',
    metrics: { errors, requests },
  },
  Backlog: { isFleet, value: 'sum(p) - sum(c)', above: 500, metrics: { p: produced, c: consumed } },
  LoadPerHost: {
    isFleet,
    value: 'sum(rps) / count(up)',
    above: 120,
    for: '2m',
    metrics: { rps: load(1_000), up: { measure: () => 1, interval: 60 } },
  },
  CpuHigh: { value: 'avg(cpu, 5m)', above: 80, for: '2m', metrics: { cpu: gauge(40, 97) } },
  DiskFull: {
    value: 'used / (used + free)',
    above: 0.9,
    metrics: { used: gauge(50, 96), free: gauge(50, 4) },
  },
  Quota: {
    value: 'used / limit',
    above: 1,
    metrics: { used: gauge(50, 150), limit: { measure: () => 100, interval: 300 } },
  },
  Lag: { value: 'p - c', above: 500, metrics: { p: produced, c: { ...consumed, offset: 0.62 } } },
  QueryRate: { value: 'rate(n, 2m)', above: 500, metrics: { n: perSecond('counter', 200, 2_000) } },
  QueueGrowing: {
    value: 'delta(depth, 5m)',
    above: 300,
    metrics: { depth: perSecond('stock', 0.5, 5) },
  },
  NoOrders: {
    value: 'sum(orders, 1m)',
    below: 5,
    metrics: { orders: perSecond('count', 1, 0) },
    silence: 'is bad',
  },
  FewOrders: {
    value: 'sum(orders, 5m)',
    below: 255,
    metrics: { orders: perSecond('count', 1, 0.3) },
    silence: 'is bad',
  },
  Exceptions: { value: 'sum(thrown, 1m)', above: 10, metrics: { thrown }, silence: 'is good' },
};
