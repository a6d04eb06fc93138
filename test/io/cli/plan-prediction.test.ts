/**
 * What a plan predicts is what a second run of the same inputs sends. The first run has a file that is edited twice. The
 * second run has the same three files, each with the planned edits.
 */

import { expect, test } from 'vitest';
import { SeededRandom } from '../../../src/io/base/lib/seeded-random.ts';
import type { Scenario } from '../../support/scenario.ts';
import { thorough } from '../../support/thorough.ts';
import { recorded, scenarioWith } from '../replay/incident.ts';
import { hook, planOf, reload } from './plan-site.ts';

const CHOICES = {
  above: ['80', '88', '95'],
  for: ['0s', '45s', '4m'],
  groupWait: ['1s', '20s', '70s'],
  groupBy: ['[alertname]', '[alertname, team]', "['...']"],
  repeat: ['11m', '4h'],
  paged: ['critical', 'warning', 'critcal'],
  dbReceiver: ['db-chat', 'chat'],
  first: ['ana', 'ben', 'cy'],
  stepWait: ['3m', '13m'],
  inhibitor: ['HostDown', 'Nothing'],
  extraRoute: ['', `- {matchers: ['team="web"'], receiver: db-chat, continue: true}`],
  extraCheck: ['', "- {name: Idle, series: 'servers.*.cpu', below: 72, severity: warning}"],
};
type Settings = Record<keyof typeof CHOICES, string>;

const fileOf = (s: Settings): string => `
route:
  receiver: chat
  group_by: ${s.groupBy}
  group_wait: ${s.groupWait}
  group_interval: 2m
  repeat_interval: ${s.repeat}
  routes:
    ${s.extraRoute}
    - {matchers: ['team="db"'], receiver: ${s.dbReceiver}, continue: true}
    - {matchers: ['severity="${s.paged}"'], escalation: urgent}
receivers: [{name: chat, ${hook('chat')}}, {name: db-chat, ${hook('db')}}]
people: [${['ana', 'ben', 'cy', 'dee'].map((name) => `{name: ${name}, ${hook(name)}}`).join()}]
escalations: [{name: urgent, steps: [{notify: [${s.first}], wait: ${s.stepWait}}, {notify: [dee], wait: 1h}]}]
inhibit_rules: [{source_matchers: ['alertname="${s.inhibitor}"'], target_matchers: ['alertname="Slow"']}]
checks:
  ${s.extraCheck}
  - {name: HighCpu, series: 'servers.*.cpu', above: ${s.above}, for: ${s.for}, severity: critical}
`;

const MINUTES = 45;

/** Plays the inputs of a seed under three files, one after the other. */
function play(seed: number, [first, ...later]: readonly Settings[]): Scenario {
  const random = new SeededRandom(seed);
  const pick = (...items: readonly string[]) => items[Math.floor(random.next() * items.length)];
  const scenario = scenarioWith(fileOf(first));
  for (let minute = 1; minute < MINUTES; minute++) {
    // Inputs come at odd times, so that they never meet a timer.
    scenario.at(`${minute}:00`).wait(`${1 + Math.floor(random.next() * 50_000)}ms`);
    if (minute % 15 === 0) reload(scenario, fileOf(later.shift())).wait('333ms');
    scenario.readings({ [`servers.${pick('a', 'b')}.cpu`]: 70 + random.next() * 30 });
    const alertname = pick('HostDown', 'Slow');
    const severity = pick('critical', 'warning');
    const team = pick('db', 'web');
    if (random.next() < 0.3) scenario.wait('77ms').push({ alertname, severity, team });
  }
  scenario.at(`${MINUTES}:00`).readings({ 'servers.a.cpu': 75, 'servers.b.cpu': 75 });
  return scenario.at(`${MINUTES + 14}:00`).readings({ 'servers.a.cpu': 75 });
}

function countsOf({ notifications: received }: Scenario): Record<string, number> {
  const byChannel = Object.groupBy(received, ({ integration }) => integration);
  return Object.fromEntries(Object.entries(byChannel).map(([name, all]) => [name, all.length]));
}

const SEEDS = Array.from({ length: thorough(200, 6) }, (_, i) => i + 1);

test.for(SEEDS)('the plan of seed %i predicts what each channel gets', async (seed) => {
  const random = new SeededRandom(-seed);
  const some = (share: number, others: Partial<Settings> = {}): Partial<Settings> =>
    Object.fromEntries(
      Object.entries(CHOICES)
        .filter(() => random.next() < share)
        .map(([key, all]) => [key, all.filter((each) => each !== others[key])])
        .map(([key, all]) => [key, all[Math.floor(random.next() * all.length)]]),
    );
  const oldest = some(1) as Settings;
  const middle = { ...oldest, ...some(0.2) };
  const files = [oldest, middle, { ...middle, ...some(0.2) }];
  const edits = { ...some(0.25, files[2]), groupWait: '9s' };
  const real = play(seed, files);
  const second = play(
    seed,
    files.map((each) => ({ ...each, ...edits })),
  );

  const { history, incomplete } = await planOf(
    await recorded(real),
    fileOf({ ...files[2], ...edits }),
  );

  const predicted = (side: 'a' | 'b') =>
    Object.fromEntries(
      history.receivers.filter((each) => each[side] > 0).map((each) => [each.name, each[side]]),
    );
  expect(incomplete).toEqual([]);
  expect(predicted('a')).toEqual(countsOf(real));
  expect(predicted('b')).toEqual(countsOf(second));
  expect(second.notifications.length).toBeGreaterThan(3);
});
