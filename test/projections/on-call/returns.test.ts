/** An alert that a flush has found resolved pages again when it returns. SMS, Slack and e-mail get no resolutions. */

import { describe, expect, it } from 'vitest';
import type { Config, Receiver } from '../../../src/commands/config/config.ts';
import { inhibit, receiver, route } from '../../support/scenario-config.ts';
import { Scenario, type Answer } from '../../support/scenario.ts';
import { A, ack, B, end, MINUTE, onCall, person, toPeople } from './scenario.ts';

function withSms(name: string): Receiver {
  return { ...person(name), integrations: receiver(name, false).integrations };
}

/** Ana is paged first, and ben after ten minutes. The group has a flush every three minutes. */
function team(more: Partial<Config> = {}): Config {
  return onCall({ receivers: [receiver('team'), ...['ana', 'ben', 'cy'].map(withSms)], ...more });
}

/** How the team's channel answers from 1:00 on. While it fails, resolved alerts stay in their group. */
const CHANNELS: readonly (readonly [string, Answer])[] = [
  ['works', 'ok'],
  ['is down', 503],
  ['refuses', 400],
  ['does not answer', 'hangs'],
];

describe.for(CHANNELS)("while the team's channel %s, a return", ([, answer]) => {
  const firing = (...alerts: readonly Record<string, string>[]): Scenario => {
    const scenario = new Scenario({ config: team() }).dies();
    for (const labels of alerts) scenario.push(labels);
    return scenario
      .leads('node-1')
      .at('1:00')
      .answers('team', ...Array<Answer>(999).fill(answer));
  };

  it('pages the person on call at once, and only once', () => {
    const scenario = end(firing(A).at('2:00'), A).at('22:00').push(A).at('29:00');
    expect(toPeople(scenario)).toEqual([
      '0:00 ana | escalation step | firing A',
      '22:00 ana | new alerts added | firing A',
    ]);
  });

  it('pages everybody whom the escalation has reached', () => {
    const scenario = end(firing(A).at('11:00'), A).at('31:00').restarts().push(A).at('40:00');
    expect(toPeople(scenario).slice(2)).toEqual([
      '31:00 ana | new alerts added | firing A',
      '31:00 ben | new alerts added | firing A',
    ]);
  });

  it('pages at the next flush if another alert has kept the escalation running', () => {
    const scenario = end(firing(A, B).at('2:00'), A).at('4:00').push(A).at('9:30');
    expect(toPeople(scenario)).toEqual([
      '0:00 ana | escalation step | firing A B',
      '6:00 ana | new alerts added | firing A B',
    ]);
  });
});

it('an alert that flaps pages at each return, and climbs', () => {
  const scenario = new Scenario({ config: team() });
  for (let i = 0; i < 3; i++) end(scenario.push(A).wait('4m'), A).wait('4m');
  expect(toPeople(scenario)).toEqual([
    '0:00 ana | escalation step | firing A',
    '8:00 ana | new alerts added | firing A',
    '16:00 ana | new alerts added | firing A',
    '18:00 ben | escalation step | firing A',
  ]);
});

it('a return during a slow attempt pages only once', () => {
  const scenario = new Scenario({ config: onCall() }).push(A).at('1:00').answers('ana', 'hangs');
  end(scenario, A).at('5:59').wait('500ms').push(A).wait('200ms');
  scenario.answersNow('ana/webhook[0]', 'ok').at('8:00');
  expect(toPeople(scenario).filter((line) => line.includes('new alerts added'))).toEqual([
    '6:00 ana | new alerts added | firing A',
  ]);
});

it('a return is retried past the next flush if the SMS fails', () => {
  const scenario = end(new Scenario({ config: team() }).push(A).at('2:00'), A).at('22:00');
  scenario
    .answers('ana', ...Array<Answer>(999).fill(503))
    .push(A)
    .at('26:00');
  expect(toPeople(scenario.answers('ana').at('29:00')).slice(1)).toEqual([
    expect.stringMatching(/ ana \| new alerts added \| firing A$/),
  ]);
});

describe.for<readonly [string, Answer]>([
  ['is down', 503],
  ['refuses', 400],
])("while the route's receiver %s", ([, answer]) => {
  const withFallback = team({
    route: { ...onCall().route, escalation: undefined },
    receivers: [
      { ...receiver('team'), fallback: { receiver: 'mail', afterMs: 2 * MINUTE } },
      receiver('mail'),
    ],
    escalations: undefined,
    schedules: undefined,
  });

  it('an alert that returns before its resolution was delivered reaches the fallback', () => {
    const scenario = new Scenario({ config: withFallback }).push(A).at('1:00');
    scenario.answers('team', ...Array<Answer>(999).fill(answer));
    end(scenario.at('2:00'), A).at('7:00').push(A).at('20:00');
    expect(toPeople(scenario)).toEqual([expect.stringMatching(/ mail \| fallback \| firing A$/)]);
  });

  it('the receiver gets the return once, when it works again', () => {
    const scenario = new Scenario({ config: withFallback }).push(A).at('1:00');
    scenario.answers('team', ...Array<Answer>(999).fill(answer));
    end(scenario.at('2:00'), A).at('7:00').push(A).at('20:00');
    const before = scenario.notified().length;
    expect(scenario.answers('team').at('50:00').notified().slice(before)).toEqual([
      expect.stringMatching(/ team \| new alerts added \| firing A$/),
    ]);
  });
});

describe('nobody is paged again', () => {
  const pagesOf = (scenario: Scenario) => toPeople(scenario.at('9:00')).length;

  it('after a dip between two flushes', () => {
    for (const alerts of [[A], [A, B]]) {
      const scenario = new Scenario({ config: team() });
      for (const labels of alerts) scenario.push(labels);
      const before = toPeople(scenario.at('4:00')).length;
      expect(pagesOf(end(scenario, A).at('5:00').push(A))).toBe(before);
    }
  });

  it('after a dip under an acknowledgement with a duration', () => {
    const scenario = ack(
      new Scenario({ config: team() }).push(A).at('1:00'),
      A,
      'ana',
      60 * MINUTE,
    );
    expect(pagesOf(end(scenario, A).at('7:00').push(A))).toBe(1);
  });

  it('after such a dip beside an open alert', () => {
    const scenario = new Scenario({ config: team() }).push(A).push(B).at('3:30');
    const before = toPeople(scenario).length;
    end(ack(scenario, A, 'ana', 60 * MINUTE), A)
      .at('7:00')
      .push(A);
    expect(pagesOf(scenario)).toBe(before);
  });

  it('after an inhibition', () => {
    const config = team({
      inhibitRules: [inhibit('alertname=B', 'alertname=A')],
      route: { ...onCall().route, routes: [route({ when: ['alertname=B'] })] },
    });
    const scenario = new Scenario({ config }).push(A).at('2:00').push(B, { until: '7:00' });
    expect(pagesOf(scenario)).toBe(1);
  });
});
