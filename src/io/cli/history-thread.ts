/**
 * The entry point of the worker thread in which a node answers queries about its history.
 *
 * The daemon starts this thread. The file is in this folder because the thread also runs command-line tools for clients
 * that use `--url`.
 */

import { setPriority } from 'node:os';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { webUrl } from '#base/lib/text/alert-links.ts';
import { pastRoutesOf } from '#daemon/app/history/past-routes-of.ts';
import { Past, refused, type QueryContext } from '#daemon/app/history/past.ts';
import {
  behindOf,
  FORMER_PATH,
  REBUILD_PATH,
  SEGMENT_PATH,
  type FromThread,
  type HistorySettings,
  type ToThread,
} from '#daemon/app/history/protocol.ts';
import { HistoryQueries } from '#daemon/app/history/queries.ts';
import { rebuild } from '#daemon/app/journal/rebuild.ts';
import type { RebuildOrder } from '#daemon/app/journal/repair.ts';
import {
  storeFormer,
  storeSegment,
  type FormerOrder,
  type SegmentOrder,
} from '#daemon/app/older-log/segment.ts';
import { HISTORY_PATHS } from '#service/api/history.ts';
import { freezeStates } from '#state/transaction.ts';

/**
 * The nice value of this thread. Its priority is lower than the node's priority, so that the node never waits for a
 * query.
 */
const NICE = 10;

/** A query computes for this long before it lets other queries run. */
const SLICE_MS = 10;
/**
 * How long a query pauses after each slice while a more urgent query runs. A short query reads hundreds of files in a
 * row, and without this pause it would wait for a slice before each file.
 */
const PAUSE_MS = { user: 30, background: 200 } as const;
/** A query is more urgent than older queries for this long. After that, users' queries share the thread equally. */
const URGENT_MS = 3_000;

class Cancelled extends Error {}

type Ask = Extract<ToThread, { readonly kind: 'ask' }>;

interface Running extends Ask {
  readonly beganMs: number;
  /** The number of chunks of the answer that the main thread has requested and not yet received. */
  wanted: number;
  onWanted: () => void;
}

freezeStates(false);

const settings = workerData as HistorySettings;
const past = new Past(settings.dataDirectory, (node) => pastRoutesOf(settings, node));
const queries = new HistoryQueries(settings);
const running = new Map<number, Running>();

function say(message: FromThread): void {
  parentPort?.postMessage(message);
}

async function responseTo(
  { body, isAdmin, isBackground, preview, url }: Ask['query'],
  asked: QueryContext,
): Promise<Response> {
  if (preview !== undefined) return queries.preview(preview, asked);
  const target = new URL(url, 'http://past');
  if (isBackground === true && target.pathname === REBUILD_PATH) {
    const order = JSON.parse(target.searchParams.get('order') ?? '') as RebuildOrder;
    // Entries after the applied index may be uncommitted.
    await rebuild(
      { ...order, to: Math.min(order.to, asked.present.appliedIndex) },
      asked.checkpoint,
    );
    return Response.json('done');
  }
  if (isBackground === true && target.pathname === SEGMENT_PATH) {
    const order = JSON.parse(target.searchParams.get('order') ?? '') as SegmentOrder;
    return Response.json(await storeSegment(order, asked.checkpoint));
  }
  if (isBackground === true && target.pathname === FORMER_PATH) {
    const order = JSON.parse(target.searchParams.get('order') ?? '') as FormerOrder;
    return Response.json(await storeFormer(order, asked.checkpoint));
  }
  if (target.pathname === HISTORY_PATHS.output || body !== undefined) {
    const { runTool, runWhatIf } = await import('./node-tools.ts');
    const whyBehind = target.searchParams.get('behind') || undefined;
    const behind = behindOf({ ...asked.present, ...(whyBehind && { isBehind: true }) });
    const columns = target.searchParams.get('columns');
    const node = {
      directory: settings.dataDirectory,
      lastIndex: asked.present.appliedIndex,
      checkpoint: asked.checkpoint,
      behind,
      quietUntil: behind === undefined ? asked.present.now : undefined,
      whyBehind,
      isAdmin,
      sendsProgress: target.searchParams.get('progress') === 'true',
      // A terminal that does not know its width has 0 columns.
      columns: columns === null ? undefined : Math.trunc(Number(columns)) || 0,
      askedUrl: webUrl(target.searchParams.get('url') ?? '')?.href.replace(/\/$/, ''),
      closedTables: target.searchParams.get('closed')?.split(',').filter(Boolean),
    };
    return body === undefined
      ? runTool(target.searchParams.getAll('arg'), node)
      : runWhatIf(body, node);
  }
  const answered = await queries.answer(target.pathname, target.searchParams, asked);
  return answered ?? past.answer(target, asked);
}

/** Lets the other queries run. */
function giveWay({ id, query }: Running): Promise<void> {
  const users = [...running.values()].filter((each) => each.query.isBackground !== true);
  if (query.isBackground === true && users.length > 0) return sleep(PAUSE_MS.background);
  const urgentFromMs = performance.now() - URGENT_MS;
  const isOvertaken = users.some((each) => each.id > id && each.beganMs > urgentFromMs);
  return isOvertaken ? sleep(PAUSE_MS.user) : nextTurn();
}

function contextOf(job: Running, ended: Promise<void>): QueryContext {
  let sliceFromMs = job.beganMs;
  const onProgress = (): void => {
    if (Atomics.load(job.cancelled, 0) === 1) throw new Cancelled('query cancelled');
    Atomics.store(job.hasWorked, 0, 1);
  };
  const pause = async (): Promise<void> => {
    await giveWay(job);
    sliceFromMs = performance.now();
  };
  const checkpoint = (): Promise<void> | undefined => {
    onProgress();
    return performance.now() - sliceFromMs < SLICE_MS ? undefined : pause();
  };
  return { present: job.present, onProgress, checkpoint, ended };
}

/** Calls `work` with a promise that resolves once `work` has succeeded or failed. */
function withEnd<T>(work: (ended: Promise<void>) => Promise<T>): Promise<T> {
  let end = (): void => undefined;
  const ended = new Promise<void>((resolve) => {
    end = resolve;
  });
  return work(ended).finally(end);
}

async function answer(job: Running, asked: QueryContext): Promise<void> {
  const { id, query } = job;
  const response = await responseTo(query, asked).catch((error: unknown) => {
    if (error instanceof Cancelled) throw error;
    return refused(500, `the history cannot be read: ${(error as Error).message}`);
  });
  const { body, headers, status } = response;
  say({ kind: 'head', id, status, headers: Object.fromEntries(headers) });
  if (body === null) return;
  for await (const bytes of body) {
    while (job.wanted === 0) {
      await new Promise<void>((resolve) => {
        job.onWanted = resolve;
      });
    }
    job.wanted--;
    asked.onProgress();
    say({ kind: 'piece', id, bytes });
  }
}

try {
  // On Linux this sets the priority of this thread only.
  if (process.platform === 'linux') setPriority(0, NICE);
} catch {
  // The thread also works without a lower priority.
}

async function run(job: Running): Promise<void> {
  const { id } = job;
  running.set(id, job);
  try {
    await withEnd((ended) => answer(job, contextOf(job, ended)));
    say({ kind: 'end', id });
  } catch (error) {
    say({ kind: 'end', id, error: (error as Error).message });
  }
  running.delete(id);
}

parentPort?.on('message', (message: ToThread) => {
  if (message.kind === 'ask') {
    void run({ ...message, beganMs: performance.now(), wanted: 0, onWanted: () => undefined });
    return;
  }
  const job = running.get(message.id);
  if (job === undefined) return;
  job.wanted++;
  job.onWanted();
});
