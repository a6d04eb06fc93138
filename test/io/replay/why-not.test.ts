/** The first stage that blocks an alert in a state, with its text. */

import { describe, expect, test } from 'vitest';
import { fingerprint, labelsFrom } from '../../../src/commands/labels.ts';
import { localTimeIn } from '../../../src/io/base/lib/time/zone.ts';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { storiesSchema } from '../../../src/io/service/api/stories.ts';
import { explain } from '../../../src/io/service/queries/explain/explain.ts';
import {
  blockerText,
  STAGES,
  waitsUntil,
} from '../../../src/io/service/queries/why-not/blocker.ts';
import { firstBlocker } from '../../../src/io/service/queries/why-not/first-blocker.ts';
import { runToCompletion } from '../../../src/projections/fold/state/store/interruptible.ts';
import type { Scenario } from '../../support/scenario.ts';
import { ask, scenarioWith, FILE, recorded } from './incident.ts';

const SERIES = 'servers.a.cpu';
const labels = labelsFrom(Object.entries({ alertname: 'HighCpu', series: SERIES, team: 'web' }));
const breached = (scenario = scenarioWith()): Scenario => scenario.reading(SERIES, 99);
const edited = (from: string, to: string): Scenario =>
  breached(scenarioWith(FILE.replace(from, to)));

test.each<readonly [string, () => Scenario, string, boolean]>([
  ['check', () => scenarioWith().reading(SERIES, 1), 'the alert does not fire', false],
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
  [
    'group',
    () => breached().at('0:11'),
    'the alert waits for the next tick of its group at 0:15',
    true,
  ],
  [
    'mute',
    () => breached().silence('s-1', ['team=web'], { until: '9:00' }).at('0:20'),
    'the alert is muted by silence s-1 of alice on team="web"',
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
  ['group', () => breached().at('0:20'), 'the receiver was notified at 0:15', false],
])('at the stage %s: %$', (stage, scenarioOf, text, waits) => {
  const scenario = scenarioOf();
  const alerts = [{ fingerprint: fingerprint(labels), labels, resolved: false }];
  const query = { alerts, receiver: 'web-pager', integration: null };
  const { blocker } = firstBlocker({ state: scenario.state, seriesId: () => 0 }, query);
  expect(blockerText(blocker, { time: (at) => scenario.clock(at) })).toBe(text);
  expect(STAGES[blocker.kind].whatIf).toBe(stage);
  expect(waitsUntil(blocker) !== undefined).toBe(waits);
});

describe('`explain` and the API', () => {
  const PAGER = "{name: web-pager, webhook_configs: [{url: 'http://127.0.0.1:1/web'}]}";
  const withPager = (keys: string): Scenario => edited(PAGER, `{name: web-pager${keys}}`);
  const failing = (scenario = breached()): Scenario =>
    scenario.answers('web-pager', ...Array.from({ length: 100 }, () => 503));
  const silenced = (until: string): Scenario => breached().silence('s-1', ['team=web'], { until });

  async function whyNot(scenario: Scenario) {
    const folder = await recorded(scenario.append({ kind: 'clock' }));
    const flags = [folder, 'HighCpu', '--why-not', 'web-pager'];
    const json = await ask(explainCommand, ...flags, '-o', 'json');
    const line = (await ask(explainCommand, ...flags)).text.trimEnd().split('\n').at(-1);
    return { ...storiesSchema.parse(JSON.parse(json.text)).stories[0]?.whyNot, line };
  }

  function blockerOfApi({ now, state }: Scenario) {
    const selector = { fingerprint: fingerprint(labels) };
    const { alerts } = runToCompletion(explain({ state, now, localTimeIn }, selector, 'data'));
    return alerts[0]?.groups[0]?.blocker;
  }

  test.each<readonly [string, string, () => Scenario]>([
    ['no integrations', 'receiver', () => withPager('').at('0:11')],
    ['no integrations', 'receiver', () => withPager('').at('2:00')],
    ['group wait', 'waiting', () => breached().at('0:11')],
    ['muted', 'muted', () => silenced('9:00').at('0:11')],
    // The silence has ended since the last decision.
    ['group wait', 'waiting', () => silenced('0:20').at('0:30')],
    ['failed', 'receiver', () => failing(silenced('0:20')).at('4:00')],
    ['queued', 'waiting', () => breached().answers('web-pager', 'hangs').at('0:20')],
    ['refused', 'receiver', () => breached().answers('web-pager', 400).at('0:20')],
    ['notified', 'notified', () => breached().at('0:20')],
  ])('agree on %s (%$)', async (kind, stage, scenarioOf) => {
    const scenario = scenarioOf();
    const told = await whyNot(scenario);
    const served = blockerOfApi(scenario);
    expect([told, served]).toMatchObject([
      { kind, stage },
      { kind, stage },
    ]);
    const attempts = (text = ''): string | undefined => /\d+ attempts? failed/.exec(text)?.[0];
    expect(attempts(told.text)).toBe(attempts(served?.text));
    expect(told.line?.includes('muted')).toBe(kind === 'muted');
  });

  test('the API says which integrations have got the alert', () => {
    const hooks =
      ", webhook_configs: [{url: 'http://127.0.0.1:1/a'}, {url: 'http://127.0.0.1:1/b'}]";
    expect(blockerOfApi(failing(withPager(hooks)).at('0:20'))).toMatchObject({
      kind: 'failed',
      notified: ['web-pager/webhook[1]'],
    });
  });

  test.each<readonly [string, () => Scenario]>([
    ['web-pager has no channels', () => withPager('').at('2:00')],
    ['not sent: resolved before this channel was told', () => breached().at('0:11')],
    ['attempts failed', () => failing(silenced('0:20')).at('2:00')],
  ])('`explain` says of a resolved alert: %s', async (words, scenarioOf) => {
    const { line, stage } = await whyNot(scenarioOf().reading(SERIES, 1).wait('2m'));
    expect(line).toContain(words);
    expect(`${stage} ${line}`).not.toContain('muted');
  });
});
