/** The recipe for a failed relay, as the manual has it, runs in `tocsin test`. */

import { writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { inProcess } from '../blackbox/in-process.ts';
import { scratch } from '../blackbox/program.ts';
import { RECIPES } from './recipes.ts';

const ROUTES = `route:
  receiver: web
  group_by: ['...']
  routes: [{matchers: ['alertname="RelaySilent"'], receiver: graphite}]
receivers:
  - {name: web, webhook_configs: [{url: 'http://127.0.0.1:1/', send_resolved: false}]}
  - {name: graphite, webhook_configs: [{url: 'http://127.0.0.1:1/', send_resolved: false}]}
`;

/** The relay is down from the fifth minute on, for 20 minutes. The hosts need up to four more minutes to reconnect. */
const TESTS = `config: tocsin.yml
tests:
  - name: only the owner of the relay is paged
    end: 45m
    series:
      carbon.relays.relay-1.metricsReceived: '1x5 _x19 1x20'
      collectd.web-1.load.load.shortterm: '1x5 _x19 1x20'
      collectd.web-2.load.load.shortterm: '1x5 _x23 1x16'
    expect:
      pages: [{to: graphite, at: 8m..10m, firing: [RelaySilent]}]
      none: [{to: web}]
  - name: a host that has failed meanwhile pages afterwards
    end: 45m
    series:
      carbon.relays.relay-1.metricsReceived: '1x5 _x19 1x20'
      collectd.web-1.load.load.shortterm: '1x5'
    expect:
      pages: [{to: web, at: 30m..36m, firing: [HostSilent]}]
`;

it('a relay that fails wakes only its owner, and hides no failed host for long', async () => {
  const folder = await scratch();
  const { yaml = '' } = RECIPES.find(({ name }) => name === 'RelaySilent') ?? {};
  await writeFile(`${folder}/tocsin.yml`, ROUTES + yaml);
  await writeFile(`${folder}/tests.yml`, TESTS);

  const finished = await inProcess('test', `${folder}/tests.yml`);

  expect(finished).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('only the owner of the relay is paged'),
  });
});
