/** The warnings about an edit after which a firing alert wakes nobody. */

import { expect, it } from 'vitest';
import type { Config } from '../../../src/commands/config/config.ts';
import { detailOf } from '../../../src/io/base/lib/text/form-messages.ts';
import { readConfig } from '../../../src/io/config/read.ts';
import { quietedAlertWarnings } from '../../../src/io/service/queries/on-call/quieted-alerts.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { Scenario } from '../../support/scenario.ts';
import { A, ack } from './scenario.ts';

function file({
  policy = 'urgent',
  urgency = 'high',
  colleague = 'ben',
  series = '*.disk',
} = {}): Config {
  const person = (name: string, url: string) =>
    `{name: ${name}, webhook_configs: [{url: 'http://127.0.0.1:1/${url}'}]}`;
  const source = `
global: {resolve_timeout: 1d}
route: {receiver: team, group_wait: 0s, escalation: ${policy}}
receivers: [{name: team}]
checks: [{name: DiskFull, series: '${series}', above: 90}]
people: [${person('ana', 'a')}, ${colleague === '' ? '' : person(colleague, 'b')}]
escalations:
  - {name: urgent, urgency: ${urgency}, steps: [{notify: [ana], wait: 10m}]}
  - {name: daytime, urgency: low, steps: [{notify: [ana], wait: 4h}]}
`;
  const result = readConfig(source, { file: 'tocsin.yml' });
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.command.config;
}

const firing = (config = file()) => new Scenario({ config }).push(A).at('1:00');

function warningsOf(scenario: Scenario, edited: Config): readonly string[] {
  const before = scenario.state;
  return runToCompletion(quietedAlertWarnings(before, scenario.config(edited).state)).map(detailOf);
}

it.each([{ policy: 'daytime' }, { urgency: 'low' }])(
  'an edit that lowers the urgency of a firing alert says so: %o',
  (edit) => {
    expect(warningsOf(firing(), file(edit))).toEqual([
      expect.stringMatching(/only quiet messages .* 1 firing alert that had the policy "urgent"/),
    ]);
  },
);

it('an alert that had low urgency before the edit causes no warning', () => {
  expect(warningsOf(firing(file({ policy: 'daytime' })), file({ urgency: 'low' }))).toEqual([]);
});

it('an edit that ends a firing alert, such as a typo in its pattern, says so', () => {
  const scenario = new Scenario({ config: file() }).reading('db.disk', 95).at('1:00');
  expect(warningsOf(scenario, file({ series: '*.dsik' }))).toEqual([
    expect.stringMatching(/ends 1 firing alert that had the policy "urgent", .*: DiskFull/),
  ]);
});

it('an edit that removes the author of an acknowledgement says so', () => {
  expect(warningsOf(ack(firing(), A, 'ben'), file({ colleague: '' }))).toEqual([
    expect.stringMatching(/removes the person "ben", who has acknowledged 1 firing alert.*--take/),
  ]);
});

it.each([
  ['a renamed author', 'ben', 'benjamin'],
  ['an author who is no person', 'a script', ''],
  ['another author', 'ana', ''],
])('%s causes no warning', (_, author, colleague) => {
  expect(warningsOf(ack(firing(), A, author), file({ colleague }))).toEqual([]);
});
