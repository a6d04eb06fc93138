import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Canceller } from '../../../../src/io/base/lib/cancellation.ts';
import type { Cancellation } from '../../../../src/io/base/ports/cancellation.ts';

type Step = readonly ['add' | 'remove', listener: number] | readonly ['abort', reason: string];

/** The listeners that were called, and the end. Listener 0 removes listener 1. */
function played(steps: readonly Step[], signal: Cancellation, abort: (reason: string) => void) {
  const called: number[] = [];
  const listeners: (() => void)[] = [0, 1, 2].map((n) => () => {
    called.push(n);
    if (n === 0) signal.removeEventListener('abort', listeners[1] as () => void);
  });
  for (const [what, value] of steps) {
    if (what === 'abort') {
      abort(value);
      continue;
    }
    const listener = listeners[value] as () => void;
    // No caller adds a listener twice.
    signal.removeEventListener('abort', listener);
    if (what === 'add') signal.addEventListener('abort', listener);
  }
  return { called, aborted: signal.aborted, reason: signal.reason };
}

test('a canceller does what an AbortController does', async () => {
  const step = fc.oneof(
    fc.tuple(fc.constantFrom('add' as const, 'add' as const, 'remove' as const), fc.nat(2)),
    fc.tuple(fc.constant('abort' as const), fc.string()),
  );
  await fc.assert(
    fc.property(fc.array(step), (steps) => {
      const ours = new Canceller();
      const theirs = new AbortController();
      expect(played(steps, ours, (reason) => ours.abort(reason))).toEqual(
        played(steps, theirs.signal, (reason) => theirs.abort(reason)),
      );
    }),
  );
});

test('an attempt ends with its sender, for the same reason, unless it has ended before', () => {
  const sender = new Canceller();
  const running = new Canceller(sender);
  const ended = new Canceller(sender);
  ended.release();
  sender.abort('stopping');
  const late = new Canceller(sender);
  expect([running.reason, late.reason, ended.aborted]).toEqual(['stopping', 'stopping', false]);
});
