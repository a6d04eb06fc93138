/** The status and the explanation of a check name the true cause of an alert that waits or goes on. */

import { describe, expect, it } from 'vitest';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { explain } from '../../../src/io/service/queries/explain/explain.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { Watch } from './watch.ts';

const PLAIN_AND_EXPRESSION = ['series: a', 'series: a, value: series', 'series: {x: a}, value: x'];

describe.each(PLAIN_AND_EXPRESSION)('a check with %s', (keys) => {
  it('says that `recover` sustains a pending breach', () => {
    const watch = new Watch([`${keys}, above: 90, recover: 70, for: 15m`]);

    watch.live(10, 60, (i) => ({ a: i === 5 ? 91 : 75 }));
    expect(watch.explanation).toMatch(/^pending.*75 has not passed.*`for` goes on counting/);
    const { now, state } = watch.scenario;
    const [pending] = runToCompletion(
      explain({ now, state, localTimeIn }, { matchers: [] }, ''),
    ).pending;
    expect(pending?.evaluation?.text ?? pending?.text).toContain('`for` goes on counting');

    watch.live(15, 60, () => ({ a: 75 }));
    expect(watch.explanation).toBe('firing: 75 has not passed the threshold of `recover`');
  });

  it.each(['above: 99', 'above: 99, recover: 97', 'outside: [0, 99]'])(
    'says that no reading has come since an edit to %s',
    (loosened) => {
      const watch = new Watch([`${keys}, above: 90`]).live(5, 60, () => ({ a: 95 }));

      watch.scenario.wait('10s');
      watch.reload([`${keys}, ${loosened}`]);

      expect(watch.explanation).toMatch(
        /^firing: 95 is not .*no reading has come since the check was edited at /,
      );
      expect(watch.explanation).not.toContain('recover');
    },
  );
});

describe('a check with `for` on a job that reports once an hour', () => {
  const afterFullDisk = (keys: string): Watch =>
    new Watch([
      `series: {used: used, size: size}, value: used / size, above: 0.9, for: 5m, ${keys}`,
    ]).live(3, 3_600, (i) => ({ used: i < 2 ? 50 : 95, size: 100 }));

  it.each([
    ['', '1m', /waits for the next point.*write stale_after/],
    ['', '30m', /waits for the next point.*write stale_after/],
    ['step: 1h', '30m', /waits for the next point.*remove step/],
  ])('and with the keys "%s" says after %s that it waits', (keys, wait, expected) => {
    const watch = afterFullDisk(keys);

    watch.scenario.wait(wait);

    expect(watch.status).toMatchObject({
      pending: 1,
      notes: [{ kind: 'waits-for-point', count: 1, text: expect.stringMatching(expected) }],
    });
    expect(watch.explanation).toMatch(expected);
    expect(watch.instance.levels[0]?.firesAt).toBeNull();
  });

  it('does not wait with the key that it names', () => {
    const watch = afterFullDisk('stale_after: 2h');

    watch.scenario.wait('2m');
    expect([watch.status.pending, watch.status.notes]).toEqual([1, undefined]);

    watch.scenario.wait('6m');
    expect(watch.events).toEqual(['firing']);
  });
});

it('a pending check on a regular series does not say that it waits for a point', () => {
  const watch = new Watch(['series: {x: a}, value: x, above: 90, for: 5m']);

  watch.live(9, 10, () => ({ a: 1 })).live(1, 3_600, () => ({ a: 95 }));

  expect([watch.status.pending, watch.status.notes]).toEqual([1, undefined]);
});
