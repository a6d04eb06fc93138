/** Unacknowledge and Escalate during a dip, in which an alert is resolved before it fires again. */

import { describe, expect, it } from 'vitest';
import type { Scenario } from '../../support/scenario.ts';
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

const HOURS = 480 * MINUTE;
const threeSteps = () => scenarioOf(onCall(policy(['primary'], ['ben'], ['cy'])));
const steps = (scenario: Scenario) => scenario.timeline('escalated');
const escalate = (scenario: Scenario, labels: object = A) =>
  scenario.append(escalateCommand(labels));
const unack = (scenario: Scenario) =>
  scenario.append({ kind: 'unack', alerts: [fingerprintOf(A)] });
const escalateBoth = (scenario: Scenario) =>
  scenario.append({ ...escalateCommand(A), alerts: [A, B].map(fingerprintOf) });

/** Step 1 is taken at 0:00, and the time is 4:00. */
const open = () => threeSteps().push(A).at('4:00');
const acknowledged = () => ack(open(), A, 'ana', HOURS);

// The group keeps the resolved alert until its tick at 6:00.
describe.for(['4:30', '7:00'])('an answer at %s, during a dip', (time) => {
  it.for([
    ['Unacknowledge', acknowledged, unack, 1],
    ['Escalate of an acknowledged alert', acknowledged, escalate, 2],
    ['Escalate of an open alert', open, escalate, 2],
  ] as const)('%s has the same effect as before the dip', ([, start, answer, step]) => {
    const returned = (scenario: Scenario) => scenario.restarts().push(A);
    const before = returned(end(answer(start()), A).at(time));
    const during = returned(answer(end(start(), A).at(time)));
    expect(steps(during).slice(1)).toEqual([`${time} round 1 step ${step}`]);
    const outcome = (scenario: Scenario) => ({
      steps: steps(scenario.at('19:00')).map((line) => line.replace(/^\S+ /, '')),
      nextStep: steps(scenario).at(-1),
      acks: scenario.state.acks.size,
    });
    expect(outcome(during)).toEqual(outcome(before));
  });

  it('pages nobody unless the alert returns in time', () => {
    for (const start of [open, acknowledged]) {
      const scenario = escalate(end(start(), A).at(time)).at('35:00');
      expect(toPeople(scenario).filter((line) => line.includes('firing'))).toHaveLength(1);
      expect(steps(scenario.push(A)).slice(1)).toEqual(['35:00 round 1 step 1']);
    }
  });

  it('takes one step for several requests', () => {
    const scenario = escalate(escalate(end(acknowledged(), A).at(time)));
    expect(steps(scenario.at('8:00').push(A).at('9:00')).slice(1)).toEqual(['8:00 round 1 step 2']);
  });

  it('is overruled by a later acknowledgement, which remembers the step', () => {
    const scenario = ack(escalate(end(acknowledged(), A).at(time)), A, 'ben', HOURS);
    expect(steps(scenario.at('8:00').push(A).at('20:00'))).toHaveLength(1);
    expect(steps(escalate(scenario)).at(-1)).toBe('20:00 round 1 step 2');
  });
});

describe('Escalate takes one step for two alerts of a group', () => {
  const both = () => threeSteps().push(A).push(B).at('4:00');
  const bothAcknowledged = () => ack(ack(both(), A, 'ana', HOURS), B, 'ana', HOURS);

  it.for([both, bothAcknowledged])('that return one after the other', (start) => {
    const scenario = escalateBoth(end(end(start(), A), B).at('7:00'));
    scenario.at('8:00').push(A).at('9:00').push(B).at('15:00');
    expect([steps(scenario).slice(1), scenario.state.acks.size]).toEqual([
      ['8:00 round 1 step 2'],
      0,
    ]);
  });

  it.for([both, bothAcknowledged])('of which only one is in a dip', (start) => {
    const scenario = escalateBoth(end(start(), B).at('7:00')).at('9:00').push(B).at('15:00');
    expect([steps(scenario).slice(1), scenario.state.acks.size]).toEqual([
      ['7:00 round 1 step 2'],
      0,
    ]);
  });
});

it('Escalate does nothing in the dip of a later occurrence', () => {
  const scenario = open();
  const late = escalateCommand(A, scenario.log.length);
  end(end(scenario, A).at('40:00').push(A).at('41:00'), A).append(late).at('42:00').push(A);
  expect(steps(scenario)).toEqual(['0:00 round 1 step 1', '40:00 round 1 step 1']);
});

describe('Escalate after an acknowledgement and a dip', () => {
  it('takes the next step if the acknowledgement has a duration', () => {
    const scenario = end(acknowledged(), A).at('7:00').push(A).at('8:00');
    expect(steps(escalate(scenario)).slice(1)).toEqual(['8:00 round 1 step 2']);
  });

  it('takes the next step if another alert kept the escalation running during the dip', () => {
    const scenario = ack(end(threeSteps().push(A).push(B).at('4:00'), A), A, 'ana', HOURS);
    ack(scenario.at('5:00'), B).at('7:00').push(A).at('8:00');
    expect(steps(escalate(scenario)).slice(1)).toEqual(['8:00 round 1 step 2']);
  });

  it('takes step 1 if the acknowledgement has ended with the alert', () => {
    const scenario = end(ack(open(), A), A).at('4:30').push(A);
    expect(steps(escalate(scenario)).slice(1)).toEqual(['4:30 round 1 step 1']);
  });
});
