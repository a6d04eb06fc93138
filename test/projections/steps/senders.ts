/**
 * Generates fleets of real senders, and the pages that they deserve.
 *
 * A fleet lives for 60 rounds of one interval each. It has an incident from round 20 to round 40. No habit of a sender
 * changes what is true, so the right pages are known without any model of Tocsin.
 */

import type { ExpressionSketch } from '../../support/scenario-config.ts';
import { randomFrom, type Life, type Wanted } from './lives.ts';
import type { Arrival } from './run.ts';

export const INTERVALS = [10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600];
const ROUNDS = 60;
const BAD = 20;
const GOOD = 40;
const HOSTS = 4;
/** A page may come this many intervals after its cause, plus the window, `for`, and the time between two batches. */
const DELAY_INTERVALS = 7;

/** One host during one round. */
interface Moment {
  readonly host: number;
  readonly isBad: boolean;
}

interface Subject {
  /** `window` is three intervals long. */
  readonly check: (window: string) => ExpressionSketch;
  /** Returns the value of a gauge, or the growth per second of a counter. Returns null if the host is dead. */
  readonly measure: (moment: Moment) => number | null;
  readonly isCounter?: true;
  /** Whether the check has one instance for each host, so that the fleet has only one host. */
  readonly isAlone?: true;
}

const series = { x: 'h.*.x' };
const rising = ({ isBad }: Moment): number => (isBad ? 200 : 100);
const falling = ({ isBad }: Moment): number => (isBad ? 10 : 100);
const dying = ({ host, isBad }: Moment): number | null => (isBad && host === 0 ? null : 100);

/** Each threshold of a total lies so close to the truth that one missing host would cross it. */
export const SUBJECTS = {
  'a count of hosts': { check: () => ({ series, value: 'count(x)', below: 4 }), measure: dying },
  'a low total': { check: () => ({ series, value: 'sum(x)', below: 350 }), measure: dying },
  'a high total': { check: () => ({ series, value: 'sum(x)', above: 750 }), measure: rising },
  'an average': {
    check: () => ({ series, value: 'avg(x)', above: 190 }),
    measure: ({ host, isBad }) => (host > 0 ? 100 : isBad ? 500 : 180),
  },
  'a percentile': {
    check: () => ({ series, value: 'percentile(x, 90)', above: 150 }),
    measure: (moment) => (moment.host === 0 ? rising(moment) : 100),
  },
  'a total of short averages': {
    check: () => ({ series, value: 'sum(avg(x, 1m))', below: 350 }),
    measure: falling,
  },
  'an average over time': {
    check: (window) => ({ series: series.x, value: `avg(series, ${window})`, above: 150 }),
    measure: rising,
    isAlone: true,
  },
  'a high rate': {
    check: (window) => ({ series: series.x, value: `rate(series, ${window})`, above: 185 }),
    measure: ({ isBad }) => (isBad ? 400 : 50),
    isCounter: true,
    isAlone: true,
  },
  'a low total of rates': {
    check: (window) => ({ series, value: `sum(rate(x, ${window}))`, below: 310 }),
    measure: falling,
    isCounter: true,
  },
} satisfies Record<string, Subject>;

export type SubjectName = keyof typeof SUBJECTS;

/** Returns the life of a fleet. Each host has its own jitter, of up to half an interval in both directions. */
export function fleetOf(name: SubjectName, interval: number, seed: number): Life {
  const subject: Subject = SUBJECTS[name];
  const random = randomFrom(`${seed} ${name} ${interval}`);
  const pick = <Item>(items: readonly Item[]): Item =>
    items[Math.floor(random() * items.length)] as Item;
  const lasts = pick([0, 2 * interval]);
  const batch = interval <= 30 ? pick([0, 0, 60]) : 0;
  // The check is new, and hears each host from some moment of the first rounds on.
  const start = Math.floor(3 * interval * random());
  const arrivals: Arrival[] = [];
  for (let host = 0; host < (subject.isAlone ? 1 : HOSTS); host++) {
    const jitter = pick([0, 0.02, 0.2, 0.5, 0.5]);
    const phase = pick([0.5, 0.5 + random()]);
    const counter = subject.isCounter && counterOf(pick(FALLS), pick([10, 30, 50]));
    let lostAt = 0;
    let previous = 0;
    for (let round = 0; round < ROUNDS; round++) {
      const stamp = Math.floor(interval * (round + phase + jitter * (2 * random() - 1)));
      const isBad = stamp >= BAD * interval && stamp < GOOD * interval;
      let value = subject.measure({ host, isBad });
      if (counter && value !== null) value = counter(round, value * (stamp - previous));
      previous = stamp;
      // Two lost points in a row cannot be told from a death.
      if (round > lostAt + 6 && random() < 0.05) lostAt = round;
      else if (value !== null && stamp >= start) {
        const at = batch === 0 ? stamp : batch * Math.ceil(stamp / batch);
        arrivals.push({ series: `h.${host}.x`, value, stamp, at });
      }
    }
  }
  const check = { ...subject.check(`${3 * interval}s`), for: `${lasts}s` };
  const window = check.value?.includes(`${3 * interval}s`) === true ? 3 * interval : 60;
  const delay = DELAY_INTERVALS * interval + window + batch;
  const bad = BAD * interval;
  const good = GOOD * interval;
  const wanted: Wanted[] = [
    ['firing', bad + lasts, bad + lasts + delay],
    ['resolved', good, good + delay],
  ];
  const end = (ROUNDS - 1) * interval;
  const heard = arrivals.filter(({ at }) => at <= end).sort((a, b) => a.at - b.at);
  return { check, arrivals: heard, end, wanted };
}

/**
 * Returns the life of one uneven host under a check without steps. Either a relay holds back a whole breach and delivers
 * it in one write, or the host is healthy and sends a breach from two hours ago.
 */
export function mishapOf(mishap: 'a breach in one batch' | 'an old point', seed: number): Life {
  const random = randomFrom(`${seed} ${mishap}`);
  const interval = 10 + Math.floor(50 * random());
  const releasedAt = (BAD + 7) * interval;
  const isBatch = mishap === 'a breach in one batch';
  const arrivals = Array.from({ length: ROUNDS }, (_, round): Arrival => {
    const stamp = Math.floor(interval * (round + random()));
    const isHeld = isBatch && round >= BAD && stamp < releasedAt;
    const value = isHeld && round < BAD + 4 ? 200 : 100;
    return { series: 'h.0.x', value, stamp, at: isHeld ? releasedAt : stamp };
  });
  if (!isBatch) arrivals.push({ series: 'h.0.x', value: 200, stamp: -7_200, at: releasedAt - 0.5 });
  const wanted: Wanted[] = [
    ['firing', releasedAt, releasedAt],
    // The alert must last long enough to be notified, which is as long as its breach.
    ['resolved', releasedAt + 3 * interval, releasedAt + 6 * interval],
  ];
  return {
    check: { series: series.x, above: 150 },
    arrivals: arrivals.sort((a, b) => a.at - b.at),
    end: ROUNDS * interval,
    wanted: isBatch ? wanted : [],
  };
}

const FALLS = ['restarts', 'wraps', 'steps back'] as const;

/** Returns a function that adds to a counter, and returns its reading. The counter falls in the round `fallsAt`. */
function counterOf(fall: (typeof FALLS)[number], fallsAt: number) {
  let total = 1e9;
  return (round: number, gain: number): number => {
    const before = total;
    total += gain;
    if (round !== fallsAt) return total;
    if (fall === 'steps back') return before - 1;
    return (total = fall === 'restarts' ? Math.floor(gain / 2) : total - 2 ** 32);
  };
}
