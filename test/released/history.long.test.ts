/**
 * An incident that a release has handled outlives an upgrade, crashes, every member, the log and the cluster itself.
 * 575f8a6d has no journal, and the later releases have one.
 */

import { rm } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { incidentAddress } from '../../src/io/base/lib/text/incident-id.ts';
import type { NodeStatusAnswer } from '../../src/io/service/api/status.ts';
import type { Stories } from '../../src/io/service/api/stories.ts';
import { REDUCERS_MAX } from '../../src/projections/fold/state/reducers.ts';
import {
  isReady,
  leaderOf,
  PROGRAM,
  Receiver,
  scratch,
  start,
  tocsin,
  together,
  until,
  type Daemon,
} from '../system/blackbox/program.ts';
import { releasedBuild } from './builds.ts';
import { Cluster } from './cluster.ts';
import { pushBallast } from './traffic.ts';

const TODAY = PROGRAM[1] as string;

const configOf = ({ url }: Receiver): string => `
people:
  - {name: ana, webhook_configs: [{url: '${url}/ana'}]}
  - {name: ben, webhook_configs: [{url: '${url}/ben'}]}
escalations:
  - {name: ops, steps: [{notify: [ana], wait: 2s}, {notify: [ben], wait: 1h}]}
checks:
  - {name: HighCpu, series: 'cpu.*', above: 90}
route:
  receiver: nobody
  group_by: [alertname]
  group_wait: 100ms
  group_interval: 2s
  routes: [{matchers: [alertname = HighCpu], escalation: ops}]
receivers: [{name: nobody}]
`;

it.for(['575f8a6d', '044f716f', '9b162487b'] as const)(
  'every member tells the same story of an incident that %s has handled',
  { timeout: 900_000 },
  async (release, { skip }) => {
    // Given an incident on three members of the release: ana and ben are paged, ben acknowledges, and the alert resolves.
    const phones = await Receiver.listen();
    const cluster = await Cluster.create(await releasedBuild(release, skip), 3, configOf(phones));
    const { daemons } = cluster;
    const first = await leaderOf(daemons);
    await first.carbon('cpu.a 99 -1\n');
    await until(() => phones.notifications.some(({ receiver }) => receiver === 'ben'));
    const ack = ['alert', 'ack', 'alertname=HighCpu', '--author', 'ben', '--url', first.url('')];
    expect(await tocsin(...ack)).toMatchObject({ code: 0 });
    await first.carbon('cpu.a 10 -1\n');
    await until(async () => ((await first.get('/api/v2/alerts')) as []).length === 0);
    await until(
      () => phones.notifications.filter(({ status }) => status === 'resolved').length > 1,
    );
    await until(async () => (await statusOf(first)).tables.groups === 0);
    const { appliedIndex } = await statusOf(first);
    const storiesOn = async (daemon: Daemon): Promise<Stories['stories']> => {
      const question = `/tocsin/v1/history/explain?alert=alertname=HighCpu&to=${appliedIndex}`;
      const { stories, unknown } = (await daemon.getWhenReady(question)) as Stories;
      // A release may word a line differently. Its kind, times and receiver must stay the same.
      const facts = stories.map((story) => ({
        ...story,
        lines: story.lines.map(({ isDetail: _d, note: _n, shortText: _s, ...line }) => ({
          ...line,
          text: '',
        })),
      }));
      return unknown.length === 0 ? facts : [];
    };
    const told = await storiesOn(first);
    const notified = told[0]?.lines.filter(({ what }) => what === 'notified') ?? [];
    expect(new Set(notified.map(({ receiver }) => receiver))).toEqual(new Set(['ana', 'ben']));
    const fired = told[0]?.lines.find(({ what }) => what === 'firing');
    const id = incidentAddress(Date.parse(fired?.at ?? ''), told[0]?.fingerprint ?? '');
    const expectSameStory = async (members: readonly Daemon[], step: string): Promise<void> => {
      for (const member of members) {
        expect({ [step]: await storiesOn(member) }).toEqual({ [step]: told });
        expect({ [step]: await member.get(`/tocsin/v1/history/incidents/${id}`) }).toMatchObject({
          [step]: {
            id,
            acknowledged: { by: 'ben' },
            people: [{ person: 'ana' }, { person: 'ben' }],
          },
        });
      }
    };

    await cluster.roll(TODAY);
    const finalize = ['members', 'finalize', '--url', (daemons[0] as Daemon).url('')];
    await expect.poll(() => tocsin(...finalize)).toMatchObject({ code: 0 });
    for (const daemon of daemons)
      await until(async () => (await statusOf(daemon)).upgrade.reducerVersion === REDUCERS_MAX);
    await expectSameStory(daemons, 'after the upgrade');

    await Promise.all(daemons.map((_, i) => cluster.stop(i, 'SIGKILL')));
    await Promise.all(daemons.map((_, i) => cluster.start(i, TODAY)));
    await together(daemons);
    await expectSameStory(daemons, 'after kill -9 of all members');

    for (const i of daemons.keys()) {
      await cluster.replaceWithEmpty(i, TODAY);
      await expectSameStory(daemons, `after the replacement of n${i}`);
    }

    const leader = await leaderOf(daemons);
    const hasDropped = ({ log }: Daemon) => log.some((line) => line.includes('segments deleted'));
    while (!daemons.every(hasDropped)) await pushBallast(leader);
    await expectSameStory(daemons, 'after retention has deleted the log');
    const replay = await tocsin('replay', cluster.dataDir(0), '--to', String(appliedIndex));
    expect(replay.stdout).not.toContain('HighCpu');

    const folder = await scratch();
    expect(await tocsin('backup', '--url', leader.url(''), `${folder}/backup`)).toMatchObject({
      code: 0,
      stderr: expect.not.stringContaining('warning'),
    });
    for (const i of daemons.keys()) {
      await cluster.stop(i, 'SIGKILL');
      await rm(cluster.dataDir(i), { recursive: true });
    }
    expect(await tocsin('restore', `${folder}/backup`, `${folder}/r0`)).toMatchObject({ code: 0 });
    const member = (name: string, ...flags: readonly string[]) =>
      start({ config: cluster.config, dataDir: `${folder}/${name}`, name, flags });
    const restored = [await member('r0')];
    for (const name of ['r1', 'r2'])
      restored.push(await member(name, '--join', (restored[0] as Daemon).addresses.peer));
    for (const daemon of restored) await until(() => isReady(daemon));
    await expectSameStory(restored, 'after the restore');
  },
);

function statusOf(daemon: Daemon): Promise<NodeStatusAnswer> {
  return daemon.getWhenReady('/tocsin/v1/status') as Promise<NodeStatusAnswer>;
}
