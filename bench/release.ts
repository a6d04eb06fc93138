/**
 * Readings a second on three members, of this build and of the last release, which is built from the git history.
 * Runs alternate, and so does the build that begins a pair; the figure is the median of the ratios of the pairs.
 * Beside it is the processor time of all members for a reading, which depends less on other work of the machine.
 * `--pairs=3` runs fewer.
 */

import path from 'node:path';
import { buildFromGit } from '../test/released/from-git.ts';
import { Cluster } from './cluster/members.ts';
import { inScratch, percentile } from './cluster/process.ts';
import { measureReadings } from './cluster/readings.ts';

const RELEASE = '5dea275c';
const SERIES = 100_000;
const MEASURE_MS = 3_000;
const PAIRS = Number(
  process.argv.find((arg) => arg.startsWith('--pairs='))?.slice('--pairs='.length) ?? 7,
);

const CONFIG = `
route: {receiver: nobody, group_wait: 30s}
receivers: [{name: nobody}]
checks: [{name: High, series: 'servers.*.cpu.*', above: 90, for: 1h}]
`;

interface Run {
  readonly perSecond: number;
  readonly cpuNs: number;
}

if (!Number.isInteger(PAIRS) || PAIRS < 1) {
  process.stderr.write('--pairs needs a whole number from 1, such as --pairs=7\n');
  process.exit(2);
}
const released = await inScratch((folder) => buildFromGit(process.cwd(), RELEASE, () => folder));
if (released === null) console.log(`skipped: the git history of this checkout lacks ${RELEASE}`);
else await compare(path.resolve('dist/io/bundle/main.js'), released);

async function compare(ourMain: string, theirMain: string): Promise<void> {
  row('READINGS/S', `OF ${RELEASE}`, 'RATIO', 'CPU NS EACH', `OF ${RELEASE}`);
  const pairs: { readonly ours: Run; readonly theirs: Run }[] = [];
  while (pairs.length < PAIRS) {
    const early = pairs.length % 2 === 0 ? null : await measure(theirMain);
    const ours = await measure(ourMain);
    const theirs = early ?? (await measure(theirMain));
    pairs.push({ ours, theirs });
    row(
      whole(ours.perSecond),
      whole(theirs.perSecond),
      (ours.perSecond / theirs.perSecond).toFixed(2),
      whole(ours.cpuNs),
      whole(theirs.cpuNs),
    );
  }
  const median = (key: keyof Run): number =>
    percentile(
      pairs.map(({ ours, theirs }) => ours[key] / theirs[key]),
      0.5,
    );
  const [ratio, cpuRatio] = [median('perSecond'), median('cpuNs')];
  console.log(`medians: ${ratio.toFixed(2)} × the rate, ${cpuRatio.toFixed(2)} × the CPU time`);
  console.log(JSON.stringify({ bench: 'release', release: RELEASE, ratio, cpuRatio, pairs }));
}

function measure(main: string): Promise<Run> {
  return inScratch(async (folder) => {
    const cluster = await Cluster.start(folder, CONFIG, [], 3, main);
    try {
      const { cores, readingsPerSecond } = await measureReadings(cluster, SERIES, MEASURE_MS);
      const cpuNs = ((cores.leader + cores.followers) * 1e9) / readingsPerSecond;
      return { perSecond: readingsPerSecond, cpuNs };
    } finally {
      await cluster.stop();
    }
  });
}

function row(...cells: readonly string[]): void {
  console.log(
    cells
      .map((cell) => cell.padEnd(14))
      .join(' ')
      .trimEnd(),
  );
}

function whole(value: number): string {
  return Math.round(value).toLocaleString('en');
}
