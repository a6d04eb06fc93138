/** All history tools count the same firings. */

import { expect, it } from 'vitest';
import { incidentsCommand } from '../../../src/io/cli/history/incidents.ts';
import { noiseCommand } from '../../../src/io/cli/history/noise.ts';
import { reportCommand } from '../../../src/io/cli/history/report.ts';
import { checks } from '../../projections/life-cycle/scenario.ts';
import { end } from '../../projections/on-call/scenario.ts';
import { Scenario } from '../../support/scenario.ts';
import { ask, recorded } from './incident.ts';
import { company, down } from './incidents/company.ts';
import { says, site } from './intake-site.ts';

function twoDips(): Scenario {
  const scenario = company().at('1:00');
  for (let i = 0; i < 3; i++) end(scenario.push(down('h1')).wait('4m'), down('h1')).wait('1m');
  return scenario;
}

function editOfLabels(): Scenario {
  const load = (team: string) => checks(`name: Load, series: a, above: 5, labels: {team: ${team}}`);
  const scenario = new Scenario({ config: load('web') }).at('0:10').reading('a', 9);
  return scenario.at('1:00').config(load('db')).at('5:10').reading('a', 1);
}

function riseOfSeverity(): Scenario {
  const scenario = site()
    .at('1:00')
    .sends('trigger', 'a', says('load', { severity: 'warning' }));
  return scenario.at('2:00').sends('trigger', 'a', says('load', { severity: 'critical' }));
}

/** Adds up the values of one key in a JSON text. */
function sumOf(key: string, json: string): number {
  const values = [...json.matchAll(new RegExp(`"${key}": ?(\\d+)`, 'g'))];
  return values.reduce((sum, [, value]) => sum + Number(value), 0);
}

it.for([
  ['two dips', twoDips, 3],
  ['an edit of its labels', editOfLabels, 1],
  ['a rise of its severity', riseOfSeverity, 2],
] as const)('the tools agree on the firings of an alert with %s', async ([, play, count]) => {
  const folder = await recorded(play().wait('2m'));

  const noise = await ask(noiseCommand, folder, '-o', 'json');
  const incidents = await ask(incidentsCommand, folder, '-o', 'json');
  const report = await ask(reportCommand, folder, '-o', 'md');

  expect({
    noise: sumOf('firings', noise.text),
    incidents: sumOf('firingCount', incidents.text),
    report: Number(/alerts fired.*?(\d+) times?/.exec(report.text)?.[1]),
  }).toEqual({ noise: count, incidents: count, report: count });
});
