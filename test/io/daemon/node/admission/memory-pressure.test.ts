/** Memory runs short, here or at another voter. */

import { expect, it } from 'vitest';
import type { MemberHeap } from '../../../../../src/io/daemon/node/admission/memory-pressure.ts';
import { budgetWith } from './budget.ts';

class World {
  own: number | null = 10;
  others: readonly MemberHeap[] = [];
  readonly lines: string[] = [];
  changes = 0;
  readonly budget = budgetWith({
    logger: {
      debug: () => undefined,
      info: (line) => this.lines.push(line),
      warn: (line, fields) => this.lines.push(`${line} ${JSON.stringify(fields)}`),
      error: (line, fields) => this.lines.push(`${line} ${JSON.stringify(fields)}`),
    },
    vitals: { heapPercent: () => this.own },
    peers: () => this.others,
    onPressureChange: () => this.changes++,
  });

  at(own: number | null, ...others: readonly number[]): string {
    this.own = own;
    this.others = others.map((heapPercent, i) => ({ name: `n${i + 2}`, heapPercent }));
    // Every fifth tick reads the reports of the others.
    for (let i = 0; i < 5; i++) this.budget.tick();
    return this.budget.pressure;
  }
}

it('new series are refused from 80 % on, all input from 85 %, until clearly less is in use', () => {
  const world = new World();
  const seen = [79, 80, 84, 85, 84, 83, 78, 76, 79].map((percent) => world.at(percent));
  expect(seen).toEqual([
    'ample',
    'short',
    'short',
    'critical',
    'critical',
    'short',
    'short',
    'ample',
    'ample',
  ]);
  // The other members are notified of each change at once.
  expect(world.changes).toBe(4);
});

it('one full voter of three stops new series, and no alert', () => {
  expect(new World().at(20, 99, 30)).toBe('short');
  expect(new World().at(20, 99, 90)).toBe('full');
});

it('with one voter down, another one whose memory is full stops new rows here, and is named, but never stops all input', () => {
  const world = new World();
  expect(world.at(20, 99)).toBe('full');
  expect(world.lines).toEqual([expect.stringContaining('"member":"n2"')]);
  expect(world.at(20, 84)).toBe('full');
  expect(world.at(20, 83)).toBe('short');
  expect(world.at(20, 50)).toBe('ample');
});

it('a system that does not measure its heap refuses nothing', () => {
  expect(new World().at(null)).toBe('ample');
});
