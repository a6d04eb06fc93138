/** Real builds of the last release and of today in one cluster: forward, back, forward, and the finalization. */

import { appendFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { REDUCERS_MAX } from '../../src/projections/fold/state/reducers.ts';
import { thorough } from '../support/thorough.ts';
import {
  command,
  leaderOf,
  PROGRAM,
  Receiver,
  refused,
  tocsin,
  together,
  until,
  type Daemon,
  type ReceivedNotification,
} from '../system/blackbox/program.ts';
import { lastReleaseBuild } from './builds.ts';
import { Cluster } from './cluster.ts';
import { LAST_RELEASE, RELEASES } from './from-git.ts';
import { push, pushBallast, silence, Traffic } from './traffic.ts';

const TODAY = PROGRAM[1] as string;

const { reducers: RELEASED_VERSION } = RELEASES[LAST_RELEASE];

it.for(thorough([3, 1], [3]))(
  '%i members of the last release upgrade, go back, and upgrade again under load, and each breach pages once',
  { timeout: 600_000 },
  async (size, { skip }) => {
    const old = await lastReleaseBuild(skip);
    // A release with today's reducer version has nothing to finalize, and can always read today's data.
    const isOlder = RELEASED_VERSION < REDUCERS_MAX;
    const team = await Receiver.listen();
    const late = await Receiver.listen();
    late.answers.push(...Array.from({ length: 10_000 }, () => 503));
    const cluster = await Cluster.create(old, size, configOf(team, late));
    const { daemons } = cluster;
    const first = await leaderOf(daemons);
    const muting = await silence(first, 'Muted');
    expect(muting).toHaveLength(1);
    for (const alertname of ['Muted', 'Owed']) expect(await push(first, { alertname })).toBe(true);
    await first.carbon('cpu.a 99 -1\nload.a 99 -1\n');
    await until(() => late.notifications.length > 0 && notified(team).has('cpu.a'));
    const traffic = new Traffic(daemons);
    const expectNothingLost = async (): Promise<void> => {
      const alerts = [...traffic.alerts, 'HighCpu', 'Muted', 'Owed'];
      const silences = [...traffic.silences, ...muting];
      for (const daemon of daemons) await expectToHave(daemon, alerts, silences);
    };

    await cluster.roll(TODAY);
    await expectNothingLost();

    // Today's build writes all that it can: a configuration, snapshots, compressed segments, a cut log.
    await appendFile(cluster.config, '# reloaded\n');
    await until(async () => (await (await leaderOf(daemons)).post('/-/reload', {})).ok);
    const behind = size === 1 ? null : size - 1;
    if (behind !== null) await cluster.stop(behind, 'SIGKILL');
    const running = daemons.filter((_, i) => i !== behind);
    const leader = await leaderOf(running);
    const { lastIndex } = (await leader.get('/tocsin/v1/status')) as { lastIndex: number };
    while (!running.every((each) => firstIndexOf(each) > lastIndex + 1)) await pushBallast(leader);
    if (behind !== null) {
      const { log } = await cluster.start(behind, old);
      await until(() => log.some((line) => line.includes('snapshot received')));
      await together(daemons);
      expect((await leader.post('/tocsin/v1/finalize', {})).ok).toBe(!isOlder);
    }
    await cluster.replace(0, old, 'SIGKILL');
    await cluster.roll(old);
    await expectNothingLost();
    await expectToReplay(old, cluster.dataDir(0));

    await cluster.roll(TODAY);
    for (const daemon of daemons) {
      expect(await upgradeOf(daemon)).toMatchObject({
        reducerVersion: RELEASED_VERSION,
        canGoBack: isOlder,
      });
    }
    const url = (daemons[0] as Daemon).url('');
    // It asks for a retry while a member has not reported yet.
    await expect.poll(() => tocsin('members', 'finalize', '--url', url)).toMatchObject({ code: 0 });
    for (const daemon of daemons) {
      await expect
        .poll(() => upgradeOf(daemon))
        .toMatchObject({ reducerVersion: REDUCERS_MAX, canGoBack: false });
    }

    late.answers.length = 0;
    const failedAttempts = late.notifications.length;
    await traffic.stop();
    await expectNothingLost();
    expect(traffic.breaches).not.toEqual([]);
    const owed = [...traffic.alerts, ...traffic.breaches];
    await until(() => owed.every((name) => notified(team).has(name)));
    await until(() => late.notifications.length > failedAttempts);
    expect(notified(team).has('Muted')).toBe(false);
    // Each alert is a group of its own, and its repeat is hours away.
    // After an election, the new leader may repeat a notification that was in flight, but must mark it.
    const unmarked = team.notifications
      .filter(({ headers }) => headers['tocsin-possible-duplicate'] === undefined)
      .map(nameOf);
    expect(unmarked).toEqual([...new Set(unmarked)]);

    for (const i of daemons.keys()) await cluster.stop(i, 'SIGTERM');
    if (isOlder) {
      const tooOld = await refused(cluster.optionsOf(0, old));
      expect(tooOld.code).toBe(5);
      expect(tooOld.stderr).toMatch(new RegExp(`version ${REDUCERS_MAX}\\b.*newer`));
    } else {
      await expectToReplay(old, cluster.dataDir(0));
    }
    const folders = daemons.map((_, i) => cluster.dataDir(i));
    expect(await tocsin('verify', ...folders)).toMatchObject({ code: 0 });
    await expectToReplay(TODAY, cluster.dataDir(0));
  },
);

function configOf(team: Receiver, late: Receiver): string {
  return `
checks:
  - {name: HighCpu, series: 'cpu.*', above: 90}
  - {name: HighLoad, series: 'load.*', above: 8, for: 1h}
route:
  receiver: team
  group_by: [alertname, series]
  group_wait: 100ms
  routes:
    - {matchers: [alertname = Owed], receiver: late, group_interval: 2s}
    - {matchers: [alertname = Ballast], receiver: nobody}
receivers:
  - {name: team, webhook_configs: [{url: '${team.url}'}]}
  - {name: late, webhook_configs: [{url: '${late.url}'}]}
  - {name: nobody}
`;
}

async function expectToHave(
  daemon: Daemon,
  alerts: readonly string[],
  silences: readonly string[],
): Promise<void> {
  const names = async (): Promise<unknown> => {
    const rows = (await daemon.getWhenReady('/api/v2/alerts')) as {
      labels: { alertname: string };
    }[];
    return rows.map(({ labels }) => labels.alertname);
  };
  const ids = async (): Promise<unknown> => {
    const rows = (await daemon.getWhenReady('/api/v2/silences')) as { id: string }[];
    return rows.map(({ id }) => id);
  };
  await expect.poll(names).toEqual(expect.arrayContaining([...alerts]));
  await expect.poll(ids).toEqual(expect.arrayContaining([...silences]));
}

/** A build folds the log, which several builds have appended, and arrives at the roots of its snapshots. */
async function expectToReplay(main: string, dataDir: string): Promise<void> {
  const { stderr } = await command(process.execPath, main, 'replay', dataDir);
  expect(stderr).toMatch(/ ([1-9]\d*) of \1 root hash/);
}

async function upgradeOf(daemon: Daemon): Promise<unknown> {
  return ((await daemon.get('/tocsin/v1/status')) as { upgrade: unknown }).upgrade;
}

/** Where the log begins since this process last cut it; 0 before that. */
function firstIndexOf({ log }: Daemon): number {
  const line = log.findLast((each) => each.includes('old log segments deleted'));
  return line === undefined ? 0 : (JSON.parse(line) as { firstIndex: number }).firstIndex;
}

/** The series of a breach, or the name of a pushed alert. */
function nameOf({ groupLabels }: ReceivedNotification): string | undefined {
  return groupLabels['series'] ?? groupLabels['alertname'];
}

function notified({ notifications }: Receiver): Set<string | undefined> {
  return new Set(notifications.map(nameOf));
}
