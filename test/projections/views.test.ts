/** What the API and the status page show: status of alerts, pending checks, and rendered texts. */

import { describe, expect, it } from 'vitest';
import { alertTexts } from '../../src/io/base/template/alert-texts.ts';
import { pendingAlerts } from '../../src/projections/views/views.ts';
import { check, config, inhibit, interval, receiver, route } from '../support/scenario-config.ts';
import { Scenario } from '../support/scenario.ts';

describe('an alert', () => {
  it('names its receivers, and every reason for which it is muted', () => {
    const scenario = new Scenario({
      config: config({
        route: route({
          to: 'b',
          routes: [
            route({ to: 'b', when: ['x=1'], continue: true, mute: ['always'] }),
            route({ to: 'a', when: ['x=1'], mute: ['always'] }),
          ],
        }),
        receivers: [receiver('a'), receiver('b')],
        inhibitRules: [inhibit('alertname=Source', 'x=1')],
        timeIntervals: [interval('always', {})],
      }),
    });
    scenario.silence('s2', ['x=1'], { until: '1:00:00' }).silence('s1', ['x=1'], { until: '1:00' });
    scenario.push({ alertname: 'Source' }).push({ alertname: 'Target', x: '1' }).at('2:00');
    const source = scenario.firing().find(({ labels }) => labels['alertname'] === 'Source');
    const target = scenario.firing().find(({ labels }) => labels['alertname'] === 'Target');
    expect(source).toMatchObject({
      receivers: ['b'],
      causes: [],
    });
    expect(target).toMatchObject({
      receivers: ['a', 'b'],
      causes: [
        { kind: 'inhibition', subject: source?.fingerprint },
        { kind: 'interval', subject: 'always' },
        { kind: 'silence', subject: 's2' },
      ],
    });
  });

  it('is muted by an interval only if every group of it is', () => {
    const scenario = new Scenario({
      config: config({
        route: route({
          routes: [
            route({ when: ['x=1'], continue: true, mute: ['always'] }),
            route({ when: ['x=1'], by: ['x'] }),
          ],
        }),
        timeIntervals: [interval('always', {})],
      }),
    });
    scenario.push({ alertname: 'A', x: '1' });
    expect(scenario.firing()[0]?.causes).toEqual([]);
  });

  it('is listed in the order of fingerprints, whatever the order of the pushes', () => {
    const names = ['A', 'B', 'C', 'D', 'E'];
    const there = new Scenario();
    const back = new Scenario();
    for (const alertname of names) there.push({ alertname });
    for (const alertname of names.toReversed()) back.push({ alertname });
    const order = there.firing().map(({ fingerprint }) => fingerprint);
    expect(order).toEqual(order.toSorted());
    expect(back.firing().map(({ fingerprint }) => fingerprint)).toEqual(order);
  });
});

describe('texts', () => {
  const annotations = {
    summary: 'CPU of {{ $labels.series }} is {{ $value }}',
    again: '{{.Labels.severity}} {{ .Value }} {{ $labels.nothing }}|{{ unknown }}',
  };

  it('of a check are rendered when they are sent', () => {
    const model = config({ checks: [check({ labels: { severity: 'page' }, annotations })] });
    const scenario = new Scenario({ config: model }).reading('servers.a.cpu', 95.5).at('1:00');
    const [told] = scenario.notifications[0]?.alerts ?? [];
    if (told === undefined) throw new Error('there is no notification');
    const [shown] = scenario.firing();
    expect(alertTexts(told)).toEqual({
      summary: 'CPU of servers.a.cpu is 95.5',
      again: 'page 95.5 |{{ unknown }}',
    });
    expect(shown && alertTexts(shown.texts)).toEqual(alertTexts(told));
  });

  it('of a pushed alert are not rendered', () => {
    const scenario = new Scenario().push({ alertname: 'A' }, { annotations });
    const [shown] = scenario.firing();
    expect(shown && alertTexts(shown.texts)).toEqual(annotations);
  });

  it('a label may have any name, even one that every object has', () => {
    const scenario = new Scenario().push(
      Object.fromEntries([
        ['__proto__', 'a'],
        ['constructor', 'b'],
      ]),
    );
    expect(Object.entries(scenario.firing()[0]?.labels ?? {})).toEqual([
      ['__proto__', 'a'],
      ['constructor', 'b'],
    ]);
  });
});

describe('pending checks', () => {
  it('are listed until they fire', () => {
    const scenario = new Scenario({ config: config({ checks: [check({ for: '5m' })] }) });
    scenario.readings({ 'servers.a.cpu': 95, 'servers.b.cpu': 96 }).at('1:00');
    scenario.reading('servers.a.cpu', 50);
    expect([...pendingAlerts(scenario.state)]).toEqual([
      {
        check: 'HighCpu',
        deferredBy: null,
        series: 'servers.b.cpu',
        labels: { alertname: 'HighCpu', series: 'servers.b.cpu' },
        since: scenario.now - 60_000,
        firesAt: scenario.now + 240_000,
        value: 96,
      },
    ]);
    expect([...pendingAlerts(scenario.at('5:00').state)].filter(Boolean)).toEqual([]);
  });
});
