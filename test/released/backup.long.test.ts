/** The last release restores a backup of this build, with its journal. `data.test.ts` tests the other direction. */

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
import { lastReleaseBuild } from './builds.ts';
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

it(
  'a backup of this build keeps its history when the last release restores it',
  { timeout: 600_000 },
  async ({ skip }) => {
    const released = await lastReleaseBuild(skip);
    const folder = await scratch();
    const team = await Receiver.listen();
    const config = await configFile(
      folder,
      `route: {receiver: team, group_wait: 100ms}\nreceivers: [{name: team, webhook_configs: [{url: '${team.url}'}]}]`,
    );
    // The release creates the cluster, because it can restore only a backup from before the upgrade is finalized.
    const founder = await start({
      main: released,
      config,
      dataDir: `${folder}/first`,
    });
    await until(() => isReady(founder));
    await founder.kill('SIGTERM');
    const first = await start({ config, dataDir: `${folder}/first` });
    await until(() => isReady(first));
    expect(await push(first, { alertname: 'Down' })).toBe(true);
    await until(async () => (await notifiedAt(first)).length > 0);
    const told = await notifiedAt(first);

    const backup = `${folder}/backup`;
    const dataDir = `${folder}/restored`;
    const run = (...args: readonly string[]) => command(process.execPath, ...args);
    expect(await run(TODAY, 'backup', '--url', first.url(''), backup)).toMatchObject({ code: 0 });
    await first.kill('SIGTERM');
    expect(await run(released, 'restore', backup, dataDir)).toMatchObject({ code: 0 });

    expect(await notifiedAt(await start({ main: released, config, dataDir }))).toEqual(told);
  },
);
