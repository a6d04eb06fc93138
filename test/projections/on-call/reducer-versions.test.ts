/** What the fold stores for on-call before and after the switch to reducer version 10. */

import { expect, it } from 'vitest';
import { labelsFrom } from '../../../src/commands/labels.ts';
import { get } from '../../../src/projections/fold/state/store/table.ts';
import { config } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { A, ack, fingerprintOf, MINUTE, onCall, START } from './scenario.ts';

const rowOf = (scenario: Scenario) => get(scenario.state.alerts, fingerprintOf(A));
const END = START + 60 * MINUTE;

it.each([
  ['on its arrival with on-call keys', { config: onCall() }, START],
  ['at its end in reducer version 9', { config: onCall(), reducers: 9 }, END],
  ['at its end without on-call keys, as in Alertmanager', { config: config({}) }, END],
])('an alert that is pushed with only an end starts %s', (_, setup, startsAt) => {
  const labels = labelsFrom(Object.entries(A));
  const alerts = [{ labels, annotations: [], startsAt: 0, endsAt: END, generatorUrl: '' }];
  const scenario = new Scenario(setup).append({ kind: 'alerts', source: 'script', alerts });
  expect(rowOf(scenario)?.startsAt).toBe(startsAt);
});

it.each([
  [9, undefined],
  [10, 'ben'],
])('in reducer version %i, the author of an expired acknowledgement is %s', (reducers, author) => {
  const scenario = new Scenario({ config: onCall(), reducers }).push(A).at('1:00');
  expect(rowOf(ack(scenario, A, 'ben', MINUTE).at('3:00'))?.expiredAck?.author).toBe(author);
});
