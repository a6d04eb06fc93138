/** Rows that a failing receiver or a large group would keep in the state, and the rules that end them. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import type { PushAlerts } from '../../../src/commands/input/alerts.ts';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { LIMITS } from '../../../src/commands/limits.ts';
import { notificationsKnownSince } from '../../../src/projections/fold/alerting/notifications/notifications.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { freezeStates } from '../../../src/projections/fold/state/transaction.ts';
import { config, receiver, route, span } from '../../support/scenario-config.ts';
import { fold, pageBytes, reloaded } from '../../support/scenario-fold.ts';
import { Scenario, type Answer } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';

const LASTING = { until: '999:00:00' };
const BROKEN = 'team/webhook[1]';
/** Fewer attempts than with a 500, which is the same to the group. */
const DOWN: Answer = { retryAfterMs: span('5m') };

function always(answer: Answer): readonly Answer[] {
  return Array<Answer>(5_000).fill(answer);
}

function twoWebhooks(interval = '1h'): Config {
  return config({ route: route({ interval }), receivers: [receiver('team', true, true)] });
}

function pods({ state }: Scenario): readonly string[] {
  return [...entries(state.alerts)].map(([, { labels }]) => labels.at(-1) ?? '').sort();
}

function crowd(count: number, startsAt: number, endsAt: number, name = 'pod'): PushAlerts {
  const alerts = Array.from({ length: count }, (_, i) => ({
    labels: labelsFrom(Object.entries({ alertname: 'Down', pod: `${name}-${i}` })),
    annotations: [],
    generatorUrl: '',
    startsAt,
    endsAt,
  }));
  return { kind: 'alerts', source: 'Prometheus', alerts };
}

beforeAll(() => freezeStates(thorough(true, false)));
afterAll(() => freezeStates(true));

describe('a resolved alert whose end one of two webhooks never accepts', () => {
  /** Both webhooks know of the alert, which ends at 0:10:00; from then on the second one fails. */
  function failing(answer: Answer, reducers = REDUCERS_MAX, model = twoWebhooks()): Scenario {
    return new Scenario({ config: model, reducers })
      .push({ alertname: 'Down', pod: 'short' }, { until: '10:00' })
      .at('5:00')
      .answers(BROKEN, ...always(answer));
  }

  it.each([404, DOWN])('leaves its group after a day, and the others stay: %o', (answer) => {
    const scenario = failing(answer).push({ alertname: 'Down', pod: 'lasting' }, LASTING);
    expect(pods(scenario.at('25:00:00'))).toEqual(['lasting', 'short']);
    expect(pods(scenario.at('25:16:00'))).toEqual(['lasting']);
    expect(scenario.timeline('dropped')).toEqual(['25:00:30 dropped Down(short)']);

    scenario.answers(BROKEN).at('27:00:00').push({ alertname: 'Down', pod: 'short' }, LASTING);
    expect(scenario.at('27:01:00').notified().slice(-2)).toEqual([
      '27:00:30 team | new alerts added | firing Down(lasting) Down(short)',
      `27:00:30 ${BROKEN} | new alerts added | firing Down(lasting) Down(short)`,
    ]);
  });

  it.each<Answer>([404, DOWN, 'unreadable'])(
    'takes its group with it if it is the last: %o',
    (answer) => {
      const { state } = failing(answer).at('50:00:00');
      expect([state.alerts.size, state.groups.size, state.notifications.size]).toEqual([0, 0, 0]);
    },
  );

  it('does not recall an attempt that is under way', () => {
    const scenario = failing('hangs').at('26:00:00');
    expect(scenario.state.groups.size).toBe(0);
    expect(scenario.answersNow(BROKEN, 500).ends().at(-1)).toContain('replaced after retry');
  });

  it('is offered at two ticks at least, however far apart they are', () => {
    const scenario = failing(404, REDUCERS_MAX, twoWebhooks('2d')).wait('7d');
    expect(scenario.ends().filter((line) => line.includes('rejected'))).toHaveLength(2);
    expect(scenario.timeline('dropped')).toEqual(['144:00:30 dropped Down(short)']);
  });

  it('is still notified after a weekend without a leader', () => {
    const scenario = failing(404).at('2:00:00').dies().wait('3d').leads('node-2').wait('1h');
    scenario.answers(BROKEN).wait('1h');
    expect(scenario.notified().at(-1)).toContain(`${BROKEN} | all alerts resolved`);
    expect(scenario.timeline('dropped')).toEqual([]);
  });

  it('stays under version 5, and goes at the first tick after the switch', () => {
    const scenario = failing(404, 5).wait('3d');
    expect(pods(scenario)).toEqual(['short']);
    const cut = scenario.log.length;
    const snapshot = reloaded(scenario.state);
    expect(pods(scenario.append({ kind: 'reducers', version: REDUCERS_MAX }).wait('80m'))).toEqual(
      [],
    );
    expect(pageBytes(fold(scenario.log, cut, snapshot).state)).toEqual(pageBytes(scenario.state));
  });
});

it('resolved alerts leave a group that has more muted alerts than a decision names', () => {
  const scenario = new Scenario().silence('all', ['alertname="Down"'], LASTING);
  const half = LIMITS.causesPerDecision / 2;
  const now = scenario.now;
  const never = scenario.now + span('9d');
  scenario.append(
    crowd(half, now, never, 'a'),
    crowd(half, now, never, 'b'),
    crowd(3, now + 1, now + span('10s'), 'younger'),
  );
  const [[, group] = []] = entries(scenario.at('0:31').state.groups);
  expect(group?.alerts.length).toBe(LIMITS.causesPerDecision);
});

describe('notifications about a group of 5,000 alerts, among those of 200 small groups', () => {
  function storm(answer: Answer, reducers = REDUCERS_MAX): Scenario {
    const byPod = route({ to: 'other', when: ['pod=~"small.*"'], by: ['pod'], interval: '1d' });
    const scenario = new Scenario({
      config: config({
        route: route({ routes: [byPod] }),
        receivers: [receiver('team'), receiver('other')],
      }),
      reducers,
    });
    const never = scenario.now + span('9d');
    scenario.append(crowd(200, scenario.now, never, 'small')).at('1:00');
    return scenario.answers('team', ...always(answer)).append(crowd(5_000, scenario.now, never));
  }

  function large({ state }: Scenario): number {
    return [...entries(state.notifications)].filter(([, row]) => row.firing.length > 1).length;
  }

  it('go a minute after their end, and the small ones stay', () => {
    const scenario = storm(404).at('18:00');
    expect([large(scenario), scenario.state.notifications.size]).toEqual([0, 200]);
    // They are not denied: the state says since when it has all notifications.
    const lastTick = scenario.now - span('90s');
    expect(notificationsKnownSince(scenario.state, scenario.now)).toBe(lastTick + 1);
    const nextDay = lastTick + span('25h');
    expect(notificationsKnownSince(scenario.state, nextDay)).toBe(nextDay - span('24h'));
  });

  it('stay under version 5', () => {
    expect(large(storm(404, 5).at('18:00'))).toBe(4);
  });

  it('stay while the next copy depends on them, so that unreadable answers cause no more copies', () => {
    const scenario = storm('unreadable').at('30:00');
    const copies = scenario.notifications.filter(({ alerts }) => alerts.length > 1);
    expect(copies).toHaveLength(3);
    expect(large(scenario)).toBe(2);
    scenario.answers('team').config(config({ route: route({ by: ['alertname'] }) }));
    expect(large(scenario.wait('10m'))).toBe(0);
  });
});
