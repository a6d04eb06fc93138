/** The words for a change of the rotations, steps, members or channels of a definition. */

import { expect, test } from 'vitest';
import { readConfig } from '../../../src/io/config/read.ts';
import {
  changesBetween,
  type Applied,
} from '../../../src/io/replay/timeline/configuration-changes.ts';
import { changesText } from '../../../src/io/replay/timeline/events/config.ts';

const HOOK = "{url: 'http://127.0.0.1:1/hush'}";
const ROTATION = '{people: [ana, ben], start: 2026-03-02T10:00, shift: 1w}';
const STEPS = ['{notify: [duty], wait: 5m}', '{notify: [ana], wait: 5m}'];
const FILE = `
route: {receiver: chat}
receivers: [{name: chat, webhook_configs: [${HOOK}]}]
people: [${['ana', 'ben', 'zoe'].map((name) => `{name: ${name}, webhook_configs: [${HOOK}]}`).join()}]
teams: [{name: search, people: [ben]}]
schedules: [{name: duty, rotations: [${ROTATION}]}]
escalations: [{name: wake, steps: [${STEPS.join()}]}]
checks: [{name: Load, series: load, above: 1, annotations: {summary: hush}}]
monitors: [{name: site, http: {url: 'http://127.0.0.1:2/hush'}}]
`;

function applied(source: string): Applied {
  const read = readConfig(source, { file: 'tocsin.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return read.command;
}

test.each([
  [
    '[ana, ben], start: 2026-03-02',
    '[ben, zoe, ana], start: 2026-03-09',
    'schedule duty: added zoe to the turns',
  ],
  ['[ana, ben]', '[ana]', 'schedule duty: removed ben from the turns'],
  ['[ana, ben]', '[ben, ana]', 'schedule duty: the turns are now ben, ana'],
  ['T10:00', 'T09:00', 'schedule duty: start 2026-03-02T10:00:00 → 2026-03-02T09:00:00'],
  [
    ROTATION,
    `{people: [zoe], start: 2026-04-01T10:00, shift: 1d}, ${ROTATION}`,
    'schedule duty: added rotation 1 from 2026-04-01T10:00:00, with zoe',
  ],
  ['[ana], wait: 5m', '[ana], wait: 10m', 'escalation wake: step 2 now waits 10m instead of 5m'],
  ['notify: [ana]', 'notify: [ana, zoe]', 'escalation wake: added zoe to step 2'],
  [
    'steps: [',
    'steps: [{notify: [chat], wait: 1m}, ',
    'escalation wake: added step 1, which notifies chat',
  ],
  [STEPS.join(), STEPS[1] ?? '', 'escalation wake: removed step 1, which notified duty'],
  [
    STEPS.join(),
    STEPS.toReversed().join(),
    'escalation wake: changed the order or the details of the steps',
  ],
  ['people: [ben]', 'people: [ben, zoe]', 'team search: added zoe to the members'],
  [':1/hush', ':1/hush2', 'receiver chat: changed the setting url in the channel webhook[0]'],
  [HOOK, `${HOOK}, ${HOOK}`, 'receiver chat: added the channel webhook[1]'],
  ['summary: hush', 'summary: hush, runbook: hush', 'check Load: added the annotation runbook'],
  [':2/hush', ':2/hush2', 'monitor site: changed the setting url'],
])('replacing %s with %s is: %s', (from, to, sentence) => {
  expect(changesBetween(applied(FILE), applied(FILE.replace(from, to)))).toEqual([sentence]);
});

test('the text of an event cuts a long change', () => {
  expect(changesText(['x'.repeat(5_000)]).length).toBeLessThan(310);
});
