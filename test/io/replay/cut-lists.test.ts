/** Counts do not come from lists that are cut, and what is cut says so. */

import { describe, expect, it } from 'vitest';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { ReceiverAttempts } from '../../../src/io/replay/report/attempts.ts';
import { Notifications } from '../../../src/io/replay/report/notifications.ts';
import { LINES_MAX, StoryLines } from '../../../src/io/replay/story/story-lines.ts';
import type { EventOf } from '../../../src/io/replay/timeline/timeline-event.ts';
import { reportSchema } from '../../../src/io/service/api/report.ts';
import { config, route } from '../../support/scenario-config.ts';
import { Scenario } from '../../support/scenario.ts';
import { record, temporaryFolder } from '../cli/recording.ts';
import { ask, scenarioWith, FILE } from './incident.ts';

async function stored(scenario: Scenario): Promise<string> {
  const folder = await temporaryFolder();
  await record(folder, { batches: scenario.log });
  return folder;
}

describe('a long outage', () => {
  it('has all its attempts in a report and in "why not", and lasts until the last one', async () => {
    const scenario = new Scenario({ config: config({ route: route({ interval: '10s' }) }) });
    scenario.answers('team', ...Array.from({ length: 520 }, () => 503));
    const folder = await stored(
      scenario.push({ alertname: 'Down' }, { until: '9:00:00' }).at('40:00'),
    );
    const json = await ask(reportCommand, folder, '-o', 'json');
    const attempts = reportSchema.parse(JSON.parse(json.text)).notifications[0]?.attempts ?? [];
    expect(attempts).toHaveLength(521);
    const lastFailure = attempts.at(-2)?.at ?? '';
    const { text } = await ask(reportCommand, folder, '-o', 'html');
    expect(text).toContain('520 attempts failed');
    expect(text).toMatch(new RegExp(`not reached: [^<]*${lastFailure.slice(11, 19)}`));
    const why = await ask(explainCommand, folder, 'Down', '--why-not', 'team', '--to', lastFailure);
    expect(why.text).toContain('520 attempts failed');
  });

  it('keeps its count and its end when its times are merged', () => {
    const attempts = new ReceiverAttempts();
    for (let at = 1; at <= 10_000; at++) attempts.take('retry', at * 1_000);
    expect(attempts.failed.all.length).toBeLessThanOrEqual(2_000);
    expect(attempts.failures).toBe(10_000);
    expect(attempts.outages).toMatchObject([{ from: 1_000, to: 10_000_000 }]);
  });

  it('keeps its last attempt beyond the limit of attempts, and counts the others', () => {
    const notifications = new Notifications();
    const about = { notification: '1.0', integration: 'a', firing: [], resolved: [], detail: '' };
    for (let at = 1; at <= 200_005; at++) {
      const event = { ...about, at, index: at, status: 503, result: 'retry' };
      notifications.onOutcome(event as unknown as EventOf<'outcome'>, null);
    }
    const [only] = notifications.all;
    expect([only?.moreAttempts, only?.attempts.at(-1)?.at]).toEqual([5, 200_005]);
  });
});

it('a line of a history counts no further event once it has been folded', () => {
  const lines = new StoryLines();
  const content = { what: 'not reached', key: 'not reached' } as const;
  const first = lines.add(
    { at: 0, index: 0 },
    { ...content, text: '503 (2 tries of 1 notification)' },
  );
  first.textWithoutTries = '503';
  for (let at = 1; at <= LINES_MAX; at++) lines.add({ at, index: at }, { ...content, text: '503' });
  expect(lines.has(first)).toBe(false);
  expect(lines.all).toMatchObject([{ text: '503', times: LINES_MAX }, { times: 1 }]);
});

describe('a group of over a thousand alerts', () => {
  it('is whole in noise and in a search, and a report says which alerts it has not measured', async () => {
    const scenario = new Scenario();
    const alerts = Array.from({ length: 1_010 }, (_, i) => ({
      labels: ['alertname', 'Down', 'host', `host-${i}-end`],
      annotations: [],
      startsAt: scenario.now,
      endsAt: scenario.now + 3_600_000,
      generatorUrl: '',
    }));
    const folder = await stored(
      scenario.append({ kind: 'alerts', source: 'P', alerts }).at('1:00'),
    );
    const noise = await ask(noiseCommand, folder, '--group-by', 'host', '-o', 'csv');
    expect(new Set(noise.lines.slice(1).map((line) => line.replace(/^[^,]*/, ''))).size).toBe(1);
    const last = scenario.notifications[0]?.alerts.at(-1)?.labels[3] ?? '';
    expect((await ask(replayCommand, folder, '--text', last)).text).toContain('was notified');
    const { text } = await ask(reportCommand, folder, '-o', 'md');
    expect(text).toContain('of the first 100 alerts');
    expect(text).toContain('Not listed: 910 alerts without a history or a delay');
  });
});

it('the timeline renders the annotations of an alert without a reading', async () => {
  const check =
    "{name: Quiet, series: 'q.*', missing: 10s, annotations: {summary: '{{ $labels.series }} is quiet'}}";
  const scenario = scenarioWith(`${FILE}  - ${check}\n`, 8).reading('q.a', 1).at('1:00');
  const { text } = await ask(replayCommand, await stored(scenario), '-o', 'json');
  expect(text).toContain('"summary":"q.a is quiet"');
});
