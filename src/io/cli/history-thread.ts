/**
 * The entry point of the worker thread in which a node answers queries about its history.
 *
 * The daemon starts this thread. The file is in this folder because the thread also runs command-line tools for clients
 * that use `--url`.
 */

import { setPriority } from 'node:os';
import { parentPort, workerData } from 'node:worker_threads';
import { freezeStates } from '../../projections/transaction.ts';
import { HISTORY_PATHS } from '../api/history.ts';
import { pastRoutesOf } from '../daemon/history/past-routes-of.ts';
import { Past, refused, type QueryContext } from '../daemon/history/past.ts';
import { HistoryQueries } from '../daemon/history/queries.ts';
import type { FromThread, HistorySettings, ToThread } from '../daemon/history/protocol.ts';

/**
 * The nice value of this thread. Its priority is lower than the node's priority, so that the node never waits for a
 * query.
 */
const NICE = 10;

class Cancelled extends Error {}

type Ask = Extract<ToThread, { readonly kind: 'ask' }>;

freezeStates(false);

const settings = workerData as HistorySettings;
const past = new Past(settings.dataDirectory, (node) => pastRoutesOf(settings, node));
const queries = new HistoryQueries(settings);
/** The number of chunks of the answer that the main thread has requested and not yet received. */
let wanted = 0;
let onWanted: () => void = () => undefined;
let isAsked = false;
let isRollingUp = false;

function say(message: FromThread): void {
  parentPort?.postMessage(message);
}

async function responseTo({ preview, url }: Ask['query'], asked: QueryContext): Promise<Response> {
  if (preview !== undefined) return queries.preview(preview, asked);
  const target = new URL(url, 'http://past');
  if (target.pathname === HISTORY_PATHS.output) {
    const { runTool } = await import('./node-tools.ts');
    return runTool(target.searchParams.getAll('arg'), {
      directory: settings.dataDirectory,
      lastIndex: asked.present.appliedIndex,
      whyBehind: target.searchParams.get('behind') || undefined,
    });
  }
  const answered = await queries.answer(target.pathname, target.searchParams, asked);
  return answered ?? past.answer(target, asked);
}

async function answer({ cancelled, present, query }: Ask): Promise<void> {
  const asked: QueryContext = {
    present,
    onProgress: () => {
      if (Atomics.load(cancelled, 0) === 1) throw new Cancelled('query cancelled');
    },
  };
  const response = await responseTo(query, asked).catch((error: unknown) => {
    if (error instanceof Cancelled) throw error;
    return refused(500, `the history cannot be read: ${(error as Error).message}`);
  });
  const { body, headers, status } = response;
  say({ kind: 'head', status, headers: Object.fromEntries(headers) });
  if (body === null) return;
  for await (const bytes of body) {
    while (wanted === 0) {
      await new Promise<void>((resolve) => {
        onWanted = resolve;
      });
    }
    wanted--;
    asked.onProgress();
    say({ kind: 'piece', bytes });
  }
}

/** Precomputes summaries that speed up later queries. Runs only while no query is pending. */
async function rollUp(): Promise<void> {
  if (isRollingUp) return;
  isRollingUp = true;
  try {
    while (!isAsked && (await queries.rollUp())) continue;
  } catch {
    // The error can be ignored here: the next query reads the log itself and reports the problem.
  } finally {
    isRollingUp = false;
  }
}

try {
  // On Linux this sets the priority of this thread only.
  if (process.platform === 'linux') setPriority(0, NICE);
} catch {
  // The thread also works without a lower priority.
}

parentPort?.on('message', (message: ToThread) => {
  if (message.kind === 'more') {
    wanted++;
    onWanted();
    return;
  }
  wanted = 0;
  isAsked = true;
  answer(message)
    .catch((error: unknown) => {
      if (!(error instanceof Cancelled)) throw error;
    })
    .finally(() => {
      isAsked = false;
      say({ kind: 'end' });
      void rollUp();
    });
});
