/** Three real processes escalate an alert that nobody acknowledges, and the leader is killed between two steps. */

import { expect, it } from 'vitest';
import { configFile, leaderOf, Receiver, scratch, start, together, until } from '../program.ts';

const WAIT_MS = 20_000;
const LAST_WAIT_MS = 3_600_000;
/** Far less than the wait that a new leader would add if it began anew. */
const LATE_MS_MAX = 5_000;

interface Running {
  readonly step: number;
  readonly nextAt: string;
}

it(
  'the second person is reached on time although the leader is killed',
  { timeout: 180_000 },
  async () => {
    const folder = await scratch();
    const ana = await Receiver.listen();
    const ben = await Receiver.listen();
    const config = await configFile(
      folder,
      `route: {receiver: team, group_wait: 0s, escalation: ops}
receivers: [{name: team}]
people:
  - {name: ana, webhook_configs: [{url: '${ana.url}'}]}
  - {name: ben, webhook_configs: [{url: '${ben.url}'}]}
schedules: [{name: primary, rotations: [{people: [ana], start: 2020-01-06T09:00, shift: 1w}]}]
escalations: [{name: ops, steps: [{notify: [primary], wait: 20s}, {notify: [ben], wait: 1h}]}]`,
    );
    const member = (name: string, ...flags: readonly string[]) =>
      start({ config, dataDir: `${folder}/${name}`, name, flags });
    const first = await member('n1');
    const all = [
      first,
      await member('n2', '--join', first.addresses.peer),
      await member('n3', '--join', first.addresses.peer),
    ];
    await together(all);
    const leader = await leaderOf(all);
    const survivor = all.find((each) => each !== leader) ?? first;
    const running = async () =>
      ((await survivor.getWhenReady('/tocsin/v1/escalations')) as readonly Running[])[0];

    await fetch(`http://${leader.addresses.http}/api/v2/alerts`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify([{ labels: { alertname: 'Down' } }]),
    });
    await until(async () => (await running())?.step === 1);
    const dueAt = Date.parse((await running())?.nextAt ?? '');
    await until(() => ana.notifications.length > 0 && Date.now() > dueAt - WAIT_MS / 2);
    await leader.kill('SIGKILL');

    await until(() => ben.notifications.length > 0);
    expect(Date.now() - dueAt).toBeLessThan(LATE_MS_MAX);
    await until(async () => (await running())?.step === 2);
    const takenAt = Date.parse((await running())?.nextAt ?? '') - LAST_WAIT_MS;
    expect(takenAt).toBeGreaterThanOrEqual(dueAt);
    expect([...ana.notifications, ...ben.notifications]).toMatchObject([
      { tocsin: { round: 1, step: 1, schedule: 'primary', person: 'ana' } },
      { tocsin: { round: 1, step: 2, person: 'ben' } },
    ]);
  },
);
