/**
 * What happens to the senders of a check in an ordinary month. A life lasts 90 minutes, with a true incident from minute
 * 40 to minute 70. Each situation strikes twice: once while all is well, and once during the incident.
 *
 * No situation changes what is true, so the right pages are known without any model of Tocsin.
 */

import type { OrdinaryCheck } from './checks.ts';
import type { Arrival } from './run.ts';

export const INCIDENT = [2_400, 4_200] as const;
export const STRIKES = [1_200, 3_480] as const;

export interface Sent extends Arrival {
  readonly place: number;
  readonly isCount: boolean;
  readonly isLastMetric: boolean;
}

export interface Situation {
  /** By default a situation applies to every check. */
  readonly appliesTo?: (check: OrdinaryCheck, name: string) => boolean;
  readonly sendsZeros?: true;
  /** Two hosts report within a second of the end of a step. */
  readonly isOnBoundary?: true;
  readonly restartsCounter?: true;
  readonly fleetSize?: (time: number) => number;
  /** A host has a new name whenever this number changes. */
  readonly release?: (time: number, place: number) => number;
  /** Returns what arrives of a point that was sent. */
  readonly transport?: (point: Sent, interval: number) => readonly Sent[];
  readonly outages?: readonly (readonly [number, number])[];
  /** By how many seconds the pages may be later than usual, and earlier than the incident in Tocsin's time. */
  readonly excusesLate?: number;
  readonly excusesEarly?: number;
  readonly startsAt?: number;
  /** All senders stop for good. The life ends 20 minutes later. */
  readonly stopsAt?: number;
}

const strikeAt = (time: number, seconds: number): number | undefined =>
  STRIKES.find((start) => start <= time && time < start + seconds);
const strikesBy = (time: number): number => STRIKES.filter((start) => start <= time).length;

const fleets = ({ isFleet }: OrdinaryCheck): boolean => isFleet === true;
const having = (type: string) => (check: OrdinaryCheck) =>
  Object.values(check.metrics).some((metric) => metric.type === type);
const except =
  (...names: string[]) =>
  (_: OrdinaryCheck, name: string) =>
    !names.includes(name);

const lostFor = (seconds: number) => (point: Sent) =>
  strikeAt(point.at, seconds) === undefined ? [point] : [];
const spooledFor = (seconds: number) => (point: Sent) => {
  const start = strikeAt(point.at, seconds);
  return [start === undefined ? point : { ...point, at: start + seconds + (point.place % 3) }];
};
const slowClock = (seconds: number): Situation => ({
  transport: (point) => [point.place === 0 ? { ...point, stamp: point.stamp - seconds } : point],
  excusesLate: Math.max(60, seconds),
  excusesEarly: seconds,
});

/** Graphite is polled every 20 seconds. While a step is open, it shows the part of a count that it has so far. */
function polled(point: Sent, interval: number): readonly Sent[] {
  const stamp = point.stamp - (point.stamp % interval);
  const pollAfter = (time: number): number => 7 + 20 * Math.ceil(time / 20);
  const whole = {
    ...point,
    stamp,
    isPolled: true,
    at: pollAfter(point.isCount ? stamp + interval - 1 : point.at),
  };
  const partial = { ...whole, value: point.value / 20, at: pollAfter(stamp + 1) };
  return point.isCount && partial.at < whole.at ? [partial, whole] : [whole];
}

const outages = STRIKES.map((start) => [start, start + 420] as const);

/** `Lag` is left out where the stamps of its inputs can fall into different steps, which is a documented limit. */
export const SITUATIONS: Readonly<Record<string, Situation>> = {
  'a calm day': {},
  'statsd sends zeros': { appliesTo: having('count'), sendsZeros: true },
  'stamps jitter around the end of a step': { appliesTo: except('Lag'), isOnBoundary: true },
  'a counter restarts': { appliesTo: having('counter'), restartsCounter: true },
  'a deploy replaces all hosts': { appliesTo: fleets, release: strikesBy },
  'a deploy replaces a host each minute': {
    appliesTo: fleets,
    release: (time, place) => strikesBy(time - 60 * place),
  },
  'the fleet grows and shrinks': {
    // The windows of the old hosts still show their former share, while the new hosts already add theirs.
    appliesTo: (check, name) => fleets(check) && name !== 'RateHigh',
    fleetSize: (time) => (strikesBy(time) === 1 ? 6 : 4),
  },
  'one point is lost': {
    transport: (point, interval) =>
      point.place === 0 && point.isLastMetric ? lostFor(interval)(point) : [point],
  },
  'a clock is 30 seconds behind': { ...slowClock(30), appliesTo: except('Lag') },
  'a clock is 5 minutes behind': slowClock(300),
  'the relay spools for 3 minutes': { transport: spooledFor(180) },
  'the relay drops 2 minutes': { transport: lostFor(120) },
  'Graphite is polled': { transport: polled, excusesLate: 120 },
  'Tocsin is down, and points are lost': { transport: lostFor(420), outages },
  'Tocsin is down, and the relay spools': { transport: spooledFor(460), outages },
  'everything stops while all is well': { stopsAt: STRIKES[0] },
  'everything stops in the incident': { stopsAt: STRIKES[1] },
  'the check is new in the incident': { appliesTo: except('NoOrders', 'Quota'), startsAt: 2_700 },
};
