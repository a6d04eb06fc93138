/**
 * Prints the two tables of targets in bench/README.md: the targets, and the guard against regressions. It runs other
 * benchmarks, shows their tables on stderr, and takes the figures from their JSON lines. Flags are passed to all of them.
 *
 * The run fails if a figure is missing or misses its target.
 */

import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { launch, progress } from './cluster/process.ts';
import { REGRESSION_MAX } from './cluster/program.ts';
import type { Cost } from './footprint/cost.ts';

interface FootprintLine {
  readonly ours?: Cost;
  readonly theirs?: Cost | null;
  readonly limit?: Readonly<Record<'atLimit' | 'below', number>>;
}

interface PushLine {
  readonly request?: Readonly<
    Record<'alertsPerRequest' | 'connections' | 'ratio', number> & Record<'name' | 'phase', string>
  >;
  readonly bytes?: Readonly<Record<'new' | 'refreshed', number>>;
}

/** JSON has null for a time that did not end. A row that failed has no times. */
type StormLine = Partial<Record<'done' | 'of' | 'ms' | 'pushedMs', number | null>>;

/** A line of a benchmark that knows its own target. */
type RatioLine = Partial<Record<'name' | 'what', string> & Record<'ratio' | 'target', number>>;

/** The most processor time that a request may take, as a ratio to Alertmanager's, by `phase/alerts/connections`. */
const REQUEST_TARGETS: Readonly<Record<string, number>> = {
  'refreshed/64/1': 0.5,
  'refreshed/64/24': 0.5,
  'refreshed/4/1': 1.3,
  'new/64/24': 1.6,
};

const [job] = await linesOf<{ readonly ratios: Partial<Cost> }>('whole-job');
const footprint = await linesOf<FootprintLine>('footprint');
const { ours, theirs } = footprint.find((line) => line.ours !== undefined) ?? {};
const limit = footprint.find((line) => line.limit !== undefined)?.limit;
const pushes = await linesOf<PushLine>('push');
const bytes = pushes.find((line) => line.bytes !== undefined)?.bytes;
const [breach] = await linesOf<StormLine>('storm', '--only=breach');
const windows = await linesOf<RatioLine>('conditions', '--only=release');
const whatIfs = await linesOf<RatioLine>('what-if', '--speed');
const release: Record<string, number> = {};
for (const flags of [[], ['--storm'], ['--failover'], ['--client'], ['--start'], ['--reload']]) {
  Object.assign(release, ...(await linesOf<object>('release', ...flags)));
}

const rows: object[] = [];
heading('TARGETS');
row('the whole job, to the peer: processor time', job?.ratios.cores, 0.5);
row('  resident memory', job?.ratios.residentMb, 1);
row('  bytes written', job?.ratios.gbWrittenPerDay, 0.6);
row('  delay of a page', job?.ratios.latencyMs, 0.02);
for (const [name, target] of Object.entries(REQUEST_TARGETS)) {
  const found = pushes.find(
    ({ request: it }) =>
      it?.name === 'tocsin' && `${it.phase}/${it.alertsPerRequest}/${it.connections}` === name,
  );
  row(`pushes ${name}: processor time, to Alertmanager`, found?.request?.ratio, target);
}
for (const { name, ratio, target } of windows.filter((line) => line.ratio !== undefined)) {
  row(`a reading of ${name}, to the last release`, ratio, target ?? NaN);
}
for (const { ratio, target, what } of whatIfs.filter((line) => line.ratio !== undefined)) {
  row(`what-if, ${what}, to the last release`, ratio, target ?? NaN);
}
row('alert ls, to the last release', release['clientRatio'], 0.45);
row('the start of a node, to the last release', release['startRatio'], 0.6);
row('a reload of 1,000 receivers, to the last release', release['reloadRatio'], 0.6);
row('the ordinary load on three members: syncs a second', ours?.syncsPerSecond, 15);
row('  GB written a day', ours?.gbWrittenPerDay, 12);
row('bytes written at the size limit, to below it', limit && limit.atLimit / limit.below, 2);
row('bytes of log for a new alert', bytes?.new, 750);
row('bytes of log for a refresh', bytes?.refreshed, 40);
// A storm in which a notification is missing gives no figure.
const breachMs = breach?.done === breach?.of ? breach?.ms : NaN;
row(
  'p99 of a new series in breach, to a pushed alert',
  (breachMs ?? NaN) / (breach?.pushedMs ?? NaN),
  3,
);

heading('COST, TO THE LAST RELEASE');
for (const [what, ratio] of Object.entries({
  'the ordinary load on three members: processor time': costRatio('cores'),
  '  resident memory': costRatio('residentMb'),
  '  syncs': costRatio('syncsPerSecond'),
  '  bytes written': costRatio('gbWrittenPerDay'),
  'a flood of plain readings: processor time': release['cpuRatio'],
  'new alerts: time': 1 / (release['freshRatio'] ?? NaN),
  'refreshed alerts: time': 1 / (release['refreshedRatio'] ?? NaN),
  'a storm of groups: processor time': release['stormRatio'],
  'a failover: time': release['failoverRatio'],
})) {
  row(what, ratio, REGRESSION_MAX);
}
console.log(JSON.stringify({ bench: 'targets', rows }));

function costRatio(key: keyof Cost): number {
  return (ours?.[key] ?? NaN) / (theirs?.[key] ?? NaN);
}

/** The JSON lines of another benchmark. */
async function linesOf<Line>(name: string, ...flags: readonly string[]): Promise<readonly Line[]> {
  progress([name, ...flags].join(' '));
  const file = fileURLToPath(new URL(`${name}.js`, import.meta.url));
  const args = [...process.execArgv, file, ...flags, ...process.argv.slice(2)];
  const child = launch(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const lines: Line[] = [];
  createInterface({ input: child.stdout as NodeJS.ReadableStream }).on('line', (line) => {
    if (line.startsWith('{')) lines.push(JSON.parse(line) as Line);
    else progress(line);
  });
  await once(child, 'close');
  return lines;
}

function heading(title: string): void {
  console.log(`\n${title.padEnd(68)} MEASURED  AT MOST`);
}

function row(what: string, measured: number | undefined, target: number): void {
  const figure = measured ?? NaN;
  const isMet = figure <= target;
  if (!isMet) process.exitCode = 1;
  const shown = Number.isNaN(figure) ? 'none' : figure.toFixed(figure < 10 ? 3 : 0);
  const wanted = String(target).padEnd(8);
  console.log(`${what.padEnd(68)} ${shown.padEnd(9)} ${wanted}${isMet ? '' : 'MISSED'}`.trimEnd());
  rows.push({ what: what.trim(), figure, target, isMet });
}
