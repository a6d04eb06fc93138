/** All texts of an alert, and all texts of a notification, share one budget. */

import { describe, expect, it } from 'vitest';
import type { AlertingRule } from '../../../../src/commands/config/rule-groups.ts';
import { labelPairs, labelsFrom } from '../../../../src/commands/labels.ts';
import { RuleAlerts } from '../../../../src/io/base/lib/rule-alerts.ts';
import type { Clock } from '../../../../src/io/base/ports/system.ts';
import { alertTexts } from '../../../../src/io/base/template/alert-texts.ts';
import { TEMPLATE_LIMITS } from '../../../../src/io/base/template/limits.ts';
import { notificationTexts } from '../../../../src/io/connectors/notify/notification-texts.ts';
import { runToCompletion } from '../../../../src/projections/fold/state/store/interruptible.ts';
import { BASE, warningsOf } from '../../config/reading.ts';
import { alert, notification, STARTED } from '../../connectors/notify/notifications.ts';
import { CONTEXT } from './sample.ts';

const LABELS = labelsFrom([
  ['b', 'x'.repeat(30_000)],
  ['host', 'web-1'],
]);

function copies(count: number, text: string): (readonly [string, string])[] {
  return Array.from({ length: count }, (_, i) => [`a${i}`, text]);
}

describe('the annotations of an alert', () => {
  const rendered = (
    annotations: readonly (readonly [string, string])[],
    spend?: (steps: number) => void,
  ) => alertTexts({ annotations: annotations.flat(), labels: LABELS, value: 1 }, spend);

  it.each([
    ['a label many times', copies(1, '{{.Labels.b}}'.repeat(2_600))],
    ['a label in a loop', copies(1, '{{ range 100 }}{{ $labels.b }}{{ end }}')],
    ['a label in many annotations', copies(200, '{{ $labels.b }}')],
  ])('are cut with a mark, and a short annotation stays whole: %s', (_name, annotations) => {
    const { summary, ...others } = rendered([...annotations, ['summary', '{{ $labels.host }}']]);
    const texts = Object.values(others);
    expect(texts.join('').length).toBeLessThan(2 * TEMPLATE_LIMITS.alert.characters);
    expect(texts.at(-1)).toMatch(/^x+… \[cut\]$/);
    expect(summary).toBe('web-1');
  });

  it('share their steps', () => {
    let steps = 0;
    const loops = copies(200, '{{ range 9000 }}{{ end }}');
    const texts = rendered([...loops, ['summary', '{{ toUpper "a" }}']], (more) => (steps += more));
    expect(steps).toBeLessThan(3 * TEMPLATE_LIMITS.alert.steps);
    expect(texts).toMatchObject({ a0: '', a199: expect.stringContaining('steps'), summary: 'A' });
  });

  it.each([
    ['many arguments', `{{ range 100 }}{{ $x := and ${'1 '.repeat(1_000)}}}{{ end }}`],
    ['one long text as many arguments', `{{ println ${'$labels.b '.repeat(6_000)}}}`],
    ['a large regular expression', `{{ match "${'a{1000}'.repeat(15)}" "" }}`],
    ['many regular expressions', '{{ range $i := 500 }}{{ $x := match (print $i) "" }}{{ end }}'],
    ['many references to a group', `{{ reReplaceAll "()" "${'$1'.repeat(9_000)}" "abcdefgh" }}`],
  ])('are charged for %s', (_name, text) => {
    expect(rendered([['a', text]])['a']).toMatch(/^<error expanding template: .* steps/);
  });

  it('get a warning in a file that exceeds the budget, and the file still loads', () => {
    const texts = `labels: {b: ${'x'.repeat(30_000)}}, annotations: {a: '${'{{.Labels.b}}'.repeat(3)}'}`;
    const pattern = '{p,q,r,s}'.repeat(5) + 'x'.repeat(100);
    const warnings = warningsOf(`${BASE}
heartbeats: [{name: beat, interval: 1m, grace: 1m, ${texts}}]
checks: [{name: Wide, series: '${pattern}', above: 1}]`);
    expect(warnings).toEqual([
      expect.stringMatching(/heartbeats\[0\].annotations.a: is too long when it is rendered/),
      expect.stringMatching(/checks\[0\].series: its braces expand to 107520 characters/),
    ]);
  });
});

it('the labels and annotations of a rule share a budget for each sample', () => {
  const annotations = copies(100, '{{ range 100 }}{{ $labels.b }}{{ end }}').flat();
  const rule = { name: 'A', expr: 'up', forMs: 0, labels: [], annotations };
  const made = new RuleAlerts(rule as unknown as AlertingRule, []);
  const expansion = { nowMs: 0, zones: CONTEXT.zones, externalUrl: '', answers: new Map() };
  expect(runToCompletion(made.add([{ labels: LABELS, value: 1 }], expansion))).toBeNull();
  const texts = [...made.alerts.values()].flatMap((each) => [...labelPairs(each.annotations)]);
  expect(texts).toHaveLength(100);
  for (const [, text] of texts) expect(text).toMatch(/^<error expanding template: .* characters/);
});

describe('the texts of a notification', () => {
  const clock: Clock = { now: () => STARTED, monotonicMs: () => 0, after: () => () => undefined };
  const textsOf = (count: number) => {
    const alerts = Array.from({ length: count }, (_, i) => alert({ alertname: 'A', n: `${i}` }));
    const delivery = { externalUrl: '', notification: notification({ alerts }) };
    return notificationTexts(delivery, { clock, zones: CONTEXT.zones });
  };

  it('share their characters, and a URL is still rendered afterwards', () => {
    const { exact, faults, text } = textsOf(1);
    const megabyte = `{{ range 1000 }}${'x'.repeat(1_000)}{{ end }}`;
    const lengths = copies(100, megabyte).map(([, each]) => text(each).length);
    expect(lengths.filter((length) => length === 1_000_000)).toHaveLength(6);
    expect(faults).toHaveLength(94);
    expect(exact('http://hook/{{ .Status }}')).toBe('http://hook/firing');
  });

  it('share their steps, including the attempts with fewer alerts', () => {
    const { text } = textsOf(300);
    const loop = '{{ range .Alerts }}{{ range 400 }}{{ end }}{{ end }}done';
    const results = copies(50, loop).map(([, each]) => text(each));
    expect(results.filter((each) => each.endsWith('done')).length).toBeLessThan(13);
    expect(results.at(-1)).toMatch(/steps with this data\)$/);
  });

  it('are charged for each alert that .Alerts.Firing reads', () => {
    const { faults, text } = textsOf(5_000);
    text('{{ range .Alerts }}{{ $x := $.Alerts.Firing }}{{ end }}');
    expect(faults).toEqual([expect.stringContaining('steps')]);
  });
});
