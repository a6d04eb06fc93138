/** The fold of the last release and today's fold give the same pages for a log that today's code decided. */

import path from 'node:path';
import * as fc from 'fast-check';
import { expect, it, type TestContext } from 'vitest';
import { localTimeIn } from '../../src/io/base/lib/time/zone.ts';
import { COMMANDS } from '../../src/io/replay/recording/fold.ts';
import { nodeDigest } from '../../src/io/storage/disk/digest.ts';
import { decodeBatch, encodeCanonical } from '../../src/log/codec.ts';
import type { LogEntry } from '../../src/log/entry.ts';
import { Projection } from '../../src/projections/fold/projection.ts';
import { hasRule } from '../../src/projections/fold/state/fold-rules.ts';
import { INITIAL_STATE } from '../../src/projections/fold/state/initial.ts';
import type { State } from '../../src/projections/fold/state/state.ts';
import {
  pagesOf,
  storedPage,
  type StatePage,
} from '../../src/projections/fold/state/tables/snapshot-pages.ts';
import * as edits from '../projections/definitions/histories.ts';
import { ruleMonitors } from '../support/rule-groups.ts';
import { expressionCheck, heartbeat } from '../support/scenario-config.ts';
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
import { Scenario } from '../support/scenario.ts';
import { FIRST_ACTIONS } from '../support/simulator/schedule.ts';
import { simulate } from '../support/simulator/simulation.ts';
import { thorough } from '../support/thorough.ts';
import { CONFIG } from '../system/sim/runs.ts';
import { lastReleaseBuild } from './builds.ts';
import { importFromBuild, LAST_RELEASE, RELEASES } from './from-git.ts';

/** What this test needs of the last release. */
interface ReleasedFold {
  readonly INITIAL_STATE: State;
  readonly Projection: typeof Projection;
  readonly decodeBatch: typeof decodeBatch;
  readonly encodeCanonical: (value: unknown) => Uint8Array;
  readonly pagesOf: (state: State) => Iterable<StatePage>;
  readonly storedPage: (page: StatePage) => object;
}

type Pages = Pick<ReleasedFold, 'encodeCanonical' | 'pagesOf' | 'storedPage'>;

const TODAY: Pages = { encodeCanonical, pagesOf, storedPage };

type Entry = Pick<LogEntry, 'index' | 'data'>;

const MODULES = [
  'log/codec',
  'projections/fold/projection',
  'projections/fold/state/initial',
  'projections/fold/state/tables/snapshot-pages',
];

async function releasedFold(skip: TestContext['skip']): Promise<ReleasedFold> {
  const dist = path.resolve(await lastReleaseBuild(skip), '../../..');
  return importFromBuild(dist, MODULES);
}

/** Folds a log with both builds, and compares all pages after every `nth` entry and after the last one. */
function expectSameFold(old: ReleasedFold, log: readonly Entry[], nth = 1): void {
  const before = new old.Projection(old.INITIAL_STATE);
  const today = new Projection(INITIAL_STATE);
  const pagesBefore = pageReader(old);
  const pagesToday = pageReader(TODAY);
  for (const [i, { index, data }] of log.entries()) {
    before.apply(index, old.decodeBatch(data));
    today.apply(index, decodeBatch(data));
    if (i % nth !== 0 && i < log.length - 1) continue;
    expect(pagesToday(today.state), `after entry ${index}`).toBe(pagesBefore(before.state));
  }
}

/**
 * Returns a function that writes a line for each page of a state: its path, and its bytes in hexadecimal. An entry
 * changes few pages, so the function encodes each page object only once.
 */
function pageReader(build: Pages): (state: State) => string {
  const known = new WeakMap<object, string>();
  const lineOf = (each: StatePage): string => {
    const hex =
      known.get(each.page) ??
      Buffer.from(build.encodeCanonical(build.storedPage(each))).toString('hex');
    known.set(each.page, hex);
    return `${each.path} ${hex}`;
  };
  return (state) => Array.from(build.pagesOf(state), lineOf).toSorted().join('\n');
}

function entriesOf({ log }: Scenario): readonly Entry[] {
  return log.map((data, i) => ({ index: i + 1, data }));
}

const { reducers: RELEASED_VERSION } = RELEASES[LAST_RELEASE];

/** The long form also tries the reducer version of each earlier release. */
const VERSIONS = thorough<readonly number[]>(
  Object.values(RELEASES).map(({ reducers }) => reducers),
  [RELEASED_VERSION],
);

/** In a new checkout the time includes the build of the release. */
const TIMEOUT = { timeout: 600_000 };

it.for(VERSIONS)(
  'the last release folds as today at reducer version %i',
  TIMEOUT,
  async (version, { skip }) => {
    const old = await releasedFold(skip);
    const actions = histories(
      calm,
      people,
      rules,
      trouble,
      races(calm, people, rules),
      hasRule(version, 'stateLimits') ? ends : [],
      hasRule(version, 'deferrals') ? room : [],
    );

    await fc.assert(
      fc.property(fc.array(actions, { minLength: 5 }), (parts) => {
        expectSameFold(old, entriesOf(play(parts.flat(), version)));
      }),
      { numRuns: thorough(100, 3) },
    );
  },
);

it(
  'the last release folds edits of definitions as today at its newest reducer version',
  TIMEOUT,
  async ({ skip }) => {
    const old = await releasedFold(skip);
    await fc.assert(
      fc.property(edits.histories, (steps) => {
        const scenario = edits.play(
          new Scenario({ config: edits.FILE, reducers: RELEASED_VERSION }),
          steps,
        );
        expectSameFold(old, entriesOf(scenario));
      }),
      { numRuns: thorough(100, 4) },
    );
  },
);

const SEEDS = thorough([1, 2, 3, 4, 5, 6, 7, 8], [1]);

it.for(SEEDS)(
  'the last release folds what a cluster with alerts of every source appends before it is finalized: seed %i',
  TIMEOUT,
  async (seed, { skip }) => {
    const old = await releasedFold(skip);
    const log: LogEntry[] = [];
    const config = {
      ...CONFIG,
      expressionChecks: [
        expressionCheck({
          name: 'Window',
          value: 'max(series, 5s)',
          above: { warning: 50, critical: 90 },
          for: '4s',
        }),
      ],
      heartbeats: [heartbeat({ name: 'stops', interval: '6s', grace: '4s' })],
      monitors: ruleMonitors('1s', { name: 'Quick', for: '2s', keepFiringFor: '3s' }),
    };
    const { problem } = await simulate(
      {
        seed,
        config,
        founder: RELEASED_VERSION,
        // These faults upgrade no member.
        kinds: FIRST_ACTIONS,
        hasSenders: true,
        hasPushers: true,
        members: 3,
        faultyMs: thorough(60_000, 20_000),
        actionsPerTenSeconds: 2,
        clientPauseMsMax: 3_000,
      },
      { digest: nodeDigest, localTimeIn, onCommitted: (entry) => log.push(entry) },
    );

    expect(problem).toBeNull();
    const batches = log.filter(({ type }) => type === COMMANDS);
    const kinds = batches.flatMap(({ data }) => decodeBatch(data).commands.map(({ kind }) => kind));
    expect(kinds).toEqual(
      expect.arrayContaining(['observe', 'alerts', 'refresh', 'evaluation', 'ping', 'sender']),
    );
    expectSameFold(old, batches, 20);
  },
);
