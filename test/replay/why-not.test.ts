/** The first stage that blocks an alert in a state, with its text. */

import { expect, test } from 'vitest';
import { fingerprint, labelsFrom } from '../../src/commands/labels.ts';
import { blockerText, STAGES, waitsUntil } from '../../src/io/replay/why-not/blocker.ts';
import { firstBlocker } from '../../src/io/replay/why-not/first-blocker.ts';
import type { Desk } from '../support/scenario.ts';
import { deskWith, FILE } from './incident.ts';

const SERIES = 'servers.a.cpu';
const labels = labelsFrom(Object.entries({ alertname: 'HighCpu', series: SERIES, team: 'web' }));
const breached = (desk = deskWith()): Desk => desk.reading(SERIES, 99);
const edited = (from: string, to: string): Desk => breached(deskWith(FILE.replace(from, to)));

test.each<readonly [string, () => Desk, string, boolean]>([
  ['check', () => deskWith().reading(SERIES, 1), 'the alert does not fire', false],
  ['check', () => breached(), 'pending, fires at 0:10 if the breach lasts', true],
  [
    'check',
    () => breached().at('0:20').reading(SERIES, 1),
    'the alert was resolved at 0:20',
    false,
  ],
  [
    'check',
    () => edited('team: web}', 'team: db}').at('0:11'),
    'the alert fires with team="db", and goes to chat',
    false,
  ],
  [
    'route',
    () => edited('team="web"', 'team="db"').at('0:11'),
    'no route leads there: the alert goes to chat',
    false,
  ],
  ['group', () => breached().at('0:11'), 'its group decides at 0:15', true],
  [
    'mute',
    () => breached().silence('s-1', ['team=web'], { until: '9:00' }).at('0:20'),
    'withheld: silence s-1 of alice on team="web"',
    false,
  ],
  [
    'receiver',
    () => breached().answers('web-pager', 'hangs').at('0:20'),
    'decided at 0:15, not delivered yet',
    false,
  ],
  [
    'receiver',
    () => breached().answers('web-pager', 503, 'hangs').at('0:20'),
    'decided at 0:15, 1 attempt failed: retry 503',
    false,
  ],
  ['group', () => breached().at('0:20'), 'it was notified at 0:15', false],
])('at the stage %s: %$', (stage, deskOf, text, waits) => {
  const desk = deskOf();
  const alerts = [{ fingerprint: fingerprint(labels), labels, resolved: false }];
  const query = { alerts, receiver: 'web-pager', integration: null };
  const { blocker } = firstBlocker({ state: desk.state, seriesId: () => 0 }, query);
  expect(blockerText(blocker, { time: (at) => desk.clock(at) })).toBe(text);
  expect(STAGES[blocker.kind].whatIf).toBe(stage);
  expect(waitsUntil(blocker) !== undefined).toBe(waits);
});
