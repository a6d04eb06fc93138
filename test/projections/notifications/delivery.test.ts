/**
 * The protocol of attempts and outcomes: each owed notification arrives once, or is marked when an
 * earlier outcome is unknown.
 */

import { describe, expect, it } from 'vitest';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { entries } from '../../../src/projections/fold/state/store/table.ts';
import { openAttempts } from '../../../src/projections/views/views.ts';
import { config, receiver, route } from '../../support/scenario-config.ts';
import { Scenario, type Answer } from '../../support/scenario.ts';

const down = (host: string) => ({ alertname: 'Down', host });
const LONG = { until: '23:00:00' };
/** More failures than there are attempts between two ticks. */
const OUTAGE = Array<Answer>(100).fill(503);

function statuses(scenario: Scenario): readonly string[] {
  return [...entries(scenario.state.notifications)].map(([, row]) => row.status).sort();
}

it('an alert that fires again just after its end was decided is notified of its next end', () => {
  const scenario = new Scenario();
  scenario
    .push(down('a'), LONG)
    .push(down('b'), LONG)
    .at('2:00')
    .push(down('b'), { until: '2:00' });
  scenario.decidesWhile(() => scenario.push(down('b'), { until: '7:00' })).at('20:00');
  expect(scenario.notified().slice(1)).toEqual([
    '5:30 team | new alerts added | firing Down(a) Down(b)',
    '10:30 team | some alerts resolved | firing Down(a) | resolved Down(b)',
  ]);
});

it('and its notification does not give as the reason that all alerts are resolved', () => {
  const scenario = new Scenario();
  scenario.push(down('a'), LONG).push(down('b'), LONG).at('2:00');
  scenario.push(down('a'), { until: '2:00' }).push(down('b'), { until: '2:00' });
  scenario.decidesWhile(() => scenario.push(down('b'), LONG));
  expect(scenario.notified().slice(1)).toEqual([
    '5:30 team | new alerts added | firing Down(b) | resolved Down(a)',
  ]);
});

it('a reload in the millisecond of a tick gives the group another receiver, which is notified at once', () => {
  const receivers = [receiver('team'), receiver('other')];
  const scenario = new Scenario({ config: config({ receivers }) }).push(down('a'), LONG);
  scenario.decidesWhile(() =>
    scenario.config(config({ receivers, route: route({ to: 'other' }) })),
  );
  expect(scenario.at('10:00').notified()).toEqual([
    '0:30 other | first notification | firing Down(a)',
  ]);
});

describe('an attempt that ends after two reloads have removed its group and made it again', () => {
  /** The new group owes a notification too, whose first attempt gets this answer. */
  function twoNotifications(second: Answer): Scenario {
    const scenario = new Scenario().answers('team', 'hangs', second);
    const reload = { kind: 'config', origin: 'tocsin.yml', source: '', externalUrl: null } as const;
    const models = [config({ route: route({ by: [] }) }), config()];
    scenario.push(down('a'), LONG).at('0:35');
    return scenario.append(...models.map((model) => ({ ...reload, config: model })));
  }

  it('with an unknown outcome marks the notification that waits', () => {
    const scenario = twoNotifications(503);
    const notification = openAttempts(scenario.state)[0]?.id ?? '';
    const unknown = { result: 'unknown', status: 0, detail: '', tookMs: 0 } as const;
    scenario.append({ kind: 'outcome', notification, try: 1, ...unknown }).at('1:00');
    expect(scenario.notifications).toMatchObject([{ uncertain: true }]);
  });

  it('with a delivery leaves the newer notification uncertain', () => {
    const scenario = twoNotifications('unreadable').answersNow('team', 'ok');
    expect([...entries(scenario.state.groups)].map(([, { doubts }]) => doubts)).toEqual([
      { 'team/webhook[0]': expect.anything() },
    ]);
  });
});

describe('a receiver that fails', () => {
  it('gets further attempts after pauses that grow by half, less a jitter, and one notification', () => {
    const scenario = new Scenario().answers('team', ...Array<number>(9).fill(503));
    scenario.push(down('a'), LONG).at('3:00');
    expect(scenario.timeline('notification').filter((line) => line.includes(': try '))).toEqual([
      '0:30 team trying: try 1 by node-1',
      '0:30.403 team trying: try 2 by node-1',
      '0:31.093 team trying: try 3 by node-1',
      '0:32.038 team trying: try 4 by node-1',
      '0:33.630 team trying: try 5 by node-1',
      '0:36.123 team trying: try 6 by node-1',
      '0:38.353 team trying: try 7 by node-1',
      '0:41.329 team trying: try 8 by node-1',
      '0:47.735 team trying: try 9 by node-1',
      '0:56.259 team trying: try 10 by node-1',
    ]);
    expect(scenario.notified()).toEqual(['0:56.259 team | first notification | firing Down(a)']);
  });

  it('gets further attempts after 0.5, 1, 2, 4 … 30 seconds with reducer version 1', () => {
    const scenario = new Scenario({ reducers: 1 }).answers('team', ...Array<number>(9).fill(503));
    scenario.push(down('a'), LONG).at('3:00');
    expect(scenario.timeline('notification').filter((line) => line.includes(': try '))).toEqual([
      '0:30 team trying: try 1 by node-1',
      '0:30.500 team trying: try 2 by node-1',
      '0:31.500 team trying: try 3 by node-1',
      '0:33.500 team trying: try 4 by node-1',
      '0:37.500 team trying: try 5 by node-1',
      '0:45.500 team trying: try 6 by node-1',
      '1:01.500 team trying: try 7 by node-1',
      '1:31.500 team trying: try 8 by node-1',
      '2:01.500 team trying: try 9 by node-1',
      '2:31.500 team trying: try 10 by node-1',
    ]);
    expect(scenario.notified()).toEqual(['2:31.500 team | first notification | firing Down(a)']);
  });

  it('has its last ten attempts in the notification, each with the answer', () => {
    const scenario = new Scenario().answers('team', ...Array<number>(12).fill(503));
    scenario.push(down('a'), LONG).at('5:00');
    const [row] = Array.from(entries(scenario.state.notifications), ([, each]) => each);
    expect(row).toMatchObject({ status: 'delivered', tries: 13 });
    const results = row?.attempts?.map(({ node, result }) => `${node}: ${result}`);
    expect(results).toEqual([
      ...Array<string>(9).fill('node-1: retry 503'),
      'node-1: delivered 200',
    ]);
  });

  it('until the next tick: then the group decides again, from the state at that time', () => {
    const scenario = new Scenario().answers('team', ...OUTAGE);
    scenario.push(down('a'), LONG).at('1:00').push(down('b'), LONG).at('5:29.999');
    scenario.answers('team').at('6:00');
    expect(scenario.notified()).toEqual([
      '5:30 team | first notification | firing Down(a) Down(b)',
    ]);
    expect(statuses(scenario)).toEqual(['delivered', 'replaced']);
  });

  it('does not delay others', () => {
    const receivers = [receiver('team', true, true)];
    const scenario = new Scenario({ config: config({ receivers }) }).answers('team', 503);
    scenario.push(down('a'), LONG).at('1:00');
    expect(scenario.notified()).toEqual([
      '0:30 team/webhook[1] | first notification | firing Down(a)',
      '0:30.403 team | first notification | firing Down(a)',
    ]);
  });

  it('while everything resolves before it could be notified: no notification is sent', () => {
    const scenario = new Scenario().answers('team', ...OUTAGE);
    scenario.push(down('a'), LONG).at('2:00').push(down('a'), { until: '2:00' }).at('10:00');
    expect(scenario.notified()).toEqual([]);
    expect(scenario.withheld()).toEqual(['5:30 team | resolved before anyone was told']);
    expect(scenario.state.groups.size).toBe(0);
  });
});

describe('a receiver that answers with Retry-After', () => {
  it('gets the next attempt after that time, and not before', () => {
    const scenario = new Scenario();
    scenario.answers('team', { retryAfterMs: 60_000 }, { retryAfterMs: 100 }).push(down('a'), LONG);
    // The second Retry-After is shorter than the back-off.
    expect(scenario.at('3:00').notified()).toEqual([
      '1:30.690 team | first notification | firing Down(a)',
    ]);
  });
});

describe('a receiver that identifies its messages', () => {
  const first = { ts: '1.1', channel: 'C1' };
  const given = (scenario: Scenario): readonly unknown[] =>
    scenario.notifications.map(({ receipt }) => receipt);

  it('gets its last receipt back, until the end of the group was notified', () => {
    const scenario = new Scenario();
    scenario.answers(
      'team',
      { receipt: first },
      { receipt: { ts: '2.2' } },
      { receipt: { ts: '3' } },
    );
    scenario.push(down('a'), LONG).at('1:00').push(down('b'), LONG).at('6:00');
    scenario.push(down('a'), { until: '6:00' }).push(down('b'), { until: '6:00' }).at('11:00');
    expect(given(scenario)).toEqual([undefined, first, { ts: '2.2' }]);
    // The group was removed; a new firing alert is another incident.
    scenario.push(down('a'), LONG).at('20:00');
    expect(given(scenario)).toEqual([undefined, first, { ts: '2.2' }, undefined]);
  });

  it('gets a new message when the group fires again before it is removed', () => {
    const scenario = new Scenario().answers('team', { receipt: first }, { receipt: first });
    scenario.push(down('a'), LONG).at('1:00').push(down('a'), { until: '1:00' }).at('5:29');
    scenario.answers('team', 'hangs').at('5:30').push(down('b'), LONG);
    const [[, group] = []] = [...entries(scenario.state.groups)];
    expect(group?.told['team/webhook[0]']?.receipt).toEqual(first);
  });

  it('and answers once without a receipt does not get an earlier one', () => {
    const scenario = new Scenario().answers('team', { receipt: first }, 'ok');
    scenario
      .push(down('a'), LONG)
      .at('1:00')
      .push(down('b'), LONG)
      .at('6:00')
      .push(down('c'), LONG);
    expect(given(scenario.at('11:00'))).toEqual([undefined, first, undefined]);
  });
});

describe('a receiver whose answers cannot be read', () => {
  const unreadable = (repeat: string, copies: number): Scenario => {
    const scenario = new Scenario({ config: config({ route: route({ repeat }) }) });
    return scenario.answers('team', ...Array<Answer>(copies).fill('unreadable'));
  };
  const times = (scenario: Scenario): readonly string[] =>
    scenario.notified().map((line) => line.split(' ')[0] ?? '');

  it('gets three copies, and then one each repeat_interval while the alert fires', () => {
    const scenario = unreadable('1h', 100).push(down('a'), { until: '99:00:00' }).at('3:30:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing Down(a)',
      '0:30.403 team | first notification | firing Down(a) | may be a duplicate',
      '0:31.093 team | first notification | firing Down(a) | may be a duplicate',
      '1:00:31.093 team | first notification | firing Down(a) | may be a duplicate',
      '2:00:31.093 team | first notification | firing Down(a) | may be a duplicate',
      '3:00:31.093 team | first notification | firing Down(a) | may be a duplicate',
    ]);
    // A receiver that deduplicates by key shows one for each repeat_interval.
    expect(new Set(scenario.notifications.map(({ key }) => key)).size).toBe(4);
  });

  it('is reported as such in the notification', () => {
    const scenario = unreadable('1h', 100).push(down('a'), LONG).at('1:00');
    const [[, row] = []] = [...entries(scenario.state.notifications)];
    expect(row?.lastResult).toBe(
      'unknown (after 3 copies the next ones follow by repeat_interval)',
    );
  });

  it('is notified of new alerts at once, again in three copies', () => {
    const scenario = unreadable('4h', 100).push(down('a'), LONG).at('2:00').push(down('b'), LONG);
    expect(times(scenario.at('1:00:00'))).toEqual([
      '0:30',
      '0:30.403',
      '0:31.093',
      '5:30',
      '5:30.404',
      '5:31.119',
    ]);
  });

  it('is notified of the end in three copies, and then at repeat_interval', () => {
    const scenario = unreadable('4h', 100)
      .push(down('a'), LONG)
      .at('2:00')
      .push(down('a'), { until: '2:00' });
    scenario.at('1:00:00');
    expect(times(scenario)).toHaveLength(6);
    expect(scenario.notified().at(-1)).toContain('resolved Down(a)');
  });

  it('gets notifications at the usual pace again after a reload, which may have fixed it', () => {
    const scenario = unreadable('4h', 3).push(down('a'), LONG).at('1:00');
    scenario.config(config({ route: route({ repeat: '4h' }) })).at('10:00');
    expect(times(scenario)).toEqual(['0:30', '0:30.403', '0:31.093', '1:00']);
  });

  it('that fails in between gets attempts as often as one that fails', () => {
    const scenario = unreadable('4h', 0).answers('team', 'unreadable', 503, 503, 'unreadable', 503);
    scenario.push(down('a'), LONG).at('1:00');
    expect(scenario.ends().map((line) => line.split(' ')[0])).toEqual([
      '0:30',
      '0:30.403',
      '0:31.093',
      '0:32.038',
      '0:33.630',
      '0:36.123',
    ]);
  });

  it('gets attempts as before with reducer version 1, which older builds have', () => {
    const scenario = new Scenario({ reducers: 1 }).answers(
      'team',
      ...Array<Answer>(100).fill('unreadable'),
    );
    scenario.push(down('a'), LONG).at('2:00');
    expect(times(scenario)).toHaveLength(8);
    const [[, row] = []] = [...entries(scenario.state.notifications)];
    expect(row).not.toHaveProperty('unreadable');
  });
});

describe('a receiver that rejects (4xx)', () => {
  it('gets no other attempt before the next tick, which decides again', () => {
    const scenario = new Scenario().answers('team', 404);
    scenario.push(down('a'), LONG).at('5:29');
    expect(scenario.notified()).toEqual([]);
    expect(statuses(scenario)).toEqual(['rejected']);

    scenario.at('6:00');
    expect(scenario.notified()).toEqual(['5:30 team | first notification | firing Down(a)']);
  });

  it('to the end of an alert: the alert stays until its end is notified', () => {
    const scenario = new Scenario().answers('team', 'ok', 404, 404);
    scenario.push(down('a'), LONG).at('1:00').push(down('a'), { until: '1:00' }).at('20:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing Down(a)',
      '15:30 team | all alerts resolved | resolved Down(a)',
    ]);
    expect(scenario.state.groups.size).toBe(0);
  });

  it('while another one accepts: only the one that rejected is notified again', () => {
    const receivers = [receiver('team', true, true)];
    const scenario = new Scenario({ config: config({ receivers }) }).answers('team', 'ok', 404);
    scenario.push(down('a'), LONG).at('1:00').push(down('a'), { until: '1:00' }).at('20:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing Down(a)',
      '0:30 team/webhook[1] | first notification | firing Down(a)',
      '5:30 team/webhook[1] | all alerts resolved | resolved Down(a)',
      '10:30 team | all alerts resolved | resolved Down(a)',
    ]);
  });
});

describe('a receiver that never answers', () => {
  it('never gets two attempts at once; alerts that came meanwhile are notified afterwards', () => {
    const scenario = new Scenario().answers('team', 'hangs');
    scenario.push(down('a'), LONG).at('1:00').push(down('b'), LONG).at('6:00');
    expect(scenario.withheld()).toEqual(['5:30 team | the last notification is still being sent']);

    scenario.at('7:00').answersNow('team', 'ok').at('11:00');
    expect(scenario.notified()).toEqual([
      '7:00 team | first notification | firing Down(a)',
      '7:00 team | new alerts added | firing Down(a) Down(b)',
    ]);
  });

  it('an alert that resolved meanwhile stays until its end is notified', () => {
    const scenario = new Scenario().answers('team', 'hangs');
    scenario.push(down('a'), LONG).at('2:00').push(down('a'), { until: '2:00' });
    scenario.at('7:00').answersNow('team', 'ok').at('20:00');
    expect(scenario.notified()).toEqual([
      '7:00 team | first notification | firing Down(a)',
      '7:00 team | all alerts resolved | resolved Down(a)',
    ]);
  });

  it('and answers just after a tick was decided: the end of an alert is still notified', () => {
    const scenario = new Scenario().answers('team', 'hangs');
    scenario.push(down('a'), LONG).at('2:00').push(down('a'), { until: '2:00' });
    scenario.decidesWhile(() => scenario.answersNow('team', 'ok')).at('20:00');
    expect(scenario.notified()).toEqual([
      '5:30 team | first notification | firing Down(a)',
      '5:30.001 team | all alerts resolved | resolved Down(a)',
    ]);
  });

  it.each([
    [
      'the content of that moment',
      REDUCERS_MAX,
      '7:00 team | first notification | firing Down(a) Down(b)',
    ],
    ['the old content before version 8', 1, '7:00.500 team | first notification | firing Down(a)'],
  ])('and fails after the next tick: the next attempt has %s', (_, reducers, line) => {
    const scenario = new Scenario({ reducers }).answers('team', 'hangs');
    scenario.push(down('a'), LONG).at('1:00').push(down('b'), LONG);
    scenario.at('7:00').answersNow('team', 503).at('8:00');
    expect(scenario.notified()).toEqual([line]);
  });
});

describe('an observer of attempts', () => {
  it('sees the end of each once: not again when the next tick replaces the notification', () => {
    const scenario = new Scenario().answers('team', 503, 404, 'hangs');
    scenario.push(down('a'), LONG).at('1:00').at('6:00').answersNow('team', 503).at('6:01');
    expect(scenario.ends()).toEqual([
      '0:30 team owed after retry',
      '0:30.403 team rejected after rejected',
      '6:00 team owed after retry',
      '6:00 team delivered after delivered',
    ]);

    const given = new Scenario().answers('team', ...OUTAGE);
    given.push(down('a'), LONG).at('5:29').push(down('a'), { until: '5:29' }).at('6:00');
    expect(given.timeline('notification').at(-1)).toBe('5:30 team replaced: retry 503');
    expect(given.ends().at(-1)).toMatch(/^5:[0-2]\d\.\d+ team owed after retry$/);
  });

  it('also sees an unknown outcome, and one that comes after the group was removed', () => {
    const scenario = new Scenario().answers('team', 'dies after').push(down('a'), LONG);
    scenario
      .at('1:00')
      .config(config({ route: route({ by: ['host'] }) }))
      .leads('node-2');
    expect(scenario.ends()).toContain('1:00 team replaced after unknown');
  });
});

describe('a leader that crashes', () => {
  it('after the decision, before an attempt: the next leader sends what is owed', () => {
    const scenario = new Scenario();
    scenario.push(down('a'), LONG).at('0:29').dies().at('0:30');
    scenario.commit(...scenario.decisions());
    scenario.at('0:40').leads('node-2');
    expect(scenario.notified()).toEqual(['0:40 team | first notification | firing Down(a)']);
  });

  it.each(['dies before', 'dies after'] as const)(
    'while it sends (%s): the outcome is unknown, so the notification is sent again and marked',
    (answer) => {
      const scenario = new Scenario().answers('team', answer);
      scenario.push(down('a'), LONG).at('0:40').leads('node-2').at('1:00');
      const again = '0:40 team | first notification | firing Down(a) | may be a duplicate';
      expect(scenario.notified()).toEqual(
        answer === 'dies before'
          ? [again]
          : ['0:30 team | first notification | firing Down(a)', again],
      );
      expect(new Set(scenario.notifications.map(({ id }) => id)).size).toBe(1);
    },
  );

  it('and restarts after the tick: the new notification may be a duplicate, and is marked', () => {
    const scenario = new Scenario().answers('team', 'dies after');
    scenario.push(down('a'), LONG).at('5:31').leads('node-2').at('6:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing Down(a)',
      '5:31.001 team | first notification | firing Down(a) | may be a duplicate',
    ]);
  });

  it('and restarts after the end of the alert: a receiver that may have been notified is notified of the end', () => {
    const scenario = new Scenario().answers('team', 'dies after');
    scenario.push(down('a'), LONG).at('2:00').push(down('a'), { until: '2:00' });
    scenario.at('5:31').leads('node-2').at('20:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing Down(a)',
      '5:31.001 team | all alerts resolved | resolved Down(a) | may be a duplicate',
    ]);
  });

  it('and the alert fires again after its end: a receiver that may have been notified of the end is notified that it fires', () => {
    const scenario = new Scenario().answers('team', 'ok', 'dies after');
    scenario.push(down('a'), LONG).at('1:00').push(down('a'), { until: '1:00' });
    scenario.at('10:00').push(down('a'), LONG).at('10:31').leads('node-2').at('11:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing Down(a)',
      '5:30 team | all alerts resolved | resolved Down(a)',
      '10:31.001 team | new alerts added | firing Down(a) | may be a duplicate',
    ]);
  });

  it('and the alert is silenced for a while: the notification after it may be a duplicate', () => {
    const scenario = new Scenario().answers('team', 'dies after');
    scenario.push(down('a'), LONG).at('5:31').silence('s1', ['host=a'], { until: '7:00' });
    scenario.leads('node-2').at('11:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing Down(a)',
      '10:31.001 team | first notification | firing Down(a) | may be a duplicate',
    ]);
  });

  it('and the receiver then rejects: a receiver that may have been notified that it fires is notified of the end', () => {
    const scenario = new Scenario().answers('team', 'dies after', 404);
    scenario.push(down('a'), LONG).at('1:00').leads('node-2').at('2:00');
    scenario.push(down('a'), { until: '2:00' }).at('20:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing Down(a)',
      '5:30 team | all alerts resolved | resolved Down(a) | may be a duplicate',
    ]);
  });

  it('and the alert ends a second time: its end is notified a second time', () => {
    const scenario = new Scenario().answers('team', 'ok', 'ok', 'dies after');
    scenario.push(down('a'), LONG).push(down('b'), LONG).at('1:00');
    scenario.push(down('b'), { until: '1:00' }).at('5:40').push(down('b'), LONG).at('15:00');
    scenario.push(down('b'), { until: '15:00' }).at('15:31').leads('node-2').at('20:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing Down(a) Down(b)',
      '5:30 team | some alerts resolved | firing Down(a) | resolved Down(b)',
      '10:30 team | new alerts added | firing Down(a) Down(b)',
      '15:31.001 team | some alerts resolved | firing Down(a) | resolved Down(b) | may be a duplicate',
    ]);
  });

  it('twice, around an end and a new start: if only the end arrived, the start is notified', () => {
    const scenario = new Scenario().answers('team', 'ok', 'dies after', 'dies before');
    scenario
      .push(down('a'), LONG)
      .push(down('b'), LONG)
      .at('1:00')
      .push(down('b'), { until: '1:00' });
    scenario.at('10:00').push(down('b'), LONG).at('10:31').leads('node-2');
    scenario.at('15:31').leads('node-3').at('16:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing Down(a) Down(b)',
      '5:30 team | some alerts resolved | firing Down(a) | resolved Down(b)',
      '15:31 team | new alerts added | firing Down(a) Down(b) | may be a duplicate',
    ]);
  });

  it('twice, around a start and an end: if only the start arrived, the end is notified', () => {
    const scenario = new Scenario().answers('team', 'ok', 'ok', 'dies after', 'dies before');
    scenario
      .push(down('a'), LONG)
      .push(down('b'), LONG)
      .at('1:00')
      .push(down('b'), { until: '1:00' });
    scenario.at('5:40').push(down('b'), LONG).at('15:00').push(down('b'), { until: '15:00' });
    scenario.at('15:31').leads('node-2').at('20:31').leads('node-3').at('21:00');
    expect(scenario.notified().slice(2)).toEqual([
      '10:30 team | new alerts added | firing Down(a) Down(b)',
      '20:31 team | some alerts resolved | firing Down(a) | resolved Down(b) | may be a duplicate',
    ]);
  });

  it('and the alert is silenced until its end: the end of others causes no notification', () => {
    const scenario = new Scenario().answers('team', 'dies after');
    scenario.push(down('b'), LONG).at('1:00');
    scenario.silence('s1', ['alertname=Down'], { until: '7:00' });
    scenario.push(down('a'), LONG).push(down('b'), { until: '1:00' });
    scenario.at('5:31').leads('node-2').at('8:00').push(down('a'), { until: '8:00' }).at('20:00');
    expect(scenario.notified()).toEqual(['0:30 team | first notification | firing Down(b)']);
    expect(scenario.withheld().at(-1)).toBe('10:31.001 team | resolved before anyone was told');
  });

  it('twice in a row: every attempt has its own number', () => {
    const scenario = new Scenario().answers('team', 'dies before', 'dies before');
    scenario.push(down('a'), LONG).at('0:40').leads('node-2').at('0:50').leads('node-3').at('1:00');
    expect(scenario.notified()).toEqual([
      '0:50 team | first notification | firing Down(a) | may be a duplicate',
    ]);
  });
});

/** A notification with an unknown outcome, and the next one of its group. */
describe('a notification that may have arrived', () => {
  const AFTER_TICK = '5:31';
  const lost = (...more: readonly Answer[]): Scenario =>
    new Scenario().answers('team', 'dies after', ...more).push(down('a'), LONG);
  const keys = (scenario: Scenario): number =>
    new Set(scenario.notifications.map(({ key }) => key)).size;

  it('keeps its key when the next tick repeats it, so that a receiver that deduplicates by key shows it once', () => {
    const scenario = lost().at(AFTER_TICK).leads('node-2').at('6:00');
    expect(scenario.notifications.map(({ id }) => id)).toEqual(['4.0', '9.0']);
    expect(scenario.notifications.map(({ key }) => key)).toEqual(['4.0', '4.0']);
  });

  it('keeps its key over many repeats with unknown outcomes', () => {
    const scenario = lost('dies after', 'dies after').at(AFTER_TICK).leads('node-2');
    scenario.at('10:31').leads('node-3').at('15:31').leads('node-4').at('16:00');
    expect(scenario.notified()).toHaveLength(4);
    expect(keys(scenario)).toBe(1);
  });

  it('is repeated under a new key once repeat_interval has elapsed', () => {
    const model = config({ route: route({ repeat: '9m' }) });
    const scenario = new Scenario({ config: model }).answers(
      'team',
      'dies after',
      404,
      'unreadable',
      404,
    );
    scenario.push(down('a'), LONG).at('0:31').leads('node-2').at('11:00');
    const [first, second, third] = scenario.notifications.map(({ key }) => key);
    expect(scenario.notified().map((line) => line.split(' ')[0])).toEqual([
      '0:30',
      '5:30',
      '10:30',
    ]);
    expect(second).toBe(first);
    expect(third).not.toBe(first);
  });

  it('and whose repeat failed still passes its key on', () => {
    const scenario = lost(404).at(AFTER_TICK).leads('node-2').at('11:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing Down(a)',
      '10:31.001 team | first notification | firing Down(a) | may be a duplicate',
    ]);
    expect(keys(scenario)).toBe(1);
  });

  it('and whose alert is silenced for a while is repeated under its key', () => {
    const scenario = lost().at(AFTER_TICK).silence('s1', ['host=a'], { until: '7:00' });
    scenario.leads('node-2').at('11:00');
    expect(scenario.notified()).toHaveLength(2);
    expect(keys(scenario)).toBe(1);
  });

  it.each([
    ['its key', REDUCERS_MAX, 1],
    ['a new key before version 6, which removes its row after a day', 5, 2],
  ])('and whose alert is silenced for two days is repeated under %s', (_, reducers, count) => {
    const model = config({ route: route({ repeat: '7d' }) });
    const scenario = new Scenario({ config: model, reducers }).answers('team', 'dies after');
    scenario.push(down('a'), { until: '99:00:00' }).at(reducers === 5 ? '5:29.900' : AFTER_TICK);
    scenario.silence('s1', ['host=a'], { until: '48:00:00' }).leads('node-2').at('48:10:00');
    expect(scenario.notified()[1]).toContain(
      'first notification | firing Down(a) | may be a duplicate',
    );
    expect(keys(scenario)).toBe(count);
  });

  it.each<[string, (scenario: Scenario) => Scenario]>([
    ['another alert has fired', (scenario) => scenario.push(down('b'), LONG)],
    ['it has ended', (scenario) => scenario.push(down('a'), { until: '5:00' })],
    [
      'it has ended and fired again',
      (scenario) => scenario.push(down('a'), { until: '5:00' }).at('5:10').push(down('a'), LONG),
    ],
  ])(
    'has a new key when %s, because a receiver would drop new content under the old key',
    (_what, happens) => {
      const scenario = happens(lost().at('5:00')).at(AFTER_TICK).leads('node-2').at('6:00');
      expect(scenario.notified()).toHaveLength(2);
      expect(keys(scenario)).toBe(2);
    },
  );

  it('does not pass its key on after a reload, which may change the receiver', () => {
    const scenario = lost(503).at('4:00').leads('node-2').config(config()).at('5:00');
    expect(scenario.notified()).toEqual([
      '0:30 team | first notification | firing Down(a)',
      '4:00 team | first notification | firing Down(a) | may be a duplicate',
    ]);
    expect(keys(scenario)).toBe(2);
  });

  it('is no longer uncertain once a later one was delivered', () => {
    const scenario = lost()
      .at(AFTER_TICK)
      .leads('node-2')
      .at('6:00')
      .push(down('b'), LONG)
      .at('11:00');
    expect(scenario.notified()[2]).toBe(
      '10:31.001 team | new alerts added | firing Down(a) Down(b)',
    );
    expect(scenario.notifications[2]?.key).toBe(scenario.notifications[2]?.id);
  });
});

describe('two leaders in a row', () => {
  it('decide the same tick: the second decision changes nothing', () => {
    const scenario = new Scenario();
    scenario.push(down('a'), LONG).at('0:29').dies().at('0:30');
    const first = scenario.decisions();
    const second = scenario.decisions();
    scenario.commit(...first);
    const before = scenario.state;
    scenario.commit(...second);
    expect(scenario.state).toBe(before);
    expect(scenario.timeline('ignored')).toEqual([
      '0:30 ignored flush: its tick is not the next one of its group: 0 {}:{alertname="Down"}',
    ]);
  });

  it('decide while an attempt is being appended: the attempt stays valid, and nobody is notified twice', () => {
    const scenario = new Scenario().answers('team', 503);
    scenario.push(down('a'), LONG).at('0:30').dies().at('5:30');
    const late = scenario.decisions();
    const [[id] = ['']] = [...entries(scenario.state.notifications)];
    scenario.commit({ kind: 'attempt', notification: id, try: 2, node: 'node-1' });
    scenario.commit(...late);
    scenario.answersNow('team', 'ok').leads('node-2').at('11:00');
    expect(scenario.notified()).toEqual(['5:30 team | first notification | firing Down(a)']);
  });

  it('start the same attempt: the second start changes nothing', () => {
    const scenario = new Scenario().answers('team', 'hangs');
    scenario.push(down('a'), LONG).at('0:30');
    const [[id] = ['']] = [...entries(scenario.state.notifications)];
    const before = scenario.state;
    scenario.commit({ kind: 'attempt', notification: id, try: 1, node: 'node-2' });
    scenario.commit({ kind: 'attempt', notification: id, try: 2, node: 'node-2' });
    scenario.commit({ kind: 'attempt', notification: '77.0', try: 1, node: 'node-2' });
    expect(scenario.state).toBe(before);
  });

  it('skip an attempt number: an attempt that does not follow the last one changes nothing', () => {
    const scenario = new Scenario().answers('team', 503);
    scenario.push(down('a'), LONG).at('0:30').dies();
    const [[id] = ['']] = [...entries(scenario.state.notifications)];
    const before = scenario.state;
    scenario.commit({ kind: 'attempt', notification: id, try: 1, node: 'node-2' });
    scenario.commit({ kind: 'attempt', notification: id, try: 3, node: 'node-2' });
    expect(scenario.state).toBe(before);
  });

  it('a late outcome, or one of another attempt, changes nothing', () => {
    const scenario = new Scenario().answers('team', 503, 'hangs');
    scenario.push(down('a'), LONG).at('0:40');
    const [[id] = ['']] = [...entries(scenario.state.notifications)];
    const late = { kind: 'outcome', notification: id, status: 0, detail: '', tookMs: 0 } as const;
    const before = scenario.state;
    scenario.commit({ ...late, try: 1, result: 'delivered' });
    expect(scenario.state).toBe(before);

    scenario.answersNow('team', 'ok');
    const told = scenario.state;
    scenario.commit({ ...late, try: 2, result: 'unknown' });
    expect(scenario.state).toBe(told);
  });
});

describe('repeat_interval', () => {
  it('counts from the delivery, not from the decision', () => {
    const model = config({ route: route({ interval: '1m', repeat: '10m' }) });
    const scenario = new Scenario({ config: model }).answers('team', 503, 503);
    scenario.push(down('a'), LONG).at('15:00');
    expect(scenario.notified()).toEqual([
      '0:31.093 team | first notification | firing Down(a)',
      '11:30 team | repeat interval elapsed | firing Down(a)',
    ]);
  });
});

describe('an integration that this build cannot send', () => {
  it('is skipped and named, and the group continues', () => {
    const scenario = new Scenario({ integrationTypes: ['email'] });
    scenario.push(down('a'), LONG).at('1:00');
    expect(scenario.notified()).toEqual([]);
    expect(scenario.withheld()).toEqual(['0:30 team | this build has no such integration']);
  });
});
