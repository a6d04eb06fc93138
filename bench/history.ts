/**
 * `npm run bench -- history [--only=questions,release,incident,readings,start,log] [--rounds=N] …` measures questions about the past on the
 * aged installation, whose flags it also takes. The run fails if an answer is wrong or a figure misses its target.
 *
 * - `questions`: the processor time of each question, on the command line and through a node's routes.
 * - `release`: the processor time of the list of incidents and of the review, compared with the last release.
 * - `incident`: the cost of opening an incident, compared with the page of one of its alerts.
 * - `readings`: how much more each question costs with twenty times the healthy readings.
 * - `start`: a node's start and memory with the whole journal, compared with a journal that is as short as the log.
 * - `log`: the cost of `tocsin log --series` for the busy hours, compared with their replay, and its memory.
 */

import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { DAY_MS } from '../src/io/base/lib/time/durations.ts';
import { timeText } from '../src/io/base/lib/time/time-text.ts';
import { listJournal } from '../src/io/replay/journal/files.ts';
import type { AgedOptions, Installation } from '../src/io/tools/sample/installation.ts';
import { freezeStates } from '../src/projections/fold/state/transaction.ts';
import { cachedInstallation, copyInstallation } from './aged/cache.ts';
import { readAgedFlags, refuse } from './aged/flags.ts';
import { inScratch, percentile } from './cluster/process.ts';
import { REGRESSION_MAX } from './cluster/program.ts';
import { onThisMachine } from './cluster/yardstick.ts';
import { comparedWithRelease } from './history/against-release.ts';
import { costsOf } from './history/costs.ts';
import { incidentCostsOf } from './history/incident.ts';
import { withNode, type RunningNode } from './history/running-node.ts';
import { runTool, type ToolFigures } from './record/tool.ts';

const BASELINE_SECONDS_MAX = 10;
/** A question must keep 0.8 of the speed that it has in the last release. */
const INCIDENT_RATIO_MAX = 1;
const READINGS_FACTOR = 20;
const READINGS_RATIO_MAX = 2;
/** Readings are compared on a short history, because the cost of many quiet days would hide their cost. */
const READINGS_DAYS = 2;
/** In a ratio, a smaller cost counts as this many seconds, because it is within the noise of a process. */
const NOISE_SECONDS = 0.15;
/** Two starts on the same data differ by up to this ratio. */
const START_RATIO_MAX = 1.25;
const LOG_COST_RATIO_MAX = 0.25;
/** The garbage collector lets the peak memory of two runs differ by up to this ratio. */
const LOG_MEMORY_RATIO_MAX = 1.25;
const NTFY_CONFIRMATION = '{"id":"1","event":"message"}';
const PARTS = new Map([
  ['questions', measureQuestions],
  ['release', measureAgainstRelease],
  ['incident', measureIncident],
  ['readings', measureReadings],
  ['start', measureStart],
  ['log', measureLog],
]);

const { isFresh, options, own } = readAgedFlags(['only', 'rounds']);
const rounds = Number(own('rounds') ?? 3);
if (!Number.isInteger(rounds) || rounds < 1) refuse('--rounds needs a whole number from 1 on');
const allParts = [...PARTS.keys()].join();
const parts = (own('only') ?? allParts)
  .split(',')
  .map((name) => PARTS.get(name) ?? refuse(`--only needs some of ${allParts}`));
/** The options of the installations that this run has used, so that `--fresh` writes each only once. */
const used = new Set<string>();
const rows: object[] = [];

freezeStates(false);
const receiver = createServer((request, response) =>
  request.resume().on('end', () => response.end(NTFY_CONFIRMATION)),
);
await once(receiver.listen(options.port, '127.0.0.1'), 'listening').catch((error: Error) =>
  refuse(`the receiver cannot listen (${error.message}); choose another --port`),
);
for (const measure of parts) await measure();
receiver.close();
console.log(JSON.stringify({ bench: 'history', ...options, rows }));

async function measureQuestions(): Promise<void> {
  const costs = await costsOf(await installationWith({}), rounds);
  const row = table(`processor seconds, ${options.days} days`);
  for (const { seconds, target, what } of costs) row(what, seconds, onThisMachine(target));
  const slowest = Math.max(...costs.map(({ baselineSeconds }) => baselineSeconds));
  row(
    "excluded: a tool's start, and the state at the end",
    slowest,
    onThisMachine(BASELINE_SECONDS_MAX),
  );
}

async function measureAgainstRelease(): Promise<void> {
  const compared = await comparedWithRelease(await installationWith({}), rounds);
  const row = table('processor seconds, relative to the last release');
  for (const { ours, theirs, what } of compared)
    row(`${what}: ${ours.toFixed(2)} to ${theirs.toFixed(2)}`, ours / theirs, REGRESSION_MAX);
}

async function measureIncident(): Promise<void> {
  const costs = await incidentCostsOf(await installationWith({}), rounds);
  const row = table('an incident, to the page of its alert');
  for (const { alert, incident, what } of costs)
    row(
      `${what}: ${incident.toFixed(2)} s to ${alert.toFixed(2)} s`,
      incident / alert,
      INCIDENT_RATIO_MAX,
    );
}

async function measureReadings(): Promise<void> {
  const days = Math.min(READINGS_DAYS, options.days);
  const series = Math.round(options.series / READINGS_FACTOR);
  // A storm would hide the cost of the readings too.
  const calm = { days, stormAlerts: 4 };
  const few = await costsOf(await installationWith({ ...calm, series }), rounds);
  const many = await costsOf(await installationWith(calm), rounds);
  const row = table(`cost with ${options.series} series, to that with ${series}`);
  const counted = (seconds = NaN): number => Math.max(seconds, onThisMachine(NOISE_SECONDS));
  for (const [i, { seconds, what }] of many.entries())
    row(what, counted(seconds) / counted(few[i]?.seconds), READINGS_RATIO_MAX);
}

async function measureStart(): Promise<void> {
  // The short journal must cover the log, or the node would rebuild the missing days.
  const shortDays = options.keepDays + 1;
  if (options.days < 2 * shortDays) {
    console.log(`\nThe start was not measured: it needs --days=${2 * shortDays} or more.`);
    return;
  }
  const cached = await installationWith({});
  const whole: RunningNode[] = [];
  const short: RunningNode[] = [];
  while (whole.length < rounds) {
    whole.push(await startWithJournalOf(cached, Infinity));
    short.push(await startWithJournalOf(cached, shortDays));
  }
  const row = table(`a journal of ${options.days} days, to a journal of ${shortDays} days`);
  for (const [key, what] of [
    ['readySeconds', 'processor seconds until ready'],
    ['idleSeconds', 'processor seconds until idle'],
    ['residentMb', 'MB of resident memory'],
  ] as const) {
    const median = (nodes: readonly RunningNode[]): number =>
      percentile(
        nodes.map((node) => node[key]),
        0.5,
      );
    const old = median(whole);
    const young = median(short);
    row(`${what}: ${old.toFixed(1)} to ${young.toFixed(1)}`, old / young, START_RATIO_MAX);
  }
}

async function measureLog(): Promise<void> {
  const { dataDir, ledger } = await installationWith({});
  const busyMs = ledger.endsAt - ledger.busyFrom;
  /** Runs a tool on the last `ms` of the history. Its figures are NaN if it fails, or if it does not print `shows`. */
  const run = async (
    ms: number,
    shows: string,
    ...args: readonly string[]
  ): Promise<ToolFigures> => {
    let isShown = false as boolean;
    const all = [...args, '--data-dir', dataDir, '--from', timeText(ledger.endsAt - ms)];
    const figures = await runTool(all, (bytes) => (isShown ||= bytes.includes(shows)));
    return isShown && figures.exit === 0 ? figures : { ...figures, cpuSeconds: NaN, peakMb: NaN };
  };
  const row = table('tocsin log, on the busy hours');
  const series = 'fleet.host-1.cpu';
  const replay = (await run(busyMs, 'INDEX', 'replay')).cpuSeconds;
  const one = (await run(busyMs, series, 'log', '--series', series)).cpuSeconds;
  row(
    `one series, to a replay: ${one.toFixed(1)} s to ${replay.toFixed(1)} s`,
    one / replay,
    LOG_COST_RATIO_MAX,
  );
  for (const [what, shows, ...flags] of [
    ['many series', series, '--series', 'fleet.host-1*.cpu'],
    ['all commands', 'observe'],
  ] as const) {
    const whole = (await run(busyMs, shows, 'log', ...flags)).peakMb;
    const half = (await run(busyMs / 2, shows, 'log', ...flags)).peakMb;
    row(
      `MB for ${what}, to half the range: ${whole.toFixed(0)} to ${half.toFixed(0)}`,
      whole / half,
      LOG_MEMORY_RATIO_MAX,
    );
  }
}

/** Starts and kills a node on a copy that has only the last `days` of the journal. Returns the node's figures. */
function startWithJournalOf(cached: Installation, days: number): Promise<RunningNode> {
  return inScratch(async (folder) => {
    const copy = await copyInstallation(cached, `${folder}/aged`);
    for (const { path, reach } of (await listJournal([copy.dataDir])).files)
      if (reach.at < copy.ledger.endsAt - days * DAY_MS) await rm(path);
    return withNode(copy, (node) => node);
  });
}

function installationWith(changes: Partial<AgedOptions>): Promise<Installation> {
  const wanted = { ...options, ...changes };
  const key = JSON.stringify(wanted);
  const isFirstUse = !used.has(key);
  used.add(key);
  return cachedInstallation(wanted, isFresh && isFirstUse);
}

/** Prints the head of a table, and returns a function that prints a row. A figure of NaN stands for a wrong answer. */
function table(title: string): (what: string, figure: number, bound: number) => void {
  console.log(`\n${title.toUpperCase().padEnd(56)} MEASURED  TARGET`);
  return (what, figure, bound) => {
    const isMet = figure <= bound;
    if (!isMet) process.exitCode = 1;
    const shown = Number.isNaN(figure) ? 'wrong' : figure.toFixed(2);
    console.log(
      `${what.padEnd(56)} ${shown.padEnd(9)} ≤ ${bound.toFixed(2)}${isMet ? '' : '  MISSED'}`,
    );
    rows.push({ table: title, what, figure, bound, isMet });
  };
}
