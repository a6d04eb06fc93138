/** A backup with its journal is restored by the other build: a release and today's build, in both directions. */

import { expect, it } from 'vitest';
import type { Stories } from '../../src/io/service/api/stories.ts';
import {
  command,
  configFile,
  isReady,
  PROGRAM,
  Receiver,
  scratch,
  start,
  until,
  type Daemon,
} from '../system/blackbox/program.ts';
import { releasedBuild } from './builds.ts';
import { push } from './traffic.ts';

const TODAY = PROGRAM[1] as string;

/** The times at which the alert `Down` was notified, as the member tells its story. */
async function notifiedAt(daemon: Daemon): Promise<readonly unknown[]> {
  const question = '/tocsin/v1/history/explain?alert=alertname=Down';
  const { stories } = (await daemon.getWhenReady(question)) as Stories;
  return stories.flatMap(({ lines }) =>
    lines.filter(({ what }) => what === 'notified').map(({ at }) => at),
  );
}

it.for([
  ['044f716f', 'today'],
  ['today', '044f716f'],
  ['9b162487b', 'today'],
  ['today', '9b162487b'],
] as const)(
  'a backup of %s keeps its history when %s restores it',
  { timeout: 600_000 },
  async (builds, { skip }) => {
    const [writer = '', reader = ''] = await Promise.all(
      builds.map(async (each) => (each === 'today' ? TODAY : releasedBuild(each, skip))),
    );
    const [folder, team] = [await scratch(), await Receiver.listen()];
    const config = await configFile(
      folder,
      `route: {receiver: team, group_wait: 100ms}\nreceivers: [{name: team, webhook_configs: [{url: '${team.url}'}]}]`,
    );
    // The release creates the cluster, because it can restore only a backup from before the upgrade is finalized.
    const founder = await start({
      main: builds[0] === 'today' ? reader : writer,
      config,
      dataDir: `${folder}/first`,
    });
    await until(() => isReady(founder));
    await founder.kill('SIGTERM');
    const first = await start({ main: writer, config, dataDir: `${folder}/first` });
    await until(() => isReady(first));
    expect(await push(first, { alertname: 'Down' })).toBe(true);
    await until(async () => (await notifiedAt(first)).length > 0);
    const told = await notifiedAt(first);

    const [backup, dataDir] = [`${folder}/backup`, `${folder}/restored`];
    const run = (...args: readonly string[]) => command(process.execPath, ...args);
    expect(await run(writer, 'backup', '--url', first.url(''), backup)).toMatchObject({ code: 0 });
    await first.kill('SIGTERM');
    expect(await run(reader, 'restore', backup, dataDir)).toMatchObject({ code: 0 });

    expect(await notifiedAt(await start({ main: reader, config, dataDir }))).toEqual(told);
  },
);
