/**
 * Prints the table of targets for bench/README.md. It runs the benchmarks `footprint`, `release`, `push` and `storm`, shows
 * their tables on stderr, and takes the figures from their JSON lines. Flags are passed to all four benchmarks.
 *
 * The run fails if a figure is missing or misses its target. Each target is the worse figure of an AMD EPYC and an Intel
 * Xeon, with a margin for noise, so a failure means a regression.
 */

import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { launch, percentile, progress } from './cluster/process.ts';
import type { Cost } from './footprint/cost.ts';

/** How often the storm of groups is run. Its results vary more between runs than the results of other storms. */
const GROUP_RUNS = 3;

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
interface StormTimes {
  readonly ms?: number | null;
  readonly wholeMs?: number;
  readonly cpuMs?: number;
}

interface StormLine extends StormTimes {
  readonly done?: number;
  readonly of?: number;
  readonly pushedMs?: number | null;
  readonly alertmanager?: StormTimes | null;
}

/** The most processor time that a request may take, as a ratio to Alertmanager's, by `alerts × connections`. */
const REQUEST_TARGETS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  '64 × 24': { new: 1.6, refreshed: 0.8 },
};

const footprint = await linesOf<FootprintLine>('footprint');
const { ours, theirs } = footprint.find((line) => line.ours !== undefined) ?? {};
const limit = footprint.find((line) => line.limit !== undefined)?.limit;
const pushes = await linesOf<PushLine>('push');
const bytes = pushes.find((line) => line.bytes !== undefined)?.bytes;
const [breach] = await storms('breach');
const groups = await storms(...Array.from({ length: GROUP_RUNS }, () => 'groups-three'));
const [flood] = await linesOf<Record<string, number>>('release');
const [storm] = await linesOf<Record<string, number>>('release', '--storm');
const [client] = await linesOf<Record<string, number>>('release', '--client');

const rows: object[] = [];
console.log(`\n${'FIGURE'.padEnd(68)} MEASURED  TARGET`);
row('the ordinary load: processor time, to the last release', costRatio('cores'), ['≤', 1.2]);
row('  resident memory, to that release', costRatio('residentMb'), ['≤', 1.12]);
row('  syncs a second', ours?.syncsPerSecond, ['≤', 15]);
row('  GB written a day', ours?.gbWrittenPerDay, ['≤', 12]);
row('  bytes written at the size limit, to below it', limit && limit.atLimit / limit.below, [
  '≤',
  2,
]);
row('a flood: readings a processor second, to that release', flood?.['perCpuSecondRatio'], [
  '≥',
  0.85,
]);
row('new alerts a second, to that release', flood?.['freshRatio'], ['≥', 0.81]);
row('refreshed alerts a second, to that release', flood?.['refreshedRatio'], ['≥', 0.94]);
row('a storm of groups: processor time, to that release', storm?.['stormRatio'], ['≤', 1.15]);
row('alert ls: processor time, to that release', client?.['clientRatio'], ['≤', 1.09]);
for (const { request } of pushes) {
  if (request?.name !== 'tocsin') continue;
  const { alertsPerRequest, connections, phase, ratio } = request;
  const target = REQUEST_TARGETS[`${alertsPerRequest} × ${connections}`]?.[phase];
  const what = `${alertsPerRequest} ${phase} alerts, ${connections} in flight: CPU to Alertmanager's`;
  row(what, ratio, target === undefined ? undefined : ['≤', target]);
}
row('bytes of log for a new alert', bytes?.new, ['≤', 750]);
row('bytes of log for a refresh', bytes?.refreshed, ['≤', 40]);
row(
  'p99 of a new series that breaches, to that of a pushed alert',
  (breach?.ms ?? NaN) / (breach?.pushedMs ?? NaN),
  ['≤', 3],
);
// From the last push, Alertmanager's time can be zero, which gives no ratio.
row("10,000 groups notified, time from the first push to Alertmanager's", groupRatio('wholeMs'));
row('  the same in processor time', groupRatio('cpuMs'));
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

/** A storm in which a notification is missing gives no figure. */
async function storms(...names: readonly string[]): Promise<readonly StormLine[]> {
  const lines = await linesOf<StormLine>('storm', `--only=${names.join(',')}`);
  return lines.map((line) => (line.done === line.of ? line : {}));
}

/** The median of the runs; NaN unless both systems have ended each. */
function groupRatio(key: keyof StormTimes): number {
  const ratios = groups.map((run) => (run[key] ?? NaN) / (run.alertmanager?.[key] ?? NaN));
  return ratios.some(Number.isNaN) ? NaN : percentile(ratios, 0.5);
}

function row(what: string, measured?: number, target?: readonly ['≤' | '≥', number]): void {
  const figure = measured ?? NaN;
  const [sign, bound] = target ?? [];
  const isMet = bound === undefined || (sign === '≤' ? figure <= bound : figure >= bound);
  if (!isMet) process.exitCode = 1;
  const shown = Number.isNaN(figure) ? 'none' : figure.toFixed(figure < 10 ? 2 : 0);
  const wanted = (target?.join(' ') ?? '').padEnd(8);
  console.log(`${what.padEnd(68)} ${shown.padEnd(9)} ${wanted}${isMet ? '' : 'MISSED'}`.trimEnd());
  rows.push({ what: what.trim(), figure, target, isMet });
}
