/** What the tools that read a log say about the escalation steps that had nobody to notify. */

import { expect, test } from 'vitest';
import { fingerprint, labelsFrom } from '../../../src/commands/labels.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { replaySchema } from '../../../src/io/cli/history/replay-documents.ts';
import { replayCommand } from '../../../src/io/cli/history/replay.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import type { Scenario } from '../../support/scenario.ts';
import { record, temporaryFolder } from '../cli/recording.ts';
import { ask, scenarioWith } from './incident.ts';

const hook = (more = ''): string => `webhook_configs: [{url: 'http://127.0.0.1:1/'${more}}]`;
const turns = (people: string): string =>
  `rotations: [{people: ${people}, start: 2026-01-01T00:00, shift: 52w}]`;

/** Returns a scenario in which the alert Disk has fired. Each item of `steps` lists the names that a step notifies. */
function firing(steps: readonly string[], urgency = 'high'): Scenario {
  return scenarioWith(`
global: {resolve_timeout: 1d}
route: {receiver: chatroom, escalation: ops, group_wait: 0s}
receivers: [{name: chatroom, ${hook()}}]
people:
  - {name: ana, ${hook()}}
  - {name: zoe, ${hook()}}
  - {name: quentin, ${hook(', urgency: high')}}
schedules:
  - {name: data, ${turns('[[], ana]')}}
  - {name: web, ${turns('[[], zoe]')}}
  - {name: quiet, ${turns('[quentin]')}}
escalations:
  - {name: ops, urgency: ${urgency}, steps: [${steps.map((names) => `{notify: [${names}], wait: 10m}`).join()}]}
`).push({ alertname: 'Disk' });
}

async function recorded({ log }: Scenario): Promise<string> {
  const folder = await temporaryFolder();
  await record(folder, { batches: log, snapshotsAt: [] });
  return folder;
}

/** Returns what `tocsin explain` says about each step that the escalation took. */
async function stepsOf(scenario: Scenario): Promise<readonly string[]> {
  const { text } = await ask(explainCommand, await recorded(scenario), 'Disk', '--full');
  return text.match(/(?<=it )(?:went|escalated) to .*(?= of the policy ops)/g) ?? [];
}

test('explain, report and replay say that a step was passed over in an empty turn', async () => {
  const folder = await recorded(firing(['data', 'zoe']).at('1:00'));
  const sentence = 'it escalated to zoe; step 1 was passed over because nobody was on call in data';
  expect((await ask(explainCommand, folder, 'Disk')).text).toContain(sentence);
  expect((await ask(reportCommand, folder, '-o', 'md')).text).toContain(
    `${sentence} · step 2 of the policy ops; reached zoe`,
  );
  const { text } = await ask(replayCommand, folder, '--what', 'step', '-o', 'json');
  expect(replaySchema.parse(JSON.parse(text)).moments).toMatchObject([
    {
      step: 2,
      passedOver: [{ round: 1, step: 1, emptySchedules: ['data'] }],
    },
  ]);
});

test('only the steps since the last step that was taken count as passed over', async () => {
  expect(await stepsOf(firing(['data', 'zoe', 'data, web', 'ana']).at('21:00'))).toEqual([
    'escalated to zoe; step 1 was passed over because nobody was on call in data · step 2',
    'escalated to ana; step 3 was passed over because nobody was on call in data or web · step 4',
    'escalated to zoe; step 1 of round 2 was passed over because nobody was on call in data · step 2 of round 2',
  ]);
});

test('a request for the next step passes over an empty last step', async () => {
  const scenario = firing(['zoe', 'data']).at('1:00');
  const alerts = [fingerprint(labelsFrom([['alertname', 'Disk']]))];
  scenario.append({ kind: 'escalate', alerts, author: 'zoe', before: scenario.log.length + 1 });
  expect(await stepsOf(scenario.at('2:00'))).toEqual([
    'went to zoe · step 1',
    'escalated to zoe; step 2 was passed over because nobody was on call in data · step 1 of round 2',
  ]);
});

test('a schedule is not called empty if its person may only have lacked a channel', async () => {
  expect(await stepsOf(firing(['quiet', 'data, quentin', 'zoe'], 'low').at('1:00'))).toEqual([
    'escalated to zoe; step 1 was passed over because nobody with a channel for this urgency was on call in quiet; ' +
      'step 2 was passed over because nobody was on call in data, and quentin had no channel for this urgency · step 3',
  ]);
});
