/** Which integrations a policy uses: by its urgency, and after their person has pressed Escalate. */

import { describe, expect, it } from 'vitest';
import { readConfig } from '../../../src/io/config/read.ts';
import { isUrgent } from '../../../src/io/connectors/notify/urgency.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { Scenario } from '../../support/scenario.ts';
import { A, ack, end, escalateCommand } from './scenario.ts';

const CALL = `{account_sid: AC${'0'.repeat(32)}, auth_token: t, from: '+15005550006', to: '+15005550009', type: call}`;
const hook = (name: string, keys = '') =>
  `{url: 'http://127.0.0.1:1/${name}', send_resolved: false, ${keys}}`;

const file = (policy: string, steps = '{notify: [ana], wait: 10m}, {notify: [ben], wait: 30m}') => `
global: {resolve_timeout: 1d}
route: {receiver: team, group_wait: 0s, escalation: ops}
escalations: [{name: ops, ${policy}, steps: [${steps}]}]
receivers:
  - {name: team, webhook_configs: [${hook('team')}], fallback: spare, deliver_within: 1m}
  - {name: spare, webhook_configs: [${hook('spare')}], twilio_configs: [${CALL}]}
people:
  - name: ana
    webhook_configs: [${hook('a0', 'urgency: high')}, ${hook('a1', 'urgency: low')}, ${hook('a2', 'after: 5m')}]
  - {name: ben, webhook_configs: [${hook('b')}], fallback: spare, deliver_within: 1m}
  - {name: cy, twilio_configs: [${CALL}]}
`;

const read = (source: string) => readConfig(source, { file: 'tocsin.yml' });

function modelOf(source: string) {
  const result = read(source);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.command.config;
}

const scenarioOf = (source: string, options = {}) =>
  new Scenario({ config: modelOf(source), integrationTypes: ['webhook', 'twilio'], ...options });

const sent = (scenario: Scenario) =>
  scenario.notifications
    .toSorted((a, b) => a.id.localeCompare(b.id, 'en', { numeric: true }))
    .map(({ at, id, integration }) => {
      const row = get(scenario.state.notifications, id);
      return `${scenario.clock(at)} ${integration}${row && isUrgent(row) ? '' : ' quiet'}`;
    });

describe('a digest', () => {
  const source = `
global: {resolve_timeout: 1d}
route:
  receiver: team
  group_wait: 0s
  group_interval: 1m
  escalation: daytime
  routes: [{matchers: [alertname=Urgent], escalation: urgent}]
escalations:
  - {name: daytime, urgency: low, steps: [{notify: [chat], wait: 4h}]}
  - {name: urgent, steps: [{notify: [chat], wait: 4h}]}
receivers:
  - {name: team, webhook_configs: [${hook('team')}], digest: {limit: 1, per: 10m}}
  - {name: chat, webhook_configs: [${hook('chat')}], digest: {limit: 1, per: 10m}}
`;

  /** Fires two alerts with each name, and returns the digests that report the second alerts. */
  function digestsOf(...names: readonly string[]): readonly string[] {
    const scenario = scenarioOf(source);
    for (const host of ['h1', 'h2'])
      for (const alertname of names) scenario.push({ alertname, host });
    return sent(scenario.at('10:00'))
      .filter((line) => line.startsWith('10:00'))
      .sort();
  }

  it("of a policy of low urgency is quiet, unlike the digest of the route's receiver", () => {
    expect(digestsOf('Slow')).toEqual(['10:00 chat/webhook[0] quiet', '10:00 team/webhook[0]']);
  });

  it('is urgent if one of its groups is', () => {
    expect(digestsOf('Slow', 'Urgent')).toEqual(['10:00 chat/webhook[0]', '10:00 team/webhook[0]']);
  });
});

describe('a policy', () => {
  it('of high urgency leaves out the integrations for low urgency', () => {
    expect(sent(scenarioOf(file('urgency: high')).push(A).at('9:00'))).toEqual([
      '0:00 team/webhook[0]',
      '0:00 ana/webhook[0]',
      '5:00 ana/webhook[2]',
    ]);
  });

  it("of low urgency steps and repeats quietly, beside the route's receiver", () => {
    expect(sent(scenarioOf(file('urgency: low')).push(A).at('49:00'))).toEqual([
      '0:00 team/webhook[0]',
      '0:00 ana/webhook[1] quiet',
      '10:00 ben/webhook[0] quiet',
      '40:00 ana/webhook[1] quiet',
    ]);
  });

  it('of low urgency skips a person who has only a call, with a warning', () => {
    const source = file('urgency: low', '{notify: [cy], wait: 1h}, {notify: [ben]}');
    expect(sent(scenarioOf(source).push(A)).slice(1)).toEqual(['0:00 ben/webhook[0] quiet']);
    expect(JSON.stringify(read(source))).toContain('this step of low urgency skips \\"cy\\"');
  });

  it.for([
    ['ben', ['0:00 spare/webhook[0] quiet']],
    ['team', ['0:00 spare/twilio[0]', '0:00 spare/webhook[0]']],
  ] as const)(
    "of low urgency quietens a person's fallback only: %s fails",
    ([failing, expected]) => {
      const scenario = scenarioOf(file('urgency: low', '{notify: [ben]}'))
        .answers(failing, 400)
        .push(A)
        .at('4:00');
      expect(sent(scenario).filter((line) => line.includes('spare'))).toEqual(expected);
    },
  );

  it('that a reload raises pages from step 1 at once, and only once', () => {
    const scenario = scenarioOf(file('urgency: low'))
      .push(A)
      .at('11:00')
      .config(modelOf(file('urgency: high')));
    expect(sent(scenario.at('40:00')).slice(3)).toEqual([
      '11:00 ana/webhook[0]',
      '16:00 ana/webhook[2]',
      '21:00 ben/webhook[0]',
    ]);
  });

  it('that a reload lowers cancels its pending call', () => {
    const scenario = scenarioOf(file('urgency: high'))
      .push(A)
      .at('1:00')
      .config(modelOf(file('urgency: low')));
    expect(sent(scenario.at('11:00')).slice(2)).toEqual([
      '1:00 ana/webhook[1] quiet',
      '10:00 ben/webhook[0] quiet',
    ]);
  });
});

describe('the announcement of a held alert', () => {
  const FIRST = { ...A, host: 'db-1' };
  const held = (source: string) =>
    ack(scenarioOf(source).push(FIRST), FIRST)
      .at('1:00')
      .push({ ...A, host: 'db-2' })
      .at('6:00');
  const later = (scenario: Scenario) => sent(scenario).filter((line) => !/^0:00|team/.test(line));

  it('spares an integration for high urgency, also after its person has pressed Escalate', () => {
    const scenario = held(file('ack_hold: 1h').replace('urgency: low', ''));
    expect(later(scenario.append(escalateCommand(FIRST)).at('20:00'))).toEqual([
      '5:00 ana/webhook[1] quiet',
      '6:00 ben/webhook[0]',
    ]);
  });

  it('uses that integration if the policy may use no other', () => {
    expect(later(held(file('ack_hold: 1h')))).toEqual(['5:00 ana/webhook[0] quiet']);
  });
});

describe('the integration with `after` of a person who presses Escalate', () => {
  const source = file(
    'ack_hold: 0s',
    '{notify: [ana], wait: 10m}, {notify: [ana, ben], wait: 30m}',
  );
  const calls = (scenario: Scenario) =>
    sent(scenario.at('39:00'))
      .filter((line) => line.endsWith('[2]'))
      .map((line) => line.split(' ')[0]);
  const paged = (options = {}) => scenarioOf(source, options).push(A).at('1:00');

  it('is silent until the next round', () => {
    expect(calls(paged().append(escalateCommand(A)))).toEqual(['36:00']);
  });

  it('is also silent after a press during a dip', () => {
    expect(calls(end(paged(), A).append(escalateCommand(A)).at('2:00').push(A))).toEqual(['37:00']);
  });

  it('is notified if somebody else has pressed, and before reducer version 10', () => {
    expect(calls(paged().append({ ...escalateCommand(A), author: 'cy' }))).toEqual([
      '5:00',
      '36:00',
    ]);
    expect(calls(paged({ reducers: 9 }).append(escalateCommand(A)))).toEqual(['5:00', '36:00']);
  });
});

it.for([
  ["/team', ", "/team', urgency: low, ", 'receivers[0].webhook_configs[0].urgency', 'on a policy'],
  ['name: team, ', 'name: team, urgency: low, ', 'receivers[0].urgency', 'on a policy'],
  ['urgency: high', 'urgency: low', 'people[0]', 'remove "urgency: low"'],
  ['urgency: high', 'urgency: medium', 'people[0].webhook_configs[0].urgency', 'high or low'],
  ['group_wait: 0s', 'ack_hold: 1h', 'route.ack_hold', 'key of a policy'],
  ['ack_hold: 1h', 'ack_hold: 5ms', 'escalations[0].ack_hold', 'for example 1h'],
] as const)(
  'a file in which %s becomes %s is refused with place and fix',
  ([was, becomes, path, fix]) => {
    expect(read(file('ack_hold: 1h').replace(was, becomes))).toMatchObject({
      problems: [{ path, line: expect.any(Number), hint: expect.stringContaining(fix) }],
    });
  },
);
