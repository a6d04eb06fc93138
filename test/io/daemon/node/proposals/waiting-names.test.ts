/** Readings on their way through two queues, of which that with new names may be slower by any amount. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Observe } from '../../../../../src/commands/input/observe.ts';
import { inParts } from '../../../../../src/io/daemon/node/proposals/reading-parts.ts';
import {
  LATER_READINGS_MAX,
  WaitingNames,
} from '../../../../../src/io/daemon/node/proposals/waiting-names.ts';

class Queues {
  readonly series: string[] = [];
  /** Values by name, as they were folded. */
  readonly folded: Record<string, number[]> = {};
  readonly known: (() => void)[] = [];
  readonly named: (() => void)[] = [];
  lostCount = 0;
  /** As at `max_series`. */
  isFull = false;
  readonly #lost = ({ count }: { readonly count: number }): void => void (this.lostCount += count);
  readonly #advanced = new Set<Observe>();
  readonly #folds = new Map<() => void, Observe>();
  readonly #names = new WaitingNames({
    seriesId: (name) => this.series.indexOf(name),
    seriesGeneration: () => 0,
    offer: (readings, _, settled = () => undefined) => {
      // A follower gets the outcome some time after it has folded the entry.
      const fold = (): void => this.#fold(readings);
      this.#folds.set(fold, readings);
      (readings.names.length > 0 ? this.named : this.known).push(fold, settled);
      return true;
    },
    namesInBreach: ({ ids, values }) =>
      new Set([...ids].filter((id, i) => id < 0 && values[i]! % 3 === 0).map((id) => -1 - id)),
    prioritize: (readings) => void this.#advanced.add(readings),
  });

  /** Folds and settles the newest advanced readings, before all that were queued earlier. */
  overtake(): void {
    const position = this.named.findLastIndex((step) => this.#advanced.has(this.#folds.get(step)!));
    if (position >= 0) for (const step of this.named.splice(position, 2)) step();
  }

  offer(
    readings: readonly (readonly [name: string, value: number])[],
    mentioned: readonly string[] = [],
  ): void {
    const names = [...new Set([...mentioned, ...readings.map(([name]) => name)])].filter(
      (name) => this.#names.seriesId(name) < 0,
    );
    const ids = Int32Array.from(readings, ([name]) =>
      names.includes(name) ? -1 - names.indexOf(name) : this.#names.seriesId(name),
    );
    const values = Float64Array.from(readings, ([, value]) => value);
    for (const part of inParts({ kind: 'observe', source: 'carbon', names, ids, values })) {
      this.#names.offer(part, this.#lost);
    }
  }

  drain(): void {
    while (this.known.length + this.named.length > 0)
      (this.known.shift() ?? this.named.shift())?.();
  }

  #fold({ ids, names, values }: Observe): void {
    if (this.isFull) return;
    this.series.push(...names.filter((name) => !this.series.includes(name)));
    for (const [i, id] of ids.entries()) {
      const name = id < 0 ? names[-1 - id] : this.series[id];
      (this.folded[String(name)] ??= []).push(values[i] as number);
    }
  }
}

test('each series gets all its readings in their order, and each name is learnt', async () => {
  const names = fc.array(fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f'), { maxLength: 3 });
  const step = fc.oneof(fc.constantFrom('known', 'named', 'advanced'), fc.tuple(names, names));
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40, size: 'max' }), (steps) => {
      const queues = new Queues();
      const sent: Record<string, number[]> = {};
      let value = 0;
      for (const each of steps) {
        if (typeof each === 'string') {
          if (each === 'advanced') queues.overtake();
          else queues[each].shift()?.();
          continue;
        }
        const readings = each[0].map((name) => [name, value++] as const);
        for (const [name, own] of readings) (sent[name] ??= []).push(own);
        queues.offer(readings, each[1]);
      }
      queues.drain();
      expect(queues.folded).toEqual(sent);
      const all = steps.flatMap((each) => (typeof each === 'string' ? [] : each.flat()));
      expect(new Set(queues.series)).toEqual(new Set(all));
    }),
  );
});

test('readings over the limit are counted as lost, and there is room again once their name is learnt', () => {
  const queues = new Queues();
  const many = Array.from({ length: 10_000 }, () => ['a', 1] as const);
  const count = LATER_READINGS_MAX + 2 * many.length;

  for (let sent = 0; sent < count; sent += many.length) queues.offer(many);
  queues.drain();
  for (const value of [1, 2]) queues.offer([['b', value]]);
  queues.drain();

  expect(queues.lostCount).toBeGreaterThan(0);
  expect(queues.folded['a']).toHaveLength(count - queues.lostCount);
  expect(queues.folded['b']).toEqual([1, 2]);
});

test('readings of a refused name wait once, and keep their order if it is learnt after all', () => {
  const queues = new Queues();
  const values = Array.from({ length: 20_000 }, (_, i) => i);
  const foldAndSettle = (): void => {
    for (const step of queues.named.splice(0, 2)) step();
  };
  queues.offer([['a', -1]]);
  queues.offer(values.map((value) => ['a', value]));

  queues.isFull = true;
  foldAndSettle();
  const queuedRuns = queues.named.length / 2;
  queues.isFull = false;
  foldAndSettle();
  queues.offer([['a', values.length]]);
  queues.drain();

  expect(queuedRuns).toBe(3);
  expect(queues.folded['a']).toEqual([...values, values.length]);
});
