/** The times of points in an `observe` command: what the fold reads, and what they cost in the log. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  NO_TIME,
  POINT_TIME_MAX,
  sentTimes,
  timeOfPoint,
  timesField,
  type Observe,
} from '../../src/commands/input/observe.ts';
import { decodeBatch, encodeBatch } from '../../src/log/codec.ts';

const NOW = Date.parse('2026-01-05T00:00:00Z');

function pointsAt(times: readonly number[]): Observe {
  const ids = new Int32Array(times.length);
  const values = new Float64Array(times.length);
  return { kind: 'observe', source: 'carbon', names: [], ids, values, ...timesField(times) };
}

function encoded(command: Observe): Uint8Array {
  return encodeBatch({ at: NOW, commands: [command] });
}

describe('the time of a point', () => {
  it('is read from the log as the sender wrote it', async () => {
    const time = fc.oneof(
      fc.constantFrom(NO_TIME, 1, NOW, POINT_TIME_MAX),
      fc.integer({ min: -95, max: 95 }).map((seconds) => NOW + 1_000 * seconds),
      fc.integer({ min: -40, max: 40 }).map((ms) => NOW + ms),
    );
    const runs = fc.array(fc.tuple(time, fc.constantFrom(1, 2, 3, 200)));
    await fc.assert(
      fc.property(runs, (each) => {
        const times = [NOW, ...each.flatMap(([one, count]) => Array<number>(count).fill(one))];
        const [read] = decodeBatch(encoded(pointsAt(times))).commands;
        expect(sentTimes(read as Observe)?.join()).toBe(times.join());
      }),
    );
  });

  it('is the time of arrival if the point has no time, or is over a minute ahead', () => {
    const command = pointsAt([NOW - 3_600_000, NO_TIME, NOW + 60_000, NOW + 60_001]);
    const times = [0, 1, 2, 3].map((i) => timeOfPoint(command, i, NOW) - NOW);
    expect(times).toEqual([-3_600_000, 0, 60_000, 0]);
    expect(timeOfPoint(pointsAt([NO_TIME]), 0, NOW)).toBe(NOW);
  });

  it.each<[string, (i: number) => number, number]>([
    ['one flush of statsd', () => NOW, 0.03],
    ['hosts that send 20 points each', (i) => NOW - 1_000 * ((Math.floor(i / 20) * 7) % 10), 0.2],
    ['a relay that mixes the points of a minute', (i) => NOW - 1_000 * ((i * i) % 59), 1.03],
    ['a sender that stamps each point in milliseconds', (i) => NOW + Math.floor(i / 3), 1.03],
  ])('takes about a byte or less before compression: %s', (_, timeOf, bytesMax) => {
    const times = Array.from({ length: 500 }, (_none, i) => timeOf(i));
    const without = encoded(pointsAt(times.map(() => NO_TIME))).length;
    expect((encoded(pointsAt(times)).length - without) / 500).toBeLessThanOrEqual(bytesMax);
  });

  it.each([
    ['too few times', [254]],
    ['too many times', [254, 255, 9]],
    ['a number without an end', [254, 252, 200]],
    ['a time before 1970', [254, 0]],
  ])('is refused with %s', (_, bytes) => {
    const command = { ...pointsAt([NOW, NOW]), times: Uint8Array.from(bytes) };
    expect(() => encoded(command)).toThrow('times: does not have one valid time for each reading');
  });
});
