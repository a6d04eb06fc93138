/** What the graph of an incident shows. */

import { expect, it, onTestFinished } from 'vitest';
import { graphRemarks } from '../../../../src/io/base/lib/graph/remarks.ts';
import { graphOf, readGraph } from '../../../../src/io/replay/incidents/graph.ts';
import { findIncident } from '../../../../src/io/replay/incidents/lookup.ts';
import { openRecording, type Recording } from '../../../../src/io/replay/recording/recording.ts';
import { fingerprintOf, START } from '../../../projections/on-call/scenario.ts';
import type { Scenario } from '../../../support/scenario.ts';
import { record, temporaryFolder } from '../../cli/recording.ts';
import { configOf, scenarioWith } from '../incident.ts';
import { recordingOf, writeJournal } from '../journal/journals.ts';

const MINUTE = 60_000;
const onProgress = () => undefined;
const time = (minute: number) => new Date(START + minute * MINUTE).toISOString();
const fileOf = (...checks: readonly string[]) => `
route: {receiver: chat}
receivers: [{name: chat}]
checks: [${checks.join(', ')}]
`;
const HOT = "{name: Hot, series: 'cpu.*', above: 90}";
const HOT_A = { alertname: 'Hot', series: 'cpu.a' };

/** Returns the graph of the incident in which the alert fires in minute 30. It comes from the journal. */
async function graphIn(scenario: Scenario, labels: object, changes: Partial<Recording> = {}) {
  const folder = await temporaryFolder();
  await writeJournal(folder, scenario.log);
  const recording = { ...recordingOf(scenario.log, [folder]), ...changes };
  const address = { at: START + 30 * MINUTE, fingerprint: fingerprintOf(labels) };
  const { incident } = await findIncident(recording, address, { onProgress });
  return graphOf(recording, incident!);
}

/** cpu.a is too high from minute 30 to minute 40. */
function hot(): Scenario {
  const scenario = scenarioWith(fileOf(HOT)).at('20:00').readings({ 'cpu.a': 10 });
  return scenario.at('30:00').readings({ 'cpu.a': 95 }).at('40:00').readings({ 'cpu.a': 20 });
}

it('has the threshold of that time, although the check was edited later', async () => {
  const source = fileOf(HOT.replace('90', '50'));
  const reload = { origin: 'tocsin.yml', source, externalUrl: null, config: configOf(source) };
  const scenario = hot()
    .at('50:00')
    .append({ kind: 'config', ...reload });

  expect(await graphIn(scenario, HOT_A)).toEqual({
    check: 'Hot',
    breach: 'Value 95 was above the threshold 90',
    series: [{ name: 'cpu.a', value: 95 }],
    hasMoreSeries: false,
    lines: [{ value: 90, title: 'breach above 90', tone: 'bad' }],
    from: time(15),
    firedAt: time(30),
    endedAt: time(40),
    to: time(45),
    keptFrom: null,
  });
});

it('has the first five series of the first check, and no end while one of its alerts fires', async () => {
  const scenario = scenarioWith(fileOf(HOT, "{name: Full, series: 'disk.*', above: 5}"));
  scenario.at('30:00').readings({ 'cpu.a': 91 }).wait('1s').readings({ 'disk.a': 9 });
  for (const host of 'bcdef') scenario.wait('1s').readings({ [`cpu.${host}`]: 92 });
  scenario.wait('1m').readings({ 'cpu.a': 1 });

  const graph = await graphIn(scenario, HOT_A);

  expect(graph?.series.map(({ name }) => name).join()).toBe('cpu.a,cpu.b,cpu.c,cpu.d,cpu.e');
  expect(graph).toMatchObject({ hasMoreSeries: true, to: null, lines: [{ value: 90 }] });
});

it.each([
  ['max(series, 5m)', ['breach above 90']],
  ['series * 2', []],
])('draws a threshold of %s only in the unit of the readings', async (value, titles) => {
  const scenario = scenarioWith(fileOf(HOT.replace('above', `value: '${value}', above`)));
  scenario.at('30:00').readings({ 'cpu.a': 95 }).wait('1m').readings({ 'cpu.a': 95 }).wait('20s');

  const graph = await graphIn(scenario, HOT_A);

  expect(graph?.series).toEqual([{ name: 'cpu.a', value: 95 }]);
  expect(graph?.lines.map(({ title }) => title)).toEqual(titles);
});

it('shows the inputs of a ratio, and says in words why the check fired', async () => {
  const inputs = "{bad: 'web.<dc>.bad', all: 'web.<dc>.all'}";
  const scenario = scenarioWith(
    fileOf(`{name: Errors, series: ${inputs}, value: bad / all, above: 0.1}`),
  );
  const readings = { 'web.eu.bad': 5, 'web.eu.all': 10, 'web.us.bad': 0, 'web.us.all': 10 };
  scenario.at('30:00').readings(readings).wait('1m').readings(readings).wait('20s');

  const graph = await graphIn(scenario, { alertname: 'Errors', dc: 'eu' });

  expect(graph?.series.map(({ name }) => name).sort()).toEqual(['web.eu.all', 'web.eu.bad']);
  expect(graphRemarks(graph!, true)).toEqual([
    'Value 0.5 was above the threshold 0.1, computed as bad / all.',
  ]);
});

it('has no graph for a pushed alert, even with the labels of a check', async () => {
  const scenario = scenarioWith(fileOf(HOT)).at('30:00').push(HOT_A).wait('1m');

  expect(await graphIn(scenario, HOT_A)).toBeNull();
});

it('gives the value at the firing, and the reason, once the log has lost the readings', async () => {
  const scenario = hot().at('2:00:00').readings({ 'cpu.a': 20 });

  const graph = await graphIn(scenario, HOT_A, { segments: [scenario.log.length] });

  expect(graphRemarks(graph!, false)).toEqual([
    'cpu.a fired at 95.',
    'Value 95 was above the threshold 90.',
    `There is no graph. Readings are kept only as long as the log, 14 days by default, and the log now begins at ${time(120)}.`,
  ]);
});

it.each(['a later snapshot', 'no snapshot'])('reads the readings with %s', async (kind) => {
  const scenario = hot().at('50:00').readings({ 'cpu.a': 30 });
  const folder = await temporaryFolder();
  const snapshotsAt = kind === 'no snapshot' ? [] : [scenario.log.length];
  await record(folder, { batches: scenario.log, snapshotsAt });
  const opened = await openRecording(folder);
  if (!opened.ok) throw new Error(opened.message);
  onTestFinished(() => opened.recording.close());
  const graph = await graphIn(scenario, HOT_A);

  const read = await readGraph(opened.recording, graph!, time(40));

  expect(read.series).toMatchObject([{ name: 'cpu.a', last: [10, 95, 20] }]);
});
