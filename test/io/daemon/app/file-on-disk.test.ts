/** Whether the configuration file on disk differs from the applied configuration. */

import { rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { readConfigFile } from '../../../../src/io/config/files/file.ts';
import { ConfigFile } from '../../../../src/io/daemon/app/config/config-file.ts';
import { ConfigThread } from '../../../../src/io/daemon/app/config/config-thread.ts';
import { FileOnDisk } from '../../../../src/io/daemon/app/config/file-on-disk.ts';
import { Scenario } from '../../../support/scenario.ts';
import { temporaryFolder } from '../../cli/recording.ts';

const APPLIED = 'route: {receiver: team, group_wait: 5s}\nreceivers: [{name: team}]\n';

async function onDisk(text: string) {
  const file = path.join(await temporaryFolder(), 'tocsin.yml');
  await writeFile(file, text);
  const clock = { now: () => 0, monotonicMs: () => 0, after: () => () => undefined };
  return { file, disk: new FileOnDisk(file, clock, new ConfigThread(null, clock)) };
}

test.for([
  ['the same text', APPLIED, undefined],
  [
    'a reformatted file',
    '# Ours.\nreceivers:\n  - name: "team"\nroute:\n  group_wait: 5s\n  receiver: team\n',
    undefined,
  ],
  ['an edit', APPLIED.replace('5s', '6s'), 'differs'],
  ['a syntax error', `${APPLIED}]`, 'differs'],
  ['an empty file', '', 'differs'],
] as const)('%s', async ([, text, difference]) => {
  expect(await (await onDisk(text)).disk.differenceTo(APPLIED)).toBe(difference);
});

test('an edit and a reload show at once', async () => {
  const { disk, file } = await onDisk(APPLIED);
  expect(await disk.differenceTo(APPLIED)).toBeUndefined();
  expect(await disk.differenceTo(APPLIED.replace('5s', '6s'))).toBe('differs');
  expect(await disk.differenceTo(APPLIED)).toBeUndefined();
  await rm(file);
  expect(await disk.differenceTo(APPLIED)).toBe('unreadable');
});

test('with --sharding-config, the shared file does not differ from its applied part', async () => {
  const { file } = await onDisk(APPLIED + 'checks: [{name: C, series: a.*, above: 1}]');
  const { file: shardingFile } = await onDisk('keep_checks: []');
  const options = { file, shardingFile, externalUrl: null, classicNames: false, environment: null };
  const { command } = await readConfigFile(options);
  const { state } = new Scenario({ config: null }).append({ kind: 'config', ...command });
  const ignore = (): void => undefined;
  const clock = { now: () => 0, monotonicMs: () => 0, after: () => ignore };
  const config = await ConfigFile.open(options, {
    clock,
    logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    metrics: { configReloaded: ignore },
    thread: new ConfigThread(null, clock),
  });

  expect(await config.differenceTo(state)).toBeUndefined();
});
