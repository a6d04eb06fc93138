/** What the tools say of an alert that an edit has replaced. */

import { expect, it } from 'vitest';
import { explainCommand } from '../../../src/io/cli/history/explain.ts';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { reportSchema } from '../../../src/io/service/api/report.ts';
import { storiesSchema } from '../../../src/io/service/api/stories.ts';
import { acknowledge, checks, keyOf } from '../../projections/life-cycle/scenario.ts';
import { Scenario } from '../../support/scenario.ts';
import { ask, recorded } from './incident.ts';

const load = (team: string) => checks(`name: Load, series: a, above: 5, labels: {team: ${team}}`);
const labels = (team: string) => ({ alertname: 'Load', series: 'a', team });
const OLD = keyOf(labels('web'));
const NEW = keyOf(labels('db'));

/** It fires at 0:10, is acknowledged, is edited at 1:00, and recovers at 5:10. */
function edited(): Promise<string> {
  const scenario = new Scenario({ config: load('web') }).at('0:10').reading('a', 9).at('0:30');
  acknowledge(scenario, labels('web')).at('1:00').config(load('db'));
  return recorded(scenario.at('5:10').reading('a', 1).at('6:00'));
}

it('`explain` names the successor, and calls the edit no recovery', async () => {
  const folder = await edited();
  const { text } = await ask(explainCommand, folder, OLD, '--to', '2026-01-05T00:02:00Z');
  expect(text).toContain('replaced by an edit 2026-01-05T00:01:00.000Z');
  expect(text).toContain(`its problem goes on as Load{series="a", team="db"} [${NEW}]`);
  expect(text).not.toMatch(/resolved|recovered/);
  expect((await ask(explainCommand, folder, NEW)).text).toContain(
    'an edit gave it new labels · in place of',
  );
  const json = await ask(explainCommand, folder, OLD, '-o', 'json');
  expect(storiesSchema.parse(JSON.parse(json.text)).stories[0]?.replacedBy).toEqual([NEW]);
});

it('`--why-not` names the successor of an alert that was replaced before its notification', async () => {
  const waiting = (team: string) => ({
    ...load(team),
    route: { ...load(team).route, groupWaitMs: 30_000 },
  });
  const scenario = new Scenario({ config: waiting('web') })
    .reading('a', 9)
    .at('0:10')
    .config(waiting('db'));
  const { text } = await ask(
    explainCommand,
    await recorded(scenario.at('2:00')),
    OLD,
    '--why-not',
    'team',
  );
  expect(text).toContain('why not team: an edit has replaced the alert by Load{');
});

it('`report` links both alerts', async () => {
  const folder = await edited();
  expect((await ask(reportCommand, folder, '-o', 'md')).text).toContain(
    'Load on a team=web, replaced by Load on a team=db at',
  );
  const json = await ask(reportCommand, folder, '-o', 'json');
  expect(reportSchema.parse(JSON.parse(json.text)).alerts).toMatchObject([
    { firing: [{ replacedBy: [NEW] }] },
    { firing: [{ replaces: [OLD] }] },
  ]);
});

it('`noise` counts one firing with its whole length, and one acknowledgement', async () => {
  const { text } = await ask(noiseCommand, await edited(), '-o', 'json');
  expect(text.replaceAll(/\s/g, '')).toMatch(/"firings":1,.*"medianMs":300000,.*"acks":1,/);
});

it('an escalation that goes on after an edit is not said to have ended', async () => {
  const escalating = (team: string) => ({
    ...load(team),
    route: { ...load(team).route, escalation: 'ops' },
    escalations: [{ name: 'ops', steps: [{ notify: ['own'], waitMs: 600_000 }] }],
  });
  const scenario = new Scenario({ config: escalating('web') }).reading('a', 9).at('1:00');
  const { text } = await ask(
    explainCommand,
    await recorded(scenario.config(escalating('db'))),
    OLD,
  );
  expect(text).toContain('replaced by an edit · its problem goes on');
  expect(text).not.toMatch(/ended after|resolved/);
});
