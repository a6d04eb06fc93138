/** Changes of the replicas, with their rollouts, under prometheus-operator; `table.long.test.ts` has the other cases. */

import { expect, it } from 'vitest';
import { tocsin, until } from '../program.ts';
import { audited, Deployment, metric } from './deployment.ts';

it('with volumes, 1 to 3 replicas merge, 3 to 1 recover, and both are reported', async () => {
  const deployment = await Deployment.of(1, { storage: 'volumes' });
  const { set } = deployment;

  await set.pod(0).define('checks/Defined', { series: 'defined', above: 1 });
  await set.scale(3);
  const merged = await deployment.expectNothingLost();
  const line = await set.pod(0).logged('"msg":"merged into the cluster"');
  const report = JSON.parse(line) as { oldData: string };
  expect(report).toMatchObject({ silences: { carried: 1 }, alerts: { carried: 1 } });
  expect(report).toMatchObject({ definitions: { carried: 1 } });
  expect((await tocsin('replay', report.oldData)).stdout).toContain('maintenance');
  await expect.poll(() => audited(set.pod(1))).toContain('mergeCluster');
  const mergedAt = await metric(set.pod(0), 'tocsin_cluster_last_merge_timestamp_seconds');
  expect(mergedAt).toBeGreaterThan(0);

  await set.scale(1);
  expect(await deployment.expectNothingLost()).toBe(`${merged}~1`);
  expect(await set.pod(0).getWhenReady('/tocsin/v1/checks')).toMatchObject([{ name: 'Defined' }]);
  await until(async () => (await audited(set.pod(0))).includes('forceNewCluster'));
  expect(
    await metric(set.pod(0), 'tocsin_cluster_last_recovery_timestamp_seconds'),
  ).toBeGreaterThan(0);
  expect(await metric(set.pod(0), 'tocsin_cluster_last_merge_timestamp_seconds')).toBe(mergedAt);
}, 300_000);
