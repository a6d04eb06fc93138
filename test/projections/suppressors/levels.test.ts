/** What receivers are told about a warning while a higher level of its check inhibits it. */

import { describe, expect, it } from 'vitest';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { ask, recorded } from '../../io/replay/incident.ts';
import { Scenario } from '../../support/scenario.ts';

const FINE = 0;
const WARNING = 6;
const CRITICAL = 11;
const FATAL = 21;
const HOOK = { url: 'http://127.0.0.1:1/' };
const WEBHOOK = { webhook_configs: [HOOK] };
const SLACK = { slack_configs: [{ api_url: HOOK.url, channel: '#ops' }] };
const TO_PAGER = [{ matchers: ['severity="critical"'], receiver: 'pager' }];

type Fields = Readonly<Record<string, unknown>>;

interface Sketch {
  readonly chat?: Fields;
  readonly route?: Fields;
  readonly above?: Fields;
  readonly sections?: Fields;
}

/** Warnings go to the chat and criticals to the pager. Each group has a tick every minute. */
function configOf({ above, chat = WEBHOOK, route, sections }: Sketch = {}) {
  const times = { group_wait: '10s', group_interval: '1m', repeat_interval: '15m' };
  const file = {
    route: { receiver: 'chat', group_by: ['alertname'], ...times, routes: TO_PAGER, ...route },
    receivers: [
      { name: 'chat', ...chat },
      { name: 'pager', ...WEBHOOK },
      { name: 'spare', ...WEBHOOK },
    ],
    checks: [
      { name: 'Load', series: { x: '<host>.load' }, above: above ?? { warning: 5, critical: 10 } },
    ],
    ...sections,
  };
  const read = readConfig(JSON.stringify(file), { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return read.command.config;
}

const scenarioOf = (sketch?: Sketch) =>
  new Scenario({ config: configOf(sketch), integrationTypes: ['webhook', 'slack'] });

/** Sends the loads of the hosts a and b for one minute each. The scenario is then at the start of the next minute. */
function minutes(
  scenario: Scenario,
  ...loads: readonly (readonly [a: number, b: number])[]
): Scenario {
  for (const [a, b] of loads) scenario.readings({ 'a.load': a, 'b.load': b }).wait('1m');
  return scenario;
}

/** Host a warns and turns critical. Then host b warns and recovers. */
const incident = (scenario: Scenario) =>
  minutes(scenario, [WARNING, FINE], [CRITICAL, FINE], [CRITICAL, WARNING], [CRITICAL, FINE]);

/** Both hosts recover. Checks that nothing is left in the state, and returns the messages to one receiver. */
function toldAfterRecovery(scenario: Scenario, receiver = 'chat'): readonly string[] {
  const { alerts, groups } = minutes(scenario, [FINE, FINE]).wait('2h').state;
  expect([alerts.size, groups.size]).toEqual([0, 0]);
  return scenario.notified().filter((line) => line.split(/[ /]/)[1] === receiver);
}

const DURING_INCIDENT = [
  '0:10 chat | first notification | firing Load(a,warning)',
  '2:10 chat | new alerts added | firing Load(a,warning) Load(b,warning)',
  '3:10 chat | some alerts resolved | firing Load(a,warning) | resolved Load(b,warning)',
];
const allResolvedAt = (clock: string) =>
  `${clock} chat | all alerts resolved | resolved Load(a,warning)`;

describe('a warning that was notified before it turned critical', () => {
  it('keeps its group open while another host warns and recovers, and is resolved once', () => {
    const scenario = incident(scenarioOf());
    expect(toldAfterRecovery(scenario)).toEqual([...DURING_INCIDENT, allResolvedAt('4:10')]);
    expect(toldAfterRecovery(scenario, 'pager')).toEqual([
      '1:10 pager | first notification | firing Load(a,critical)',
      '4:10 pager | all alerts resolved | resolved Load(a,critical)',
    ]);
  });

  it('is not notified again when the host falls back from critical to warning', () => {
    const scenario = minutes(incident(scenarioOf()), [WARNING, FINE]);
    expect(toldAfterRecovery(scenario)).toEqual([...DURING_INCIDENT, allResolvedAt('5:10')]);
  });

  it('causes no repeat, however long the host stays critical', () => {
    const scenario = incident(scenarioOf()).wait('20m');
    expect(toldAfterRecovery(scenario)).toEqual([...DURING_INCIDENT, allResolvedAt('24:10')]);
  });

  it('is resolved once if no other host warns', () => {
    const scenario = minutes(scenarioOf(), [WARNING, FINE], [CRITICAL, FINE], [CRITICAL, FINE]);
    expect(toldAfterRecovery(scenario)).toEqual([DURING_INCIDENT[0], allResolvedAt('3:10')]);
  });

  it('causes no message of its own on Slack, which gets no resolutions', () => {
    const scenario = minutes(
      incident(scenarioOf({ chat: SLACK })),
      [WARNING, FINE],
      [WARNING, WARNING],
    );
    expect(toldAfterRecovery(scenario)).toEqual([
      '0:10 chat/slack[0] | first notification | firing Load(a,warning)',
      '2:10 chat/slack[0] | new alerts added | firing Load(a,warning) Load(b,warning)',
      '5:10 chat/slack[0] | new alerts added | firing Load(a,warning) Load(b,warning)',
    ]);
  });

  it('is still known after a restart and a failover', () => {
    const scenario = minutes(scenarioOf(), [WARNING, FINE], [CRITICAL, FINE]).restarts();
    minutes(scenario, [CRITICAL, WARNING]).dies().leads('node-2').restarts();
    minutes(scenario, [CRITICAL, FINE]);
    expect(toldAfterRecovery(scenario)).toEqual([...DURING_INCIDENT, allResolvedAt('4:10')]);
  });

  it('is left out of messages that list its critical level', () => {
    const scenario = incident(scenarioOf({ route: { routes: [] } }));
    expect(toldAfterRecovery(scenario)).toEqual([
      '0:10 chat | first notification | firing Load(a,warning)',
      '1:10 chat | new alerts added | firing Load(a,critical)',
      '2:10 chat | new alerts added | firing Load(a,critical) Load(b,warning)',
      '3:10 chat | some alerts resolved | firing Load(a,critical) | resolved Load(b,warning)',
      '4:10 chat | all alerts resolved | resolved Load(a,critical) Load(a,warning)',
    ]);
  });

  it('keeps its group open if the same receiver gets the critical level in another group', () => {
    const scenario = incident(scenarioOf({ route: { routes: [], group_by: ['severity'] } }));
    const aboutWarnings = toldAfterRecovery(scenario).filter((line) => line.includes('warning'));
    expect(aboutWarnings).toEqual([...DURING_INCIDENT, allResolvedAt('4:10')]);
  });

  it('keeps its group open if the next level is in that group, but is inhibited too', () => {
    const above = { warning: 5, major: 10, critical: 20 };
    const scenario = minutes(
      scenarioOf({ above }),
      [WARNING, FINE],
      [FATAL, FINE],
      [FATAL, WARNING],
    );
    expect(toldAfterRecovery(minutes(scenario, [FATAL, FINE]))).toEqual([
      ...DURING_INCIDENT,
      '4:10 chat | all alerts resolved | resolved Load(a,major) Load(a,warning)',
    ]);
  });

  it('is resolved although another source keeps the critical alert firing', () => {
    const critical = { alertname: 'Load', host: 'a', severity: 'critical' };
    const scenario = incident(scenarioOf()).push(critical, { until: '30:00' });
    expect(toldAfterRecovery(scenario)).toEqual([...DURING_INCIDENT, allResolvedAt('4:10')]);
  });

  it('is resolved under resolved_contract: always if it recovers while the leader decides', () => {
    const scenario = incident(scenarioOf({ chat: { ...WEBHOOK, resolved_contract: 'always' } }));
    scenario.decidesWhile(() => scenario.reading('a.load', FINE));
    expect(toldAfterRecovery(scenario)).toEqual([...DURING_INCIDENT, allResolvedAt('5:10')]);
  });

  it('is resolved under resolved_contract: always if an edit routes it elsewhere', () => {
    const chat = { ...WEBHOOK, resolved_contract: 'always' };
    const routes = [...TO_PAGER, { matchers: ['host="a"'], receiver: 'spare' }];
    const scenario = incident(scenarioOf({ chat })).config(configOf({ chat, route: { routes } }));
    expect(toldAfterRecovery(scenario).slice(DURING_INCIDENT.length)).toEqual([
      expect.stringMatching(/all alerts resolved .*\(a,warning\)/),
    ]);
  });

  it('is shown by explain as notified in each message that lists it', async () => {
    const folder = await recorded(incident(scenarioOf()));
    const { text } = await ask(explainCommand, folder, '{host="a",severity="warning"}', '--full');
    expect(
      text.match(/(?<=was notified by webhook · |nothing was sent to .*: )[a-z ]*[a-z]/g),
    ).toEqual(['first notification', 'inhibited by', 'new alerts added', 'some alerts resolved']);
  });
});

describe('a warning that was inhibited before it was notified', () => {
  it('is in no message until the host falls back to warning', () => {
    const scenario = minutes(scenarioOf(), [CRITICAL, FINE], [CRITICAL, WARNING], [CRITICAL, FINE]);
    expect(toldAfterRecovery(minutes(scenario, [WARNING, FINE]))).toEqual([
      '1:10 chat | first notification | firing Load(b,warning)',
      '2:10 chat | all alerts resolved | resolved Load(b,warning)',
      '3:10 chat | new alerts added | firing Load(a,warning)',
      allResolvedAt('4:10'),
    ]);
  });

  it('reaches an integration that has missed it only when the host falls back to warning', () => {
    const scenario = scenarioOf({ chat: { ...WEBHOOK, ...SLACK } }).answers(
      'chat/slack[0]',
      400,
      400,
    );
    minutes(incident(scenario), [WARNING, FINE]);
    expect(toldAfterRecovery(scenario).filter((line) => line.includes('slack'))).toEqual([
      '4:10 chat/slack[0] | first notification | firing Load(a,warning)',
    ]);
  });
});

describe('a notified warning that something else mutes', () => {
  const AS_IN_ALERTMANAGER = [
    '0:10 chat | first notification | firing Load(a,warning)',
    '2:10 chat | new alerts added | firing Load(b,warning)',
    '3:10 chat | all alerts resolved | resolved Load(b,warning)',
  ];

  it('is left out if it is silenced too', () => {
    const scenario = scenarioOf().silence('s1', ['host="a"'], { from: '1:00', until: '10:00' });
    expect(toldAfterRecovery(incident(scenario))).toEqual(AS_IN_ALERTMANAGER);
  });

  it('is left out if a rule lets another alert inhibit it', () => {
    const rule = { source_matchers: ['alertname="Down"'], target_matchers: ['host="a"'] };
    const scenario = minutes(scenarioOf({ sections: { inhibit_rules: [rule] } }), [WARNING, FINE]);
    scenario.push({ alertname: 'Down', severity: 'critical' }, { until: '10:00' });
    minutes(scenario, [CRITICAL, FINE], [CRITICAL, WARNING], [CRITICAL, FINE]);
    expect(toldAfterRecovery(scenario)).toEqual(AS_IN_ALERTMANAGER);
  });
});

describe('an inhibited warning and a failing chat', () => {
  const FALLBACK = { ...WEBHOOK, fallback: 'spare', deliver_within: '20s' };
  const untilRecoveryOfB = (scenario: Scenario) =>
    minutes(scenario, [WARNING, FINE], [CRITICAL, FINE], [CRITICAL, WARNING]);

  it('is resolved if the chat may have got it', () => {
    const scenario = scenarioOf().answers(
      'chat',
      'unreadable',
      503,
      503,
      503,
      503,
      503,
      503,
      503,
      503,
    );
    minutes(scenario, [WARNING, FINE], [CRITICAL, FINE]).answers('chat');
    minutes(scenario, [CRITICAL, WARNING], [CRITICAL, FINE]);
    expect(toldAfterRecovery(scenario).slice(-2)).toEqual([
      DURING_INCIDENT[2],
      allResolvedAt('4:10'),
    ]);
  });

  it('does not page the fallback when only the resolution of another host is late', () => {
    const scenario = untilRecoveryOfB(scenarioOf({ chat: FALLBACK })).answers('chat', 400, 400);
    minutes(scenario, [CRITICAL, FINE], [CRITICAL, FINE], [CRITICAL, FINE]);
    expect(toldAfterRecovery(scenario, 'spare')).toEqual([]);
    expect(toldAfterRecovery(scenario).slice(2)).toEqual([
      '5:10 chat | some alerts resolved | firing Load(a,warning) | resolved Load(b,warning)',
      allResolvedAt('6:10'),
    ]);
  });
});

describe('an inhibited warning and a policy', () => {
  const steps = [
    { notify: ['ana'], wait: '10m' },
    { notify: ['ben'], wait: '10m' },
  ];
  const sections = {
    people: ['ana', 'ben'].map((name) => ({ name, ...WEBHOOK })),
    escalations: [{ name: 'ops', steps }],
  };
  const withPolicy = () =>
    scenarioOf({
      sections,
      route: { routes: [...TO_PAGER, { receiver: 'chat', escalation: 'ops' }] },
    });

  it('stays open for the person who was paged, and does not climb', () => {
    const scenario = incident(withPolicy()).wait('20m');
    expect(toldAfterRecovery(scenario, 'ana')).toEqual([
      '0:10 ana | escalation step | firing Load(a,warning)',
      '2:10 ana | new alerts added | firing Load(a,warning) Load(b,warning)',
      '3:10 ana | some alerts resolved | firing Load(a,warning) | resolved Load(b,warning)',
      '24:10 ana | all alerts resolved | resolved Load(a,warning)',
    ]);
    expect(toldAfterRecovery(scenario, 'ben')).toEqual([]);
  });

  it('climbs again when the host falls back to warning', () => {
    const scenario = minutes(incident(withPolicy()), [WARNING, FINE]).wait('10m');
    expect(toldAfterRecovery(scenario, 'ben')[0]).toMatch(
      /escalation step \| firing Load\(a,warning\)$/,
    );
  });
});
