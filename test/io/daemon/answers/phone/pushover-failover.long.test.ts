/** Three real processes ring two phones, the leader is killed, and Acknowledge in one app stops both sirens. */

import { expect, it, onTestFinished } from 'vitest';
import {
  configFile,
  leaderOf,
  scratch,
  start,
  together,
  tocsin,
  until,
} from '../../../../system/blackbox/program.ts';
import { APP_TOKEN, PushoverMock } from './pushover-mock.ts';

it(
  'the next leader takes the answer, and stops the other siren',
  { timeout: 180_000 },
  async () => {
    const folder = await scratch();
    const pushover = await new PushoverMock().start();
    onTestFinished(() => pushover.stop());
    const config = await configFile(
      folder,
      `route: {receiver: team, group_wait: 0s, escalation: ops}
receivers: [{name: team}]
people:
  - {name: ana, pushover_configs: [{${pushover.keys('ANA')}, interactive: true}]}
  - {name: ben, pushover_configs: [{${pushover.keys('BEN')}}]}
escalations: [{name: ops, steps: [{notify: [ana, ben], wait: 1h}]}]`,
    );
    const member = (name: string, ...flags: readonly string[]) =>
      start({ config, dataDir: `${folder}/${name}`, name, flags });
    const first = await member('n1');
    const join = ['--join', first.addresses.peer];
    const all = [first, await member('n2', ...join), await member('n3', ...join)];
    await together(all);
    const leader = await leaderOf(all);
    const survivor = all.find((each) => each !== leader) ?? first;
    await fetch(survivor.url('/api/v2/alerts'), {
      method: 'POST',
      body: JSON.stringify([{ labels: { alertname: 'Down' } }]),
    });
    await until(() => pushover.receiptRequests.length > 0 && pushover.ringing().includes('BEN'));

    await leader.kill('SIGKILL');
    pushover.acknowledge('ANA');

    await until(() => pushover.ringing().length === 0);
    expect(await survivor.getWhenReady('/tocsin/v1/acks')).toMatchObject([{ author: 'ana' }]);
    const story = await tocsin('explain', `${folder}/n${all.indexOf(survivor) + 1}`, 'Down');
    expect(story.stdout).toContain('in Pushover');
    expect(all.flatMap(({ log }) => log).join('\n')).not.toContain(APP_TOKEN);
  },
);
