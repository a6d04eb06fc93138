/** A fold that changes windows in place computes the same states as the fold of a node. */

import { expect, onTestFinished, test } from 'vitest';
import { COMMANDS, Fold } from '../../../src/io/replay/recording/fold.ts';
import { PageHashes, rootOf } from '../../../src/io/storage/snapshots/root.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { scenarioWith, FILE } from './incident.ts';

const CHECKS = `
  - {name: Mean, series: '*.load', value: 'avg(series, 1m)', above: 50}
  - {name: Twice, series: '*.load', above: 50, for: 2 of 3}
  - {name: Total, series: {x: '*.load'}, value: 'sum(max(x, 30s))', above: 100}`;

test('each state that is taken for a proof has the right root hash, and keeps it', () => {
  freezeStates(false);
  onTestFinished(() => freezeStates(true));
  const scenario = scenarioWith(FILE + CHECKS);
  for (let i = 0; i < 60; i++) {
    const points = [
      ['a.load', i % 30 > 20 ? 99 : i % 7, scenario.wait('10s').now],
      ['b.load', i / 3, scenario.now],
    ] as const;
    scenario.points(points);
    if (i % 4 === 0) scenario.points(points, { replaces: true });
  }
  const [usual, inPlace, hashes] = [new Fold(), new Fold({ isInPlace: true }), new PageHashes()];
  const taken: { readonly state: State; readonly root: string }[] = [];

  for (const [i, data] of scenario.log.entries()) {
    for (const fold of [usual, inPlace])
      fold.entry({ index: i + 1, term: 1, type: COMMANDS, data });
    if (i % 7 !== 0) continue;
    const [state, root] = [inPlace.stateToProve() as State, rootOf(usual.state as State)];
    expect(rootOf(state, hashes)).toBe(root);
    taken.push({ state, root });
  }

  expect(taken.map(({ state }) => rootOf(state))).toEqual(taken.map(({ root }) => root));
});
