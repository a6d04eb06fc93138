/** Acknowledgements and escalations in the fold and in decisions. */

import { describe, expect, it } from 'vitest';
import { interval, receiver, route } from '../../support/scenario-config.ts';
import { fold, pageBytes, reloaded } from '../../support/scenario-fold.ts';
import type { Scenario } from '../../support/scenario.ts';
import {
  A,
  ack,
  B,
  scenarioOf,
  end,
  MINUTE,
  onCall,
  person,
  policy,
  START,
  toPeople,
} from './scenario.ts';

describe('an escalation', () => {
  it('takes its steps between ticks, round after round, and hands over', () => {
    expect(toPeople(scenarioOf().push(A).at('1:01:00'))).toEqual([
      '0:00 ana | escalation step | firing A',
      '10:00 ben | escalation step | firing A',
      '40:00 ana | escalation step | firing A',
      '50:00 ben | escalation step | firing A',
      '1:00:00 cy | hand-over | firing A',
    ]);
  });

  it('ends with an acknowledgement, and only those who were told learn of the end', () => {
    const scenario = ack(scenarioOf().push(A).at('5:00'), A).at('2:01:00');
    expect(scenario.withheld().at(-1)).toContain('every alert is acknowledged');
    expect(toPeople(end(scenario, A).at('2:10:00'))).toEqual([
      '0:00 ana | escalation step | firing A',
      '2:03:00 ana | all alerts resolved | resolved A',
    ]);
    expect([scenario.state.acks.size, scenario.state.groups.size]).toEqual([0, 0]);
  });

  it('starts again at step 1 for a new alert, and after an expiry', () => {
    const scenario = ack(scenarioOf().push(A).at('11:00'), A, 'ana', 20 * MINUTE)
      .at('13:00')
      .push(B)
      .at('16:00');
    ack(scenario, B).at('35:00');
    expect(scenario.timeline('escalated', 'escalationEnded')).toEqual([
      '0:00 round 1 step 1',
      '10:00 round 1 step 2',
      '11:00 escalation ended: acknowledged',
      '15:00 round 1 step 1',
      '16:00 escalation ended: acknowledged',
      '31:00 round 1 step 1',
    ]);
  });

  it('tells those reached so far of an alert that joins, without moving its clock', () => {
    expect(toPeople(scenarioOf().push(A).at('1:00').push(B).at('11:00'))).toEqual([
      '0:00 ana | escalation step | firing A',
      '3:00 ana | new alerts added | firing A B',
      '10:00 ben | escalation step | firing A B',
    ]);
  });

  it('is not covered by the acknowledgement of an earlier occurrence', () => {
    const scenario = end(ack(scenarioOf().push(A).at('1:00'), A), A)
      .at('2:00')
      .push(A)
      .at('4:00');
    expect(toPeople(scenario)).toEqual([
      '0:00 ana | escalation step | firing A',
      '3:00 ana | escalation step | firing A',
    ]);
  });

  it('climbs a ladder, whatever later steps do', () => {
    const receivers = [receiver('team'), person('ana', 14 * MINUTE), person('ben'), person('cy')];
    const times = toPeople(scenarioOf(onCall({ receivers })).push(A).at('20:00')).map(
      (line) => line.split(' ')[0],
    );
    expect(times).toEqual(['0:00', '10:00', '14:00']);
  });

  it('does not wait after a step that was refused for good, or finds nobody', () => {
    const refused = scenarioOf().answers('ana/webhook[0]', 400).push(A).at('0:01');
    const schedules = [{ name: 'primary', zone: 'UTC', rotations: [] }];
    const nobody = scenarioOf(onCall({ schedules })).push(A);
    for (const scenario of [refused, nobody])
      expect(toPeople(scenario).at(-1)).toBe('0:00 ben | escalation step | firing A');
  });

  it('takes one overdue step after an outage, and repeats none after a reload', () => {
    const scenario = scenarioOf()
      .push(A)
      .at('1:00')
      .config(onCall())
      .dies()
      .at('45:00')
      .leads('node-2')
      .at('59:00');
    expect(scenario.timeline('escalated')).toEqual(['0:00 round 1 step 1', '45:00 round 1 step 2']);
  });

  it('takes no step that an acknowledgement has overtaken', () => {
    const scenario = scenarioOf().push(A).at('9:59');
    scenario.decidesWhile(() => ack(scenario, A)).at('20:00');
    expect(toPeople(scenario)).toHaveLength(1);
  });

  it('uses up no step while muted, and people still learn of the end', () => {
    const scenario = scenarioOf()
      .push(A)
      .at('1:00')
      .silence('s', ['alertname=A'], { until: '5:00:00' })
      .at('30:00');
    expect(end(scenario, A).at('40:00').notified().slice(2)).toEqual([
      '33:00 ana | all alerts resolved | resolved A',
    ]);
  });
});

describe('a step', () => {
  const ladder = [receiver('team'), person('ana', 14 * MINUTE), person('ben'), person('cy')];

  it('notifies an integration with a running attempt when that has ended', () => {
    const scenario = scenarioOf(onCall(policy(['ana']))).answers('ana', 'ok', 'hangs');
    scenario.push(A).at('8:00').push(B).at('10:05').answersNow('ana', 'ok').at('19:00');
    expect(toPeople(scenario).slice(1)).toEqual([
      '10:05 ana | new alerts added | firing A B',
      '10:06 ana | escalation step | firing A B',
    ]);
  });

  it('notifies the receiver of the route once, and is tried across ticks', () => {
    const scenario = scenarioOf(onCall(policy(['team'])))
      .push(A)
      .at('9:00');
    scenario.answers('team', ...Array.from({ length: 22 }, () => 503)).at('19:00');
    expect(scenario.notifications.map(({ reason }) => reason)).toEqual([
      'first notification',
      'escalation step',
    ]);
    expect(scenario.notifications[1]?.at).toBeGreaterThan(START + 12 * MINUTE);
  });

  describe('after unreadable answers', () => {
    const garbled = (...then: readonly number[]) =>
      scenarioOf(onCall(policy(['ana'])))
        .answers('ana', 'unreadable', 'unreadable', 'unreadable', ...then)
        .at('1:00')
        .push(A);
    /** For each idempotency key, the minutes of its copies. */
    const copies = ({ notifications }: Scenario) => {
      const toAna = notifications.filter(({ integration }) => integration.startsWith('ana/'));
      return [...new Set(toAna.map(({ key }) => key))].map((key) =>
        toAna.filter((each) => each.key === key).map(({ at }) => Math.floor((at - START) / MINUTE)),
      );
    };

    it('is sent in the next round under a key of its own, and not at each tick', () => {
      expect(copies(garbled().at('19:00'))).toEqual([[1, 1, 1], [11]]);
    });

    it('is sent when the escalation starts again', () => {
      const scenario = ack(garbled().at('2:00'), A, 'ana', MINUTE);
      expect(copies(scenario.at('9:00'))).toEqual([[1, 1, 1], [3]]);
    });

    it('is still tried when a tick has decided it again', () => {
      const scenario = garbled(...Array.from({ length: 14 }, () => 503));
      expect(copies(scenario.at('19:00'))).toEqual([[1, 1, 1], [13]]);
    });
  });

  it('hands over to somebody whom only an earlier round has reached', () => {
    const scenario = scenarioOf(onCall(policy(['primary'], ['cy'])));
    expect(toPeople(scenario.at('35:00').push(A).at('1:04:00')).slice(2)).toEqual([
      '55:00 ana | escalation step | firing A',
      '1:00:00 cy | hand-over | firing A',
    ]);
  });

  it('has a ladder that ends with the shift, unless a later step names the person', () => {
    const calls = (second: string) =>
      toPeople(
        scenarioOf(onCall({ ...policy(['primary'], [second]), receivers: ladder }))
          .at('48:00')
          .push(A)
          .at('1:07:00'),
      ).filter((line) => line.includes('webhook[1]'));
    expect(calls('ben')).toEqual([]);
    expect(calls('ana')).toEqual(['1:02:00 ana/webhook[1] | escalation step | firing A']);
  });

  it('comes from the new file at the old time, and not at all without the policy', () => {
    const running = () => scenarioOf().push(A).at('1:00');
    const changed = running().config(onCall(policy(['ben'], ['cy'])));
    expect(toPeople(changed.at('11:00')).slice(1)).toEqual([
      '1:00 ben | hand-over | firing A',
      '10:00 cy | escalation step | firing A',
    ]);
    const { escalation: _policy, ...plain } = onCall().route;
    const removed = running().config(onCall({ route: plain }));
    expect(removed.timeline('escalationEnded')).toEqual(['1:00 escalation ended: reload']);
    expect(toPeople(end(removed.at('11:00'), A).at('20:00')).slice(1)).toEqual([
      '13:00 ana | all alerts resolved | resolved A',
    ]);
  });

  it('is the first again after a silence or a time interval', () => {
    const silenced = scenarioOf()
      .push(A)
      .at('9:30')
      .silence('s', ['alertname=A'], { until: '14:00' });
    const timeIntervals = [interval('pause', { times: [[10, 14]] })];
    const paused = scenarioOf(
      onCall({ timeIntervals, route: { ...onCall().route, muteIntervals: ['pause'] } }),
    ).push(A);
    for (const scenario of [silenced, paused]) {
      expect(scenario.at('20:00').timeline('escalated', 'escalationEnded')).toEqual([
        '0:00 round 1 step 1',
        '10:00 escalation ended: muted',
        '15:00 round 1 step 1',
      ]);
    }
  });
});

it('a state that is restored at any entry of an escalation folds as the running one', () => {
  const receivers = [receiver('team'), person('ana', 4 * MINUTE), person('ben'), person('cy')];
  const model = onCall({ ...policy(['cy', 'ben', 'ana'], ['team', 'primary']), receivers });
  const scenario = scenarioOf(model)
    .answers('cy', 503, 503)
    .answers('ben', 503, 503)
    .push(B)
    .push(A);
  ack(ack(scenario, B, 'ana', 2 * MINUTE), A)
    .at('4:00')
    .config(model)
    .answers('ben', 400);
  end(scenario.at('14:00'), B).config(onCall({ route: route(), escalations: [] }));
  const { log, state } = end(scenario, A).at('20:00');
  for (let from = 1; from < log.length; from++) {
    const restored = reloaded(fold(log.slice(0, from)).state);
    expect(pageBytes(fold(log, from, restored).state)).toEqual(pageBytes(state));
  }
});
