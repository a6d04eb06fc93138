/** A reload on a member that has not caught up: what it may propose depends on the state of the cluster. */

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { actorOf } from '../../../../src/commands/actor.ts';
import { ConfigFile } from '../../../../src/io/daemon/app/config/config-file.ts';
import { inParts } from '../../../../src/io/daemon/app/config/config-parts.ts';
import type { ConfigThread } from '../../../../src/io/daemon/app/config/config-thread.ts';
import { readConfiguration } from '../../../../src/io/daemon/app/config/configuration.ts';
import { monitorStatus } from '../../../../src/io/service/queries/sources/monitors.ts';
import { config } from '../../../support/scenario-config.ts';
import { NEWEST_BUILD } from '../../../support/simulator/builds.ts';
import type { Host } from '../../../support/simulator/host.ts';
import type { VirtualTime } from '../../../support/simulator/virtual-time.ts';
import { alert, threeMembers } from '../../../system/sim/cluster-by-hand.ts';

const ACTOR = actorOf('signal', 'SIGHUP');
const ignore = (): void => undefined;

async function fileWith(time: VirtualTime, text: string): Promise<ConfigFile> {
  const folder = await mkdtemp(join(tmpdir(), 'tocsin-config-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'tocsin.yml');
  await writeFile(file, `receivers: [{name: team}]\n${text}`);
  const options = { file, externalUrl: null, classicNames: false, environment: null };
  // Read beforehand, because virtual time does not wait for a disk.
  const read = await readConfiguration(options);
  if (!read.ok) throw new Error(read.message);
  const answer = { ...read, command: inParts(read.command) };
  const now = (): number => time.nowMs;
  return ConfigFile.open(options, {
    clock: { now, monotonicMs: now, after: (delayMs, task) => time.after(delayMs, task) },
    logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    metrics: { configReloaded: ignore },
    thread: { ask: () => Promise.resolve(answer) } as Pick<ConfigThread, 'ask'>,
  });
}

function nodeOf({ process }: Host) {
  if (process === null) throw new Error('the member has ended');
  return process.node;
}

/** A cluster with three alerts, and a reload on a fourth member that has just started. */
async function reloadOnNewMember(text: string, { isCutOff = false } = {}) {
  const { cluster, hosts } = await threeMembers({
    seed: 1,
    founder: NEWEST_BUILD,
    config: config(),
  });
  const { network, time } = cluster;
  const leader = nodeOf(hosts[0]);
  await time.until(leader.propose(['A', 'B', 'C'].map(alert)));
  const before = leader.view().state.config;
  const file = await fileWith(time, text);
  const host = cluster.addHost('n4');
  await time.until(cluster.admit(host, hosts[0]));
  await time.until(cluster.boot(host));
  if (isCutOff)
    network.partition(
      [host.nodeId],
      hosts.map(({ nodeId }) => nodeId),
    );
  const reloaded = await time.until(file.reload(nodeOf(host), ACTOR));
  return { reloaded, before, after: leader.view().state.config, state: leader.view().state };
}

test('it applies the limits of the file', async () => {
  const { after, reloaded } = await reloadOnNewMember('route: {receiver: team}\nmax_series: 5000');
  expect(reloaded).toEqual({ ok: true });
  expect(after?.command.limits).toMatchObject({ maxSeries: 5_000 });
});

test('it is refused if it makes too many groups of the alerts of the cluster', async () => {
  const { reloaded } = await reloadOnNewMember(
    'route: {receiver: team, group_by: [alertname], routes: [{continue: true}, {}]}\nmax_alerts: 4',
  );
  expect(reloaded).toMatchObject({ ok: false, message: expect.stringContaining('6 groups') });
});

test('it is refused if the member does not catch up', async () => {
  const text = 'route: {receiver: team}';
  const { after, before, reloaded } = await reloadOnNewMember(text, { isCutOff: true });
  expect(reloaded).toMatchObject({ ok: false, message: expect.stringContaining('not ready') });
  expect(after).toBe(before);
});

test('a pattern of rule files that matches nothing is applied, and the answer and the status say so', async () => {
  const { after, reloaded, state } = await reloadOnNewMember(`route: {receiver: team}
monitors: [{name: p, prometheus: {url: 'http://127.0.0.1:1', rule_files: ['rules/*.yaml']}}]`);
  expect(reloaded).toEqual({
    ok: true,
    warnings: [expect.stringContaining('"rules/*.yaml" matches no file')],
  });
  expect(
    after?.command.config.monitors.map((each) => monitorStatus(state, each, null).problem),
  ).toEqual([expect.stringContaining('has no alerting rule')]);
});
