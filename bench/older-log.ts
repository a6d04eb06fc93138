/**
 * `npm run bench -- older-log [--pairs=5] [--seconds=10] [--connections=1] [--from=FOLDER] …` measures what the copy of
 * the older log costs a cluster. Two members join a copy of the aged installation, whose flags it also takes. `--from`
 * names an installation that has already been written.
 *
 * The cluster gets its ordinary readings, and alerts are pushed to all members as Prometheus pushes them. In each pair of
 * runs a follower is restarted twice: once with its copies, and once without them, so that it fetches them again. The
 * run fails if pushed alerts lose too much speed during a copy, or if there is an election.
 */

import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import path from 'node:path';
import { OLDER_LOG_FOLDER } from '../src/io/replay/recording/older-log.ts';
import type { HistoryReach } from '../src/io/service/api/status.ts';
import { NODE_NAME, readInstallation } from '../src/io/tools/sample/installation.ts';
import { freezeStates } from '../src/projections/fold/state/transaction.ts';
import { cachedInstallation, copyInstallation } from './aged/cache.ts';
import { readAgedFlags, refuse } from './aged/flags.ts';
import { startNode, type Member } from './cluster/members.ts';
import { inScratch, kill, pause, percentile, progress, until } from './cluster/process.ts';
import { BUNDLED_MAIN } from './cluster/program.ts';
import { Pushes } from './cluster/pushes.ts';
import { Load } from './soak/load.ts';

const SPEED_RATIO_MIN = 0.8;
const ALERTS = 2_048;
/** A restarted member gets pushes for this long before it is measured. It begins to copy after five seconds. */
const WARM_UP_MS = 5_000;
const NTFY_CONFIRMATION = '{"id":"1","event":"message"}';

const { isFresh, options, own } = readAgedFlags(['pairs', 'seconds', 'connections', 'from']);
const pairs = count('pairs', 5);
const seconds = count('seconds', 10);
const connections = count('connections', 1);
const from = own('from');
let round = 0;

freezeStates(false);
const original = await (from === undefined
  ? cachedInstallation(options, isFresh)
  : readInstallation(from));
const receiver = createServer((request, response) => {
  request.resume().on('end', () => response.end(NTFY_CONFIRMATION));
});
await once(receiver.listen(options.port, '127.0.0.1'), 'listening').catch((error: Error) =>
  refuse(`the receiver cannot listen (${error.message}); choose another --port`),
);
await inScratch(measure);
receiver.close();

async function measure(folder: string): Promise<void> {
  const aged = await copyInstallation(original, `${folder}/installation`);
  const files = { folder, config: aged.configFile, main: BUNDLED_MAIN };
  const first = await startNode(files, NODE_NAME, ['--data-dir', aged.dataDir]);
  const join = ['--join', first.addresses.peer];
  const carbonPort = Number(first.addresses.carbon.split(':')[1]);
  await until(async () => (await first.status()).ready);
  const load = new Load({ url: first.url, carbonPort }, options.series);

  const joinedAtMs = performance.now();
  const second = await startNode(files, 'n2', join);
  await untilCopied(second);
  const copySeconds = (performance.now() - joinedAtMs) / 1_000;
  const megabytes = ((await statusOf(second)).history.olderLogBytes ?? 0) / 1e6;
  console.log(
    `a new member has ${megabytes.toFixed(0)} MB of older log after ${copySeconds.toFixed(0)} s`,
  );
  let third = await startNode(files, 'n3', join);
  const copies = path.join(folder, 'n3', OLDER_LOG_FOLDER);
  await until(async () => (await first.voters()) === 3);
  const { term } = await statusOf(first);

  const ratios: number[] = [];
  for (let pair = 1; pair <= pairs; pair++) {
    const speeds: number[] = [];
    for (const isCopying of [false, true]) {
      progress(`pair ${pair}, ${isCopying ? 'with' : 'without'} a copy`);
      await untilCopied(third);
      await kill(third.child);
      if (isCopying) await rm(copies, { recursive: true });
      third = await startNode(files, 'n3', join, third.addresses);
      await until(async () => (await third.status()).ready);
      const members = [first, second, third];
      await alertsPerSecond(members, WARM_UP_MS, () => true);
      await until(() => existsSync(copies));
      const goesOn = async (): Promise<boolean> =>
        !isCopying || (await statusOf(third)).history.isCopyingLog === true;
      speeds.push(await alertsPerSecond(members, seconds * 1_000, goesOn));
    }
    const [without = 0, during = 0] = speeds;
    ratios.push(during / without);
    console.log(
      `alerts a second: ${without.toFixed(0)} without a copy, ${during.toFixed(0)} during a copy`,
    );
  }
  const ratio = percentile(ratios, 0.5);
  const elections = (await statusOf(first)).term - term;
  load.stop();
  await Promise.all([first, second, third].map(({ child }) => kill(child)));
  console.log(
    `speed during a copy: ${ratio.toFixed(2)} (target ${SPEED_RATIO_MIN}); elections: ${elections}`,
  );
  console.log(JSON.stringify({ bench: 'older-log', ratio, elections, megabytes, copySeconds }));
  if (!(ratio >= SPEED_RATIO_MIN) || elections > 0) process.exitCode = 1;
}

/** Refreshes the same alerts for `ms`, or until `goesOn` returns false. It is asked after each round of all alerts. */
async function alertsPerSecond(
  members: readonly Member[],
  ms: number,
  goesOn: () => boolean | Promise<boolean>,
): Promise<number> {
  const pushes = new Pushes(
    members.map(({ url }) => url),
    { alertsPerRequest: 64, connections },
  );
  let pushed = 0;
  let tookMs = 0;
  while (tookMs < ms && (await goesOn())) {
    const range = { from: 0, count: ALERTS, round: round++ };
    pushes.prepare(range);
    const beganMs = performance.now();
    pushed += await pushes.push(range);
    tookMs += performance.now() - beganMs;
  }
  await pushes.close();
  if (pushed === 0) refuse('the copy ended before it was measured; raise --busy-hours');
  return (pushed * 1_000) / tookMs;
}

async function untilCopied(member: Member): Promise<void> {
  for (;;) {
    const { history, ready } = await statusOf(member);
    if (history.logCopyProblem !== undefined) refuse(`${member.name}: ${history.logCopyProblem}`);
    if (ready && history.isCopyingLog === false && (history.olderLogBytes ?? 0) > 0) return;
    await pause(250);
  }
}

async function statusOf({
  url,
}: Member): Promise<{ term: number; ready: boolean; history: HistoryReach }> {
  const answer = await fetch(`${url}/tocsin/v1/status`);
  return (await answer.json()) as Awaited<ReturnType<typeof statusOf>>;
}

function count(flag: string, otherwise: number): number {
  const value = Number(own(flag) ?? otherwise);
  return Number.isInteger(value) && value >= 1
    ? value
    : refuse(`--${flag} needs a whole number from 1 on`);
}
