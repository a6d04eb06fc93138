/** The replay outlives the machines: after all members are replaced, each new member tells the same story. */

import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { timeText } from '../../../../src/io/base/lib/time/time-text.ts';
import type { HistoryReach } from '../../../../src/io/service/api/status.ts';
import { AGED_DEFAULTS, writeInstallation } from '../../../../src/io/tools/sample/installation.ts';
import { thorough } from '../../../support/thorough.ts';
import { foldWithoutFreezing, inProcess } from '../in-process.ts';
import { configFile, Receiver, scratch, start, together, until, type Daemon } from '../program.ts';

const SMALLEST = {
  days: 0.25,
  tickDays: 0.02,
  denseHours: 0.1,
  busyHours: 0.005,
  series: 30,
  stormAlerts: 8,
  standingAlerts: thorough(AGED_DEFAULTS.standingAlerts, 5),
};

async function reachOf(member: Daemon): Promise<HistoryReach> {
  return ((await member.get('/tocsin/v1/status')) as { history: HistoryReach }).history;
}

it(
  'three new members replay an incident of the three old members',
  { timeout: 600_000 },
  async () => {
    foldWithoutFreezing();

    // Given three members with an incident in their past.
    const folder = await scratch();
    const port = Number(new URL((await Receiver.listen()).url).port);
    const aged = await writeInstallation(folder, { ...AGED_DEFAULTS, ...SMALLEST, port });
    const { firedAt, resolvedAt } = aged.ledger.oldIncident;
    const source = await readFile(aged.configFile, 'utf8');
    const slower = await configFile(
      await scratch(),
      source.replaceAll(/group_wait: \w+/g, 'group_wait: 2m'),
    );
    const range = [
      '--from',
      timeText(firedAt - 600_000),
      '--to',
      timeText((resolvedAt ?? 0) + 600_000),
    ];
    const answersOf = async (dataDir: string): Promise<readonly string[]> => {
      const answers: string[] = [];
      for (const tool of [['replay', '--full'], ['log'], ['what-if', '--config', slower]]) {
        const { code, stderr, stdout } = await inProcess(...tool, dataDir, ...range);
        expect([0, 1]).toContain(code);
        expect(stderr).not.toContain('error');
        expect(stdout.split('\n').length).toBeGreaterThan(5);
        answers.push(stdout);
      }
      return answers;
    };
    const before = await answersOf(aged.dataDir);
    const idsOn = async (member: Daemon): Promise<readonly string[]> => {
      const question = `/tocsin/v1/history/incidents?by=incident&to=${timeText(aged.ledger.endsAt)}`;
      const { incidents } = (await member.getWhenReady(question)) as {
        incidents: { id: string }[];
      };
      return incidents.map(({ id }) => id);
    };
    const dataDirOf = (name: string): string =>
      name === 'aged' ? aged.dataDir : `${folder}/${name}`;
    const members = new Map([
      ['aged', await start({ config: aged.configFile, dataDir: aged.dataDir, name: 'aged' })],
    ]);
    const join = async (name: string): Promise<Daemon> => {
      members.delete(name);
      const flags = ['--join', [...members.values()].map(({ addresses }) => addresses.peer).join()];
      const member = await start({
        config: aged.configFile,
        dataDir: dataDirOf(name),
        name,
        flags,
      });
      members.set(name, member);
      return member;
    };
    const hasWholeLog = async (member: Daemon): Promise<boolean> =>
      (await reachOf(member)).logRanges?.map(({ fromIndex }) => fromIndex).join() === '1';
    const ids = await idsOn(members.get('aged')!);
    expect(ids.filter(Boolean).length).toBeGreaterThan(5);
    await join('n2');
    await join('n3');
    await together([...members.values()]);

    // When each member is replaced, and one new member is killed in the middle of a copy.
    for (const [old, name] of [
      ['n2', 'n4'],
      ['aged', 'n5'],
      ['n3', 'n6'],
    ] as const) {
      let member = await join(name);
      if (name === 'n6') {
        await until(() => existsSync(`${dataDirOf(name)}/older-log/unfinished`));
        await member.kill('SIGKILL');
        member = await join(name);
      }
      await together([...members.values()]);
      await until(async () => (await hasWholeLog(member)) && !(await reachOf(member)).isRepairing);
      await until(async () => {
        const removal = await inProcess('members', 'remove', old, '--url', member.url(''));
        expect(removal.stderr).not.toContain('warning');
        return removal.code === 0;
      });
      await members.get(old)?.kill('SIGKILL');
      members.delete(old);
      await rm(dataDirOf(old), { recursive: true, maxRetries: 10 });
      await together([...members.values()]);
    }

    // Then each new member gives the same answers, and shows how far back its log reaches.
    const { stdout } = await inProcess('status', '--url', members.get('n4')?.url('') ?? '');
    for (const [name, member] of members) {
      expect(await answersOf(dataDirOf(name))).toEqual(before);
      expect(await idsOn(member)).toEqual(ids);
      expect(await member.get(`/tocsin/v1/history/incidents/${ids[0]}`)).toMatchObject({
        id: ids[0],
      });
      const { logRanges } = await reachOf(member);
      expect(Date.parse(logRanges?.[0]?.from ?? '')).toBeLessThan(firedAt);
      expect(stdout).toMatch(new RegExp(`^${name} +\\S+ .* 0 +[\\d.]+ .?B$`, 'm'));
    }
    const asked = await inProcess(
      'replay',
      '--full',
      ...range,
      '--url',
      members.get('n6')?.url('') ?? '',
    );
    expect(asked.stdout).toBe(before[0]);
  },
);
