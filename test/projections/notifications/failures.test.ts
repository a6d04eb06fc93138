/** The state of integrations that fail, and the notifications about them. */

import { describe, expect, it } from 'vitest';
import { OWN_FAULT_STATUS } from '../../../src/commands/notifications/delivery.ts';
import { failingChannel } from '../../../src/io/service/queries/alerts/alert-details.ts';
import { deliveries } from '../../../src/projections/alerting/notifications/deliveries.ts';
import { mayForget } from '../../../src/projections/sources/series/series-forgetting.ts';
import { entries, get } from '../../../src/projections/state/store/table.ts';
import { BASE, configOf } from '../../io/config/reading.ts';
import { config, receiver } from '../../support/scenario-config.ts';
import { Desk, type Answer } from '../../support/scenario.ts';

const LONG = { until: '23:00:00' };
const TEAM = 'team/webhook[0]';

/** Enough answers for all attempts within hours. */
function always(answer: Answer): readonly Answer[] {
  return Array<Answer>(2_000).fill(answer);
}

describe('an integration that fails', () => {
  it('has a row from its first failure to its next delivery', () => {
    const desk = new Desk().answers('team', 503, 503, 500);
    desk.push({ alertname: 'Down' }, LONG).at('0:31');
    const [view] = deliveries(desk.state);
    expect(view).toMatchObject({
      integration: TEAM,
      failures: 2,
      lastResult: 'retry 503',
      owed: 1,
    });
    expect(desk.clock(view?.failingSince)).toBe('0:30');
    expect(view?.nextTryAt).toBeGreaterThan(desk.now);

    desk.at('1:00');
    expect(desk.state.failures.size).toBe(0);
    expect(deliveries(desk.state)).toMatchObject([{ failingSince: 0, owed: 0, nextTryAt: 0 }]);
  });

  it('is not one whose notification a crashed leader had begun', () => {
    const desk = new Desk().answers('team', 'hangs', 503);
    desk.push({ alertname: 'Down' }, LONG).at('0:30');
    const [notification = ''] = [...entries(desk.state.notifications)].map(([id]) => id);
    const ended = {
      result: 'unknown',
      status: OWN_FAULT_STATUS,
      detail: 'n1 died',
      tookMs: 0,
    } as const;
    desk.dies().commit({ kind: 'outcome', notification, try: 1, ...ended });
    expect(desk.state.failures.size).toBe(0);
    expect(get(desk.state.notifications, notification)?.lastResult).toBe('unknown: n1 died');
  });

  it('is removed with its receiver', () => {
    const receivers = [receiver('team'), receiver('other')];
    const desk = new Desk({ config: config({ receivers }) });
    desk
      .answers('team', ...always(503))
      .push({ alertname: 'Down' }, LONG)
      .at('1:00');
    expect(get(desk.state.failures, TEAM)?.isDown).toBe(true);
    desk.config(
      config({ receivers: [receiver('other')], route: { ...config().route, receiver: 'other' } }),
    );
    expect(desk.at('2:00').state.failures.size).toBe(0);
  });

  it('gets two notifications that failed together at different times', () => {
    const desk = new Desk().answers('team', ...always(503));
    desk.push({ alertname: 'A' }, LONG).push({ alertname: 'B' }, LONG).at('0:30');
    const wakes = [...entries(desk.state.notifications)].map(([, { wakeAt }]) => wakeAt - desk.now);
    expect(new Set(wakes).size).toBe(2);
    expect(wakes.every((ms) => ms >= 250 && ms <= 500)).toBe(true);
  });
});

describe('delivery_failures without a receiver', () => {
  const file = `${BASE}  - {name: chat, webhook_configs: [{url: 'http://127.0.0.1:1/chat'}]}
delivery_failures: {severity: warning}
`;
  const subscribed = `${file}subscriptions: [{name: warnings, matchers: ['severity="warning"'], receiver: chat}]`;
  const aboutFailures = (desk: Desk) =>
    desk.notified().filter((line) => line.includes('TocsinDeliveryFailing'));

  it.for([10, 11])(
    'takes subscriptions in reducer version %i, and raises one alert for a channel that fails to send that alert too',
    (reducers) => {
      const desk = new Desk({ config: configOf(subscribed), reducers }).answers(
        'team',
        ...always(503),
      );
      desk.push({ alertname: 'Down' }, LONG).at('1:00:00');
      expect(aboutFailures(desk)).toEqual([expect.stringContaining('chat | first notification')]);
      expect(desk.state.alerts.size).toBe(2);
    },
  );

  it.for([
    [10, 1],
    [11, 0],
  ] as const)(
    'in reducer version %i, its rejected resolution leaves %i alerts firing',
    ([reducers, count]) => {
      const desk = new Desk({
        config: configOf(file.replace('warning', 'warning, after: 1m')),
        reducers,
      });
      desk
        .answers('team', 400, 'ok', ...always(400))
        .push({ alertname: 'Down' }, { until: '1:00' })
        .at('1:00:00');
      expect(aboutFailures(desk)).toEqual([expect.stringContaining('team | first notification')]);
      expect([...entries(desk.state.alerts)].filter(([, { resolved }]) => !resolved)).toHaveLength(
        count,
      );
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
    const desk = new Desk({ config: configOf(file) });
    desk
      .answers('team', ...always(503))
      .push({ alertname: 'Down' }, LONG)
      .at('30:00');
    expect(desk.notified()).toEqual([`10:30 fallback | first notification | firing ${failing}`]);
    // No command has readings of this series; it does not expire while the integration fails.
    expect(mayForget(desk.state, 0)).toBe(false);
    desk.answers('team').at('40:00');
    expect(
      desk
        .notified()
        .filter((line) => line.includes('fallback'))
        .slice(1),
    ).toEqual([`30:30 fallback | all alerts resolved | resolved ${failing}`]);
  });

  it('notifies although other alerts of checks have no room', () => {
    const desk = new Desk({ config: null }).config(configOf(file), { maxAlerts: 1 });
    desk
      .answers('team', ...always(503))
      .push({ alertname: 'Down' }, LONG)
      .at('30:00');
    expect(desk.notified()).toEqual([`10:30 fallback | first notification | firing ${failing}`]);
  });

  const stop = {
    kind: 'obstacle',
    integration: TEAM,
    obstacle: 'unsubscribed',
    isGone: false,
  } as const;
  const reasons = (desk: Desk) =>
    desk.notified().flatMap((line) => /fallback \| (.*?) \|/.exec(line)?.[1] ?? []);
  const BOTH = ['first notification', 'all alerts resolved'];

  it('notifies about an obstacle without any attempt, until the obstacle ends', () => {
    const desk = new Desk({ config: null }).config(configOf(file), { maxAlerts: 1 });
    desk.push({ alertname: 'Down' }, LONG).at('1:00').commit(stop);
    expect(reasons(desk.at('30:00'))).toEqual(['first notification']);
    expect(mayForget(desk.state, 0)).toBe(false);
    desk.commit({ ...stop, isGone: true });
    expect(reasons(desk.at('50:00'))).toEqual(BOTH);
  });

  it.for([
    ['gets another recipient', file.replace(/url: '?http:\/\//, '$&new.')],
    ['is removed', file.replace(/webhook_configs:[^]*?(?=  - name: fallback)/, '\n')],
  ] as const)('knows an earlier obstacle, and resolves when its channel %s', ([, edited]) => {
    const desk = new Desk({ config: configOf(file.replace(/delivery_failures.*/, '')) });
    desk.commit(stop);
    desk.config(configOf(file)).at('30:00').config(configOf(edited));
    expect(reasons(desk.at('50:00'))).toEqual(BOTH);
  });

  it('resolves when a message gets past the obstacle', () => {
    const desk = new Desk({ config: configOf(file) });
    desk.commit(stop);
    desk.at('30:00').push({ alertname: 'Down' }, LONG);
    expect(reasons(desk.at('50:00'))).toEqual(BOTH);
  });

  it('does not notify again when a new release rewords the alert', () => {
    const now = configOf(file);
    const earlier = { ...now, checks: now.checks.map((each) => ({ ...each, annotations: [] })) };
    const desk = new Desk({ config: earlier }).answers('team', ...always(503));
    desk.push({ alertname: 'Down' }, LONG).at('30:00').config(now);
    expect(reasons(desk.at('50:00'))).toEqual(['first notification']);
  });

  it('does not notify about a brief failure', () => {
    const desk = new Desk({ config: configOf(file) });
    desk.answers('team', 503, 503, 429).push({ alertname: 'Down' }, LONG).at('1:00:00');
    expect(desk.notified().map((line) => line.split(' ')[1])).toEqual(['team']);
  });
});

it('a failing channel is shown as idle only if nothing waits for it', () => {
  const isIdle = (answer: Answer) => {
    const desk = new Desk().answers('team', ...always(answer));
    desk.push({ alertname: 'Down' }, LONG).at('0:31');
    return deliveries(desk.state).map((each) => failingChannel(each).isIdle);
  };
  expect([isIdle(503), isIdle(400)]).toEqual([[undefined], [true]]);
});
