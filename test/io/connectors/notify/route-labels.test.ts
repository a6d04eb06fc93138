/** The labels of routes, from the configuration file to the texts of a notification. */

import { describe, expect, it } from 'vitest';
import { labelsFrom } from '../../../../src/commands/labels.ts';
import type { Clock } from '../../../../src/io/base/ports/system.ts';
import { readConfig } from '../../../../src/io/config/read.ts';
import { notificationTexts } from '../../../../src/io/connectors/notify/notification-texts.ts';
import { routeLabelsOf } from '../../../../src/projections/fold/state/match/route-labels.ts';
import {
  groupOf,
  routesOf,
  routingOf,
} from '../../../../src/projections/fold/state/match/routing.ts';
import { CONTEXT } from '../../base/template/sample.ts';
import { alert, notification, STARTED } from './notifications.ts';

const clock: Clock = { now: () => STARTED, monotonicMs: () => 0, after: () => () => undefined };

const SOURCE = `
receivers: [{name: team}]
delivery_failures: {receiver: team}
route:
  receiver: team
  labels: {owner: ops, title: '{{ len .Alerts }} for {{ routeLabels "owner" }}'}
  routes:
    - matchers: [service=db]
      labels: {owner: dba}
      routes:
        - {matchers: [env=test], labels: {owner: ''}}
        - {matchers: [env=live], continue: true, labels: {owner: first}}
        - {matchers: [env=live]}
    - matchers: [service=web]
    - matchers: [service=odd]
      labels:
        a: '{{ routeLabels "b" }}'
        b: '{{ routeLabels "a" }}'
        broken: '{{ end }}'
        owner: '{{ .CommonLabels.owner }} {{ .NotificationReason }}'
`;

const read = readConfig(SOURCE, { file: 'c' });
if (!read.ok) throw new Error(JSON.stringify(read.problems));
const { command, warnings } = read;

/** The texts of each notification about an alert. */
function textsFor(given: Record<string, string>) {
  const labels = labelsFrom(Object.entries(given));
  return routesOf(routingOf(command.config), labels).map((node) => {
    const { key, text } = groupOf(node, labels);
    const about = notification({
      group: key,
      groupText: text,
      receiver: 'team',
      alerts: [alert(given)],
    });
    const delivery = { externalUrl: '', notification: about, ...routeLabelsOf(command, about) };
    return notificationTexts(delivery, { clock, zones: CONTEXT.zones });
  });
}

describe('labels of routes', () => {
  it.each<[Record<string, string>, readonly string[]]>([
    [{ service: 'other' }, ['ops|1 for ops|']],
    [{ service: 'web' }, ['ops|1 for ops|']],
    [{ service: 'db' }, ['dba|1 for dba|']],
    [{ service: 'db', env: 'test' }, ['|1 for |']],
    [{ service: 'db', env: 'live' }, ['first|1 for first|', 'dba|1 for dba|']],
  ])('are inherited and replaced on the way of %j', (labels, expected) => {
    const template =
      '{{ .RouteLabels.owner }}|{{ routeLabels "title" }}|{{ routeLabels "constructor" }}';
    expect(textsFor(labels).map(({ text }) => text(template))).toEqual(expected);
  });

  it('are rendered once, and left out if they fail', () => {
    const [texts] = textsFor({ service: 'odd', owner: '{{ 1 }}' });
    expect(texts?.data.RouteLabels).toEqual({
      owner: '{{ 1 }} unknown',
      title: '1 for {{ 1 }} unknown',
    });
    expect(texts?.text('{{ routeLabels "owner" }}')).toBe('{{ 1 }} unknown');
    expect(texts?.faults).toEqual([
      expect.stringMatching(/^route label "a": .*route label "a" refers to itself$/),
      expect.stringMatching(/^route label "b": /),
      expect.stringMatching(/^route label "broken": /),
    ]);
    expect(warnings.map(({ path }) => path)).toEqual(['route.routes[2].labels.broken']);
  });
});

describe('labels of routes that the API defines', () => {
  const templates = [{ name: 'a.tmpl', text: '{{ define "key" }}hunter2{{ end }}' }];
  const textsOf = (labels: Record<string, string>, definedLabels: readonly string[]) => {
    const about = notification({ alerts: [alert({ alertname: 'A' })] });
    const routeLabels = labelsFrom(Object.entries(labels));
    const delivery = { externalUrl: '', notification: about, templates, routeLabels };
    return notificationTexts({ ...delivery, definedLabels }, { clock, zones: CONTEXT.zones });
  };

  it('can call the default templates, and no template of the file', () => {
    const call = '{{ template "key" }}';
    const labels = { file: call, own: call, usual: '{{ template "__alertmanager" }}' };
    const { data, faults } = textsOf(labels, ['own', 'usual']);
    expect(data.RouteLabels).toEqual({ file: 'hunter2', usual: 'Alertmanager' });
    expect(faults).toEqual([expect.stringMatching(/^route label "own": .*"key" not defined$/)]);
  });

  it('share one budget, and leave the budget of the labels of the file alone', () => {
    const long = `{{ range 40 }}${'x'.repeat(1_000)}{{ end }}`;
    const { data, faults } = textsOf({ a: long, b: long, c: long }, ['a', 'b']);
    expect(Object.keys(data.RouteLabels)).toEqual(['a', 'c']);
    expect(faults).toEqual([expect.stringMatching(/^route label "b": .* characters/)]);
  });
});
