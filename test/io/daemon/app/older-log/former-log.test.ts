/** After a snapshot from the leader, a member keeps the committed entries of its log, and fetches only the gap. */

import { cp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { HOUR_MS } from '../../../../../src/io/base/lib/time/durations.ts';
import { COMMANDS } from '../../../../../src/io/replay/recording/fold.ts';
import { copiesIn } from '../../../../../src/io/replay/recording/older-log.ts';
import { encodeBatch } from '../../../../../src/log/codec.ts';
import { scratch, until } from '../../../../system/blackbox/program.ts';
import { flipped } from '../../../replay/journal/copies/days.ts';
import { founder, Member, newcomer, timeOf } from './members.ts';

async function formerFiles({ directory }: Member): Promise<string[]> {
  return (await readdir(`${directory}/log`)).filter((name) => name.startsWith('former-')).sort();
}

/** Returns a member that has nothing before the snapshot at `index`. */
async function withoutPast(index: number): Promise<Member> {
  const member = await (await Member.create()).catchUp([await founder(index)]);
  member.others = [];
  await member.olderLog.close();
  await member.restart();
  return member;
}

/** Lets `member` get a snapshot from `source`, and stops it before it copies anything. */
async function stoppedAfterSnapshot(member: Member, source: Member): Promise<Member> {
  await member.olderLog.close();
  return member.catchUp([source]);
}

async function resumed(member: Member): Promise<Member> {
  await member.restart();
  await member.retention.enforce();
  await member.copied();
  await until(async () => (await formerFiles(member)).length === 0);
  return member;
}

it('fetches only the entries that the member has missed', async () => {
  const member = await (await (await founder(150)).catchUp([await founder(160)])).copied();

  expect(await member.recorded()).toMatchObject({ runs: ['1-160'], damage: [] });
  expect(await member.copies()).toEqual(['1-14', '15-84', '85-150', '151-160']);
  expect(member.asked.filter((what) => what === 'plan')).toHaveLength(1);
  await until(async () => (await formerFiles(member)).length === 0);
});

it('leaves out an uncommitted tail that a later leader has replaced', async () => {
  const member = await founder(30);
  const data = encodeBatch({ at: timeOf(31), commands: [] });
  const entries = [31, 32].map((index) => ({ index, term: 1, type: COMMANDS, data }));
  await member.log.append({ entries });
  await (await member.catchUp([await founder(40)])).copied();

  expect(await member.copies()).toEqual(['1-30', '31-40']);
  expect(await member.recorded()).toMatchObject({ runs: ['1-40'], damage: [] });
});

describe('if no member has the gap,', () => {
  it('the member keeps its entries through a second snapshot, and passes them on once the gaps are filled', async () => {
    const member = await (await founder(30)).catchUp([await withoutPast(50)]);
    await (await member.writeUpTo(60)).catchUp([await withoutPast(80)]);
    await resumed(member);
    expect(await member.recorded()).toMatchObject({ runs: ['1-30', '51-60'], damage: [] });
    expect(member.reach.logRanges?.map(({ fromIndex }) => fromIndex)).toEqual([1, 51, 81]);

    member.others = [await founder(80)];
    await until(() => member.reach.logRanges?.length === 1);
    expect(await (await newcomer(member)).recorded()).toMatchObject({ runs: ['1-80'], damage: [] });
  });

  it('the age limit deletes the kept entries, although the next snapshot is young', async () => {
    const member = await founder(29, { retentionMs: HOUR_MS });
    await resumed(await member.catchUp([await withoutPast(80)]));
    expect(await member.copies()).toEqual(['15-28']);
    await member.writeUpTo(90);
    expect(await member.copies()).toEqual([]);
  });

  it('the size limit deletes the oldest kept entries, but only as many as it must', async () => {
    const member = await founder(50);
    // These limits are from before the snapshot, when the member's own log took all of the space.
    const limits = { bytesMax: member.log.bytes + 1_000, expiredAt: 0, grace: null, snapshots: [] };
    await stoppedAfterSnapshot(member, await withoutPast(60));
    const all = await formerFiles(member);
    await member.olderLog.retain(limits);
    expect([all.length, await formerFiles(member)]).toEqual([4, all]);

    await member.olderLog.retain({ ...limits, bytesMax: limits.bytesMax - 1_000 });
    expect(await formerFiles(member)).toEqual(all.slice(1));
  });
});

describe('after a crash', () => {
  it('in the middle of a copy, the member makes the copy again', async () => {
    const member = await founder(100);
    let count = 0;
    member.beforeFormer = () => (++count === 3 ? new Promise(() => undefined) : undefined);
    await member.catchUp([await withoutPast(110)]);
    await until(() => count === 3);
    expect(await (await resumed(member)).recorded()).toMatchObject({ runs: ['1-100'], damage: [] });
  });

  it('between a finished copy and the deletion of its segments, no entry is kept twice', async () => {
    const member = await stoppedAfterSnapshot(await founder(100), await withoutPast(110));
    const saved = await scratch();
    const files = await formerFiles(member);
    await cp(`${member.directory}/log`, saved, { recursive: true });
    const copies = await (await resumed(member)).copies();
    for (const file of files) await cp(`${saved}/${file}`, `${member.directory}/log/${file}`);

    expect(await (await resumed(member)).copies()).toEqual(copies);
    expect(await member.recorded()).toMatchObject({ runs: ['1-100'], damage: [] });
  });
});

it('after a restart in the middle of the copy, the size limit deletes a former segment, and not the newer copies', async () => {
  const member = await stoppedAfterSnapshot(await founder(100), await withoutPast(110));
  const saved = await scratch();
  const [oldest] = await formerFiles(member);
  await cp(`${member.directory}/log`, saved, { recursive: true });
  const [first, ...newer] = await copiesIn((await resumed(member)).directory);
  await member.olderLog.close();
  await rm(first.folder, { recursive: true });
  await cp(`${saved}/${oldest}`, `${member.directory}/log/${oldest}`);
  await member.restart();
  await member.olderLog.close();

  const bytesMax = member.log.bytes + member.reach.olderLogBytes;
  await member.olderLog.retain({ bytesMax, expiredAt: 0, grace: null, snapshots: [] });

  expect(await formerFiles(member)).toEqual([]);
  expect([newer.length, await copiesIn(member.directory)]).toEqual([1, newer]);
});

it('an error delays the copy, is reported until the copy works, and deletes nothing', async () => {
  const member = await founder(30);
  member.beforeFormer = () => Promise.reject(new Error('no space left on device'));
  await member.catchUp([await withoutPast(40)]);
  await until(() => JSON.stringify(member.logger.lines).includes('no space left'));
  expect(member.reach.logCopyProblem).toBe('no space left on device');
  member.beforeFormer = () => undefined;
  expect(await (await member.copied()).recorded()).toMatchObject({ runs: ['1-30'], damage: [] });
  expect(member.reach.logCopyProblem).toBeUndefined();
});

it('a damaged segment is fetched from another member', async () => {
  const member = await stoppedAfterSnapshot(await founder(100), await founder(110));
  const file = `${member.directory}/log/${(await formerFiles(member))[2]}`;
  await writeFile(file, flipped(await readFile(file), 300));
  await until(async () => (await resumed(member)).reach.logRanges?.length === 1);
  expect(await member.recorded()).toMatchObject({ runs: ['1-110'], damage: [] });
});

it.each(['b', 'a~1'])('segments of the cluster %s are not joined', async (clusterId) => {
  const foreign = await founder(30, { clusterId });
  await stoppedAfterSnapshot(foreign, await founder(30));
  const member = await withoutPast(30);
  for (const file of await formerFiles(foreign))
    await cp(`${foreign.directory}/log/${file}`, `${member.directory}/log/${file}`);
  expect(await (await resumed(member)).copies()).toEqual([]);
});
