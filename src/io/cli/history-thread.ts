/**
 * The program of the thread in which a node answers queries about its history.
 *
 * The daemon starts it; it is in this folder because it also runs the tools of the command line.
 */

import { setPriority } from 'node:os';
import { parentPort, workerData } from 'node:worker_threads';
import { freezeStates } from '../../projections/transaction.ts';
import { HISTORY_PATHS } from '../api/history.ts';
import { pastRoutesOf } from '../daemon/history/past-routes-of.ts';
import { Past, refused, type Asked } from '../daemon/history/past.ts';
import { HistoryQueries } from '../daemon/history/queries.ts';
import type { FromThread, HistorySettings, ToThread } from '../daemon/history/protocol.ts';

/** A lower priority than that of the node, which must never wait for this thread. */
const NICE = 10;

class Cancelled extends Error {}

type Ask = Extract<ToThread, { readonly kind: 'ask' }>;

freezeStates(false);

const settings = workerData as HistorySettings;
const past = new Past(settings.dataDirectory, (node) => pastRoutesOf(settings, node));
const queries = new HistoryQueries(settings);
/** Parts of the answer that were requested and not sent yet. */
let wanted = 0;
let onWanted: () => void = () => undefined;
let isAsked = false;
let isRollingUp = false;

function say(message: FromThread): void {
  parentPort?.postMessage(message);
}

async function responseTo({ preview, url }: Ask['query'], asked: Asked): Promise<Response> {
  if (preview !== undefined) return queries.preview(preview, asked);
  const target = new URL(url, 'http://past');
  if (target.pathname === HISTORY_PATHS.output) {
    const { runTool } = await import('./node-tools.ts');
    return runTool(target.searchParams.getAll('arg'), {
      directory: settings.dataDirectory,
      lastIndex: asked.present.appliedIndex,
    });
  }
  const answered = await queries.answer(target.pathname, target.searchParams, asked);
  return answered ?? past.answer(target, asked);
}

async function answer({ cancelled, present, query }: Ask): Promise<void> {
  const asked: Asked = {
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

/** Work that speeds up later queries runs when no query is pending. */
async function rollUp(): Promise<void> {
  if (isRollingUp) return;
  isRollingUp = true;
  try {
    while (!isAsked && (await queries.rollUp())) continue;
  } catch {
    // The next query reads the log itself, and reports what is wrong with it.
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
