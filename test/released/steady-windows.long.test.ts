/** Release 0.6.0 copies every window, and this build changes steady windows in place. Both compute the same root hashes. */

import { expect, it } from 'vitest';
import { command, leaderOf, PROGRAM, tocsin, until } from '../system/blackbox/program.ts';
import { releasedBuild } from './builds.ts';
import { Cluster } from './cluster.ts';

const CONFIG = `
route: {receiver: nobody}
receivers: [{name: nobody}]
checks: [{name: HighLoad, series: 'hosts.*.load', value: 'avg(series, 1m)', above: 90}]
`;
const [HOSTS, ROUNDS] = [500, 150];

it('a cluster with a member of 0.6.0 agrees on its root hashes', async ({ skip }) => {
  // Given a cluster of the release, in which two members run this build. Its small retention makes snapshots frequent.
  const old = await releasedBuild('9b162487b', skip);
  const cluster = await Cluster.create(old, 3, CONFIG);
  for (const i of [1, 2]) await cluster.replace(i, PROGRAM[1], 'SIGTERM');
  const leader = await leaderOf(cluster.daemons);

  // When punctual readings arrive, of which a few are in breach.
  const beginsAt = Math.floor(Date.now() / 1_000) - 10 * ROUNDS;
  const applied = async (daemon) =>
    Number(
      /^tocsin_observations_applied_total (\d+)/m.exec(
        await (await fetch(daemon.url('/metrics'))).text(),
      )[1],
    );
  for (let round = 0; round < ROUNDS; round++) {
    const lines = Array.from({ length: HOSTS }, (_, host) => {
      const value = host === round ? 900 : ((host * 7 + round * 13) % 800) / 10;
      return `hosts.h${host}.load ${value} ${beginsAt + 10 * round}\n`;
    });
    await leader.carbon(lines.join(''));
    if (round % 10 === 9) await until(async () => (await applied(leader)) >= HOSTS * (round + 1));
  }

  // Then all members have the same snapshots, and each build proves the snapshots of the other build.
  const verified = await tocsin(
    'verify',
    '--url',
    cluster.daemons.map((each) => each.url('')).join(','),
  );
  expect(verified).toMatchObject({ code: 0 });
  for (const i of [0, 1, 2]) await cluster.stop(i, 'SIGTERM');
  for (const [main, i] of [
    [old, 1],
    [PROGRAM[1], 0],
  ]) {
    const replayed = await command(
      process.execPath,
      main,
      'replay',
      cluster.dataDir(i),
      '-o',
      'json',
    );
    expect(replayed).toMatchObject({ code: 0 });
    const { compared, matched } = JSON.parse(replayed.stdout).summary.roots;
    expect(compared).toBeGreaterThan(1);
    expect(matched).toBe(compared);
  }
});
