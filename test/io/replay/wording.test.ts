/** The history tools print whole sentences and short numbers for people. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { fingerprint, labelsFrom } from '../../../src/commands/labels.ts';
import { evaluationLines, numberText } from '../../../src/io/base/lib/text/evaluation-text.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { whatIfCommand } from '../../../src/io/cli/what-if/what-if-command.ts';
import type { Scenario } from '../../support/scenario.ts';
import { ask, scenarioWith, recorded } from './incident.ts';

const HOOK = "webhook_configs: [{url: 'http://127.0.0.1:1/'}]";
const FILE = `
global: {resolve_timeout: 1d}
route:
  receiver: chat
  group_by: [alertname]
  group_wait: 5s
  group_interval: 1m
  routes:
    - {matchers: ['alertname="Disk"'], escalation: operations}
    - {matchers: ['alertname="Backup"'], mute_time_intervals: [always]}
    - {matchers: ['alertname="Swap"'], receiver: broken}
receivers: [{name: chat, ${HOOK}}, {name: broken, ${HOOK}}]
people: [{name: anabel, ${HOOK}}, {name: benedict, ${HOOK}}]
escalations:
  - {name: operations, steps: [{notify: [anabel], wait: 5m}, {notify: [benedict], wait: 30m}]}
time_intervals: [{name: always, time_intervals: [{weekdays: ['sunday:saturday']}]}]
inhibit_rules:
  - {source_matchers: ['alertname="DatacenterDown"'], target_matchers: ['alertname="InstanceDown"']}
checks:
  - {name: Load, series: 'servers.*.load', above: 8, for: 10s}
  - {name: Ratio, series: {errors: web.errors, all: web.all}, value: errors / all, above: 0.333333}
`;

function incident(): Scenario {
  const scenario = scenarioWith(FILE).answers('broken', 503, 503, 503, 400);
  scenario.push({ alertname: 'DatacenterDown' }).push({ alertname: 'InstanceDown', host: 'x' });
  for (const alertname of ['Disk', 'Backup', 'Swap']) scenario.push({ alertname });
  scenario
    .at('1:00')
    .readings({ 'servers.a.load': 8.031666666666668, 'servers.b.load': 8.00000012 });
  scenario.readings({ 'web.errors': 1, 'web.all': 3 });
  scenario.at('2:00').silence('s-1', ['host="x"'], { until: '6:00' });
  const alerts = [fingerprint(labelsFrom([['alertname', 'Disk']]))];
  const ack = { alerts, author: 'anabel', comment: '', durationMs: null };
  scenario.at('3:00').append({ kind: 'ack', ...ack, before: scenario.log.length + 1 });
  scenario.readings({ 'servers.a.load': 1 });
  scenario.at('3:30').readings({ 'servers.a.load': 9 });
  scenario.at('4:00').readings({ 'servers.a.load': 1 });
  return scenario.at('8:00');
}

const INCIDENT = incident();

async function printed(
  command: Parameters<typeof ask>[0],
  ...flags: readonly string[]
): Promise<string> {
  return (await ask(command, await recorded(INCIDENT, [5]), ...flags)).lines.join('\n');
}

describe('a number', () => {
  test('is rounded in explain, the timeline and the report, but never onto its threshold', async () => {
    for (const text of [
      await printed(explainCommand, 'Load'),
      await printed(replayCommand, '--what', 'breach', '-o', 'wide'),
      await printed(reportCommand, '-o', 'md'),
    ]) {
      expect(text).toContain(' 8.03167 is above 8');
      expect(text).toContain(' 8.0000001 is above 8');
    }
  });

  test('of an expression check differs from its threshold in every line', async () => {
    const text = await printed(explainCommand, 'Ratio');
    expect(text).toContain('errors / all = 0.3333333\n');
    expect(text).toContain('firing: 0.3333333 is above 0.333333');
  });

  test('differs from a number that an expression compares it with', () => {
    const terms = [
      { text: 'avg(a, 1m)', value: 5.0000001 },
      { text: 'avg(a, 1m) > 5', value: 1 },
    ];
    expect(evaluationLines({ inputs: [], levels: [], terms })).toContain('avg(a, 1m) = 5.0000001');
  });

  test('stays exact in JSON', async () => {
    const text = await printed(replayCommand, '--what', 'breach', '-o', 'jsonl');
    expect(text).toContain('"value":8.031666666666668');
  });

  test('stays on its side of any threshold', async () => {
    const near = fc.double({ min: -1e-5, max: 1e-5, noNaN: true });
    const any = fc.double({ min: -1e20, max: 1e20, noNaN: true });
    await fc.assert(
      fc.property(fc.oneof(any, fc.integer()), near, (threshold, offset) => {
        const value = threshold * (1 + offset);
        const shown = Number(numberText(value, [threshold]));
        expect([shown < threshold, shown > threshold]).toEqual([
          value < threshold,
          value > threshold,
        ]);
      }),
    );
  });

  test.each([
    [0, '0'],
    [1 / 3, '0.333333'],
    [12_345_678.9, '12345679'],
    [Infinity, 'Infinity'],
  ])('%d without a threshold is %s', (value, text) => {
    expect(numberText(value)).toBe(text);
  });
});

describe('a sentence', () => {
  test('of the timeline names each cause of muting with one verb', async () => {
    const text = await printed(replayCommand, '--what', 'withhold', '-o', 'wide');
    expect(text).toContain('; 1 inhibited by DatacenterDown and muted by silence s-1 of alice;');
    expect(text).toContain('; 1 muted by time interval always;');
  });

  test.each([
    ['InstanceDown', 'chat', 'the alert is inhibited by DatacenterDown'],
    ['Backup', 'chat', 'the alert is muted by time interval always'],
    ['Disk', 'benedict', 'benedict was not reached: anabel acknowledged first'],
    ['Swap', 'broken', 'the receiver was notified at 01:05'],
  ])('answers why %s did not reach %s', async (alert, receiver, answer) => {
    const text = await printed(explainCommand, alert, '--why-not', receiver);
    expect(text).toContain(`why not ${receiver}: ${answer}`);
  });

  test('of a history says what mutes the alert, and that a resolution was sent', async () => {
    expect(await printed(explainCommand, 'Backup')).toContain(
      'nothing was sent to chat by webhook: muted by time interval always',
    );
    expect(await printed(explainCommand, 'Load')).toContain(
      'chat was told by webhook that it resolved',
    );
  });

  test('of a report counts attempts once, and names the setting that stops flapping', async () => {
    const text = await printed(reportCommand, '-o', 'md');
    expect(text).toContain('not reached by webhook: 503 (3 tries of 1 notification) |');
    expect(text).toContain('| 1 (0 with for: 31s) |');
  });

  test('of a what-if names the alert that waits', async () => {
    const text = await printed(whatIfCommand, '--set', 'route.group_wait=30s', '-o', 'wide');
    expect(text).toContain('25s later; B: Disk waits for the next tick of its group at 00:30');
  });
});
