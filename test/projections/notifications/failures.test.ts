/** The state of integrations that fail, and the notifications about them. */

import { describe, expect, it } from 'vitest';
import { OWN_FAULT_STATUS } from '../../../src/commands/notifications/delivery.ts';
import { failingChannel } from '../../../src/io/service/queries/alerts/alert-details.ts';
import { deliveries } from '../../../src/projections/fold/alerting/notifications/deliveries.ts';
import { mayForget } from '../../../src/projections/fold/sources/series/series-forgetting.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { BASE, configOf } from '../../io/config/reading.ts';
import { config, receiver } from '../../support/scenario-config.ts';
import { Scenario, type Answer } from '../../support/scenario.ts';

const LONG = { until: '23:00:00' };
const TEAM = 'team/webhook[0]';

/** Enough answers for all attempts within hours. */
function always(answer: Answer): readonly Answer[] {
  return Array<Answer>(2_000).fill(answer);
}

describe('an integration that fails', () => {
  it('has a row from its first failure to its next delivery', () => {
    const scenario = new Scenario().answers('team', 503, 503, 500);
    scenario.push({ alertname: 'Down' }, LONG).at('0:31');
    const [view] = deliveries(scenario.state);
    expect(view).toMatchObject({
      integration: TEAM,
      failures: 2,
      lastResult: 'retry 503',
      owed: 1,
    });
    expect(scenario.clock(view?.failingSince)).toBe('0:30');
    expect(view?.nextTryAt).toBeGreaterThan(scenario.now);

    scenario.at('1:00');
    expect(scenario.state.failures.size).toBe(0);
    expect(deliveries(scenario.state)).toMatchObject([{ failingSince: 0, owed: 0, nextTryAt: 0 }]);
  });

  it('is not one whose notification a crashed leader had begun', () => {
    const scenario = new Scenario().answers('team', 'hangs', 503);
    scenario.push({ alertname: 'Down' }, LONG).at('0:30');
    const [notification = ''] = [...entries(scenario.state.notifications)].map(([id]) => id);
    const ended = {
      result: 'unknown',
      status: OWN_FAULT_STATUS,
      detail: 'n1 died',
      tookMs: 0,
    } as const;
    scenario.dies().commit({ kind: 'outcome', notification, try: 1, ...ended });
    expect(scenario.state.failures.size).toBe(0);
    expect(get(scenario.state.notifications, notification)?.lastResult).toBe('unknown: n1 died');
  });

  it('is removed with its receiver', () => {
    const receivers = [receiver('team'), receiver('other')];
    const scenario = new Scenario({ config: config({ receivers }) });
    scenario
      .answers('team', ...always(503))
      .push({ alertname: 'Down' }, LONG)
      .at('1:00');
    expect(get(scenario.state.failures, TEAM)?.isDown).toBe(true);
    scenario.config(
      config({ receivers: [receiver('other')], route: { ...config().route, receiver: 'other' } }),
    );
    expect(scenario.at('2:00').state.failures.size).toBe(0);
  });

  it('gets two notifications that failed together at different times', () => {
    const scenario = new Scenario().answers('team', ...always(503));
    scenario.push({ alertname: 'A' }, LONG).push({ alertname: 'B' }, LONG).at('0:30');
    const wakes = [...entries(scenario.state.notifications)].map(
      ([, { wakeAt }]) => wakeAt - scenario.now,
    );
    expect(new Set(wakes).size).toBe(2);
    expect(wakes.every((ms) => ms >= 250 && ms <= 500)).toBe(true);
  });
});

describe('delivery_failures without a receiver', () => {
  const file = `${BASE}  - {name: chat, webhook_configs: [{url: 'http://127.0.0.1:1/chat'}]}
delivery_failures: {severity: warning}
`;
  const subscribed = `${file}subscriptions: [{name: warnings, matchers: ['severity="warning"'], receiver: chat}]`;
  const aboutFailures = (scenario: Scenario) =>
    scenario.notified().filter((line) => line.includes('TocsinDeliveryFailing'));

  it.for([10, 11])(
    'takes subscriptions in reducer version %i, and raises one alert for a channel that fails to send that alert too',
    (reducers) => {
      const scenario = new Scenario({ config: configOf(subscribed), reducers }).answers(
        'team',
        ...always(503),
      );
      scenario.push({ alertname: 'Down' }, LONG).at('1:00:00');
      expect(aboutFailures(scenario)).toEqual([
        expect.stringContaining('chat | first notification'),
      ]);
      expect(scenario.state.alerts.size).toBe(2);
    },
  );

  it.for([
    [10, 1],
    [11, 0],
  ] as const)(
    'in reducer version %i, its rejected resolution leaves %i alerts firing',
    ([reducers, count]) => {
      const scenario = new Scenario({
        config: configOf(file.replace('warning', 'warning, after: 1m')),
        reducers,
      });
      scenario
        .answers('team', 400, 'ok', ...always(400))
        .push({ alertname: 'Down' }, { until: '1:00' })
        .at('1:00:00');
      expect(aboutFailures(scenario)).toEqual([
        expect.stringContaining('team | first notification'),
      ]);
      expect(
        [...entries(scenario.state.alerts)].filter(([, { resolved }]) => !resolved),
      ).toHaveLength(count);
    },
  );
});

describe('delivery_failures', () => {
  const file = `${BASE}  - name: fallback
    webhook_configs: [{url: 'http://other.example.com/'}]
delivery_failures: {receiver: fallback, after: 10m, severity: critical}
`;
  const failing = `TocsinDeliveryFailing(tocsin.delivery_failures;integration=${TEAM},critical)`;

  it('notifies one receiver about the failure of another, and about its recovery', () => {
    const scenario = new Scenario({ config: configOf(file) });
    scenario
      .answers('team', ...always(503))
      .push({ alertname: 'Down' }, LONG)
      .at('30:00');
    expect(scenario.notified()).toEqual([
      `10:30 fallback | first notification | firing ${failing}`,
    ]);
    // No command has readings of this series; it does not expire while the integration fails.
    expect(mayForget(scenario.state, 0)).toBe(false);
    scenario.answers('team').at('40:00');
    expect(
      scenario
        .notified()
        .filter((line) => line.includes('fallback'))
        .slice(1),
    ).toEqual([`30:30 fallback | all alerts resolved | resolved ${failing}`]);
  });

  it('notifies although other alerts of checks have no room', () => {
    const scenario = new Scenario({ config: null }).config(configOf(file), { maxAlerts: 1 });
    scenario
      .answers('team', ...always(503))
      .push({ alertname: 'Down' }, LONG)
      .at('30:00');
    expect(scenario.notified()).toEqual([
      `10:30 fallback | first notification | firing ${failing}`,
    ]);
  });

  const stop = {
    kind: 'obstacle',
    integration: TEAM,
    obstacle: 'unsubscribed',
    isGone: false,
  } as const;
  const reasons = (scenario: Scenario) =>
    scenario.notified().flatMap((line) => /fallback \| (.*?) \|/.exec(line)?.[1] ?? []);
  const BOTH = ['first notification', 'all alerts resolved'];

  it('notifies about an obstacle without any attempt, until the obstacle ends', () => {
    const scenario = new Scenario({ config: null }).config(configOf(file), { maxAlerts: 1 });
    scenario.push({ alertname: 'Down' }, LONG).at('1:00').commit(stop);
    expect(reasons(scenario.at('30:00'))).toEqual(['first notification']);
    expect(mayForget(scenario.state, 0)).toBe(false);
    scenario.commit({ ...stop, isGone: true });
    expect(reasons(scenario.at('50:00'))).toEqual(BOTH);
  });

  it.for([
    ['gets another recipient', file.replace(/url: '?http:\/\//, '$&new.')],
    ['is removed', file.replace(/webhook_configs:[^]*?(?=  - name: fallback)/, '\n')],
  ] as const)('knows an earlier obstacle, and resolves when its channel %s', ([, edited]) => {
    const scenario = new Scenario({ config: configOf(file.replace(/delivery_failures.*/, '')) });
    scenario.commit(stop);
    scenario.config(configOf(file)).at('30:00').config(configOf(edited));
    expect(reasons(scenario.at('50:00'))).toEqual(BOTH);
  });

  it('resolves when a message gets past the obstacle', () => {
    const scenario = new Scenario({ config: configOf(file) });
    scenario.commit(stop);
    scenario.at('30:00').push({ alertname: 'Down' }, LONG);
    expect(reasons(scenario.at('50:00'))).toEqual(BOTH);
  });

  it('does not notify again when a new release rewords the alert', () => {
    const now = configOf(file);
    const earlier = { ...now, checks: now.checks.map((each) => ({ ...each, annotations: [] })) };
    const scenario = new Scenario({ config: earlier }).answers('team', ...always(503));
    scenario.push({ alertname: 'Down' }, LONG).at('30:00').config(now);
    expect(reasons(scenario.at('50:00'))).toEqual(['first notification']);
  });

  it('does not notify about a brief failure', () => {
    const scenario = new Scenario({ config: configOf(file) });
    scenario.answers('team', 503, 503, 429).push({ alertname: 'Down' }, LONG).at('1:00:00');
    expect(scenario.notified().map((line) => line.split(' ')[1])).toEqual(['team']);
  });
});

it('a failing channel is shown as idle only if nothing waits for it', () => {
  const isIdle = (answer: Answer) => {
    const scenario = new Scenario().answers('team', ...always(answer));
    scenario.push({ alertname: 'Down' }, LONG).at('0:31');
    return deliveries(scenario.state).map((each) => failingChannel(each).isIdle);
  };
  expect([isIdle(503), isIdle(400)]).toEqual([[undefined], [true]]);
});
