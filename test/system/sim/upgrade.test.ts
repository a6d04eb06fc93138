/** When a cluster switches to a newer reducer version, and that no member is locked out by it. */

import { expect, test } from 'vitest';
import { auditEvents } from '../../../src/projections/fold/state/audit.ts';
import { REDUCERS_MAX, REDUCERS_MIN } from '../../../src/projections/fold/state/reducers.ts';
import { config } from '../../support/scenario-config.ts';
import { FINALIZE_AFTER_MS, NEWEST_BUILD, PREVIOUS_BUILD } from '../../support/simulator/builds.ts';
import type { SimulatedCluster } from '../../support/simulator/cluster.ts';
import type { Host } from '../../support/simulator/host.ts';
import { threeMembers } from './cluster-by-hand.ts';

const ANN = { kind: 'user', name: 'ann' } as const;

function nodeOf({ process }: Host) {
  if (process === null) throw new Error('the member has ended');
  return process.node;
}

async function restart(cluster: SimulatedCluster, host: Host, build?: number): Promise<void> {
  cluster.kill(host);
  if (build !== undefined) cluster.install(host, build);
  await cluster.time.until(cluster.boot(host));
}

/** Three members of the previous release, of which so many are upgraded at once. */
async function upgraded(count: number) {
  const { cluster, hosts } = await threeMembers({
    seed: 1,
    founder: PREVIOUS_BUILD,
    config: config(),
  });
  for (const host of hosts.slice(0, count)) await restart(cluster, host, NEWEST_BUILD);
  const versions = () => cluster.living().map((host) => nodeOf(host).view().state.reducers.version);
  return { cluster, hosts, versions, time: cluster.time };
}

test('it switches once the time is over, however often members restart', async () => {
  const { cluster, hosts, time, versions } = await upgraded(3);
  const dueAt = cluster.wallMs() + FINALIZE_AFTER_MS;
  await time.run(4_000);
  for (const host of hosts) {
    const { finalizeAt, ...status } = nodeOf(host).status().upgrade;
    expect(status).toEqual({
      reducerVersion: REDUCERS_MIN,
      availableVersion: REDUCERS_MAX,
      canGoBack: true,
      waitingFor: [],
    });
    expect(Math.abs((finalizeAt ?? 0) - dueAt)).toBeLessThan(1_000);
    await restart(cluster, host);
    await time.run(1_500);
  }
  expect(versions()).toEqual([REDUCERS_MIN, REDUCERS_MIN, REDUCERS_MIN]);
  await time.run(5_000);
  expect(versions()).toEqual([REDUCERS_MAX, REDUCERS_MAX, REDUCERS_MAX]);
  expect(nodeOf(hosts[0]).status().upgrade).toMatchObject({ canGoBack: false, finalizeAt: null });
});

test('a member that is stopped just in time can go back much later, and its time begins anew', async () => {
  const { cluster, hosts, time, versions } = await upgraded(3);
  const [asked, , last] = hosts.toSorted(
    (a, b) => Number(nodeOf(b).isServing()) - Number(nodeOf(a).isServing()),
  ) as [Host, Host, Host];
  await time.run(FINALIZE_AFTER_MS - 500);
  cluster.kill(last);
  await time.run(3 * FINALIZE_AFTER_MS);
  expect(nodeOf(asked).status().upgrade).toMatchObject({
    finalizeAt: null,
    waitingFor: [{ name: last.name, reason: 'unreachable' }],
  });
  expect(await time.until(nodeOf(asked).finalizeUpgrade(ANN))).toMatchObject({
    code: 'retry',
    message: expect.stringContaining(`${last.name} is unreachable`),
  });

  await restart(cluster, last, PREVIOUS_BUILD);
  await time.run(FINALIZE_AFTER_MS);
  await restart(cluster, last, NEWEST_BUILD);
  await time.run(FINALIZE_AFTER_MS - 1_000);
  expect(versions()).toEqual([REDUCERS_MIN, REDUCERS_MIN, REDUCERS_MIN]);
  await time.run(5_000);
  expect(versions()).toEqual([REDUCERS_MAX, REDUCERS_MAX, REDUCERS_MAX]);
});

test('a request names the members of an earlier release, and is recorded once when there are none', async () => {
  const { cluster, hosts, time, versions } = await upgraded(1);
  const [first, second, third] = hosts;
  await time.run(4_000);
  const { code, message } = await time.until(nodeOf(first).finalizeUpgrade(ANN));
  expect(code).toBe('refused');
  expect(message).toContain(`${second.name} runs an earlier release`);
  expect(message).toContain(`${third.name} runs an earlier release`);

  await restart(cluster, second, NEWEST_BUILD);
  await time.run(4_000);
  await restart(cluster, third, NEWEST_BUILD);
  // The member that has just started is a follower, and has no report yet.
  for (const host of [third, third]) {
    expect(await time.until(nodeOf(host).finalizeUpgrade(ANN))).toMatchObject({ code: 'ok' });
  }
  await time.run(1_000);
  expect(versions()).toEqual([REDUCERS_MAX, REDUCERS_MAX, REDUCERS_MAX]);
  const events = auditEvents(nodeOf(first).view().state, { before: Infinity, limit: 9 });
  expect(events.filter(({ action }) => action === 'finalizeUpgrade')).toMatchObject([
    { subject: String(REDUCERS_MAX), actor: ANN },
  ]);
  // An earlier release refuses that snapshot, also after a crash.
  const [{ index } = { index: 0 }] = events;
  expect(hosts.map((host) => nodeOf(host).status().snapshotIndex)).toEqual([index, index, index]);
});
