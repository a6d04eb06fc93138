/**
 * An incident that a release has handled outlives an upgrade, crashes, every member, the log and the cluster itself.
 * 575f8a6d has no journal, and the later releases have one.
 */

import { rm } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { incidentAddress } from '../../src/io/base/lib/text/incident-id.ts';
import type { Stories } from '../../src/io/service/api/stories.ts';
import { lasting } from '../support/ports.ts';
import { hasTool } from '../support/tools.ts';
import { leaderOf, together, type Daemon } from '../system/blackbox/program.ts';
import { rowsOf, StoredData } from './stored-data.ts';
import { pushBallast } from './traffic.ts';

/** A small retention makes segments small and snapshots frequent. */
const RETENTION = ['--retention', '6MB'];

it.skipIf(!hasTool('faketime')).for(['575f8a6d', '044f716f'])(
  'every member tells the same story of an incident that %s has handled',
  { timeout: 900_000 },
  async (release) => {
    // Given the incident `Over` in the release's data: ana and ben were paged, ben acknowledged, and the alert resolved.
    const stored = await StoredData.unpack(release);
    const events = rowsOf(stored.recorded.timeline);
    const fired = events.find(({ what }) => what === 'firing');
    const id = incidentAddress(Date.parse(fired.at), fired.fingerprint);
    const question = `/tocsin/v1/history/explain?alert=alertname=Over&to=${events.at(-1).lastIndex}`;
    const storiesOn = async (daemon: Daemon): Promise<Stories['stories']> => {
      const { stories, unknown } = await stored.ask<Stories>(daemon, question);
      expect(unknown).toEqual([]);
      return stories;
    };

    const dataDirOf = (i: number) => (i === 0 ? stored.dataDir : `${stored.folder}/n${i + 1}`);
    const daemons: Daemon[] = [];
    const flagsOf: (readonly string[])[] = [];
    const startMember = async (i: number): Promise<void> => {
      const options = { dataDir: dataDirOf(i), name: `n${i + 1}`, flags: flagsOf[i] };
      daemons[i] = await stored.start(options);
    };
    const addMember = async (i: number, other?: Daemon, retention = RETENTION): Promise<void> => {
      const join = other === undefined ? [] : ['--join', other.addresses.peer];
      flagsOf[i] = [...join, ...(await lasting('--peer')), ...retention];
      await startMember(i);
      await together(daemons);
    };
    const destroyMember = async (i: number): Promise<void> => {
      await daemons[i]?.kill('SIGKILL');
      await rm(dataDirOf(i), { recursive: true });
    };

    await addMember(0);
    const told = await storiesOn(daemons[0] as Daemon);
    const notified = told[0]?.lines.filter(({ what }) => what === 'notified') ?? [];
    expect(new Set(notified.map(({ receiver }) => receiver))).toEqual(
      new Set(['ana', 'ben', 'team']),
    );
    const expectSameStory = async (step: string): Promise<void> => {
      for (const member of daemons) {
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

    for (const i of [1, 2]) await addMember(i, daemons[0]);
    await expectSameStory('after two members have joined');

    await Promise.all(daemons.map((daemon) => daemon.kill('SIGKILL')));
    await Promise.all(daemons.map((_, i) => startMember(i)));
    await together(daemons);
    await expectSameStory('after kill -9 of all members');

    for (const i of daemons.keys()) {
      await destroyMember(i);
      await addMember(i, daemons[(i + 1) % daemons.length]);
      await expectSameStory(`after the replacement of n${i + 1}`);
    }

    const leader = await leaderOf(daemons);
    const hasDropped = ({ log }: Daemon) => log.some((line) => line.includes('segments deleted'));
    while (!daemons.every(hasDropped)) await pushBallast(leader);
    await expectSameStory('after retention has deleted the log');
    const replay = await stored.tocsin(
      'replay',
      dataDirOf(0),
      '--prove',
      '--to',
      String(fired.index),
    );
    expect(replay.stdout).not.toContain('Over');

    const backup = `${stored.folder}/new-backup`;
    expect(await stored.tocsin('backup', '--url', leader.url(''), backup)).toMatchObject({
      code: 0,
      stderr: expect.not.stringContaining('warning'),
    });
    for (const i of daemons.keys()) await destroyMember(i);
    daemons.length = 0;
    expect(await stored.tocsin('restore', backup, dataDirOf(0))).toMatchObject({ code: 0 });
    for (const i of [0, 1, 2]) await addMember(i, daemons[0], []);
    await expectSameStory('after the restore');
  },
);
