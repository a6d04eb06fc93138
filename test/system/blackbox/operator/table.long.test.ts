/** Everything that prometheus-operator does to its pods, with both kinds of storage, and with crashes. */

import { readdir } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { pause, until } from '../program.ts';
import { audited, clusterOf, Deployment } from './deployment.ts';
import { probe } from './stateful-set.ts';

const SIGNALS = ['SIGTERM', 'SIGKILL'] as const;
const timeout = 600_000;

describe.each(SIGNALS)('with volumes and %s', { timeout }, (signal) => {
  const spec = { storage: 'volumes', signal } as const;

  it('3 replicas are reloaded, rolled out, and replaced at once', async () => {
    const deployment = await Deployment.of(3, spec);
    const { set } = deployment;
    const clusterId = await deployment.oneCluster();
    for (const pod of set.pods) await until(async () => (await pod.post('/-/reload', {})).ok);
    await deployment.underPushes(() => set.rollOut());
    await deployment.underPushes(() => set.replace(0, 1, 2));
    expect(await deployment.expectNothingLost()).toBe(clusterId);
  });

  it('3 to 1 to 3: the old volumes rejoin, and bring back no expired silence', async () => {
    const deployment = await Deployment.of(3, spec);
    const { set } = deployment;
    const silence = await deployment.silence();
    const clusterId = await deployment.expectNothingLost();
    await set.scale(1);
    expect(await deployment.expectNothingLost()).toBe(`${clusterId}~1`);
    await deployment.expire(silence);
    await deployment.silence();
    await set.scale(3);
    expect(await deployment.expectNothingLost()).toBe(`${clusterId}~1`);
  });

  it('1 to 3: the silences and notifications of the first pod stay', async () => {
    const deployment = await Deployment.of(1, spec);
    await deployment.set.scale(3);
    await deployment.expectNothingLost();
  });

  it('5 to 3 to 5: the surplus voters go, and their volumes rejoin', async () => {
    const deployment = await Deployment.of(5, spec);
    const { set } = deployment;
    const silence = await deployment.silence();
    const clusterId = await deployment.oneCluster();
    await deployment.underPushes(() => set.scale(3));
    expect(await deployment.expectNothingLost()).toBe(clusterId);
    await set.stop(2, 'SIGKILL');
    await deployment.page();
    await set.start(2);
    await deployment.expire(silence);
    await deployment.underPushes(() => set.scale(5));
    expect(await deployment.expectNothingLost()).toBe(clusterId);
  });
});

describe('with volumes', { timeout }, () => {
  it('1 to 3 with forceEnableClusterMode is one cluster throughout', async () => {
    const deployment = await Deployment.of(1, { storage: 'volumes', forceEnableClusterMode: true });
    const clusterId = await deployment.oneCluster();
    await deployment.underPushes(() => deployment.set.scale(3));
    expect(await deployment.expectNothingLost()).toBe(clusterId);
  });

  it('1 to 2: the new pod waits, and joins when the old one is replaced', async () => {
    const deployment = await Deployment.of(1, { storage: 'volumes' });
    const { set } = deployment;
    const clusterId = await deployment.oneCluster();
    set.replicas = 2;
    await set.start(1);
    await set.pod(1).logged('waiting');
    expect(await probe(set.pod(1))).toBe(false);
    await set.replace(0);
    expect(await deployment.expectNothingLost()).toBe(clusterId);
  });

  it('a merge happens once, although the pod is killed after each of its steps', async () => {
    const deployment = await Deployment.of(1, { storage: 'volumes' });
    const { set } = deployment;
    set.replicas = 3;
    await set.start(1, 2);
    await set.ready(1, 2);
    await set.delete(0);
    for (const step of ['merging: ', 'data opened', 'merged into the cluster']) {
      await set.start(0);
      const pod = set.pod(0);
      // The process may have got further than the step before.
      while (!pod.log.some((line) => line.includes(step)) && !(await probe(pod))) await pause();
      await set.stop(0, 'SIGKILL');
    }
    await set.start(0);
    await deployment.expectNothingLost();
    expect(await readdir(`${set.storageOf(0)}/merged`)).toHaveLength(1);
    expect((await audited(set.pod(0))).filter((each) => each === 'mergeCluster')).toHaveLength(1);
  });

  it('two clusters that run on one list become one, with the silences of both', async () => {
    const deployment = await Deployment.of(1, { storage: 'volumes' });
    const { set } = deployment;
    set.replicas = 3;
    await set.delete(0);
    await set.start(1, 2);
    await set.ready(1, 2);
    const larger = await clusterOf(set.pod(1));
    await set.delete(1, 2);
    await set.start(0);
    await set.pod(0).logged('data opened');
    await deployment.page();
    await set.start(1, 2);
    await until(async () => {
      const ids = await Promise.all(set.pods.map((pod) => clusterOf(pod).catch(() => '')));
      return ids[0] !== '' && new Set(ids).size === 1;
    });
    const clusterId = await deployment.expectNothingLost();
    const merged = clusterId === larger ? set.pod(0) : set.pod(1);
    await merged.logged('merged into the cluster');
  });
});

describe('on emptyDir', { timeout }, () => {
  it('rollouts of 3 and of 2 replicas lose no page and no silence', async () => {
    const deployment = await Deployment.of(3, { storage: 'emptyDir' });
    const { set } = deployment;
    const clusterId = await deployment.oneCluster();

    await deployment.underPushes(() => set.rollOut());
    expect(await deployment.expectNothingLost()).toBe(clusterId);

    // Two of three pods stop at once, and then each of the two that stay is replaced.
    await deployment.underPushes(() => set.scale(2));
    expect(await deployment.expectNothingLost()).toBe(clusterId);
  });

  it.each([
    [2, 'SIGTERM'],
    [3, 'SIGKILL'],
  ] as const)('a rollout of %i replicas with %s loses nothing', async (replicas, signal) => {
    const deployment = await Deployment.of(replicas, { storage: 'emptyDir', signal });
    const clusterId = await deployment.oneCluster();
    await deployment.underPushes(() => deployment.set.rollOut());
    expect(await deployment.expectNothingLost()).toBe(clusterId);
  });

  it('2 of 3 pods that are deleted together join the third', async () => {
    const deployment = await Deployment.of(3, { storage: 'emptyDir' });
    const clusterId = await deployment.oneCluster();
    await deployment.underPushes(() => deployment.set.replace(1, 2));
    expect(await deployment.expectNothingLost()).toBe(clusterId);
  });

  it.each([3, 2])('if only 1 of %i pods survives a crash, no new cluster begins', async (count) => {
    const deployment = await Deployment.of(count, { storage: 'emptyDir', signal: 'SIGKILL' });
    const { set } = deployment;
    const clusterId = await deployment.oneCluster();
    const lost = [1, 2].slice(0, count - 1);
    await set.delete(...lost);
    await set.start(...lost);
    for (const ordinal of lost) {
      await set.pod(ordinal).logged('waiting');
      expect(await probe(set.pod(ordinal))).toBe(false);
    }
    // The way out: the container of the survivor starts with a list of one.
    await set.stop(0, 'SIGTERM');
    expect(await Promise.all(set.pods.map(clusterOf))).toEqual(lost.map(() => ''));
    await set.delete(...lost);
    set.replicas = 1;
    await set.start(0);
    expect(await deployment.expectNothingLost()).toBe(`${clusterId}~1`);
  });

  it('all pods replaced at once, and 3 to 1, begin a new cluster', async () => {
    const deployment = await Deployment.of(3, { storage: 'emptyDir' });
    const first = await deployment.oneCluster();
    await deployment.set.replace(0, 1, 2);
    await deployment.expectNewCluster(first);
    await deployment.silence();
    const second = await deployment.expectNothingLost();
    await deployment.set.scale(1);
    await deployment.expectNewCluster(second);
  });

  it('1 to 3 ends in one new cluster', async () => {
    const deployment = await Deployment.of(1, { storage: 'emptyDir' });
    const first = await deployment.oneCluster();
    await deployment.set.scale(3);
    await deployment.expectNewCluster(first);
  });

  it('1 to 3 with forceEnableClusterMode loses nothing', async () => {
    const spec = { storage: 'emptyDir', forceEnableClusterMode: true } as const;
    const deployment = await Deployment.of(1, spec);
    const clusterId = await deployment.oneCluster();
    await deployment.underPushes(() => deployment.set.scale(3));
    expect(await deployment.expectNothingLost()).toBe(clusterId);
  });

  it('20 rollouts under pushes lose no page and no cluster', { timeout: 1_800_000 }, async () => {
    const deployment = await Deployment.of(3, { storage: 'emptyDir' });
    const clusterId = await deployment.oneCluster();
    await deployment.underPushes(async () => {
      for (let rollout = 0; rollout < 20; rollout++) await deployment.set.rollOut();
    });
    expect(await deployment.expectNothingLost()).toBe(clusterId);
  });
});
