/** Whoever was paged for an alert, or sent it by hand, gets one quiet notice when somebody else takes the alert. */

import { describe, expect, it } from 'vitest';
import type { Config, Integration, Receiver } from '../../../src/commands/config/config.ts';
import { fingerprint } from '../../../src/commands/labels.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { receiver } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import {
  A,
  ack,
  B,
  end,
  fingerprintOf,
  holding,
  MINUTE,
  onCall,
  person,
  policy,
  scenarioOf,
  take,
} from './scenario.ts';

const ANSWER = { comment: '', durationMs: null, before: 2 ** 40 };

const listening = (plain: Receiver): Receiver => ({
  ...plain,
  integrations: plain.integrations.map((each) => ({ ...each, sendAcknowledged: true })),
});

/** The policy `ops` pages ana, ben and the chat at once. The policy `search` pages cy, and `both` pages ben and cy. */
function company(ben: Receiver = person('ben'), groupBy: readonly string[] = []): Config {
  const steps = (...notify: readonly string[]) => [{ notify, waitMs: 120 * MINUTE }];
  return onCall({
    route: { ...onCall().route, groupBy },
    receivers: [receiver('team'), listening(receiver('chat')), person('ana'), ben, person('cy')],
    escalations: [
      { name: 'ops', steps: steps('ana', 'ben', 'chat') },
      { name: 'search', steps: steps('cy') },
      { name: 'both', steps: steps('ben', 'cy') },
    ],
  });
}

const paged = (config = company()) => scenarioOf(config).push(A).at('1:00');
const reassign = (scenario: Scenario, labels: object, to = 'search', author = 'ana') =>
  scenario.append({
    kind: 'reassign',
    alerts: [fingerprintOf(labels)],
    to,
    author,
    before: 2 ** 40,
  });
const notices = (scenario: Scenario) =>
  scenario.notified().filter((line) => /\| (?:acknowledged|taken over|reassigned) \|/.test(line));
const toPeople = (scenario: Scenario) => notices(scenario).filter((line) => !line.includes('chat'));

describe('after an acknowledgement', () => {
  it('each other person who was paged gets one notice, also across a failover', () => {
    const scenario = ack(paged(), A).dies().at('1:05').leads('node-2').restarts();
    expect(toPeople(scenario.at('30:00'))).toEqual(['1:10 ben | acknowledged | firing A']);
  });

  it('by somebody who is no person, everybody who was paged gets a notice', () => {
    expect(toPeople(ack(paged(), A, 'a token').at('5:00'))).toHaveLength(2);
  });

  it('a person who has gone off call is told, but not a person whose page is over an hour old', () => {
    const scenario = () => scenarioOf(onCall(policy(['primary'], ['team'], ['team'], ['team'])));
    const recent = scenario().at('55:00').push(A).at('1:01:00');
    expect(toPeople(ack(recent, A, 'cy').at('1:05:00'))).toEqual([
      '1:01:10 ana | acknowledged | firing A',
    ]);
    expect(toPeople(ack(paged().at('1:01:00'), A).at('1:05:00'))).toEqual([]);
  });

  it('a page whose delivery is not recorded counts, and a page that has only failed does not', () => {
    const unrecorded = ack(scenarioOf(company()).answers('ben', 'dies after').push(A), A);
    expect(toPeople(unrecorded.at('0:05').leads('node-2').at('5:00'))).toHaveLength(1);
    const failed = scenarioOf(company()).answers('ben', { retryAfterMs: 5 * MINUTE });
    expect(toPeople(ack(failed.push(A).at('1:00'), A).at('10:00'))).toEqual([]);
  });

  it('a person who was paged as a fallback is told', () => {
    const ben = { ...person('ben'), fallback: { receiver: 'cy', afterMs: MINUTE } };
    const scenario = scenarioOf(company(ben)).answers('ben', 400).push(A).at('2:00');
    expect(toPeople(ack(scenario, A).at('2:30'))).toEqual(['2:10 cy | acknowledged | firing A']);
  });

  it('nobody is told if a policy of low urgency has paged nobody', () => {
    const escalations = (company().escalations ?? []).map((each) => ({
      ...each,
      urgency: 'low' as const,
    }));
    expect(toPeople(ack(paged({ ...company(), escalations }), A).at('5:00'))).toEqual([]);
  });

  it('that is undone at once, no person is told', () => {
    const scenario = ack(paged(), A)
      .at('1:05')
      .append({ kind: 'unack', alerts: [fingerprintOf(A)] });
    expect(toPeople(scenario.at('5:00'))).toEqual([]);
  });

  it('that its author renews, before or after it runs out, nobody is told again', () => {
    const scenario = scenarioOf(onCall()).push(A).at('11:00');
    ack(ack(scenario, A, 'ana', 5 * MINUTE).at('13:00'), A, 'ana', 5 * MINUTE);
    expect(toPeople(ack(scenario.at('22:00'), A).at('30:00'))).toEqual([
      '11:10 ben | acknowledged | firing A',
    ]);
  });

  it('whose hold covers a further host, that host brings no notice', () => {
    const [first, second] = ['h1', 'h2'].map((instance) => ({ ...A, instance }));
    const scenario = ack(scenarioOf(holding()).push(first).at('11:00'), first)
      .push(second)
      .at('20:00');
    expect(get(scenario.state.acks, fingerprintOf(second))?.isHeld).toBe(true);
    expect(toPeople(ack(scenario, second).at('25:00'))).toHaveLength(1);
  });

  it('a person who gets `send_acknowledged` or `taken over` gets no second notice', () => {
    expect(toPeople(ack(paged(company(listening(person('ben')))), A).at('5:00'))).toEqual([
      '1:00 ben | acknowledged | firing A',
    ]);
    expect(toPeople(take(ack(paged(), A).at('5:00'), A, 'cy').at('9:00'))).toEqual([
      '1:10 ben | acknowledged | firing A',
      '5:00 ana | taken over | firing A',
      '5:10 ben | acknowledged | firing A',
    ]);
  });

  it('of a page by hand, its sender is told', () => {
    const labels = ['alertname', 'Page', 'id', '1'];
    const page = { kind: 'page', labels, to: 'search', summary: 'Help', author: 'ana' } as const;
    const scenario = scenarioOf(company()).append(page).at('1:00');
    scenario.append({ kind: 'ack', alerts: [fingerprint(labels)], author: 'cy', ...ANSWER });
    expect(toPeople(scenario.at('5:00'))).toEqual([
      expect.stringMatching(/^1:10 ana \| acknowledged/),
    ]);
  });

  it('a waiting notice follows a person who is renamed', () => {
    const renamed = JSON.stringify(company()).replaceAll('"ben"', '"benjamin"');
    const scenario = ack(paged(), A)
      .config(JSON.parse(renamed) as Config)
      .at('5:00');
    const rows = [...entries(scenario.state.notifications)].map(([, row]) => row);
    expect(rows.filter((row) => row.reason === 'acknowledged' && row.onCall?.person)).toMatchObject(
      [{ receiver: 'benjamin', status: 'delivered' }],
    );
  });
});

describe('in a storm of 45 groups', () => {
  const alerts = Array.from({ length: 45 }, (_, i) => ({ alertname: `A${i}` }));
  const storm = () =>
    alerts
      .reduce(
        (scenario, each) => scenario.push(each),
        scenarioOf(company(person('ben'), ['alertname'])),
      )
      .at('1:00');
  const sizes = (scenario: Scenario) =>
    toPeople(scenario).map((line) => line.match(/A\d+/g)?.length);

  it('one answer gives one notice', () => {
    const command = {
      kind: 'ack',
      alerts: alerts.map(fingerprintOf),
      author: 'ana',
      ...ANSWER,
    } as const;
    expect(sizes(storm().append(command).at('5:00'))).toEqual([45]);
  });

  it.for([ack, reassign])(
    'an answer each second gives one notice a minute, and each alert is in one',
    (answer) => {
      const scenario = storm();
      for (const [i, each] of alerts.entries()) answer(scenario.at(`1:${10 + i}`), each);
      expect(sizes(scenario.at('5:00'))).toEqual([10, 35]);
    },
  );
});

describe('after a reassignment', () => {
  it('the old chat and the other paged people are told, and later hear who has the alert', () => {
    const scenario = ack(reassign(paged(), A).at('3:00'), A, 'cy');
    expect(notices(scenario.at('9:00'))).toEqual([
      '1:00 chat | reassigned | firing A',
      '1:10 ben | reassigned | firing A',
      '3:10 ana | acknowledged | firing A',
      '3:10 ben | acknowledged | firing A',
    ]);
  });

  it('the person who had the alert is told, however old their page is', () => {
    const scenario = ack(paged(), A, 'ben').at('1:30:00');
    expect(toPeople(reassign(scenario, A).at('1:35:00')).slice(1)).toEqual([
      '1:30:10 ben | reassigned | firing A',
    ]);
  });

  it('a person whom the new policy pages gets no notice', () => {
    expect(toPeople(reassign(paged(), A, 'both').at('5:00'))).toEqual([]);
  });

  it('the notice leaves out an alert that has resolved', () => {
    const scenario = reassign(reassign(paged().push(B).at('4:00'), A), B);
    expect(toPeople(end(scenario, A).at('5:00'))).toEqual(['4:10 ben | reassigned | firing B']);
  });
});

describe('the channel of the notice', () => {
  it('is not a channel that has begun to fail since it delivered the page', () => {
    const { integrations } = receiver('ben', true, true);
    const scenario = paged(company({ ...person('ben'), integrations }));
    ack(scenario.answers('ben', 400).push(B).at('3:10'), A).at('4:00');
    expect(toPeople(scenario)).toEqual(['3:20 ben/webhook[1] | acknowledged | firing A']);
  });

  const channel = (type: string, more: Partial<Integration> = {}, settings = {}): Integration => ({
    ...(person('ben').integrations[0] as Integration),
    type,
    settings: JSON.stringify({ type: 'sms', ...settings, name: type }),
    ...more,
  });
  const sms = channel('twilio');
  const push = channel('ntfy');
  const mail = channel('email');
  const call = channel('twilio', { position: 1 }, { type: 'call' });

  it.for([
    [[sms, call, mail, push], ['ben/ntfy[0]']],
    [[sms, channel('webhook'), { ...mail, urgency: 'low' }], ['ben/email[0]']],
    [[mail, { ...push, urgency: 'low' }], ['ben/email[0]']],
    [[call, sms], ['ben/twilio[0]']],
  ] as const)(
    'is the quietest channel, and if possible has the page: case %#',
    ([integrations, keys]) => {
      const config = company({ ...person('ben'), integrations });
      const integrationTypes = ['webhook', 'twilio', 'ntfy', 'email'];
      const scenario = ack(new Scenario({ config, integrationTypes }).push(A).at('1:00'), A).at(
        '5:00',
      );
      const rows = [...entries(scenario.state.notifications)].map(([, row]) => row);
      const own = rows.filter((row) => row.reason === 'acknowledged' && row.receiver === 'ben');
      expect(own.map(({ integration }) => integration)).toEqual(keys);
      expect(get(scenario.state.allowances, keys[0])?.quiet).toBeUndefined();
    },
  );
});
