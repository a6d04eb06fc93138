/** A push that looks like a copy or a refresh to the member that gets it, at the moments when it is none. */

import { expect, test } from 'vitest';
import type { PushedAlert } from '../../../src/commands/input/alerts.ts';
import { fingerprint, labelsFrom } from '../../../src/commands/labels.ts';
import type { Proposed } from '../../../src/io/base/ports/ingest.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { NEWEST_BUILD } from '../../support/simulator/builds.ts';
import type { Host } from '../../support/simulator/host.ts';
import { threeMembers } from './cluster-by-hand.ts';
import { CONFIG } from './runs.ts';

const LABELS = labelsFrom([['alertname', 'Down']]);
const MINUTE = 60_000;

async function started() {
  const { cluster, hosts } = await threeMembers({ seed: 1, config: CONFIG, founder: NEWEST_BUILD });
  const now = (): number => Math.floor(cluster.wallMs());
  const firing = {
    labels: LABELS,
    annotations: [],
    startsAt: now() - MINUTE,
    endsAt: now() + MINUTE,
    generatorUrl: '',
  };
  const send = ({ process }: Host, change: Partial<PushedAlert> = {}): Promise<Proposed> => {
    if (process === null) throw new Error('the member has ended');
    const alerts = [{ ...firing, ...change }];
    return process.node.propose([{ kind: 'alerts', source: 'Prometheus', alerts }]);
  };
  const push = async (host: Host, change: Partial<PushedAlert> = {}): Promise<boolean> =>
    (await cluster.time.until(send(host, change))).ok;
  const rowAt = ({ process }: Host) =>
    process === null ? undefined : get(process.node.view().state.alerts, fingerprint(LABELS));
  const isolate = (host: Host): void =>
    cluster.network.partition(
      [host.nodeId],
      hosts.filter((each) => each !== host).map(({ nodeId }) => nodeId),
    );
  return { time: cluster.time, hosts, firing, now, send, push, rowAt, isolate };
}

test('a leader that was deposed while it was stopped acknowledges no copy', async () => {
  const { hosts, isolate, now, push, rowAt, time } = await started();
  const [deposed, other] = hosts;
  await push(deposed);
  isolate(deposed);
  deposed.clock.suspend(8_000);
  await time.run(7_000);
  await push(other, { endsAt: now() - 500 });
  await time.run(1_000);

  expect(await push(deposed)).toBe(false);
  expect(rowAt(other)?.resolved).toBe(true);
});

test('a copy is not acknowledged when the first one is lost', async () => {
  const { hosts, isolate, rowAt, send, time } = await started();
  const [leader, other] = hosts;
  isolate(leader);
  const first = send(leader);
  await time.run(20);
  const answers = await time.until(Promise.all([first, send(leader)]));

  expect(answers.map(({ ok }) => ok)).toEqual([false, false]);
  expect(rowAt(other)).toBeUndefined();
});

test('a push that follows a change which is not committed yet takes it back', async () => {
  const { firing, hosts, now, push, rowAt, send, time } = await started();
  const [leader] = hosts;
  await push(leader);
  for (const pauseMs of [null, 0, 0.5, 2]) {
    for (const change of [{ endsAt: now() - 500 }, { annotations: ['value', '1'] }]) {
      for (const laterMs of [0, 1]) {
        const endsAt = (firing.endsAt += laterMs);
        const changed = send(leader, change);
        if (pauseMs !== null) await time.run(pauseMs);
        await time.until(Promise.all([changed, send(leader, { endsAt })]));

        expect(rowAt(leader)).toMatchObject({ resolved: false, annotations: [], endsAt });
      }
    }
  }
});

test('a refresh that arrives as the alert expires lets it fire on', async () => {
  const { hosts, now, push, rowAt, time } = await started();
  for (const host of hosts.slice(0, 2)) {
    for (let earlyMs = -2; earlyMs < 12; earlyMs++) {
      const text = { annotations: ['round', `${host.name} ${earlyMs}`] };
      await push(host, { ...text, endsAt: now() - 500 });
      const endsAt = now() + 200;
      await push(host, { ...text, endsAt });
      await time.run(endsAt - earlyMs - now());
      await push(host, { ...text, endsAt: endsAt + MINUTE });

      expect(rowAt(host)).toMatchObject({ resolved: false, endsAt: endsAt + MINUTE });
    }
  }
});

test('a push without an end is renewed however often it comes', async () => {
  const { hosts, now, push, rowAt, time } = await started();
  const [leader] = hosts;
  for (let i = 0; i < 20; i++) {
    await push(leader, { endsAt: 0 });
    expect(rowAt(leader)?.endsAt).toBeGreaterThan(now() + CONFIG.resolveTimeoutMs - 1_100);
    await time.run(300);
  }
});

test('an earlier start and another generator URL are no copies', async () => {
  const { firing, hosts, push, rowAt } = await started();
  const [leader, follower] = hosts;
  await push(follower);
  for (const change of [{ startsAt: firing.startsAt - 1 }, { generatorUrl: 'http://b' }]) {
    await push(follower, change);
    expect(rowAt(leader)).toMatchObject(change);
  }
});
