/** The fold of a release and that of today give the same pages for a log that today's code decided. */

import path from 'node:path';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { decodeBatch } from '../../src/log/codec.ts';
import { INITIAL_STATE } from '../../src/projections/initial.ts';
import { Projection } from '../../src/projections/projection.ts';
import { hasRule } from '../../src/projections/rules.ts';
import type { State } from '../../src/projections/state.ts';
import type { StatePage } from '../../src/projections/store/snapshot-pages.ts';
import { pageBytes } from '../support/scenario-fold.ts';
import {
  calm,
  ends,
  histories,
  people,
  play,
  races,
  room,
  rules,
  trouble,
} from '../support/scenario-histories.ts';
import { thorough } from '../support/thorough.ts';
import { releasedBuild, type Release } from './builds.ts';

/** What this test needs of a release; the names are the same in all. */
interface ReleasedFold {
  readonly INITIAL_STATE: State;
  readonly Projection: typeof Projection;
  readonly decodeBatch: typeof decodeBatch;
  readonly encodeCanonical: (value: unknown) => Uint8Array;
  readonly pagesOf: (state: State) => Iterable<StatePage>;
  /** Absent where a page is stored as it is. */
  readonly storedPage?: (page: StatePage) => object;
}

const MODULES = [
  'log/codec.js',
  'projections/initial.js',
  'projections/projection.js',
  'projections/snapshot-pages.js',
];

/** 5dea275c runs the clusters of its own at version 7, and those of 5502540 at 1 and then 6. */
const CASES = thorough<readonly (readonly [Release, number])[]>(
  [
    ['5502540', 1],
    ['5dea275c', 1],
    ['5dea275c', 6],
    ['5dea275c', 7],
  ],
  [['5dea275c', 7]],
);

// In a new checkout the time includes the build of the release.
it.for(CASES)(
  '%s folds as today at reducer version %i',
  { timeout: 600_000 },
  async ([release, version], { skip }) => {
    const dist = path.resolve(await releasedBuild(release, skip), '../../..');
    const modules = await Promise.all(MODULES.map((name) => import(path.join(dist, name))));
    const old = Object.assign({}, ...modules) as ReleasedFold;
    const pagesOf = (state: State): ReadonlyMap<string, string> =>
      new Map(
        Array.from(old.pagesOf(state), (each) => [
          each.path,
          Buffer.from(old.encodeCanonical(old.storedPage?.(each) ?? each.page)).toString('hex'),
        ]),
      );
    const actions = histories(
      calm,
      people,
      rules,
      trouble,
      races(calm, people, rules),
      hasRule(version, 'stateLimits') ? ends : [],
      hasRule(version, 'deferrals') ? room : [],
    );

    fc.assert(
      fc.property(fc.array(actions, { minLength: 5 }), (parts) => {
        const [before, today] = [
          new old.Projection(old.INITIAL_STATE),
          new Projection(INITIAL_STATE),
        ];
        for (const [i, bytes] of play(parts.flat(), version).log.entries()) {
          before.apply(i + 1, old.decodeBatch(bytes));
          today.apply(i + 1, decodeBatch(bytes));
          expect(pageBytes(today.state)).toEqual(pagesOf(before.state));
        }
      }),
      { numRuns: thorough(100, 15) },
    );
  },
);
