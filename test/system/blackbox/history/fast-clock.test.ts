/** A real node starts with its clock a year ahead, and then at the right time. It loses nothing. */

import { readdir } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { pushBallast } from '../../../released/traffic.ts';
import { Leaping } from '../../../support/leaping-clock.ts';
import { hasTool } from '../../../support/tools.ts';
import { configFile, isReady, Receiver, scratch, start, until } from '../program.ts';
import { ask } from './questions.ts';

const configOf = (ana: Receiver, ben: Receiver): string => `
route:
  receiver: nobody
  group_by: [alertname]
  group_wait: 0s
  routes: [{matchers: [alertname = Down], escalation: ops}]
receivers: [{name: nobody}]
people:
  - {name: ana, webhook_configs: [{url: '${ana.url}'}]}
  - {name: ben, webhook_configs: [{url: '${ben.url}'}]}
  - {name: cyril, webhook_configs: [{url: '${ben.url}'}]}
schedules:
  - {name: primary, rotations: [{people: [ana], start: '2020-01-06T09:00', shift: 1w}]}
  - {name: other, rotations: [{people: [ana], start: '2020-01-06T09:00', shift: 1w}]}
escalations: [{name: ops, steps: [{notify: [primary], wait: 30m}]}]
`;

it.skipIf(!hasTool('faketime'))(
  'the log, an absence and an override survive a start with a fast clock',
  { timeout: 180_000 },
  async () => {
    // Given a node with a closed segment, on which Ana is away.
    const folder = await scratch();
    const ana = await Receiver.listen();
    const ben = await Receiver.listen();
    const clock = new Leaping(folder, 'n1');
    const config = await configFile(folder, configOf(ana, ben));
    const flags = ['--retention', '14d,20MB'];
    const options = { config, dataDir: `${folder}/data`, env: await clock.env(), flags };
    let node = await start(options);
    await until(() => isReady(node));
    const inAWeek = new Date(Date.now() + 7 * 86_400_000).toISOString();
    for (const command of [
      'oncall override other cyril -d 12h',
      `oncall away ana --cover ben --end ${inAWeek}`,
    ])
      expect(await ask(node, command)).toMatchObject({ code: 0 });
    const segments = async () =>
      (await readdir(`${folder}/data/log`)).flatMap((name) => /^\d+-\d+/.exec(name) ?? []);
    while ((await segments()).length < 2) await pushBallast(node);
    const before = await segments();
    await node.kill('SIGTERM');

    // When it starts a year ahead, it says what it keeps.
    clock.leap(365 * 86_400);
    node = await start(options);
    await until(() => node.log.some((line) => line.includes('old data kept')));
    expect((await ask(node, 'status')).text).toContain('the clock has leapt forward by over a day');
    await node.kill('SIGKILL');

    // Then, at the right time, it has its log, pages the cover, and no longer warns about the leap.
    clock.leap(0);
    node = await start(options);
    await until(async () => (await ask(node, '/status')).text.includes('logRanges'));
    await until(
      async () => (await node.post('/api/v2/alerts', [{ labels: { alertname: 'Down' } }])).ok,
    );
    await until(() =>
      ben.notifications.some(({ groupLabels }) => groupLabels?.alertname === 'Down'),
    );
    expect(JSON.stringify(ana.notifications)).not.toContain('"Down"');
    expect((await ask(node, 'oncall shifts other')).text).toContain('cyril');
    expect(await segments()).toEqual(expect.arrayContaining(before));
    expect((await ask(node, 'status')).text).not.toContain('leapt');
  },
);
