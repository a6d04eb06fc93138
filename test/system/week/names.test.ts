/** One table of alerts. Each has the same name, place and ending in messages, link page, browser, `explain` and report. */

import { expect, onTestFinished, test, vi } from 'vitest';
import type { Batch } from '../../../src/commands/command.ts';
import { alertName } from '../../../src/io/base/lib/text/alert-names.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { eventJson } from '../../../src/io/replay/timeline/event-json.ts';
import {
  eventsOf,
  textsOfEvent,
  type TimelineEvent,
} from '../../../src/io/replay/timeline/timeline-event.ts';
import { titleOf } from '../../../src/io/web/components/notifications/alert-title.ts';
import { encodeBatch } from '../../../src/log/codec.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import { record, temporaryFolder } from '../../io/cli/recording.ts';
import { KEY } from '../../io/daemon/http/tocsin/intake-harness.ts';
import { ask } from '../../io/replay/incident.ts';
import { InstantNode } from '../../support/instant-node.ts';
import { Week, type Alert } from './week.ts';

const INTAKES = `intakes: [{name: zabbix, key: ${KEY}, close_after: 8m, routes: [{escalation: ops}]}]`;
const CHECKS =
  "checks: [{name: DiskFull, series: '*.disk', above: 95, annotations: {summary: Too much}}]";

const alert = (labels: Alert['labels']): Alert => ({
  labels,
  annotations: { summary: 'Too much' },
});
const BACKLOG = alert({ alertname: 'Backlog', instance: 'mq-1', queue: 'mail' });
const MOUNT = alert({ alertname: 'Inodes', host: 'db-1', instance: 'x:9100', mountpoint: '/var' });
const FIRE = alert({ alertname: 'Fire' });

const reads = (week: Week) =>
  week.posts('/tocsin/v1/observations', [{ series: 'db-1.disk', value: 97 }]);
const triggers = (week: Week) =>
  week.toolSends('trigger', '4711', {
    annotations: { summary: '[FIRING:1] Disk is full', host: 'db-1' },
  });
const OF_INTAKE = 'Disk is full (zabbix, critical, db-1)';

interface Case {
  readonly title: string;
  readonly ending: 'resolved' | 'expired' | 'ended' | 'closed';
  /** How the page of a link words the ending. */
  readonly sentence: string;
  readonly begins: (week: Week) => unknown;
  /** Absent if the alert ends by itself. */
  readonly ends?: (week: Week) => unknown;
}

const RESOLVED = { ending: 'resolved', sentence: 'have resolved' } as const;
const EXPIRED = { ending: 'expired', sentence: 'no longer reported by its sender' } as const;

const CASES: readonly Case[] = [
  {
    title: 'Backlog on mq-1 queue=mail',
    ...RESOLVED,
    begins: (week) => week.fires(BACKLOG),
    ends: (week) => week.heals(BACKLOG),
  },
  {
    title: 'Fire',
    ...RESOLVED,
    begins: (week) => week.fires(FIRE),
    ends: (week) => week.heals(FIRE),
  },
  { title: 'Inodes on db-1 /var', ...EXPIRED, begins: (week) => week.firesOnce(MOUNT) },
  {
    title: 'DiskFull on db-1.disk',
    ending: 'ended',
    sentence: 'A change of the configuration has ended',
    begins: reads,
    ends: (week) => week.changesSections(INTAKES),
  },
  {
    title: 'DiskFull on db-1.disk',
    ending: 'ended',
    sentence: 'has ended an alert of this message by forgetting its series',
    begins: reads,
    ends: (week) => week.posts('/tocsin/v1/series/forget', { match: 'db-1.disk', author: 'ben' }),
  },
  {
    title: OF_INTAKE,
    ...RESOLVED,
    begins: triggers,
    ends: (week) => week.toolSends('close', '4711'),
  },
  { title: OF_INTAKE, ...EXPIRED, begins: triggers },
  {
    title: OF_INTAKE,
    ending: 'closed',
    sentence: 'ben has closed an alert',
    begins: triggers,
    ends: (week) =>
      week.posts('/tocsin/v1/alerts/close', { filter: '{intake_id="4711"}', author: 'ben' }),
  },
];

/** Plays the life of one alert. Returns what people have read, and the entries that the node has folded. */
async function play({ begins, ends }: Case) {
  const fold = vi.spyOn(InstantNode.prototype, 'fold');
  onTestFinished(() => fold.mockRestore());
  const opensLink = (week: Week) => week.opensLink('ana');
  const lines = await Week.play(
    {
      '03:00': begins,
      '03:02': opensLink,
      '03:03': ends ?? null,
      '03:09': opensLink,
      '03:12': null,
    },
    // An unanswered alert expires only after a round of its policy.
    { sections: `${INTAKES}\n${CHECKS}`, steps: '[{notify: [primary], wait: 7m}]' },
    false,
  );
  const batches: Batch[] = [];
  for (const [i, { value }] of fold.mock.results.entries())
    if (value.ok)
      batches[value.index - 1] = { at: value.at, commands: fold.mock.calls[i]?.[0] ?? [] };
  // The node starts at the newest reducer version, but a log has to switch to that version.
  const { at, commands } = batches[0] as Batch;
  batches[0] = { at, commands: [{ kind: 'reducers', version: REDUCERS_MAX }, ...commands] };
  return {
    messages: lines
      .filter(({ channel, to }) => to === 'ana' && channel.startsWith('ntfy'))
      .map(({ text }) => text),
    pages: lines.filter(({ text }) => text.includes('opens the link')).map(({ text }) => text),
    batches,
  };
}

function timelineOf(batches: readonly Batch[]): readonly TimelineEvent[] {
  const projection = new Projection(INITIAL_STATE);
  return batches.flatMap((batch, i) => {
    const before = projection.state;
    const transitions = projection.apply(i + 1, batch);
    const entry = { term: 1, before, after: projection.state };
    return transitions.flatMap((each) => eventsOf(each, { index: i + 1, at: batch.at }, entry));
  });
}

test.each(CASES)('$title: $sentence', async (each) => {
  const { ending, sentence, title } = each;
  const { batches, messages, pages } = await play(each);

  // A message adds the severity of a check in parentheses.
  const [first, last] = [messages[0], messages.at(-1)].map((text) =>
    text?.replace(' (critical)', ''),
  );
  expect(first?.split(/: | \| |\n/)[0]).toBe(`[FIRING:1] ${title}`);
  expect(last).toContain(`[${ending.toUpperCase()}] ${title}`);

  expect(pages[0]?.split(/reads: |: (?=Too much)| 1 alert to acknowledge| Acknowledge as/)[1]).toBe(
    title,
  );
  expect(pages[1]).toContain(sentence);

  const events = timelineOf(batches).filter(({ what }) => what === 'firing' || what === 'resolved');
  const { annotations, fingerprint, labels } = eventJson(events[0] as TimelineEvent) as Alert & {
    fingerprint: string;
  };
  expect(titleOf(labels, annotations)).toBe(title);
  expect(events.map((event) => textsOfEvent(event).label)).toEqual(['fired', ending]);

  const folder = await temporaryFolder();
  await record(folder, { batches: batches.map((batch) => encodeBatch(batch)) });
  const [heading, problem] = (await ask(explainCommand, folder, fingerprint)).text.split('\n');
  expect(problem?.trim().split(': ')[0]).toBe(title);
  expect(heading).toContain(`, ${ending} 2024-`);

  expect((await ask(reportCommand, folder, '-o', 'md')).text).toContain(
    `**${title}, ${ending} 2024-`,
  );
});

test("the list of alerts and History leave out a sender's status tag, as messages do", () => {
  const labels = { alertname: 'grafana', intake: 'grafana' };
  expect(alertName(labels, { summary: '[FIRING:1] Disk is full' })).toBe('Disk is full');
});

test('a confirmation tells the alert of production from its twin in staging', () => {
  const labels = { alertname: 'DiskFull', instance: 'db-1', severity: 'critical' };
  expect(titleOf({ ...labels, env: 'staging' })).toBe('DiskFull on db-1 (staging)');
  expect(titleOf({ ...labels, cluster: 'eu', namespace: 'shop' })).toBe(
    'DiskFull on db-1 (eu, shop)',
  );
});
