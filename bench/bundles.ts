/**
 * `npm run bench -- bundles` measures what bundles cost.
 *
 * First, 1,000 and 10,000 problems page one person at once, each in a group of its own. The leader's work is timed from
 * the first decision to the outcome of the bundle. The run fails if the larger storm costs over 12 times as much, or if
 * the work goes on for over 100 ms without a yield.
 *
 * With `--release=COMMIT`, single pages within the allowance are also timed on a node of this checkout and on a node of
 * that release, from the push to the request at a mock of ntfy.
 */

import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Command } from '../src/commands/command.ts';
import { splitIntoEntries } from '../src/commands/entry-size.ts';
import { nextCronTime } from '../src/io/base/lib/time/cron.ts';
import { localTimeIn } from '../src/io/base/lib/time/zone.ts';
import { readConfig } from '../src/io/config/read.ts';
import { nextCommandsInterruptibly } from '../src/projections/decisions/next-commands.ts';
import { messageOfAttempt } from '../src/projections/fold/alerting/bundles/bundles.ts';
import { AttemptQueue } from '../src/projections/fold/alerting/notifications/attempt-queue.ts';
import { Projection } from '../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../src/projections/fold/state/reducers.ts';
import type { Interruptible } from '../src/projections/fold/state/store/interruptible.ts';
import { freezeStates } from '../src/projections/fold/state/transaction.ts';
import { Cluster } from './cluster/members.ts';
import { inScratch, percentile } from './cluster/process.ts';
import { BUNDLED_MAIN, programToMeasure } from './cluster/program.ts';
import { coreMs, longestPiece, PIECE_MS_MAX } from './turns/pieces.ts';

const SIZES = [1_000, 10_000] as const;
const RATIO_MAX = 12;
/** The cases take turns, and the median of each counts. */
const ROUNDS = 5;
/** For the single pages, each person gets one page, so no page is beyond an allowance. */
const PEOPLE = 200;
const START = Date.parse('2026-01-05T00:00:00Z');

function configuration(url: string, people: number): string {
  const each = (item: (i: number) => string): string =>
    `[${Array.from({ length: people }, (_, i) => `{${item(i)}}`).join(', ')}]`;
  return `receivers: [{name: nobody}]
people: ${each((i) => `name: p${i}, ntfy_configs: [{api_url: '${url}', topic: p${i}}]`)}
escalations: ${each((i) => `name: e${i}, steps: [{notify: [p${i}], wait: 1h}]`)}
route:
  receiver: nobody
  group_by: ['...']
  group_wait: 0s
  routes: ${each((i) => `matchers: ['team="t${i}"'], escalation: e${i}`)}
`;
}

function measureStorm(problems: number): { readonly ms: number; readonly pieceMs: number } {
  const read = readConfig(configuration('http://127.0.0.1:1/', 1), { file: 'bench.yml' });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  const alerts = Array.from({ length: problems }, (_, i) => ({
    labels: ['alertname', 'HostDown', 'host', `web-${i}`, 'severity', 'critical', 'team', 't0'],
    annotations: ['summary', `web-${i} does not answer`],
    startsAt: START,
    endsAt: START + 3_600_000,
    generatorUrl: '',
  }));
  const projection = new Projection(INITIAL_STATE);
  let index = 0;
  let carried = 0;
  const setUp: readonly Command[] = [
    { kind: 'reducers', version: REDUCERS_MAX },
    { kind: 'config', ...read.command },
    { kind: 'alerts', source: 'bench', alerts },
  ];
  for (const command of setUp) projection.apply(++index, { at: START, commands: [command] });
  const options = {
    node: 'n1',
    integrationTypes: new Set(['ntfy']),
    localTimeIn,
    nextCronTime,
    underWay: [],
    queue: new AttemptQueue(),
    holdUntil: 0,
  };
  function* append(at: number, commands: readonly Command[]): Interruptible<void> {
    for (const entry of splitIntoEntries(commands))
      yield* projection.foldInterruptibly(++index, { at, commands: entry });
  }
  function* lead(at: number): Interruptible<void> {
    for (;;) {
      const due = yield* nextCommandsInterruptibly(projection.state, at, {
        ...options,
        appliedAt: at,
      });
      if (due.length === 0) return;
      yield* append(at, due);
      for (const attempt of due.filter((each) => each.kind === 'attempt')) {
        const [notification = '', row] = messageOfAttempt(projection.state, attempt) ?? [];
        carried += row?.carries?.length ?? 1;
        const delivered = { result: 'delivered', status: 200, detail: '', tookMs: 1 } as const;
        yield* append(at, [{ kind: 'outcome', notification, try: 1, ...delivered }]);
      }
    }
  }
  globalThis.gc?.();
  const before = coreMs();
  const pieceMs = Math.max(longestPiece(lead(START)), longestPiece(lead(START + 60_000)));
  if (carried !== problems) throw new Error(`${carried} of ${problems} pages were sent`);
  return { ms: coreMs() - before, pieceMs };
}

/** Returns the median time from a push to its page, in milliseconds. */
async function measureSinglePages(main: string): Promise<number> {
  const server = http.createServer((request, response) => {
    request.resume().on('end', () => response.end('{"id":"1","event":"message"}'));
  });
  await once(server.listen({ host: '127.0.0.1', port: 0 }), 'listening');
  const source = configuration(
    `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    PEOPLE,
  );
  return inScratch(async (folder) => {
    const cluster = await Cluster.start(folder, source, [], 1, main);
    try {
      const { url } = await cluster.leader();
      const times: number[] = [];
      for (let i = 0; i < PEOPLE; i++) {
        const body = JSON.stringify([{ labels: { alertname: 'HostDown', team: `t${i}` } }]);
        const headers = { 'content-type': 'application/json' };
        const pushedAt = performance.now();
        const arrived = once(server, 'request');
        await (await fetch(`${url}/api/v2/alerts`, { method: 'POST', headers, body })).text();
        await arrived;
        times.push(performance.now() - pushedAt);
      }
      return percentile(times, 0.5);
    } finally {
      await cluster.stop();
      server.close().closeAllConnections();
    }
  });
}

/** Runs the cases in turn, and returns the results of each case. */
async function inTurns<Case, Result>(
  cases: readonly Case[],
  measure: (each: Case) => Result | Promise<Result>,
): Promise<readonly (readonly Result[])[]> {
  const results = cases.map((): Result[] => []);
  for (let round = 0; round < ROUNDS; round++)
    for (const [i, each] of cases.entries()) results[i]?.push(await measure(each));
  return results;
}

freezeStates(false);
measureStorm(SIZES[1]);
const storms = await inTurns(SIZES, measureStorm);
const [small = 0, large = 0] = storms.map((runs) =>
  percentile(
    runs.map(({ ms }) => ms),
    0.5,
  ),
);
const pieceMs = Math.max(...storms.flat().map((each) => each.pieceMs));
console.log(`1,000 pages: ${small.toFixed(0)} ms; 10,000 pages: ${large.toFixed(0)} ms`);
console.log(
  `ratio ${(large / small).toFixed(1)}; longest work without a yield ${pieceMs.toFixed(0)} ms`,
);
console.log(JSON.stringify({ bench: 'bundles', small, large, ratio: large / small, pieceMs }));
if (large / small > RATIO_MAX || pieceMs > PIECE_MS_MAX) process.exitCode = 1;

const release = await programToMeasure();
if (release !== BUNDLED_MAIN) {
  const runs = await inTurns([BUNDLED_MAIN, release], measureSinglePages);
  const [ownMs = 0, releaseMs = 0] = runs.map((each) => percentile([...each], 0.5));
  console.log(`a single page: ${ownMs.toFixed(1)} ms; in the release: ${releaseMs.toFixed(1)} ms`);
  console.log(JSON.stringify({ bench: 'bundles', ownMs, releaseMs, ratio: ownMs / releaseMs }));
}
