/** A member returns late, and has the only copy of a reading. It keeps that reading, and 0.6.0 starts on its directory. */

import { readdir } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { inProcess } from '../system/blackbox/in-process.ts';
import { command, isReady, leaderOf, PROGRAM, start, until } from '../system/blackbox/program.ts';
import { releasedBuild } from './builds.ts';
import { Cluster } from './cluster.ts';
import { pushBallast } from './traffic.ts';

const TODAY = PROGRAM[1] as string;
const CONFIG = `
route: {receiver: nobody}
receivers: [{name: nobody}]
checks: [{name: HighCpu, series: 'cpu.*', above: 90}]
`;

it(
  'a member keeps its log after a snapshot, although no other member has the gap',
  { timeout: 600_000 },
  async ({ skip }) => {
    // Given a member with a reading, whose two peers have a short retention.
    const old = await releasedBuild('9b162487b', skip);
    const cluster = await Cluster.create(old, 3, CONFIG);
    const dataDir = cluster.dataDir(2);
    const startLate = (main: string) => {
      const options = cluster.optionsOf(2, main);
      return start({ ...options, flags: [...(options.flags ?? []), '--retention', '1GB'] });
    };
    const formerFiles = async () =>
      (await readdir(`${dataDir}/log`)).filter((name) => name.startsWith('former-'));
    await (await leaderOf(cluster.daemons)).carbon('cpu.only 97.25 -1\n');
    await until(async () =>
      JSON.stringify(await cluster.daemons[2].getWhenReady('/api/v2/alerts')).includes('cpu.only'),
    );
    await cluster.stop(2, 'SIGTERM');

    // When the peers delete that part of the log, and the member is killed right after it has got their snapshot.
    const peers = cluster.daemons.slice(0, 2);
    const leader = await leaderOf(peers);
    const deletions = ({ log }) => log.filter((line) => line.includes('old log segments deleted'));
    while (peers.some((peer) => deletions(peer).length < 2)) await pushBallast(leader);
    let member = await startLate(TODAY);
    await until(async () => (await formerFiles()).length > 0);
    await member.kill('SIGKILL');

    // Then the release starts in the middle of the copy, and leaves the former log alone.
    const files = await formerFiles();
    member = await startLate(old);
    await until(() => isReady(member));
    expect(await member.kill('SIGTERM')).toBe(0);
    expect(await formerFiles()).toEqual(files);

    // And this build completes the copy. The tools read it, and say what is missing.
    member = await startLate(TODAY);
    await until(async () => (await formerFiles()).length === 0 && (await isReady(member)));
    for (const source of [[dataDir], ['--url', member.url('')]]) {
      const logged = await inProcess('log', ...source, '--series', 'cpu.only');
      const replayed = await inProcess('replay', ...source, '--prove', '--from', '1');
      expect(logged.stdout).toContain('97.25');
      expect(replayed.stdout).toContain('HighCpu');
      for (const { stderr } of [logged, replayed]) expect(stderr).toMatch(/entries \d+ to \d+/);
    }
    await until(async () =>
      (await inProcess('status', '--url', member.url(''))).stderr.includes('n2 lacks the log'),
    );
    expect(await member.kill('SIGTERM')).toBe(0);
    expect(await inProcess('verify', dataDir)).toMatchObject({ code: 0 });

    // And the release verifies the copy, and reads it too.
    member = await startLate(old);
    await until(async () =>
      JSON.stringify(await member.get('/tocsin/v1/status')).includes('logRanges'),
    );
    const logged = await command(process.execPath, old, 'log', dataDir, '--series', 'cpu.only');
    expect(logged.stdout).toContain('97.25');
    expect(member.log.filter((line) => line.includes('discarded'))).toEqual([]);
  },
);
