/**
 * Sends hostile requests to three real members with a heap of 512 MB each. Each kind of request is sent once, and then
 * a hundred times at once.
 *
 * For each kind it prints the answer, the longest stall of an event loop without garbage collection, the processor time
 * of the receiving member, and how long a valid push took meanwhile. At the end it prints the number of elections.
 *
 * `--mb=16` sets the size of the large requests. `--only=TEXT` sends only the requests whose title contains the text.
 */

import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import { Cluster, type Member } from './cluster/members.ts';
import { cpuSeconds, inScratch, kill, pause } from './cluster/process.ts';
import { hostileRequests } from './hostile/requests.ts';
import { stallsSince } from './storm/stalls.ts';

const flag = (name: string): string | undefined =>
  process.argv.find((arg) => arg.startsWith(`--${name}=`))?.slice(name.length + 3);
const SIZE = Number(flag('mb') ?? 16) * 1_000_000;
const ONLY = flag('only') ?? '';
const AT_ONCE = 100;

const CONFIG = `
route: {receiver: nobody, group_by: [alertname], group_wait: 1s}
receivers: [{name: nobody}]
`;

process.env['NODE_OPTIONS'] = '--max-old-space-size=512';
const titles = hostileRequests(SIZE)
  .map(({ title }) => title)
  .filter((title) => title.includes(ONLY));
// A thread of its own, so that sending them does not delay the good pushes.
const sender = new Worker(new URL('./hostile/sender.js', import.meta.url), { workerData: SIZE });
console.log('WHAT                                   ANSWER  STALL MS    CPU MS  GOOD PUSH MS');
await inScratch(async (folder) => {
  const notes = path.join(folder, 'stalls');
  await mkdir(notes);
  process.env['TOCSIN_BENCH_WATCH'] = notes;
  const watch = pathToFileURL(path.resolve('dist-bench/bench/storm/watch.js')).href;
  const cluster = await Cluster.start(folder, CONFIG, [`--import=${watch}`]);
  const leader = await cluster.leader();
  const before = await termOf(leader);
  for (const title of titles) await measure(title, leader, [title], notes);
  const many = Array.from({ length: AT_ONCE }, (_, i) => titles[i % titles.length] ?? '');
  await measure('a hundred at once', leader, many, notes);
  console.log(`elections: ${(await termOf(leader)) - before}`);
  for (const { child } of cluster.members) await kill(child);
  await sender.terminate();
});

async function measure(
  title: string,
  member: Member,
  many: readonly string[],
  notes: string,
): Promise<void> {
  const startedAt = Date.now();
  const cpu = cpuSeconds(member.child);
  let isOver = false;
  let longestMs = 0;
  const pushing = (async () => {
    for (let n = 0; !isOver; n++) {
      const startedAt = performance.now();
      const body = JSON.stringify([{ labels: { alertname: 'Good', n: `${n % 10}` } }]);
      const answer = await fetch(`${member.url}/api/v2/alerts`, { method: 'POST', body });
      const tookMs = answer.status === 200 ? performance.now() - startedAt : Infinity;
      longestMs = Math.max(longestMs, tookMs);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
  })();
  sender.postMessage({ url: member.url, titles: many });
  const [statuses] = (await once(sender, 'message')) as [readonly number[]];
  isOver = true;
  await pushing;
  // Stalls are written down some turns after they end.
  await pause(200);
  const { longestMs: stall } = stallsSince(notes, startedAt);
  const figures = {
    bench: 'hostile',
    title,
    answers: [...new Set(statuses)].join(','),
    stallMs: Math.round(stall),
    cpuMs: Math.round((cpuSeconds(member.child) - cpu) * 1_000),
    goodPushMs: Math.round(longestMs),
  };
  console.log(
    `${title.padEnd(38)} ${figures.answers.padStart(6)} ${String(figures.stallMs).padStart(9)} ` +
      `${String(figures.cpuMs).padStart(9)} ${String(figures.goodPushMs).padStart(13)}`,
  );
  console.log(JSON.stringify(figures));
}

async function termOf(member: Member): Promise<number> {
  const answer = await fetch(`${member.url}/tocsin/v1/status`);
  return ((await answer.json()) as { readonly term: number }).term;
}
