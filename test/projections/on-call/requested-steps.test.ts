/** A person asks for the next escalation step. */

import { describe, expect, it } from 'vitest';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { nextSteps } from '../../../src/io/service/queries/on-call/next-steps.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import {
  A,
  ack,
  B,
  scenarioOf,
  end,
  escalateCommand,
  fingerprintOf,
  MINUTE,
  onCall,
  policy,
  toPeople,
} from './scenario.ts';

const THREE = policy(['primary'], ['ben'], ['cy']);
const threeSteps = (more = {}) => scenarioOf(onCall({ ...THREE, ...more }));
const steps = (scenario: Scenario) => scenario.timeline('escalated');
const outlook = (scenario: Scenario, labels: object = A) =>
  runToCompletion(
    nextSteps({ state: scenario.state, now: scenario.now, localTimeIn }, [fingerprintOf(labels)]),
  );

/** Escalates an alert, and checks that the query foretold whom the step notifies. */
function escalate(scenario: Scenario, labels: object = A): Scenario {
  const foretold = outlook(scenario, labels);
  const count = toPeople(scenario).length;
  scenario.append(escalateCommand(labels));
  const paged = toPeople(scenario)
    .slice(count)
    .filter((line) => line.includes('escalation step'));
  expect(foretold).toMatchObject({ notifies: paged.map((line) => line.split(' ')[1]) });
  return scenario;
}

describe('a request for the next step', () => {
  it('takes the step at once, and the wait of that step counts from then', () => {
    expect(toPeople(escalate(threeSteps().push(A).at('2:00')).at('13:00'))).toEqual([
      '0:00 ana | escalation step | firing A',
      '2:00 ben | escalation step | firing A',
      '12:00 cy | escalation step | firing A',
    ]);
  });

  it('ends the acknowledgement, continues after the last step, and pages nobody again', () => {
    const scenario = escalate(ack(threeSteps().push(A).at('11:00'), A).at('30:00').restarts());
    expect(scenario.state.acks.size).toBe(0);
    expect(toPeople(scenario.at('39:00'))).toEqual([
      '0:00 ana | escalation step | firing A',
      '10:00 ben | escalation step | firing A',
      '11:10 ben | acknowledged | firing A',
      '30:00 cy | escalation step | firing A',
    ]);
  });

  it('after an acknowledgement, hands an earlier step over to the person who is on call now', () => {
    const scenario = ack(scenarioOf().push(A).at('1:00'), A).at('70:00');
    expect(toPeople(escalate(scenario)).slice(1)).toEqual([
      '1:10:00 ben | escalation step | firing A',
      '1:10:00 cy | hand-over | firing A',
    ]);
  });

  it('remembers the step when the acknowledgement is changed and the policy is renamed', () => {
    const scenario = ack(ack(threeSteps().push(A).at('11:00'), A), A, 'ana', 60 * MINUTE);
    const model = onCall(THREE);
    const escalations = (model.escalations ?? []).map((each) => ({ ...each, name: 'sre' }));
    scenario.config({
      ...model,
      escalations,
      route: { ...model.route, escalation: 'sre', groupBy: ['alertname'] },
    });
    expect(toPeople(escalate(scenario.at('12:00')).at('20:00')).slice(2)).toEqual([
      '11:10 ben | acknowledged | firing A',
      '12:00 cy | escalation step | firing A',
    ]);
  });

  it('remembers the step of an alert that was acknowledged while it was briefly resolved', () => {
    const scenario = ack(end(threeSteps().push(A).at('11:00'), A), A, 'ana', 60 * MINUTE);
    expect(steps(escalate(scenario.at('11:30').push(A))).at(-1)).toBe('11:30 round 1 step 3');
  });

  it('takes step 1 during group_wait, also after an acknowledgement', () => {
    const waiting = { route: { ...route({ wait: '5m' }), escalation: 'ops' } };
    for (const scenario of [threeSteps(waiting).push(A), ack(threeSteps(waiting).push(A), A)])
      expect(escalate(scenario.at('1:00')).at('10:00').notified()).toEqual([
        '1:00 ana | escalation step | firing A',
        '5:00 team | first notification | firing A',
      ]);
  });

  it('begins the next round after the last step', () => {
    expect(steps(escalate(scenarioOf().push(A).at('11:00'))).at(-1)).toBe('11:00 round 2 step 1');
  });

  it('skips a step that finds nobody, even the last step', () => {
    const schedules = [{ name: 'empty', zone: 'UTC', rotations: [] }];
    const scenario = scenarioOf(
      onCall({ schedules, ...policy(['ana'], ['empty'], ['ben'], ['empty']) }),
    );
    escalate(escalate(scenario.push(A).at('1:00')).at('2:00'));
    expect(steps(scenario).slice(1)).toEqual(['1:00 round 1 step 3', '2:00 round 2 step 1']);
  });

  it('takes one step for two requests that arrive before the step', () => {
    const scenario = threeSteps().push(A).at('1:00');
    scenario.commit(escalateCommand(A));
    expect(steps(scenario.append(escalateCommand(A)).at('5:00')).slice(1)).toEqual([
      '1:00 round 1 step 2',
    ]);
  });

  it('takes one step if the step was being decided anyway', () => {
    const scenario = threeSteps().push(A).at('9:30');
    scenario.decidesWhile(() => scenario.commit(escalateCommand(A)));
    expect(steps(scenario.at('15:00')).slice(1)).toEqual(['10:00 round 1 step 2']);
  });

  it('survives a failover between the command and the step', () => {
    const scenario = ack(threeSteps().push(A).at('1:00'), A).dies().append(escalateCommand(A));
    scenario.at('1:20').restarts().leads('node-2').at('9:00');
    expect(toPeople(scenario).slice(1)).toEqual(['1:20 ben | escalation step | firing A']);
  });

  it('resumes an escalation that paused when the other alert resolved', () => {
    const scenario = end(ack(threeSteps().push(A).push(B).at('4:00'), A), B).at('8:00');
    expect(steps(escalate(scenario)).slice(1)).toEqual(['8:00 round 1 step 2']);
  });

  it('starts at step 1 for a new alert in a group whose escalation is paused', () => {
    const waiting = { route: { ...onCall().route, groupWaitMs: MINUTE } };
    const scenario = end(threeSteps(waiting).push(A).at('12:00'), A).at('17:00').push(B);
    expect(steps(escalate(scenario, B)).at(-1)).toBe('17:00 round 1 step 1');
  });

  it('uses up no step in a muted group', () => {
    const scenario = threeSteps()
      .push(A)
      .at('1:00')
      .silence('s', ['alertname=A'], { until: '20:00' });
    expect(outlook(scenario)).toMatchObject({ canEscalate: false, obstacle: 'muted' });
    scenario.append(escalateCommand(A)).at('5:00').append(escalateCommand(A)).at('25:00');
    expect(steps(scenario)).toEqual(['0:00 round 1 step 1', '21:00 round 1 step 1']);
  });

  it('does nothing for a later occurrence of the alert', () => {
    const scenario = threeSteps().push(A).at('1:00');
    const late = escalateCommand(A, scenario.log.length);
    end(scenario, A).at('40:00').push(A).at('41:00').append(late);
    expect(steps(scenario)).toEqual(['0:00 round 1 step 1', '40:00 round 1 step 1']);
  });

  it('leaves the acknowledgement of an alert without a policy alone', () => {
    const scenario = ack(scenarioOf(onCall({ route: route({ wait: '0s' }) })).push(A), A);
    expect(outlook(scenario)).toMatchObject({ obstacle: 'no policy' });
    expect(scenario.append(escalateCommand(A)).state.acks.size).toBe(1);
  });

  it('has no last steps in an acknowledgement before reducer version 9', () => {
    const scenario = ack(new Scenario({ config: onCall(), reducers: 8 }).push(A), A);
    expect(get(scenario.state.acks, fingerprintOf(A))).toEqual({
      author: 'ana',
      comment: '',
      at: scenario.now,
      expiresAt: 0,
    });
  });
});

it('during group_wait, the button names the person whom a press pages', () => {
  const waiting = { ...route({ wait: '5m' }), escalation: 'ops' };
  const scenario = threeSteps({ route: waiting }).push(A).at('1:00');
  const at = { state: scenario.state, now: scenario.now, localTimeIn };
  const { notifies } = runToCompletion(nextSteps(at, [fingerprintOf(A)], Infinity, 'later'));
  expect(notifies).toEqual(['ana']);
  expect(toPeople(scenario.append(escalateCommand(A)))).toEqual([expect.stringContaining('ana')]);
});
