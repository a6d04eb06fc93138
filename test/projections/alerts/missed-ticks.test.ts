/** The pace of version 8 against that of Alertmanager: ticks that fall into a send, and retries. */

import { describe, expect, it } from 'vitest';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { openAttempts } from '../../../src/projections/views/views.ts';
import { config, receiver, route } from '../../support/scenario-config.ts';
import { Scenario, type Answer } from '../../support/scenario.ts';

const down = (host: string) => ({ alertname: 'Down', host });
const LONG = { until: '23:00:00' };
const HANGS = Array<Answer>(20).fill('hangs');
const FAST = 'team/webhook[1]';

function quickScenario(reducers: number, ...sendResolved: readonly boolean[]): Scenario {
  const receivers = [receiver('team', true, ...sendResolved)];
  const model = config({ route: route({ wait: '1s', interval: '2s' }), receivers });
  return new Scenario({ reducers, config: model }).answers('team', ...HANGS);
}

/** A change each second until 0:12, while `team` answers after three. Returns when its attempts began. */
function slowRun(scenario: Scenario, change: (second: number) => void): readonly string[] {
  const starts: string[] = [];
  for (let second = 0; second < 12; second++) {
    change(second);
    scenario.wait('1s');
    const startedAt = openAttempts(scenario.state)[0]?.notification.lastAt ?? Infinity;
    if (scenario.now < startedAt + 3_000) continue;
    starts.push(scenario.clock(startedAt));
    scenario.answersNow('team', 'ok');
  }
  return starts;
}

function timesOf(scenario: Scenario, integration: string): readonly string[] {
  const own = scenario.notifications.filter((each) => each.integration === integration);
  return own.map(({ at }) => scenario.clock(at));
}

describe('a tick that falls into a send', () => {
  it.each([
    [8, ['0:01', '0:04', '0:07']],
    [7, ['0:01', '0:05', '0:09']],
  ])('by version %i gives notifications at %j', (version, starts) => {
    const scenario = quickScenario(version);
    expect(slowRun(scenario, (second) => scenario.push(down(`h${second}`), LONG))).toEqual(starts);
  });

  it('leaves the ticks of another integration as they are', () => {
    const scenario = quickScenario(REDUCERS_MAX, true);
    const starts = slowRun(scenario, (second) => scenario.push(down(`h${second}`), LONG));
    // The second send ends in the millisecond of a regular decision.
    expect(starts).toEqual(['0:01', '0:04', '0:07.001']);
    expect(timesOf(scenario, FAST)).toEqual(['0:01', '0:03', '0:05', '0:07', '0:09', '0:11']);
  });

  it('leaves the waiting notification of another integration as it is', () => {
    const scenario = quickScenario(REDUCERS_MAX, true).answers(FAST, 'ok', 503);
    scenario
      .push(down('a'), LONG)
      .at('0:02')
      .push(down('b'), LONG)
      .at('0:03.1')
      .answersNow('team', 'ok');
    expect(scenario.at('0:03.5').notifications.at(-1)).toMatchObject({ integration: FAST });
    expect(scenario.notifications.at(-1)?.alerts).toHaveLength(2);
  });

  it('is followed by the next one after a whole group_interval', () => {
    const scenario = quickScenario(REDUCERS_MAX)
      .answers('team', 'hangs')
      .push(down('a'), LONG)
      .at('0:02');
    scenario.push(down('b'), LONG).at('0:04').answersNow('team', 'ok').push(down('c'), LONG);
    expect(timesOf(scenario.at('0:10'), 'team/webhook[0]')).toEqual(['0:04', '0:04', '0:06']);
  });

  it.each([[[]], [[true]], [[false]]])(
    'does not repeat an end in each notification (%j)',
    (others) => {
      const scenario = quickScenario(REDUCERS_MAX, ...others);
      slowRun(scenario, (second) => {
        scenario.push(down(`h${second}`), LONG);
        if (second === 2) scenario.push(down('h0'), { from: '0:00', until: '0:02' });
      });
      const slow = scenario.notified().filter((line) => line.includes(' team | '));
      expect(slow.map((line) => line.includes('resolved Down(h0)'))).toEqual([false, true, false]);
    },
  );

  it('keeps an end that another integration has not accepted', () => {
    const scenario = quickScenario(REDUCERS_MAX, true)
      .answers('team', 'ok', 'hangs')
      .answers(FAST, 'ok', 400, 400);
    scenario.push(down('a'), LONG).at('0:02').push(down('a'), { until: '0:02' });
    scenario.at('0:06').answersNow('team', 'ok').at('0:20');
    expect(scenario.notified().at(-1)).toBe(
      `0:07 ${FAST} | all alerts resolved | resolved Down(a)`,
    );
    expect(scenario.state.groups.size).toBe(0);
  });

  const hanging = (): Scenario => {
    const scenario = new Scenario().answers('team', 'hangs');
    return scenario.push(down('a'), LONG).at('1:00').push(down('b'), LONG);
  };

  it.each([503, 400])(
    'is decided when the send fails with %i, so the new alerts are sent',
    (status) => {
      expect(hanging().at('7:00').answersNow('team', status).at('8:00').notified()).toEqual([
        '7:00 team | first notification | firing Down(a) Down(b)',
      ]);
    },
  );

  it('is decided by the next leader', () => {
    expect(hanging().at('7:00').dies().at('7:01').leads('node-2').at('8:00').notified()).toEqual([
      '7:01 team | first notification | firing Down(a) Down(b) | may be a duplicate',
    ]);
  });

  it('is decided again if the send ends between the decision and its entry', () => {
    const scenario = hanging();
    scenario.decidesWhile(() => scenario.answersNow('team', 'ok')).at('6:00');
    expect(scenario.notified().at(-1)).toBe(
      '5:30.001 team | new alerts added | firing Down(a) Down(b)',
    );
  });

  it('may be that of a reload', () => {
    const scenario = hanging().at('2:00').config(config()).at('2:10').answersNow('team', 'ok');
    expect(scenario.notified().at(-1)).toBe(
      '2:10 team | new alerts added | firing Down(a) Down(b)',
    );
  });

  it('is decided once, also if a second leader decides it', () => {
    const scenario = hanging().at('7:00').dies().answersNow('team', 'ok');
    const decisions = scenario.decisions();
    scenario.commit(...decisions, ...decisions);
    expect([...entries(scenario.state.notifications)]).toHaveLength(2);
  });
});

describe('a retry', () => {
  /** When the attempts begin, in milliseconds after the first, if each fails after `tookMs`. */
  function starts(reducers: number, result: 'retry' | 'unknown', tookMs: number): number[] {
    const scenario = new Scenario({ reducers })
      .answers('team', ...HANGS)
      .push(down('a'), LONG)
      .at('0:30');
    const first = scenario.now;
    return Array.from({ length: 6 }, () => {
      while (openAttempts(scenario.state).length === 0) scenario.until(scenario.now + 10);
      const [{ id, notification: row }] = openAttempts(scenario.state) as [
        ReturnType<typeof openAttempts>[0],
      ];
      const ended = { notification: id, try: row.tries, result, status: 0, detail: '', tookMs };
      scenario
        .until(Math.max(scenario.now, row.lastAt + tookMs))
        .append({ kind: 'outcome', ...ended });
      return row.lastAt - first;
    });
  }

  it.each([
    ['retry', 10],
    ['retry', 500],
    ['unknown', 500],
    ['unknown', 10_000],
  ] as const)('after %s in %i ms is no later than the mean of Alertmanager', (result, tookMs) => {
    const times = starts(REDUCERS_MAX, result, tookMs);
    for (const [i, meanMs] of [500, 750, 1_125, 1_688, 2_532].entries()) {
      const apartMs = (times[i + 1] ?? 0) - (times[i] ?? 0);
      expect(apartMs).toBeLessThanOrEqual(Math.max(tookMs, meanMs));
      expect(apartMs).toBeGreaterThanOrEqual(Math.max(tookMs, meanMs / 2 - 1));
    }
  });

  it('waits from the end of the attempt before version 8', () => {
    expect(starts(7, 'unknown', 500)[2]).toBeGreaterThanOrEqual(1_750);
  });

  it('still waits for a Retry-After, also with a tick to decide', () => {
    const scenario = quickScenario(REDUCERS_MAX)
      .answers('team', 'hangs')
      .push(down('a'), LONG)
      .at('0:04');
    const [open] = openAttempts(scenario.state);
    const ended = { notification: open?.id ?? '', try: 1, status: 429, detail: '', tookMs: 3_000 };
    scenario.append({ kind: 'outcome', result: 'retry', retryAfterMs: 9_000, ...ended }).at('0:20');
    expect(timesOf(scenario, 'team/webhook[0]')).toEqual(['0:13']);
  });
});
