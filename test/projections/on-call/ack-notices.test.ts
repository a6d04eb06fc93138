/** `send_acknowledged`: who is told of an acknowledgement, and that the notice is no page. */

import { describe, expect, it } from 'vitest';
import type { Config, Receiver } from '../../../src/commands/config/config.ts';
import { ackUrlOf } from '../../../src/io/base/lib/ack-links.ts';
import { GROUPS_APART_MAX } from '../../../src/projections/fold/alerting/notifications/ack-notices.ts';
import { existing } from '../../../src/projections/fold/state/store/table.ts';
import { config, receiver, route } from '../../support/scenario-config.ts';
import type { Scenario } from '../../support/scenario.ts';
import { A, ack, B, scenarioOf, end, fingerprintOf, MINUTE, onCall, person } from './scenario.ts';

function listening(plain: Receiver): Receiver {
  const integrations = plain.integrations.map((each) => ({
    ...each,
    sendAcknowledged: true as const,
  }));
  return { ...plain, integrations };
}

const TEAM = listening(receiver('team'));
const PEOPLE = [person('ana', 5 * MINUTE), person('ben'), person('cy')];
const everybody = (): Config => onCall({ receivers: [TEAM, ...PEOPLE.map(listening)] });
const onlyTeam = (team = TEAM): Config => onCall({ receivers: [team, ...PEOPLE] });
const notices = (scenario: Scenario) =>
  scenario.notified().filter((line) => line.includes('| acknowledged'));
const unack = (scenario: Scenario, labels: object) =>
  scenario.append({ kind: 'unack', alerts: [fingerprintOf(labels)] });

describe('the notice of an acknowledgement', () => {
  it('goes at once, and once, to the integrations that were notified of the alert', () => {
    const scenario = ack(scenarioOf(everybody()).push(A).push(B).at('4:00'), A, 'ben');
    ack(ack(scenario, A, 'ben', 60 * MINUTE), A, 'cy')
      .dies()
      .at('4:30')
      .leads('node-2')
      .restarts();
    expect(notices(scenario.config(everybody()).at('30:00'))).toEqual([
      '4:00 ana | acknowledged | firing A',
      '4:00 team | acknowledged | firing A',
    ]);
  });

  it('names the author, and has no link that acknowledges', () => {
    const scenario = scenarioOf(onlyTeam())
      .append({ kind: 'linkKey', key: 'k' })
      .push(A)
      .at('1:00');
    const id = ack(scenario.answers('team', 'hangs'), A, 'ben').log.length - 1;
    const row = existing(scenario.state.notifications, `${id}.0`);
    expect(row.onCall).toEqual({ escalation: 'ops', acknowledged: [[fingerprintOf(A), 'ben']] });
    expect(ackUrlOf(scenario.state, 'http://t', `${id}.0`, row)).toBeUndefined();
  });

  it('changes no other notification, and uses no fallback if it is refused', () => {
    const [told, untold] = [TEAM, receiver('team')].map((team) => {
      const fallback = { receiver: 'cy', afterMs: MINUTE };
      const scenario = scenarioOf(onlyTeam({ ...team, fallback }))
        .push(A)
        .push(B)
        .at('4:00');
      if (team === TEAM) scenario.answers('team', 503, 400);
      return end(ack(scenario, A).at('2:30:00'), A).at('2:40:00').notified();
    });
    expect(told).toEqual(untold);
  });

  it('is not sent for an alert that the integration has not been notified of', () => {
    const scenario = scenarioOf(onlyTeam()).push(A).at('1:00').push(B);
    expect(notices(ack(scenario, B).at('10:00'))).toEqual([]);
  });

  it('is sent if the leader died before it could record the delivery of the page', () => {
    const scenario = ack(scenarioOf(onlyTeam()).answers('team', 'dies after').push(A), A);
    expect(notices(scenario.at('0:05').leads('node-2'))).toEqual([
      '0:05 team | acknowledged | firing A',
    ]);
  });

  it('is sent again for a new acknowledgement, but is not retried for the former one', () => {
    const scenario = ack(
      scenarioOf(onlyTeam()).push(A).at('1:00').answers('team', { retryAfterMs: 9_000 }),
      A,
    );
    ack(unack(scenario.at('1:01'), A), A, 'ben');
    expect(notices(scenario.at('10:00')).filter((line) => line.includes(' team '))).toHaveLength(1);
  });

  it('loses the alerts that resolve before its delivery', () => {
    const scenario = scenarioOf(onlyTeam()).push(A).push(B).at('4:00').answers('team', 503);
    const alerts = [A, B].map(fingerprintOf);
    scenario.append({
      kind: 'ack',
      alerts,
      author: 'ana',
      comment: '',
      durationMs: null,
      before: 2 ** 40,
    });
    expect(notices(end(scenario, A).at('10:00'))).toEqual([expect.stringMatching(/\| firing B$/)]);
  });

  it('reaches an integration once if two of its groups have the alert', () => {
    const routes = [{ ...route({ wait: '0s' }), continue: true }, route({ wait: '0s', by: [] })];
    const scenario = scenarioOf(config({ route: route({ routes }), receivers: [TEAM] }))
      .push(A)
      .at('1:00');
    expect(scenario.notifications).toHaveLength(2);
    expect(notices(ack(scenario, A))).toHaveLength(1);
  });

  it.each([
    [GROUPS_APART_MAX, GROUPS_APART_MAX],
    [GROUPS_APART_MAX + 1, 1],
  ])('about %i groups at once is %i messages, which list every alert', (groups, messages) => {
    const scenario = scenarioOf(
      config({ route: route({ wait: '0s', by: ['alertname'] }), receivers: [TEAM] }),
    );
    for (let i = 0; i < groups; i++) scenario.push({ alertname: `A${i}` });
    const alerts = scenario
      .at('1:00')
      .firing()
      .map(({ fingerprint }) => fingerprint);
    scenario.append({
      kind: 'ack',
      alerts,
      author: 'ana',
      comment: '',
      durationMs: null,
      before: 2 ** 40,
    });
    const sent = scenario.notifications.filter(({ reason }) => reason === 'acknowledged');
    expect([sent.length, sent.flatMap((each) => each.alerts).length]).toEqual([messages, groups]);
  });
});
