/**
 * `npm run bench -- definitions [--series=1000000] [--checks=10000] [--only=file|api]` measures one PUT or DELETE of a
 * check, on a node that has many other checks and series and receives a stream of readings.
 *
 * In the first case the other checks are in the file. In the second case the API owns them, and each has a route. Each
 * case is compared with a node that has a thousandth of the checks and series. The run fails if an answer takes over
 * 200 ms, or a stall over 100 ms.
 */

import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { startNode, type Member } from './cluster/members.ts';
import { inScratch, kill, mainThreadMs, pause, percentile, until } from './cluster/process.ts';
import { onThisMachine } from './cluster/yardstick.ts';
import { stallsSince } from './storm/stalls.ts';

const { values: flags } = parseArgs({
  options: {
    series: { type: 'string', default: '1000000' },
    checks: { type: 'string', default: '10000' },
    only: { type: 'string' },
  },
});
const ANSWER_MS_MAX = onThisMachine(200);
const STALL_MS_MAX = onThisMachine(100);
/** Spread evenly among the others. */
const OWN_SERIES = 100;
const LINES_PER_WRITE = 1_000;
const READINGS_PER_SECOND = 50_000;
/** For work that a change leaves behind. */
const AFTER_MS = 2_000;
/** The API's other checks come from several clients and before the series, but for the last ones. */
const CLIENTS = 8;
const LAST_CHECKS = 200;

const ROUTES = { routes: [{ receiver: 'nobody', group_wait: '1s' }] };
/** The fourth has no whole part by which names could be skipped, and the last has no series. */
const PATTERNS = ['shop.web.*', '*.web.*', 'shop.web.m0', 'sho?.{web,db}.*', 'shop.wbe.*'];
const KINDS: Readonly<Record<string, (series: string) => object>> = {
  plain: (series) => ({ series, above: 90 }),
  missing: (series) => ({ series, missing: '10m' }),
  windowed: (series) => ({ series, value: 'avg(series, 1m)', above: 90 }),
  named: (series) => ({ series: { a: series }, value: 'sum(a)', above: 1e9 }),
};

interface Size {
  readonly series: number;
  readonly checks: number;
}

/** Milliseconds until the answer, and those for which the main thread ran meanwhile. */
interface Cost {
  readonly ms: number;
  readonly coreMs: number;
}

interface Result {
  readonly costs: ReadonlyMap<string, readonly Cost[]>;
  readonly stall: ReturnType<typeof stallsSince>;
}

function otherCheck(i: number): object {
  return { name: `Other${i}`, series: `app.svc${i}.*.cpu`, above: 90 };
}

function linesOf({ checks, series }: Size): readonly Buffer[] {
  const nameAt = (i: number): string => {
    const own = i / (series / OWN_SERIES);
    if (Number.isInteger(own)) return `shop.web.m${own}`;
    return `app.svc${i % checks}.host${Math.floor(i / checks)}.cpu`;
  };
  return Array.from({ length: series / LINES_PER_WRITE }, (_, write) => {
    const line = (__: unknown, i: number) => `${nameAt(write * LINES_PER_WRITE + i)} 1 -1\n`;
    return Buffer.from(Array.from({ length: LINES_PER_WRITE }, line).join(''));
  });
}

/** Sends until the node has all series, then goes on at a steady rate. The result stops it. */
async function stream(node: Member, size: Size): Promise<() => void> {
  const writes = linesOf(size);
  const socket = connect(Number(node.addresses.carbon.split(':')[1]), '127.0.0.1');
  let next = 0;
  const send = (): boolean => socket.write(writes[next++ % writes.length] as Buffer);
  while ((await node.metric('tocsin_series')) < size.series) {
    for (let i = 0; i < 50; i++) if (!send()) await once(socket, 'drain');
    await until(
      async () =>
        (await node.metric('tocsin_series')) >= next * LINES_PER_WRITE || next > writes.length,
    );
  }
  const timer = setInterval(send, (1_000 * LINES_PER_WRITE) / READINGS_PER_SECOND);
  return () => {
    clearInterval(timer);
    socket.destroy();
  };
}

/** Null deletes the check. */
async function change(node: Member, name: string, check: object | null): Promise<Cost> {
  const began = performance.now();
  const coreBefore = mainThreadMs(node.child);
  const headers = { 'content-type': 'application/json' };
  const answer = await fetch(
    `${node.url}/tocsin/v1/checks/${name}`,
    check === null ? { method: 'DELETE' } : { method: 'PUT', headers, body: JSON.stringify(check) },
  );
  const text = await answer.text();
  if (!answer.ok) throw new Error(`${name}: ${answer.status} ${text}`);
  return { ms: performance.now() - began, coreMs: mainThreadMs(node.child) - coreBefore };
}

/** Creates, changes and deletes each kind with each pattern, without and with a route. */
async function changeAll(node: Member): Promise<Result['costs']> {
  const costs = new Map<string, Cost[]>(Object.keys(KINDS).map((kind) => [kind, []]));
  for (const [kind, make] of Object.entries(KINDS)) {
    for (const check of PATTERNS.flatMap((each) => [make(each), { ...make(each), ...ROUTES }])) {
      for (const next of [check, { ...check, for: '1m' }, null]) {
        costs.get(kind)?.push(await change(node, 'Own', next));
      }
    }
    // A scrape counts the series of each check.
    await node.metric('tocsin_series');
  }
  return costs;
}

/** The others from `first` to before `end`, one after the other. */
async function defineOthers(node: Member, first: number, end: number): Promise<readonly Cost[]> {
  const costs: Cost[] = [];
  for (let i = first; i < end; i++) {
    costs.push(await change(node, `Other${i}`, { ...otherCheck(i), ...ROUTES }));
  }
  return costs;
}

/** Defines all but the last ones, and one fewer than the limit. The result defines the rest. */
async function defineEarly(node: Member, { checks }: Size): Promise<() => Promise<void>> {
  const end = checks - Math.min(LAST_CHECKS, Math.floor(checks / 2));
  const share = (client: number): number => 1 + Math.floor(((end - 1) * client) / CLIENTS);
  const coreBefore = mainThreadMs(node.child);
  await Promise.all(
    Array.from({ length: CLIENTS }, (_, i) => defineOthers(node, share(i), share(i + 1))),
  );
  const coreMsEach = (mainThreadMs(node.child) - coreBefore) / end;
  report(`the first of ${checks} checks, without series`, { coreMsEach });
  return async () => {
    const costs = await defineOthers(node, end, checks);
    report(`the last of ${checks} checks, in a row`, {
      medianMs: median(costs, 'ms'),
      medianCoreMs: median(costs, 'coreMs'),
    });
  };
}

function measure(owner: string, size: Size): Promise<Result> {
  return inScratch(async (folder) => {
    const config = path.join(folder, 'tocsin.yml');
    const notes = path.join(folder, 'stalls');
    const checks = Array.from({ length: owner === 'file' ? size.checks : 0 }, (_, i) =>
      otherCheck(i),
    );
    const file = { route: { receiver: 'nobody' }, receivers: [{ name: 'nobody' }], checks };
    await writeFile(config, JSON.stringify(file));
    await mkdir(notes);
    process.env['TOCSIN_BENCH_WATCH'] = notes;
    const watch = pathToFileURL(path.resolve('dist-bench/bench/storm/watch.js')).href;
    const start = async (): Promise<Member> => {
      const started = await startNode(
        { folder, config, nodeFlags: [`--import=${watch}`] },
        'n1',
        [],
      );
      await until(async () => (await started.status()).ready);
      return started;
    };
    let node = await start();
    const defineRest = owner === 'api' ? await defineEarly(node, size) : null;
    const stop = await stream(node, size);
    try {
      const since = Date.now();
      await defineRest?.();
      const costs = await changeAll(node);
      await pause(AFTER_MS);
      const result = { costs, stall: stallsSince(notes, since) };
      if (defineRest === null || size === small) return result;
      stop();
      await kill(node.child);
      const began = performance.now();
      node = await start();
      report(`a start after kill -9 with ${size.checks} checks of the ${owner}`, {
        ms: performance.now() - began,
        coreMs: mainThreadMs(node.child),
      });
      return result;
    } finally {
      stop();
      await kill(node.child);
    }
  });
}

function median(costs: readonly Cost[], key: keyof Cost): number {
  return percentile(
    costs.map((each) => each[key]),
    0.5,
  );
}

function report(name: string, figures: Readonly<Record<string, number>>): void {
  const cells = Object.entries(figures).map(([key, value]) => `${key} ${value.toFixed(1)}`);
  console.log(`${name.padEnd(56)}${cells.join(' · ')}`);
  console.log(JSON.stringify({ bench: 'definitions', name, ...figures }));
}

const large = { series: Number(flags.series), checks: Number(flags.checks) };
const small = { series: 1_000, checks: Math.ceil(large.checks / 1_000) };
for (const owner of ['file', 'api'].filter((each) => (flags.only ?? each) === each)) {
  const few = await measure(owner, small);
  const { costs, stall } = await measure(owner, large);
  for (const [kind, all] of costs) {
    const longestMs = Math.max(...all.map(({ ms }) => ms));
    report(`${kind}, the others in the ${owner}`, {
      medianMs: median(all, 'ms'),
      longestMs,
      medianCoreMs: median(all, 'coreMs'),
      longestCoreMs: Math.max(...all.map(({ coreMs }) => coreMs)),
      ratio: median(all, 'ms') / median(few.costs.get(kind) ?? [], 'ms'),
    });
    if (longestMs > ANSWER_MS_MAX) process.exitCode = 1;
  }
  report(`stalls, the others in the ${owner}`, {
    stallMs: stall.longestMs,
    gcMs: stall.longestGcMs,
  });
  for (const frame of stall.stack) console.log(`  ${frame}`);
  if (stall.longestMs > STALL_MS_MAX) process.exitCode = 1;
}
