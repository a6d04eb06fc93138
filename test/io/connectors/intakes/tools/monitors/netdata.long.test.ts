/** A real Netdata follows the manual's recipe. After a restart that hides a recovery, the next problem pages. */

import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { expect, it } from 'vitest';
import { libfaketime } from '../../../../../support/libfaketime.ts';
import { until } from '../../../../../system/blackbox/program.ts';
import { blocksOf } from '../manual-blocks.ts';
import {
  followScript,
  installScript,
  SCRIPT,
  SCRIPTS,
  settingsOf,
  type Recipe,
} from '../recipe.ts';
import { digestOf, fromSender } from '../recorded-senders.ts';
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

async function setUsage({ folder }: Recipe, percent: number): Promise<void> {
  // The plugin must never read an empty file.
  await writeFile(`${folder}/next`, `${percent}`);
  await rename(`${folder}/next`, `${folder}/usage`);
}

it('Netdata pages for the next problem after a restart has hidden a recovery, and not for a fall', async () => {
  const recipe = await followScript();
  const { folder, node } = recipe;
  const summaries = async (): Promise<string> => (await recipe.summaries()).join();
  /** Sets the usage, and waits until the node has the summaries that `isReported` accepts. */
  const report = async (percent: number, isReported: (text: string) => boolean): Promise<void> => {
    const reported = (): Promise<void> => until(async () => isReported(await summaries()));
    await fromSender(node, `measure ${percent}%`, () => setUsage(recipe, percent).then(reported));
    await reported();
  };
  const settings = digestOf(SCRIPT, ...blocksOf(SCRIPTS, 'sh', 'Netdata'));
  let twoHoursAgo: Server;

  await fromSender(
    node,
    `start two hours ago at 95% with the settings ${settings}`,
    async (url) => {
      await installScript(recipe, url);
      await install(recipe);
      await setUsage(recipe, 95);
      twoHoursAgo = startNetdata(recipe, {
        LD_PRELOAD: libfaketime(),
        FAKETIME: '-2h',
        FAKETIME_DONT_FAKE_MONOTONIC: '1',
      });
      await until(async () => (await summaries()) !== '');
    },
  );
  await recipe.pagedFor('db-1 is critical: usage = 95%');
  await acknowledgeAll(node);

  await fromSender(node, 'start again at 10%', async () => {
    await twoHoursAgo.stop();
    await setUsage(recipe, 10);
    startNetdata(recipe);
    await until(async () =>
      (await readFile(`${folder}/health.log`, 'utf8')).includes('status [CLEAR]'),
    );
  });
  expect(await acknowledgers(node)).toEqual(['ana']);
  await report(99, (text) => text.includes('usage = 99%'));
  expect(await acknowledgers(node)).toEqual([]);
  await recipe.pagedFor('usage = 99%');

  await acknowledgeAll(node);
  await report(85, (text) => text.includes('usage = 85%'));
  expect(await acknowledgers(node)).toEqual(['ana']);

  await report(10, (text) => text === '');
  expect(await recipe.warning()).toBeUndefined();
});
