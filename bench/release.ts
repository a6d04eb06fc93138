/**
 * Compares the readings and pushed alerts a second of this build with the last release, on three members. The release
 * is built from the git history.
 *
 * Each figure is the median of the ratios of seven pairs of runs, and the builds take turns at beginning a pair.
 * It also compares the processor time of all members for one reading, which depends less on other work on the machine.
 *
 * These flags choose another comparison:
 * - `--failover`: the time from `kill -9` of the leader to the next commit.
 * - `--storm`: the processor time that a new node takes to notify 3,000 groups that fire at once.
 * - `--client`: the processor time of `tocsin alert ls`.
 * - `--start`: the processor time of a new node until it is ready.
 * - `--reload`: the processor time that a node takes to reload an edited file with 1,000 receivers.
 *
 * `--pairs=3` runs fewer pairs, and `--against=COMMIT` compares with a commit since the last release.
 */

import { buildFromGit, LAST_RELEASE } from '../test/released/from-git.ts';
import { measureFailover } from './cluster/failover.ts';
import { Cluster } from './cluster/members.ts';
import { inScratch, percentile } from './cluster/process.ts';
import { BUNDLED_MAIN } from './cluster/program.ts';
import { measurePushes } from './cluster/pushes.ts';
import { measureReadings } from './cluster/readings.ts';
import { clientCpuMs, reloadCpuMs, startCpuMs, stormCpuMs } from './storm/processor-time.ts';

const RELEASE =
  process.argv.find((arg) => arg.startsWith('--against='))?.slice('--against='.length) ??
  LAST_RELEASE;
const SERIES = 100_000;
/** The cost of a reading varies widely in the first seconds, so a flood of three seconds gives ratios from 0.5 to 1.5. */
const FLOOD_MS = 12_000;
const PUSHES_MS = 3_000;
/** The time of one failover depends on a random election timeout, so each run takes the median of several. */
const KILLS = 5;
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
  /** Alerts a second, each pushed to all members. */
  readonly fresh: number;
  readonly refreshed: number;
}

if (!Number.isInteger(PAIRS) || PAIRS < 1) {
  process.stderr.write('--pairs needs a whole number from 1, such as --pairs=7\n');
  process.exit(2);
}
// Builds are cached by this text, so a name such as `main` would give an outdated build.
if (!/^[0-9a-f]{7,40}$/.test(RELEASE)) {
  process.stderr.write(`--against needs the hash of a commit, such as --against=${LAST_RELEASE}\n`);
  process.exit(2);
}
const released = await inScratch((folder) => buildFromGit(process.cwd(), RELEASE, () => folder));
if (released === null) console.log(`skipped: the git history of this checkout lacks ${RELEASE}`);
else if (process.argv.includes('--failover')) await compareTimes('failover', released, failoverMs);
else if (process.argv.includes('--storm')) await compareTimes('storm', released, stormCpuMs);
else if (process.argv.includes('--client')) await compareTimes('client', released, clientCpuMs);
else if (process.argv.includes('--start')) await compareTimes('start', released, startCpuMs);
else if (process.argv.includes('--reload')) await compareTimes('reload', released, reloadCpuMs);
else await compare(released);

/** Measures both builds once for each pair, and yields the pair. The builds take turns at beginning a pair. */
async function* pairsOf<Figure>(
  theirMain: string,
  run: (main: string) => Promise<Figure>,
): AsyncGenerator<{ readonly ours: Figure; readonly theirs: Figure }> {
  for (let i = 0; i < PAIRS; i++) {
    const early = i % 2 === 0 ? null : await run(theirMain);
    const ours = await run(BUNDLED_MAIN);
    yield { ours, theirs: early ?? (await run(theirMain)) };
  }
}

/** Prints the times of both builds, and a JSON line whose field `NAMERatio` is the median of their ratios. */
async function compareTimes(
  name: string,
  theirMain: string,
  measureMs: (main: string) => Promise<number>,
): Promise<void> {
  row(`${name.toUpperCase()} MS`, `OF ${RELEASE}`, 'RATIO');
  const ratios: number[] = [];
  for await (const { ours, theirs } of pairsOf(theirMain, measureMs)) {
    ratios.push(ours / theirs);
    row(whole(ours), whole(theirs), (ours / theirs).toFixed(2));
  }
  const median = percentile(ratios, 0.5);
  console.log(`median: ${median.toFixed(2)} × the time`);
  const about = { bench: 'release', release: RELEASE };
  console.log(JSON.stringify({ ...about, [`${name}Ratio`]: median, ratios }));
}

function failoverMs(main: string): Promise<number> {
  return withCluster(main, async (cluster) => (await measureFailover(cluster, KILLS, 3_000)).p50Ms);
}

async function compare(theirMain: string): Promise<void> {
  row(
    'READINGS/S',
    `OF ${RELEASE}`,
    'RATIO',
    'CPU NS EACH',
    `OF ${RELEASE}`,
    'NEW ALERTS',
    'REFRESHED',
  );
  const pairs: { readonly ours: Run; readonly theirs: Run }[] = [];
  for await (const { ours, theirs } of pairsOf(theirMain, measure)) {
    pairs.push({ ours, theirs });
    row(
      whole(ours.perSecond),
      whole(theirs.perSecond),
      (ours.perSecond / theirs.perSecond).toFixed(2),
      whole(ours.cpuNs),
      whole(theirs.cpuNs),
      (ours.fresh / theirs.fresh).toFixed(2),
      (ours.refreshed / theirs.refreshed).toFixed(2),
    );
  }
  const median = (key: keyof Run): number =>
    percentile(
      pairs.map(({ ours, theirs }) => ours[key] / theirs[key]),
      0.5,
    );
  const ratio = median('perSecond');
  const cpuRatio = median('cpuNs');
  console.log(`medians: ${ratio.toFixed(2)} × the rate, ${cpuRatio.toFixed(2)} × the CPU time`);
  const pushes = { freshRatio: median('fresh'), refreshedRatio: median('refreshed') };
  const [fresh, refreshed] = Object.values(pushes).map((each) => each.toFixed(2));
  console.log(`pushed alerts: ${fresh} × the rate of new ones, ${refreshed} × of refreshed ones`);
  const about = { bench: 'release', release: RELEASE };
  const readings = { ratio, cpuRatio };
  console.log(JSON.stringify({ ...about, ...readings, ...pushes, pairs }));
}

function measure(main: string): Promise<Run> {
  return withCluster(main, async (cluster) => {
    const { cores, readingsPerSecond } = await measureReadings(cluster, SERIES, FLOOD_MS);
    const cpuNs = ((cores.leader + cores.followers) * 1e9) / readingsPerSecond;
    const urls = cluster.members.map(({ url }) => url);
    return { perSecond: readingsPerSecond, cpuNs, ...(await measurePushes(urls, PUSHES_MS)) };
  });
}

function withCluster<Figure>(
  main: string,
  use: (cluster: Cluster) => Promise<Figure>,
): Promise<Figure> {
  return inScratch(async (folder) => {
    const cluster = await Cluster.start(folder, CONFIG, [], 3, main);
    try {
      return await use(cluster);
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
