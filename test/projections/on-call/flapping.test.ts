/** Escalations, acknowledgements and deadlines of delivery while alerts flap and shifts change. */

import { describe, expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { inhibit, receiver, route } from '../../support/scenario-config.ts';
import { fold, pageBytes, reloaded } from '../../support/scenario-fold.ts';
import { Scenario } from '../../support/scenario.ts';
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

const C = { alertname: 'C' };
const course = (scenario: Scenario) =>
  scenario.timeline('escalated', 'escalationPaused', 'escalationResumed', 'escalationEnded');
const steps = (scenario: Scenario) => scenario.timeline('escalated');
const to = (scenario: Scenario, name: string) =>
  scenario.notified().filter((line) => line.includes(` ${name} `));

/** A fires from 0:00 to 4:00, and its end is notified at 6:00. */
const inDip = (model = onCall()) => end(scenarioOf(model).push(A).at('4:00'), A).at('7:00');

const resumingWithin = (resumeWithinMs: number): Config =>
  onCall({
    escalations: (onCall().escalations ?? []).map((each) => ({ ...each, resumeWithinMs })),
  });

/** Ana and cy get a call five minutes after their first notification, and no call for a resolution. */
function withCalls(more: Partial<Config> = {}): Config {
  const called = ['ana', 'cy'].map((name) => {
    const { integrations, ...rest } = person(name, 5 * MINUTE);
    const each = integrations.map((one) => ({ ...one, sendResolved: one.position === 0 }));
    return { ...rest, integrations: each };
  });
  return onCall({ receivers: [receiver('team'), person('ben'), ...called], ...more });
}

function override(
  scenario: Scenario,
  name: string,
  fromMinute: number,
  toMinute: number,
): Scenario {
  const startsAt = START + fromMinute * MINUTE;
  const endsAt = START + toMinute * MINUTE;
  const terms = { author: name, comment: '', forgetAt: endsAt + 600 * MINUTE };
  return scenario.append({
    kind: 'override',
    id: 'o',
    schedule: 'primary',
    person: name,
    startsAt,
    endsAt,
    ...terms,
  });
}

describe('an escalation whose alert dips', () => {
  it('stops its clock, and tells those who were told of the end', () => {
    const scenario = inDip().push(A).at('14:00');
    expect(course(scenario)).toEqual([
      '0:00 round 1 step 1',
      '4:00 escalation paused: resolved',
      '7:00 escalation resumed',
      '13:00 round 1 step 2',
    ]);
    expect(scenario.notified()).toEqual([
      '0:00 ana | escalation step | firing A',
      '0:00 team | first notification | firing A',
      '6:00 team | all alerts resolved | resolved A',
      '6:00 ana | all alerts resolved | resolved A',
      '7:00 ana | new alerts added | firing A',
      '7:00 team | first notification | firing A',
      '13:00 ben | escalation step | firing A',
    ]);
  });

  it('tells nobody of a dip between two ticks', () => {
    const scenario = end(scenarioOf().push(A).at('4:00'), A).at('4:30').push(A).at('11:00');
    expect(toPeople(scenario)).toEqual([
      '0:00 ana | escalation step | firing A',
      '10:30 ben | escalation step | firing A',
    ]);
  });

  it('counts group_wait as firing, and announces the return after it', () => {
    const waiting = { ...onCall().route, groupWaitMs: 30_000 };
    const scenario = inDip(onCall({ route: waiting }))
      .push(A)
      .at('14:00');
    expect(toPeople(scenario).slice(2)).toEqual([
      '7:30 ana | new alerts added | firing A',
      '13:30 ben | escalation step | firing A',
    ]);
  });

  it('rings a delayed call after that much firing, and from then on at each return', () => {
    const scenario = end(inDip(withCalls()).push(A).at('9:00'), A).at('11:00').push(A).at('20:00');
    expect(to(scenario, 'ana/webhook[1]')).toEqual([
      '8:00 ana/webhook[1] | escalation step | firing A',
      '11:00 ana/webhook[1] | new alerts added | firing A',
    ]);
  });

  it('goes on with an alert that is open by the next tick, and starts anew for a later one', () => {
    const replaced = end(scenarioOf().push(A).at('4:00'), A).at('4:20').push(B).at('11:00');
    expect(toPeople(replaced).slice(1)).toEqual([
      '6:00 ana | new alerts added | firing B | resolved A',
      '10:20 ben | escalation step | firing B',
    ]);
    const overlapping = end(scenarioOf().push(A).at('4:00').push(B).at('4:20'), A).at('11:00');
    expect(steps(overlapping).at(-1)).toBe('10:00 round 1 step 2');
    expect(steps(inDip().push(B).at('16:00'))).toEqual([
      '0:00 round 1 step 1',
      '7:00 round 1 step 1',
    ]);
  });

  it('goes on with an alert that replaces its alert within group_interval, across a tick', () => {
    const replacedAt = (time: string) => end(scenarioOf().push(A).at('5:30'), A).at(time).push(B);
    expect(toPeople(replacedAt('6:30').at('12:00')).slice(1)).toEqual([
      '6:00 ana | all alerts resolved | resolved A',
      '6:30 ana | new alerts added | firing B',
      '11:00 ben | escalation step | firing B',
    ]);
    expect(steps(replacedAt('8:30').at('12:00')).at(-1)).toBe('8:30 round 1 step 1');
  });

  it('climbs when two alerts take turns', () => {
    const scenario = end(inDip().push(B).at('11:00'), B).at('14:00').push(A).at('21:00');
    expect(steps(scenario).at(-1)).toBe('20:00 round 1 step 2');
  });

  it('climbs beside an alert that was acknowledged long ago', () => {
    const scenario = ack(scenarioOf().push(B).at('1:00'), B).push(A).at('8:00');
    expect(steps(end(scenario, A).at('10:00').push(A).at('16:00')).at(-1)).toBe(
      '15:00 round 1 step 2',
    );
  });

  it('resumes only within resume_within, and leaves nothing behind', () => {
    expect(steps(inDip().at('33:00').push(A).at('40:00')).at(-1)).toBe('39:00 round 1 step 2');
    expect(steps(inDip().at('35:00').push(A)).at(-1)).toBe('35:00 round 1 step 1');
    expect(steps(inDip(resumingWithin(0)).push(A)).at(-1)).toBe('7:00 round 1 step 1');
    const long = inDip(resumingWithin(120 * MINUTE))
      .at('1:50:00')
      .push(A)
      .at('1:57:00');
    expect(steps(long).at(-1)).toBe('1:56:00 round 1 step 2');
    const scenario = inDip();
    const entries = scenario.log.length;
    expect(course(scenario.at('50:00')).at(-1)).toBe('34:00 escalation ended: resolved');
    expect([scenario.state.groups.size, scenario.state.alerts.size]).toEqual([0, 0]);
    expect(scenario.log.length - entries).toBeLessThan(5);
  });

  it('sends a step that the pause has interrupted', () => {
    const scenario = scenarioOf()
      .answers('ana', ...Array.from({ length: 99 }, () => 503))
      .push(A)
      .at('1:00');
    end(scenario, A).answers('ana').at('2:00').push(A);
    expect(toPeople(scenario)).toEqual(['2:00 ana | escalation step | firing A']);
  });

  it('resumes after a failover', () => {
    const scenario = inDip().dies().at('8:00').restarts().leads('node-2').push(A).at('15:00');
    expect(steps(scenario).at(-1)).toBe('14:00 round 1 step 2');
  });

  it('resumes with whoever is on call by then', () => {
    const scenario = override(inDip(withCalls()), 'cy', 7, 50).at('8:00').push(A).at('13:30');
    expect(toPeople(scenario).slice(2)).toEqual([
      '8:00 cy | hand-over | firing A',
      '13:00 cy/webhook[1] | escalation step | firing A',
    ]);
  });

  it('ends with an answer or a silence during the pause', () => {
    const answered = ack(inDip(), A);
    expect(answered.state.groups.size).toBe(0);
    expect(course(answered.at('8:00').push(A)).slice(2)).toEqual([
      '7:00 escalation ended: acknowledged',
      '8:00 round 1 step 1',
    ]);
    const silenced = inDip().silence('s', ['alertname=A'], { until: '9:00' }).push(A).at('11:00');
    expect(course(silenced).slice(2)).toEqual([
      '7:00 escalation ended: muted',
      '10:00 round 1 step 1',
    ]);
  });

  it('starts at step 1 until an upgrade is finalized', () => {
    const scenario = end(new Scenario({ config: onCall(), reducers: 8 }).push(A).at('4:00'), A);
    expect(course(scenario.at('7:00').push(A))).toEqual([
      '0:00 round 1 step 1',
      '4:00 escalation ended: resolved',
      '7:00 round 1 step 1',
    ]);
  });
});

it('an inhibition pauses an escalation until the inhibitor resolves', () => {
  const quiet = route({ when: ['alertname=B'] });
  const model = onCall({
    inhibitRules: [inhibit('alertname=B', 'alertname=A')],
    route: { ...onCall().route, routes: [quiet] },
  });
  const scenario = scenarioOf(model).push(A).at('2:50').push(B, { until: '4:00' }).at('12:00');
  expect(course(scenario).slice(1)).toEqual([
    '3:00 escalation paused: inhibited',
    '4:00 escalation resumed',
    '11:00 round 1 step 2',
  ]);
  expect(to(scenario, 'ana')).toHaveLength(1);
});

describe('an acknowledgement with a duration', () => {
  const taken = (minutes: number) =>
    end(ack(scenarioOf().push(A).at('1:00'), A, 'ana', minutes * MINUTE).at('4:00'), A);

  it('outlasts a dip of less than 30 minutes', () => {
    expect(steps(taken(480).at('33:00').push(A).at('2:00:00'))).toHaveLength(1);
    expect(steps(taken(480).at('35:00').push(A)).at(-1)).toBe('35:00 round 1 step 1');
  });

  it('still expires, after a dip or during it, and step 1 does not wait for the tick', () => {
    expect(steps(taken(10).at('7:00').push(A).at('12:00')).at(-1)).toBe('11:00 round 1 step 1');
    expect(steps(taken(3.5).at('5:00').push(A)).at(-1)).toBe('5:00 round 1 step 1');
  });

  it('can be given during a dip', () => {
    const scenario = ack(inDip(), A, 'ana', 60 * MINUTE)
      .at('8:00')
      .push(A)
      .at('1:00:00');
    expect([steps(scenario).length, scenario.state.acks.size]).toEqual([1, 1]);
  });

  it('does not outlast a dip if ack_timeout has given it', () => {
    const scenario = ack(
      scenarioOf(onCall({ ackTimeoutMs: 480 * MINUTE }))
        .push(A)
        .at('1:00'),
      A,
    );
    expect(steps(end(scenario, A).at('7:00').push(A)).at(-1)).toBe('7:00 round 1 step 1');
  });
});

describe('a change of the person on call', () => {
  it('hands over at its time, and the former person gets only resolutions', () => {
    const scenario = scenarioOf(withCalls())
      .at('53:00')
      .push(A)
      .at('1:01:00')
      .push(B)
      .at('1:02:30');
    end(scenario, A).at('1:05:30');
    expect(toPeople(scenario).filter((line) => !line.includes(' ben '))).toEqual([
      '53:00 ana | escalation step | firing A',
      '58:00 ana/webhook[1] | escalation step | firing A',
      '1:00:00 cy | hand-over | firing A',
      '1:02:00 cy | new alerts added | firing A B',
      '1:05:00 cy/webhook[1] | escalation step | firing B',
      '1:05:00 cy | some alerts resolved | firing B | resolved A',
      '1:05:00 ana | all alerts resolved | resolved A',
    ]);
  });

  it('runs the ladder of somebody who comes back after a short override', () => {
    const scenario = override(scenarioOf(withCalls()).push(A).at('1:00'), 'cy', 1, 2).at('9:00');
    expect(toPeople(scenario).slice(1)).toEqual([
      '1:00 cy | hand-over | firing A',
      '2:00 ana | hand-over | firing A',
      '7:00 ana/webhook[1] | escalation step | firing A',
    ]);
  });

  it('follows an override that begins later, and its cancellation', () => {
    const scenario = override(scenarioOf().push(A).at('1:00'), 'cy', 2, 50).at('4:00');
    scenario.append({ kind: 'cancelOverride', id: 'o', schedule: 'primary' });
    expect(toPeople(scenario).slice(1)).toEqual([
      '2:00 cy | hand-over | firing A',
      '4:00 ana | hand-over | firing A',
    ]);
  });

  it('drops a hand-over that the cancellation of its override has overtaken', () => {
    const scenario = override(scenarioOf().push(A).at('1:00'), 'cy', 2, 50).at('1:59');
    const cancel = () => scenario.commit({ kind: 'cancelOverride', id: 'o', schedule: 'primary' });
    expect(toPeople(scenario.decidesWhile(cancel).at('2:30'))).toEqual([
      '0:00 ana | escalation step | firing A',
    ]);
  });

  it('gives up what is not delivered to the former person', () => {
    const scenario = scenarioOf()
      .answers('ana', ...Array.from({ length: 99 }, () => 503))
      .push(A)
      .at('1:00');
    expect(to(override(scenario, 'cy', 1, 50).answers('ana').at('9:00'), 'ana')).toEqual([]);
  });

  it('keeps telling a person whom a step has named directly, until a reload removes them', () => {
    const scenario = scenarioOf(onCall(policy(['primary', 'ana'], ['ben'])))
      .push(A)
      .at('1:00');
    override(scenario, 'cy', 1, 50).push(B).at('4:00').config(onCall()).push(C).at('9:00');
    expect(to(scenario, 'ana').slice(1)).toEqual(['3:00 ana | new alerts added | firing A B']);
  });
});

describe('the deadline of a fallback', () => {
  const model = onCall({
    route: route({ wait: '0s', interval: '1m' }),
    receivers: [
      { ...receiver('team'), fallback: { receiver: 'mail', afterMs: 5 * MINUTE } },
      receiver('mail'),
    ],
    schedules: [],
    escalations: [],
  });
  /** A fires for 110 seconds in every five minutes. */
  function flap(scenario: Scenario, times: number): Scenario {
    for (let i = 0; i < times; i++) end(scenario.push(A).wait('110s'), A).wait('190s');
    return scenario;
  }
  const dead = () => scenarioOf(model).answers('team', ...Array.from({ length: 999 }, () => 503));
  const fallbacks = (scenario: Scenario) =>
    scenario.notified().filter((line) => line.includes('| fallback |'));

  it('adds up over short occurrences, and stays passed until the integration delivers', () => {
    const scenario = flap(dead(), 4);
    flap(scenario.answers('team'), 1);
    expect(fallbacks(scenario)).toEqual([
      '11:20 mail | fallback | firing A',
      '15:02 mail | fallback | firing A',
    ]);
    expect(scenario.state.groups.size).toBe(0);
  });

  it('has its full length again after 30 quiet minutes', () => {
    const scenario = flap(dead(), 2).wait('30m');
    expect(scenario.state.groups.size).toBe(0);
    expect(fallbacks(flap(scenario, 2))).toEqual([]);
  });
});

it('a state that is restored at any entry of a flapping escalation folds as the running one', () => {
  const scenario = override(inDip(withCalls()).push(A).at('9:00'), 'cy', 10, 11)
    .push(B)
    .at('12:00');
  end(ack(scenario, B, 'ana', 9 * MINUTE), B).at('13:00');
  const { log, state } = end(scenario, A).at('17:00').push(B).push(A).at('25:00');
  for (let from = 1; from < log.length; from += 2) {
    const restored = reloaded(fold(log.slice(0, from)).state);
    expect(pageBytes(fold(log, from, restored).state)).toEqual(pageBytes(state));
  }
});
