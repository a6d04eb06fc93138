/** The points that Graphite and Tocsin both get, and the disturbed order in which they arrive. */

export const STEP_SECONDS = 60;
export const STEPS = 100;

export interface StepPoint {
  readonly series: string;
  readonly value: number;
  /** The number of its step, from 0. */
  readonly step: number;
}

/** A number from 0 to 99 that looks random, and is the same in every run. */
function noise(step: number, salt: number): number {
  return Math.floor((((step + 1) ** 3 * 7_919 + (step + salt) ** 2 * 104_729) % 10_007) / 100.07);
}

const HOSTS = ['eu.a', 'eu.b', 'us.a', 'us.canary'];
const TAGGED = ['dc=eu-1;host=a', 'dc=eu-2;host=b', 'dc=us-1;host=c', 'dc=neu;host=d', 'host=e'];

/** The value of each series at a step; null where the series has no point. */
function valuesAt(step: number): readonly (readonly [string, number | null])[] {
  const isHole = step % 7 === 3 || (step >= 14 && step < 17);
  return [
    ['app.latency', noise(step, 1) / 4],
    ['app.drift', noise(step, 2) - 50],
    ['app.errors', isHole ? null : 1 + noise(step, 3)],
    ['db.queries', 1_000_000 + 600 * step + noise(step, 4)],
    ['db.used', 400 + noise(step, 5)],
    ['db.size', 1_000 + noise(step, 6)],
    ...HOSTS.map((host, i) => [`web.${host}.rps`, 100 + noise(step, 10 + i)] as const),
    ...TAGGED.map((tags, i) => [`cpu;${tags}`, 100 * i + noise(step, 20 + i)] as const),
  ];
}

export function pointsAt(step: number): readonly StepPoint[] {
  return valuesAt(step).flatMap(([series, value]) =>
    value === null ? [] : { series, value, step },
  );
}

export interface Delivery {
  readonly points: readonly StepPoint[];
  /** After this delivery, all points up to this step have arrived, and no later point. */
  readonly step: number;
  /** `stall`: the relay hangs meanwhile. `spool`: Tocsin is down meanwhile, and the relay keeps the points. */
  readonly fault: 'stall' | 'spool' | null;
}

function range(first: number, last: number): readonly number[] {
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}

/** Steps that arrive together, in their order of arrival. All other steps arrive one by one. */
const DISTURBED: readonly (readonly [steps: readonly number[], fault: Delivery['fault']])[] = [
  [[6, 5], null],
  [range(20, 23), 'stall'],
  [[33, 30, 32, 31], null],
  [range(40, 54), 'spool'],
  [[67, 66], null],
  [[72, 73, 75, 74, 76], 'stall'],
  [range(80, 87).toReversed(), null],
  [[91, 90, 92], 'spool'],
];

export const DELIVERIES: readonly Delivery[] = range(0, STEPS - 1).flatMap((step) => {
  const [steps, fault] = DISTURBED.find(([each]) => each.includes(step)) ?? [[step], null];
  return step === Math.max(...steps) ? { points: steps.flatMap(pointsAt), step, fault } : [];
});

/** Lines of the carbon protocol. `start` is the time of step 0 in epoch seconds. */
export function linesOf(points: readonly StepPoint[], start: number): string {
  return points
    .map(({ series, step, value }) => `${series} ${value} ${start + step * STEP_SECONDS}\n`)
    .join('');
}
