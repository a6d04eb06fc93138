/** Heartbeats in the fold: pings, deadlines, cron, gaps, reloads and capacity. */

import { describe, expect, it } from 'vitest';
import { alertTexts } from '../../../src/io/base/template/alert-texts.ts';
import { heartbeatStatus } from '../../../src/io/service/queries/sources/heartbeats.ts';
import { owesSignOfLife } from '../../../src/projections/decisions/next-commands.ts';
import { config, heartbeat, span, type HeartbeatSketch } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';

const configWith = (...sketches: readonly HeartbeatSketch[]) =>
  config(sketches.length === 0 ? {} : { heartbeats: sketches.map(heartbeat) });

const scenarioWith = (...sketches: readonly HeartbeatSketch[]) =>
  new Scenario({ config: configWith(...sketches) });

const eventsOf = (scenario: Scenario) => scenario.timeline('overdue', 'resolved');
const annotationsOf = (scenario: Scenario) =>
  scenario.firing().map(({ texts }) => ({ ...alertTexts(texts) }));
const statusOf = ({ state }: Scenario) => heartbeatStatus(state, 'backup');

describe('an interval', () => {
  it('counts from the definition, then from each ping, and only a success resolves', () => {
    const scenario = scenarioWith({});
    expect(statusOf(scenario)).toMatchObject({
      state: 'new',
      lastPingAt: null,
      dueAt: '2026-01-05T00:10:00.000Z',
    });
    scenario.at('13:00').ping('backup', 'log').ping('backup', 'start');
    expect(annotationsOf(scenario)).toEqual([{ reason: 'late' }]);
    scenario.at('14:00').ping('backup');
    expect(statusOf(scenario)).toMatchObject({ state: 'up', dueAt: '2026-01-05T00:24:00.000Z' });
    scenario.at('25:00').ping('backup', 'log').at('59:00');
    expect(eventsOf(scenario)).toEqual([
      '12:00 overdue backup: late',
      '14:00 resolved backup: recovered',
      '26:00 overdue backup: late',
    ]);
  });

  it('does not postpone an overrun, which counts from the newest start', () => {
    const scenario = scenarioWith({})
      .ping('backup', 'start')
      .at('1:00')
      .ping('backup', 'start')
      .at('20:00');
    expect(eventsOf(scenario)).toEqual(['3:00 overdue backup: overrun']);
    expect(annotationsOf(scenario)).toEqual([{ reason: 'overrun' }]);
  });
});

describe('a failure', () => {
  it.each(['{{ $value }} {{ .Labels.x', '{{{{{ "a" }}}\n\\', '{{- $value -}} ', '{{'.repeat(500)])(
    'has its output as text beside the templates of the file: %#',
    (output) => {
      const scenario = scenarioWith({
        annotations: { summary: '{{ $labels.alertname }} is down' },
      });
      scenario.ping('backup', 'fail', output);
      expect(annotationsOf(scenario)).toEqual([
        { summary: 'backup is down', reason: 'failed', output },
      ]);
    },
  );

  it('replaces the reason of a firing alert, and counts as a ping', () => {
    const scenario = scenarioWith({}).at('15:00').ping('backup', 'fail', 'disk full');
    expect(scenario.timeline('firing')).toEqual(['12:00 firing backup']);
    expect(statusOf(scenario)).toMatchObject({ state: 'down', dueAt: '2026-01-05T00:25:00.000Z' });
    expect(annotationsOf(scenario.at('59:00'))).toEqual([
      { reason: 'failed', output: 'disk full' },
    ]);
  });
});

describe('cron', () => {
  const cron = '*/20 * * * *';

  it('is due at its next time after the definition, and after each ping', () => {
    const scenario = scenarioWith({ cron })
      .at('25:00')
      .ping('backup')
      .at('30:00')
      .ping('backup')
      .at('59:00');
    expect(eventsOf(scenario)).toEqual([
      '22:00 overdue backup: late',
      '25:00 resolved backup: recovered',
      '42:00 overdue backup: late',
    ]);
  });

  it('is recorded by the next leader if one dies after a ping', () => {
    const scenario = scenarioWith({ cron }).at('21:00').dies().ping('backup');
    expect(statusOf(scenario)?.dueAt).toBe('2026-01-05T00:40:00.000Z');
    expect(eventsOf(scenario.at('22:00').leads('node-2').at('59:00'))).toEqual([
      '42:00 overdue backup: late',
    ]);
  });

  it('ignores a time that a reload has overtaken', () => {
    const scenario = scenarioWith({ cron })
      .dies()
      .config(configWith({ cron: '30 * * * *' }));
    const outdated = { expression: cron, zone: 'UTC' };
    scenario.append({
      kind: 'schedule',
      heartbeat: 'backup',
      cron: outdated,
      after: scenario.now,
      dueAt: 1,
    });
    expect(eventsOf(scenario.leads('node-2').at('59:00'))).toEqual(['32:00 overdue backup: late']);
  });

  it('follows the clock after log time was set forward', () => {
    const scenario = scenarioWith({ cron }).at('1:00').dies();
    const previousAt = scenario.now;
    scenario.at('31:00').commit({ kind: 'lead', node: 'node-1', previousAt, stepMs: span('30m') });
    expect(eventsOf(scenario.leads('node-1').at('59:00'))).toEqual(['42:00 overdue backup: late']);
  });
});

describe('a gap', () => {
  it.each([
    [{}, '5:00', '25:00', '32:00'],
    [{ cron: '10 * * * *' }, '1:00', '9:00', '12:00'],
    [{ cron: '10 0 * * *' }, '5:00', '25:00', '27:00'],
    // A minute was left, and the job gets two to return.
    [{ cron: '10 0 * * *' }, '11:00', '25:00', '27:00'],
  ])('is left out of %j from %s to %s', (sketch, from, to, firesAt) => {
    const scenario = scenarioWith(sketch).at(from).dies().at(to).leads('node-2').at('59:00');
    expect(eventsOf(scenario)).toEqual([`${firesAt} overdue backup: late`]);
  });

  it('is left out of the grace of a start, which then lasts two minutes', () => {
    const scenario = scenarioWith({ interval: '1d' })
      .ping('backup', 'start')
      .at('1:00')
      .dies()
      .at('6:00')
      .leads('node-2');
    expect(eventsOf(scenario.at('9:00'))).toEqual(['8:00 overdue backup: overrun']);
  });

  it('begins at most ten seconds early after a crash', () => {
    const { now, state } = scenarioWith({});
    expect(owesSignOfLife(state, now + span('10s'), now)).toBe(true);
  });
});

describe('a reload', () => {
  it('keeps the time of an unchanged heartbeat, and applies a schedule from the last ping', () => {
    const scenario = scenarioWith({}, { name: 'sync', interval: '1h' })
      .at('1:00')
      .ping('sync')
      .at('5:00');
    scenario.config(configWith({}, { name: 'sync', cron: '3 * * * *', grace: '4m' })).at('20:00');
    expect(eventsOf(scenario)).toEqual(['7:00 overdue sync: late', '12:00 overdue backup: late']);
  });

  it('keeps a heartbeat down under new annotations, labels and schedule', () => {
    const scenario = scenarioWith({}).at('15:00');
    scenario.config(configWith({ interval: '1d', annotations: { team: 'db' } }));
    expect(annotationsOf(scenario)).toEqual([{ reason: 'late', team: 'db' }]);
    scenario.config(configWith({ labels: { severity: 'page' } }));
    expect(scenario.firing().map(({ labels }) => labels['severity'])).toEqual(['page']);
  });

  it('keeps the alert and the group of each former name until the job succeeds', () => {
    const scenario = scenarioWith({}).at('15:00');
    const sizes = () => [scenario.state.alerts.size, scenario.state.groups.size];
    for (const name of ['dump', 'export']) scenario.config(configWith({ name })).wait('1h');
    expect(sizes()).toEqual([3, 3]);
    for (let i = 0; i < 6; i++) scenario.ping('export').wait('10m');
    expect(sizes()).toEqual([0, 0]);
  });

  it('resolves a removed heartbeat, and ignores its pings', () => {
    const scenario = scenarioWith({}).at('15:00').config(configWith()).ping('backup');
    expect(scenario.timeline('resolved', 'ignored')).toEqual([
      '15:00 resolved backup: check changed',
      '15:00 ignored ping: no such heartbeat',
    ]);
  });
});

it('tries an alert again until there is capacity', () => {
  const scenario = scenarioWith({})
    .append({ kind: 'room', rows: 0 })
    .ping('backup', 'fail', 'lost?');
  scenario.at('1:05').append({ kind: 'room', rows: 100 }).at('2:00');
  expect(scenario.timeline('alertDeferred', 'firing')).toEqual([
    '0:00 alertDeferred backup',
    '1:10 firing backup',
  ]);
  expect(annotationsOf(scenario)).toEqual([{ reason: 'failed', output: 'lost?' }]);
});
