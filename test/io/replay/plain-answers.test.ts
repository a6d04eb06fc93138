/** `explain`, `report` and `review` do not leave out what a reader needs in order to believe their answer. */

import { expect, it } from 'vitest';
import { parseTime } from '../../../src/io/base/lib/time/written-time.ts';
import { inProcess } from '../../system/blackbox/in-process.ts';
import { configOf, scenarioWith, FILE, recorded } from './incident.ts';

it('a report names the receiver that never heard of a short alert', async () => {
  const scenario = scenarioWith();
  scenario
    .at('1:00')
    .reading('servers.a.cpu', 95)
    .at('1:12')
    .reading('servers.a.cpu', 20)
    .at('5:00');

  const { stdout } = await inProcess('report', await recorded(scenario), '-o', 'md');

  expect(stdout).not.toContain('Nothing was held back');
  expect(stdout).toMatch(
    /\| web-pager \| HighCpu.* \| resolved before this channel was told \| 1 alert/,
  );
});

it('a report has the date of a silence that ends on another day', async () => {
  const scenario = scenarioWith();
  scenario.at('1:00').silence('s-1', ['alertname="A"'], { until: '24:01:00' }).at('2:00');
  scenario.reading('servers.a.cpu', 20);

  const { stdout } = await inProcess('report', await recorded(scenario), '-o', 'md');

  expect(stdout).toContain('| 00:01:00 – 2026-01-06 00:01:00 |');
});

it('the story of an alert names the reload that has raised its threshold', async () => {
  const scenario = scenarioWith();
  scenario.at('1:00').reading('servers.a.cpu', 95).at('2:00');
  const source = FILE.replace('above: 90', 'above: 99');
  scenario.append({
    kind: 'config',
    origin: 'tocsin.yml',
    source,
    externalUrl: null,
    config: configOf(source),
  });
  scenario.at('2:10').reading('servers.a.cpu', 95).at('4:00');

  const { stdout } = await inProcess('explain', await recorded(scenario), 'HighCpu');

  expect(stdout).toMatch(/its check HighCpu was changed: above 90 → above 99[^]*it resolved/);
});

it('the story names the reload of one of two checks with the same name', async () => {
  const file = `${FILE}  - {name: HighCpu, series: 'servers.*.cpu', above: 50, labels: {team: db}}\n`;
  const scenario = scenarioWith(file).at('1:00').reading('servers.a.cpu', 95).at('2:00');
  const source = file.replace('above: 90', 'above: 99');
  scenario.append({
    kind: 'config',
    origin: 'tocsin.yml',
    source,
    externalUrl: null,
    config: configOf(source),
  });

  const { stdout } = await inProcess('explain', await recorded(scenario), 'team=web');

  expect(stdout).toContain('was changed: {team="web"}: above 90 → above 99');
});

it('a host is found in the series of a breach that never fired', async () => {
  const scenario = scenarioWith();
  scenario.at('1:00').reading('servers.web3.cpu', 95).at('1:05').reading('servers.web3.cpu', 0);
  const directory = await recorded(scenario);

  expect((await inProcess('explain', directory, 'web3')).stdout).toContain('95 is above 90');
  expect((await inProcess('explain', directory, 'eb3')).stderr).toContain('on servers.web3.cpu');
});

it('a review without incidents says that it counts only urgent escalations', async () => {
  const scenario = scenarioWith();
  const directory = await recorded(scenario.at('1:00').reading('servers.a.cpu', 95).at('3:00'));

  const { stdout } = await inProcess(
    'review',
    directory,
    '--from',
    '2026-01-05T00:00:10Z',
    '--to',
    '2026-01-05T00:01:10Z',
  );

  expect(stdout).toContain('only the incidents of urgent escalations');
});

it.each([
  ['2 hours ago', '-2h'],
  ['5min ago', '-5m'],
  ['1 day', '1d'],
  ['1am', '01:00'],
  ['12am', '00:00'],
  ['yesterday 3:30 PM', 'yesterday 15:30'],
])('the time "%s" means %s', (spoken, plain) => {
  expect(parseTime(spoken, 0)).toEqual({ ...parseTime(plain, 0), ok: true });
});
