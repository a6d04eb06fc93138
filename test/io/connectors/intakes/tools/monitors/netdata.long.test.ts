/** A real Netdata follows the manual's recipe. After a restart that hides a recovery, the next problem pages. */

import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { expect, it } from 'vitest';
import { libfaketime } from '../../../../../support/libfaketime.ts';
import { hasTool } from '../../../../../support/tools.ts';
import { until } from '../../../../../system/blackbox/program.ts';
import { followScript, hasShellTools, settingsOf, type Recipe } from '../recipe.ts';
import { acknowledgeAll, acknowledgers } from '../team.ts';
import { startServer, UNPACKED, type Server } from './server.ts';

/** A plugin of Netdata that reports the number in the file `usage` each second. */
const pluginIn = (folder: string): string => `#!/bin/sh
echo "CHART disk.usage '' Usage % disk disk.usage line 1 1"
echo "DIMENSION used '' absolute 1 1"
while printf 'BEGIN disk.usage\\nSET used = %s\\nEND\\n' "$(cat ${folder}/usage)"; do sleep 1; done
`;

/** `$used_raw` is the number as it was reported. `$used` can be interpolated between two reports. */
const ALARM = `alarm: usage
on: disk.usage
calc: $used_raw
units: %
every: 1s
warn: $this > 80
crit: $this > 90
`;

/** Netdata listens on no port, and collects nothing but the test's plugin. */
const configIn = (folder: string): string => `[global]
hostname = db-1
run as user = ${userInfo().username}
[db]
mode = ram
[directories]
${['config', 'log', 'cache', 'lib', 'home', 'web'].map((name) => `${name} = ${folder}`).join('\n')}
# Netdata deletes all files in this folder.
lock = ${folder}/lock
stock config = ${UNPACKED}/usr/lib/netdata/conf.d
plugins = ${folder}/plugins.d
[logs]
error = stderr
[web]
mode = none
[ml]
enabled = no
[statsd]
enabled = no
[plugins]
${['proc', 'diskspace', 'cgroups', 'tc', 'idlejitter', 'timex', 'statsd'].map((name) => `${name} = no`).join('\n')}
[health]
enable stock health configuration = no
run at least every seconds = 1
script to execute on alarm = ${UNPACKED}/usr/lib/netdata/plugins.d/alarm-notify.sh
`;

async function install(recipe: Recipe): Promise<void> {
  const { folder } = recipe;
  for (const name of ['plugins.d', 'health.d', 'lock']) await mkdir(`${folder}/${name}`);
  await writeFile(`${folder}/plugins.d/usage.plugin`, pluginIn(folder), { mode: 0o755 });
  await writeFile(`${folder}/health.d/usage.conf`, ALARM);
  await writeFile(`${folder}/health_alarm_notify.conf`, settingsOf(recipe, 'Netdata', 'sh'));
  await writeFile(`${folder}/netdata.conf`, configIn(folder));
  await writeFile(`${folder}/.opt-out-from-anonymous-statistics`, '');
}

function startNetdata({ folder }: Recipe, env: Readonly<Record<string, string>> = {}): Server {
  const options = { env: { ...process.env, NETDATA_PIPENAME: `${folder}/pipe`, ...env } };
  return startServer('netdata', ['-D', '-c', `${folder}/netdata.conf`], options);
}

it.runIf(hasShellTools && hasTool('netdata') && hasTool('faketime'))(
  'Netdata pages for the next problem after a restart has hidden a recovery, and not for a fall',
  async () => {
    const recipe = await followScript();
    await install(recipe);
    const setUsage = async (percent: number): Promise<void> => {
      // The plugin must never read an empty file.
      await writeFile(`${recipe.folder}/next`, `${percent}`);
      await rename(`${recipe.folder}/next`, `${recipe.folder}/usage`);
    };
    const report = async (percent: number): Promise<void> => {
      await setUsage(percent);
      await until(async () => (await recipe.summaries()).join().includes(`usage = ${percent}%`));
    };
    await setUsage(95);
    const twoHoursAgo = startNetdata(recipe, {
      LD_PRELOAD: libfaketime(),
      FAKETIME: '-2h',
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
    });
    await recipe.pagedFor('db-1 is critical: usage = 95%');
    await acknowledgeAll(recipe.node);

    await twoHoursAgo.stop();
    await setUsage(10);
    startNetdata(recipe);
    await until(async () =>
      (await readFile(`${recipe.folder}/health.log`, 'utf8')).includes('status [CLEAR]'),
    );
    expect(await acknowledgers(recipe.node)).toEqual(['ana']);
    await report(99);
    expect(await acknowledgers(recipe.node)).toEqual([]);
    await recipe.pagedFor('usage = 99%');

    await acknowledgeAll(recipe.node);
    await report(85);
    expect(await acknowledgers(recipe.node)).toEqual(['ana']);

    await setUsage(10);
    await until(async () => (await recipe.alerts()).length === 0);
    expect(await recipe.warning()).toBeUndefined();
  },
);
