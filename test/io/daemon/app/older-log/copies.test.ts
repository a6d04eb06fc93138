/** A member copies the older log from other members, keeps it within its retention, and passes it on. */

import { cp, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { DAY_MS, HOUR_MS } from '../../../../../src/io/base/lib/time/durations.ts';
import { timeText } from '../../../../../src/io/base/lib/time/time-text.ts';
import {
  leapWarnings,
  logWarnings,
  removalWarnings,
} from '../../../../../src/io/cli/client/member-history.ts';
import { filesBelow } from '../../../../support/file-damage.ts';
import { until } from '../../../../system/blackbox/program.ts';
import { flipped } from '../../../replay/journal/copies/days.ts';
import { founder, Member, newcomer, timeOf } from './members.ts';

const NO_JOURNAL = { journal: null, journalBytes: 0, holeCount: 0, holes: [], isRepairing: false };
const reported = (name: string, { reach }: Pick<Member, 'reach'>) => ({
  name,
  history: { ...NO_JOURNAL, ...reach },
});
const textOf = (index: number): string => timeText(timeOf(index));
const folderOf = ({ directory }: Member): string => `${directory}/older-log`;
const warningsOf = ({ logger }: Member): string =>
  JSON.stringify(logger.lines.filter(({ level }) => level === 'warn'));

describe('a new member', () => {
  it('gets the whole log in copies of about an hour, with a snapshot for each half hour', async () => {
    const source = await founder(205);
    // Its snapshot lies in the middle of the segment to which the source still writes.
    const member = await (await (await Member.create()).catchUp([source], 200)).copied();

    expect(await member.recorded()).toMatchObject({ runs: ['1-200'], damage: [] });
    expect(await member.copies()).toEqual(['1-70', '71-140', '141-200']);
    expect((await member.recorded()).snapshots).toEqual([
      10, 30, 60, 70, 90, 120, 140, 150, 180, 200,
    ]);
    expect(member.reach).toMatchObject({
      logRanges: [{ fromIndex: 1, toIndex: 200, from: textOf(1), to: null }],
    });
    const [name = ''] = await readdir(`${folderOf(member)}/1-70/log`);
    const copied = `${folderOf(member)}/1-70/log/${name}`;
    expect(await readFile(copied)).toEqual(await readFile(`${source.directory}/log/${name}`));
    for (const file of [folderOf(member), `${folderOf(member)}/1-70/snapshots`, copied])
      expect((await stat(file)).mode & 0o077).toBe(0);
  });

  it('passes its copies on, and many short stays do not multiply them', async () => {
    let member = await founder(100);
    for (let stay = 1; stay <= 6; stay++)
      member = await (await newcomer(member)).writeUpTo(100 + 3 * stay);

    expect(await member.recorded()).toMatchObject({ runs: ['1-118'], damage: [] });
    expect(await member.copies()).toEqual(['1-28', '29-100', '101-115']);
  });

  it('continues the log of an earlier epoch', async () => {
    const member = await newcomer(await founder(30), { clusterId: 'a~1' });
    expect(await member.recorded()).toMatchObject({ runs: ['1-30'], damage: [] });
  });
});

it('a member that was caught up by a snapshot reports the hole, and fills it', async () => {
  const source = await founder(50);
  const member = await (await newcomer(source)).writeUpTo(60);
  await source.writeUpTo(100);
  member.freeBytes = 3e6;
  await (await member.catchUp([source])).copied();
  expect(logWarnings([reported('n2', member)])).toEqual([
    `warning: n2 lacks the log from ${textOf(60)} to ${textOf(100)}`,
    expect.stringContaining('n2 cannot copy the older log: the disk is nearly full'),
  ]);

  member.freeBytes = Infinity;
  await until(() => member.reach.logRanges?.length === 1);
  expect(await member.copies()).toEqual(['1-50', '51-60', '61-100']);
  expect(await member.recorded()).toMatchObject({ runs: ['1-100'], damage: [] });
  expect(logWarnings([reported('n2', member)])).toEqual([]);
});

describe('a member that does not answer', () => {
  it('causes a warning until it has passed on its log', async () => {
    const source = await founder(30);
    source.isDown = true;
    const member = await newcomer(source);
    expect(logWarnings([reported('n2', member)])).toEqual([
      expect.stringContaining('n2 cannot copy the older log: a member that may have it is down'),
    ]);

    source.isDown = false;
    await until(() => member.reach.logRanges?.[0]?.from === textOf(1));
    expect(logWarnings([reported('n2', member)])).toEqual([]);
  });

  it('causes no warning if it has said before that it lacks the entries', async () => {
    const source = await founder(100, { retentionMs: HOUR_MS });
    const member = await newcomer(source);
    source.isDown = true;
    member.asked.length = 0;
    await until(() => member.asked.length > 1);
    expect(logWarnings([reported('n2', member)])).toEqual([]);
  });
});

describe('retention', () => {
  it('limits the copies by age, and deletes the oldest copy first', async () => {
    const member = await newcomer(await founder(200), { retentionMs: 1.5 * HOUR_MS });
    expect(await member.copies()).toEqual(['71-140', '141-200']);

    member.asked.length = 0;
    await member.writeUpTo(230);
    await member.restart();
    await member.writeUpTo(231);
    expect(await member.copies()).toEqual(['141-200']);
    expect(member.reach.isCopyingLog).toBe(false);
    expect(member.asked).toEqual([]);
  });

  it('gives the space of the copies to the own log, and never refuses input for them', async () => {
    const member = await newcomer(await founder(200), { retentionBytes: 90_000 });
    const copied = member.reach.olderLogBytes ?? 0;
    expect(copied).toBeGreaterThan(0);
    expect(copied).toBeLessThan(90_000);
    expect((await member.recorded()).runs[0]).toMatch(/^\d{2,3}-200$/);

    member.asked.length = 0;
    for (let last = 210; (await member.copies()).length > 0; last += 10) {
      expect(member.log.firstIndex).toBe(201);
      expect(member.retention.isExceeded()).toBe(false);
      await member.writeUpTo(last);
    }
    expect(member.reach.isCopyingLog).toBe(false);
    expect(member.asked).toEqual([]);
  });

  it('does not fetch what the member has deleted from its own log, also after a restart', async () => {
    const member = await founder(100, { retentionMs: HOUR_MS });
    member.others = [await founder(100)];
    await member.restart();
    expect(member.log.firstIndex).toBeGreaterThan(1);
    expect(member.reach.isCopyingLog).toBe(false);
  });

  it('keeps the copies for a day after a leap of the clock, and warns meanwhile', async () => {
    const member = await newcomer(await founder(100));
    const gaps = [{ until: timeOf(100) + 30 * DAY_MS, ms: 30 * DAY_MS }];
    member.state = { ...member.state, facts: { ...member.state.facts, gaps } };
    member.laterMs = 30 * DAY_MS + HOUR_MS;
    await member.retention.enforce();
    expect(await member.copies()).toEqual(['1-28', '29-100']);
    expect(leapWarnings([reported('n2', member)])[0]).toContain('are kept for another 23h');
    expect(warningsOf(member)).toContain('the clock has leapt forward');

    member.laterMs = 31 * DAY_MS;
    await member.retention.enforce();
    expect(await member.copies()).toEqual([]);
    expect(leapWarnings([reported('n2', member)])).toEqual([]);
  });

  it('does not warn after a long downtime if nothing has expired', async () => {
    const member = await newcomer(await founder(30), { retentionMs: 14 * DAY_MS });
    const gaps = [{ until: timeOf(30) + 3 * DAY_MS, ms: 3 * DAY_MS }];
    member.state = { ...member.state, facts: { ...member.state.facts, gaps } };
    member.laterMs = 3 * DAY_MS;
    await member.retention.enforce();
    expect([leapWarnings([reported('n2', member)]), warningsOf(member)]).toEqual([[], '[]']);
  });

  it('deletes copies when the disk is nearly full', async () => {
    const member = await newcomer(await founder(100));
    // The lack is fixed here, so a check of retention in the background would delete one more copy.
    await member.olderLog.close();
    // Other programs fill the disk, and the copies are younger than three days.
    Object.assign(member, { lackingBytes: 1, diskBytes: 1e12 });
    await member.retention.enforce();
    expect(await member.copies()).toEqual(['1-28', '29-100']);

    member.diskBytes = 0;
    await member.retention.enforce();
    expect(await member.copies()).toEqual(['29-100']);
  });
});

describe('a bad copy', () => {
  it.each([
    ['segment', 'are damaged'],
    ['manifest', 'checksum mismatch'],
    ['chunks', 'do not match their hashes'],
  ])('whose %s was damaged on the way is refused, and fetched again', async (damaged, problem) => {
    const member = await Member.create();
    member.onWire = (bytes, what) =>
      what === damaged ? flipped(bytes, what === 'segment' ? 300 : undefined) : bytes;
    await (await member.catchUp([await founder(30)])).copied();
    expect(member.reach.logCopyProblem).toContain(problem);
    expect(await member.copies()).toEqual([]);

    member.onWire = (bytes) => bytes;
    await until(() => member.reach.logRanges?.[0]?.from === textOf(1));
    expect(await readdir(folderOf(member))).toEqual(['1-30']);
  });

  it.each([
    ['another history', { story: 'n9' }, 'does not lead into the log of this node'],
    ['another cluster', { clusterId: 'b' }, 'belongs to the cluster b'],
  ])('of %s is refused, and the next member is asked', async (_, options, problem) => {
    const source = await founder(30);
    const foreign = await founder(30, options);
    const member = await Member.create();
    await member.olderLog.close();
    await member.catchUp([source]);
    member.others = [foreign, source];
    await member.restart();
    await member.retention.enforce();
    await member.copied();
    expect(warningsOf(member)).toContain(problem);
    expect(await member.recorded()).toMatchObject({ runs: ['1-30'], damage: [] });
  });

  it.each(['.logz', '.ldb', 'export.json'])(
    'with a damaged file %s on the disk is discarded, and fetched again',
    async (suffix) => {
      const member = await newcomer(await founder(30));
      await member.olderLog.close();
      const found = (await filesBelow(folderOf(member))).find((name) => name.endsWith(suffix));
      const file = path.resolve(folderOf(member), found ?? '');
      await writeFile(file, flipped(await readFile(file), 0));
      await member.restart();
      await member.retention.enforce();

      await until(() => warningsOf(member).includes('copy of the older log discarded'));
      await until(() => member.reach.logRanges?.[0]?.from === textOf(1));
      expect(await member.recorded()).toMatchObject({ runs: ['1-30'], damage: [] });
    },
  );

  it.each([{ story: 'n9' }, { clusterId: 'b' }])(
    'that was put into the folder from the log of %j is discarded',
    async (options) => {
      const foreign = await newcomer(await founder(30, options), options);
      const member = await (await Member.create()).catchUp([await founder(30)]);
      member.others = [];
      await member.olderLog.close();
      await cp(folderOf(foreign), folderOf(member), { recursive: true });
      await member.restart();
      await (await member.writeUpTo(31)).copied();

      await until(async () => (await readdir(folderOf(member))).length === 0);
      expect(await member.recorded()).toMatchObject({ runs: ['31-31'], damage: [] });
    },
  );
});

it('a removal names the log that no other member has', async () => {
  const old = await newcomer(await founder(200));
  const short = await newcomer(old, { retentionMs: HOUR_MS });
  const lost = `warning: no other member that answers has the log from ${textOf(1)} to ${textOf(140)}`;

  expect(removalWarnings(reported('n1', old), [reported('n2', short)])[0]).toBe(lost);
  expect(removalWarnings(reported('n1', old), [])[0]).toContain(`from ${textOf(1)} to now`);
  expect(removalWarnings(reported('n2', short), [reported('n1', old)])).toEqual([]);
});
