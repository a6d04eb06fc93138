/**
 * The log directory is restored from an older copy while the files next to it are current: the node
 * must detect that the log is old, and must keep a vote that it has given since.
 */

import { beforeAll, describe, expect, test } from 'vitest';
import { GENESIS } from '../../src/log/entry.ts';
import type { Log } from '../../src/log/log.ts';
import { openLog } from '../../src/log/open-log.ts';
import { salvage } from '../../src/log/salvage.ts';
import { createSimulatedDisk } from '../support/simulator/simulated-disk.ts';
import { entries, hardState, on, SMALL, type Files } from './world.ts';

/** The content of both directories after one step of a history. */
interface Moment {
  readonly what: string;
  readonly log: Files;
  readonly witness: Files;
  readonly vote: { readonly term: number; readonly vote: string | null };
}

const HISTORY: readonly (readonly [what: string, step: (log: Log) => Promise<unknown>])[] = [
  ['the first entries', (log) => log.append({ hardState: hardState(1), entries: entries(1, 2) })],
  ['one more entry', (log) => log.append({ entries: entries(3, 3) })],
  ['a vote', (log) => log.append({ hardState: hardState(2, 3, 'node-2'), entries: [] })],
  ['another vote', (log) => log.append({ hardState: hardState(3, 3, 'node-3'), entries: [] })],
  ['a few segments', (log) => log.append({ entries: entries(4, 20, 3) })],
  ['an entry in the last of them', (log) => log.append({ entries: entries(21, 21, 3) })],
  [
    'truncated entries',
    (log) =>
      log.append({
        truncateFrom: 15,
        entries: entries(15, 15, 4),
        hardState: hardState(4, 14, null),
      }),
  ],
  ['segments packed', (log) => log.compressClosed()],
  ['segments dropped', (log) => log.prune(12)],
  ['entries after that', (log) => log.append({ entries: entries(16, 17, 4) })],
  [
    'a snapshot of the leader',
    (log) =>
      log.append({
        restartAfter: { index: 40, term: 4, chain: new Uint8Array(32).fill(7) },
        hardState: hardState(4, 40, null),
        entries: [],
      }),
  ],
  ['entries after the snapshot', (log) => log.append({ entries: entries(41, 42, 4) })],
];

const moments: Moment[] = [];

beforeAll(async () => {
  const disk = createSimulatedDisk();
  const witness = createSimulatedDisk();
  const opened = await openLog(SMALL, { ...on(disk), witness });
  if (!opened.ok) throw new Error(opened.refusal.message);
  const { log } = opened;
  for (const [what, step] of HISTORY) {
    await step(log);
    // As after `kill -9`: marks are written without waiting for them.
    await new Promise((resolve) => setImmediate(resolve));
    const { term, vote } = log.hardState;
    moments.push({ what, log: disk.files(), witness: witness.files(), vote: { term, vote } });
  }
});

describe('an older log directory', () => {
  test('is refused, whatever was written since', async () => {
    for (const [older, newer] of pairs()) {
      const result = await openLog(...argumentsOf(older.log, newer.witness));
      const isMissed = result.ok ? `${older.what} passes for ${newer.what}` : null;
      expect(isMissed).toBeNull();
      if (!result.ok) expect(result.refusal.code).toBe('corrupt');
    }
  });

  test('heals as a member that has lost entries, with its last vote', async () => {
    for (const [older, newer] of pairs()) {
      const [options, modules] = argumentsOf(older.log, newer.witness);
      const salvaged = await salvage({ ...options, restartAfter: GENESIS }, modules);
      if (!salvaged.ok) throw new Error(`${older.what}: ${salvaged.refusal.message}`);
      expect(salvaged.log.isHealing).toBe(true);
      expect(salvaged.log.hardState).toMatchObject(newer.vote);
      await salvaged.log.close();
      const again = await openLog(options, modules);
      expect(again.ok && again.log.isHealing, `${older.what} for ${newer.what}`).toBe(true);
    }
  });

  test('that is missing is not created again', async () => {
    const newest = moments.at(-1)?.witness ?? new Map();
    const result = await openLog(...argumentsOf(new Map(), newest));
    expect(result).toMatchObject({ ok: false, refusal: { code: 'corrupt' } });
  });
});

describe('the files next to the log', () => {
  test('may be older, or missing as after an upgrade: they are written again', async () => {
    for (const [older, newer] of [...pairs(), ...moments.map((each) => [null, each] as const)]) {
      const [options, modules] = argumentsOf(newer.log, older?.witness ?? new Map());
      const result = await openLog(options, modules);
      if (!result.ok)
        throw new Error(`${older?.what} for ${newer.what}: ${result.refusal.message}`);
      expect(result.repaired).toBeUndefined();
      expect(result.log.hardState).toMatchObject(newer.vote);
      // From here on an older log is detected again.
      await result.log.close();
      const put = await openLog(options, {
        ...modules,
        ...on(createSimulatedDisk({}, moments[0]?.log)),
      });
      expect(put.ok).toBe(newer === moments[0]);
    }
  });

  test('keep a vote that the log and its own copy do not have', async () => {
    const [, , voted] = moments;
    const [, before] = moments;
    if (voted === undefined || before === undefined) throw new Error('no history');
    // The crash came between the vote records and the append, and the log was restored: its end is
    // the same.
    const witness = new Map(before.witness).set(
      'ballot.copy',
      voted.witness.get('ballot.copy') ?? new Uint8Array(),
    );
    const result = await openLog(...argumentsOf(before.log, witness));
    if (!result.ok) throw new Error(result.refusal.message);
    expect(result.log.hardState).toMatchObject(voted.vote);
  });
});

/**
 * Each step with each later one. Compression writes no new entries, so the log before it is
 * equivalent.
 */
function pairs(): readonly (readonly [older: Moment, newer: Moment])[] {
  return moments.flatMap((newer, at) => {
    const earlier = moments.slice(0, at);
    return earlier
      .filter(({ what }) => newer.what !== 'segments packed' || what !== 'truncated entries')
      .map((older) => [older, newer] as const);
  });
}

function argumentsOf(log: Files, witness: Files): Parameters<typeof openLog> {
  const disks = { ...on(createSimulatedDisk({}, log)), witness: createSimulatedDisk({}, witness) };
  return [{ ...SMALL, create: true }, disks];
}
