/** The words with which a message names the problem of a real sender's body. */

import { expect, it } from 'vitest';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import {
  descriptionInOneLine,
  intakeProblem,
} from '../../../../src/io/base/lib/text/intake-text.ts';
import type { Received } from '../../../../src/io/connectors/intakes/translate.ts';
import { translated } from './fixtures.ts';

function headlineOf(received: Received): string {
  const { annotations = {}, labels = {} } = translated(received, { name: 'tools' }).event ?? {};
  return intakeProblem(labelsFrom(Object.entries(labels)), annotations).headline;
}

it("gives the dimensions of CloudWatch's alarm as its place", () => {
  const Trigger = { Dimensions: [{ name: 'InstanceId', value: 'i-0123456789abcdef0' }] };
  const body = { AlarmName: 'High CPU', NewStateValue: 'ALARM', Trigger };
  expect(headlineOf({ route: 'webhook', body })).toBe(
    'High CPU (tools, critical, i-0123456789abcdef0)',
  );
});

it('does not take the name of a tool for a place', () => {
  const body = { message: 'Slow web', source: 'Grafana' };
  expect(headlineOf({ route: 'opsgenie', body })).toBe('Slow web (tools, critical)');
});

it.each([
  [
    'Started at 03:00\r\nProblem name: Disk is full\r\nHost: db-1\r\n\r\nData: 99 %\r\n',
    'Started at 03:00; Data: 99 %',
  ],
  ['It is full.\nCall Ben', 'It is full. Call Ben'],
  ['{"series": []}', ''],
  ['[db] is slow', '[db] is slow'],
])('puts the description %j on one line, without what the headline shows', (description, line) => {
  expect(descriptionInOneLine(description, 'Disk is full (tools, error, db-1)', 100)).toBe(line);
});
