/** One list of causes: a decision records the causes that the API shows for the same alert. */

import { expect, test } from 'vitest';
import { labelsFrom } from '../../../src/commands/labels.ts';
import {
  causeText,
  causeWords,
  causesByField,
  type Cause,
} from '../../../src/commands/notifications/causes.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { decideGroups } from '../../../src/projections/decisions/decide.ts';
import { matchingSilences } from '../../../src/projections/decisions/suppressors/silence.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { config, inhibit, interval, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

test('a decision records every cause that the alert shows', () => {
  const scenario = new Scenario({
    config: config({
      route: route({ mute: ['nights', 'always'] }),
      inhibitRules: [inhibit('alertname=Source', 'x=1')],
      timeIntervals: [interval('always', {}), interval('nights', {})],
    }),
  });
  scenario
    .silence('s1', ['x=1'], { until: '1:00:00' })
    .silence('s2', ['x=2'], { until: '1:00:00' });
  scenario.push({ alertname: 'Source' }).push({ alertname: 'Target', x: '1' }).at('2:00');

  const target = scenario.firing().find(({ labels }) => labels['alertname'] === 'Target');
  const source = scenario.firing().find(({ labels }) => labels['alertname'] === 'Source');
  if (target === undefined || source === undefined) throw new Error('both alerts must fire');
  const [group] = get(scenario.state.alerts, target.fingerprint)?.groups ?? [];
  const last = get(scenario.state.groups, group ?? '')?.last;
  const recorded = last?.muted.find(({ fingerprint }) => fingerprint === target.fingerprint)?.by;

  const shown = target.causes.map(causeText);
  expect(shown).toEqual([
    `inhibited:${source.fingerprint}`,
    'interval:always',
    'interval:nights',
    'silence:s1',
  ]);
  // A decision keeps the order in which the route names its intervals.
  expect(recorded?.toSorted()).toEqual(shown);
  expect(source.causes.map(causeText)).toEqual(['interval:always', 'interval:nights']);
});

test('a decision pauses for each alert whose long labels silences try expressions on', () => {
  const scenario = new Scenario({ config: config() });
  const count = 30;
  scenario.silence('s1', ['text=~".*x[ab]{400}x"'], { until: '1:00:00' });
  for (let i = 0; i < count; i++) {
    scenario.push({ alertname: 'Long', i: String(i), text: 'x'.repeat(4_096) });
  }
  const groups = Array.from(entries(scenario.state.groups), ([key]) => key);
  const integrationTypes = new Set(['webhook']);
  const task = decideGroups(scenario.state, scenario.now, groups, {
    localTimeIn,
    integrationTypes,
  });
  let pauses = 0;
  while (task.next().done !== true) pauses++;
  expect(groups).toHaveLength(1);
  expect(pauses).toBeGreaterThanOrEqual(count);
});

test('an alert is tried against many silences with pauses between them', () => {
  const scenario = new Scenario({ config: config() });
  const count = 30;
  const wanted: string[] = [];
  for (let i = 0; i < count; i++) {
    const isMet = i % 3 === 0;
    scenario.silence(`s${i}`, [`text=~"${isMet ? 'x' : '[yz]'}[xy]{${400 + i}}.*"`], {
      until: '1:00:00',
    });
    if (isMet) wanted.push(`s${i}`);
  }
  const labels = labelsFrom([['text', 'x'.repeat(4_096)]]);
  const silences = runToCompletion(matchingSilences(scenario.state.silences, scenario.now));
  expect(Array.from(silences.lookInto(labels)).length).toBeGreaterThanOrEqual(count);
  expect(
    silences
      .of(labels)
      .map(([id]) => id)
      .toSorted(),
  ).toEqual(wanted.toSorted());
});

test('each kind of cause has its own stored text, words and field', () => {
  const causes: readonly Cause[] = [
    { kind: 'silence', subject: 'a' },
    { kind: 'inhibition', subject: 'b' },
    { kind: 'interval', subject: 'c' },
    { kind: 'interval', subject: 'outside d' },
  ];
  expect(causes.map(causeText)).toEqual([
    'silence:a',
    'inhibited:b',
    'interval:c',
    'interval:outside d',
  ]);
  expect(causes.map(causeWords)).toEqual([
    'silence a',
    'inhibited by b',
    'interval c',
    'interval outside d',
  ]);
  expect(causesByField(causes)).toEqual({
    silencedBy: ['a'],
    inhibitedBy: ['b'],
    mutedBy: ['c', 'outside d'],
  });
});
