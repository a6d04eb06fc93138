/**
 * Runs 400 days of a small company in virtual time, with names that keep changing. Nothing may grow with age: no table
 * of the state, no series id, and nothing on disk. A start reads only these things, so its work does not grow either.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { DAY_MS, HOUR_MS } from '../../../../../src/io/base/lib/time/durations.ts';
import { Stage } from '../../../../../src/io/tools/sample/story/stage.ts';
import { REDUCERS_MAX } from '../../../../../src/projections/fold/state/reducers.ts';
import type { State } from '../../../../../src/projections/fold/state/state.ts';
import { tableOf } from '../../../../../src/projections/fold/state/tables/snapshot-pages.ts';
import { freezeStates } from '../../../../../src/projections/fold/state/transaction.ts';
import { checkState } from '../../../../support/invariants/state.ts';
import { pageBytes } from '../../../../support/scenario-fold.ts';
import { AgingNode } from './aging-node.ts';
import { daysNamedIn, startChurn } from './churn.ts';

const DAYS = 400;
const BEGINS_AT = Date.parse('2026-01-05T00:00:00Z');
/** The default is 400 days, so the journal would level off only after the test. */
const JOURNAL_RETENTION_MS = 100 * DAY_MS;
const SAMPLE_EVERY_DAYS = 20;
/** The node keeps house at these hours of each day. Thinning later drops the snapshot of the second hour. */
const HOUSEKEEPING_HOURS = [0, 1, 12];
/** The state keeps ended overrides and forgotten alerts of intakes for 30 days, and everything else for less. */
const NAME_DAYS_MAX = 35;
/** LevelDB compacts a level only when it is full, so a small store consists mostly of deleted values. */
const SNAPSHOT_FOLDER_BYTES_MAX = 40e6;

/** Sizes by what they measure, such as `alerts: bytes`. */
type Sizes = Readonly<Record<string, number>>;

let directory: string;
beforeAll(() => {
  freezeStates(false);
  directory = mkdtempSync(path.join(tmpdir(), 'tocsin-age-'));
});
afterAll(() => {
  freezeStates(true);
  rmSync(directory, { recursive: true, force: true });
});

it('holds no more in the last 100 of 400 days than in the 100 days before, and forgets old names', async () => {
  const node = await AgingNode.open(directory);
  const samples: Sizes[] = [];

  for await (const day of liveThrough(node)) {
    if (day % SAMPLE_EVERY_DAYS !== 0) continue;
    samples.push({ ...sizesOf(node.state), ...(await node.measureDisk(JOURNAL_RETENTION_MS)) });
    expect(await node.snapshotFolderBytes()).toBeLessThan(SNAPSHOT_FOLDER_BYTES_MAX);
    // The audit keeps a fixed number of events, however old they are.
    expect(oldNamesIn(node.state, day).filter((table) => table !== 'audit')).toEqual([]);
  }
  await node.close();

  checkState(node.state);
  expect(samples).toHaveLength(DAYS / SAMPLE_EVERY_DAYS);
  expect(grown(samples.slice(-10, -5), samples.slice(-5))).toEqual([]);
}, 900_000);

/** Plays the story, and keeps house. Yields the number of each day that has ended. */
async function* liveThrough(node: AgingNode): AsyncGenerator<number> {
  const endsAt = BEGINS_AT + (DAYS + 0.5) * DAY_MS;
  const never = { slowUntil: endsAt, denseFrom: endsAt, busyFrom: endsAt };
  // The pings of the company's jobs would take most of the test's time. Each project has a heartbeat instead.
  const company = { series: 0, stormAlerts: 0, jobs: [], receiverUrl: 'http://127.0.0.1:1' };
  const options = { seed: 1, node: 'node-1', beginsAt: BEGINS_AT, endsAt, ...never, ...company };
  const stage = new Stage(options, node);
  stage.send(
    { kind: 'lead', node: options.node, previousAt: 0 },
    { kind: 'reducers', version: REDUCERS_MAX },
  );
  startChurn(stage);
  const steps = stage.play();
  for (let day = 0; day <= DAYS; day++) {
    for (const hour of HOUSEKEEPING_HOURS) {
      const at = BEGINS_AT + day * DAY_MS + hour * HOUR_MS;
      while (stage.now < at) steps.next();
      await node.keepHouse();
      if (day > 0 && hour === 0) yield day;
    }
  }
}

function sizesOf(state: State): Sizes {
  const sizes: Record<string, number> = { 'series: ids': state.facts.seriesCount };
  for (const [page, hex] of pageBytes(state)) {
    const what = `${tableOf(page)}: bytes`;
    sizes[what] = (sizes[what] ?? 0) + hex.length / 2;
  }
  return sizes;
}

/** Returns the tables that still have a name from long before `today`. */
function oldNamesIn(state: State, today: number): readonly string[] {
  const isOld = (day: number): boolean => today - day > NAME_DAYS_MAX;
  return [...pageBytes(state)]
    .filter(([, hex]) => daysNamedIn(Buffer.from(hex, 'hex').toString('latin1')).some(isOld))
    .map(([page]) => tableOf(page));
}

/**
 * Describes each size whose peak is clearly higher in `late` than in `early`. A size that grows steadily from the first
 * day rises by a third. Small tables get a margin of a few rows, because the story is random.
 */
function grown(early: readonly Sizes[], late: readonly Sizes[]): readonly string[] {
  const peak = (samples: readonly Sizes[], what: string): number =>
    Math.max(...samples.map((sizes) => sizes[what] ?? 0));
  return [...new Set(late.flatMap((sizes) => Object.keys(sizes)))].flatMap((what) => {
    const before = peak(early, what);
    const after = peak(late, what);
    const margin = what.endsWith('bytes') ? 1_000 : 2;
    return after > 1.15 * before + margin ? [`${what}: from ${before} to ${after}`] : [];
  });
}
