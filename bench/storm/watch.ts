/**
 * Detects stalls of the event loop in a measured node, and records the code that ran in them. It is loaded with `node
 * --import`.
 *
 * A timer fires every 10 ms. A stall is the timer's delay, minus the time for which the thread waited for a core
 * because of other processes. While the timer is late, a worker samples the stack of the main thread. Both write JSON
 * lines to this process's file in the folder `TOCSIN_BENCH_WATCH`, which `stalls.ts` reads.
 */

import { appendFileSync, openSync, readSync } from 'node:fs';
import { Session } from 'node:inspector';
import path from 'node:path';
import { PerformanceObserver } from 'node:perf_hooks';
import { fileURLToPath } from 'node:url';
import { isMainThread, Worker, workerData } from 'node:worker_threads';

const EVERY_MS = 10;
/** Shorter ones are not written down. */
const NOTED_MS = 20;
/** A stack is noted once the thread has run for so long without the timer. */
const SUSPECT_MS = 60;
const FRAMES = 12;

const folder = process.env['TOCSIN_BENCH_WATCH'];
const isWatcher =
  !isMainThread && (workerData as { watches?: unknown } | null)?.watches !== undefined;
if (folder !== undefined && isMainThread) watchLoop(path.join(folder, `${process.pid}.jsonl`));
else if (isWatcher) watchStacks(workerData as WatcherData);

interface WatcherData {
  /** Counts the times that the timer has fired. */
  readonly watches: Int32Array;
  readonly file: string;
}

/** Epoch milliseconds, with fractions: the same in both threads. */
function now(): number {
  return performance.timeOrigin + performance.now();
}

function watchLoop(file: string): void {
  const watches = new Int32Array(new SharedArrayBuffer(4));
  const collections: { readonly from: number; readonly ms: number }[] = [];
  new PerformanceObserver((list) => {
    for (const { startTime, duration } of list.getEntries()) {
      collections.push({ from: performance.timeOrigin + startTime, ms: duration });
      if (collections.length > 1_000) collections.shift();
    }
  }).observe({ entryTypes: ['gc'] });
  const times = coreTimes();
  let before = { at: now(), ...times() };
  setInterval(() => {
    const after = { at: now(), ...times() };
    const { at: from } = before;
    const lateMs = after.at - from - EVERY_MS;
    const ms = lateMs - (after.waitedMs - before.waitedMs);
    before = after;
    Atomics.add(watches, 0, 1);
    if (ms < NOTED_MS) return;
    // Collections are reported some turns later.
    setTimeout(() => {
      const during = collections.filter((each) => each.from >= from && each.from <= after.at);
      const gcMs = Math.min(
        ms,
        during.reduce((sum, each) => sum + each.ms, 0),
      );
      appendFileSync(file, `${JSON.stringify({ from, to: after.at, ms: ms - gcMs, gcMs })}\n`);
    }, 50).unref();
  }, EVERY_MS).unref();
  const data: WatcherData = { watches, file };
  const watcher = new Worker(fileURLToPath(import.meta.url), { workerData: data, execArgv: [] });
  watcher.unref();
}

/** For how long the main thread has had a core so far, and for how long it has waited for one, in ms. */
function coreTimes(): () => { readonly ranMs: number; readonly waitedMs: number } {
  const file = openSync(`/proc/${process.pid}/schedstat`, 'r');
  const bytes = Buffer.alloc(96);
  return () => {
    const [ranNs, waitedNs] = bytes
      .toString('latin1', 0, readSync(file, bytes, 0, 96, 0))
      .split(' ');
    return { ranMs: Number(ranNs) / 1e6, waitedMs: Number(waitedNs) / 1e6 };
  };
}

/** Notes one stack of each stall. */
function watchStacks({ watches, file }: WatcherData): void {
  const times = coreTimes();
  let count = -1;
  let ranMs = 0;
  let isNoted = false;
  setInterval(() => {
    const is = Atomics.load(watches, 0);
    if (is !== count) {
      [count, ranMs, isNoted] = [is, times().ranMs, false];
    } else if (!isNoted && times().ranMs - ranMs > SUSPECT_MS) {
      isNoted = true;
      noteStack(file);
    }
  }, EVERY_MS);
}

const STACK_NOW = `(() => {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = ${FRAMES + 2};
  const { stack } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return stack;
})()`;

/**
 * The main thread evaluates for an inspector in the middle of what it runs. A debugger would give the stack too, but
 * it first reads all scripts, which is a stall of 100 ms or more by itself.
 */
function noteStack(file: string): void {
  const session = new Session();
  session.connectToMainThread();
  const at = now();
  session.post('Runtime.evaluate', { expression: STACK_NOW }, (error, answer) => {
    session.disconnect();
    if (error !== null) return;
    // The first lines are the name of the error and the two frames of the expression.
    const frames = String(answer.result.value).split('\n').slice(3);
    const stack = frames.map((frame) =>
      frame.replace(/^\s*at |file:\S*\/(?=dist\/|node_modules\/)/g, ''),
    );
    appendFileSync(file, `${JSON.stringify({ at, stack })}\n`);
  });
}
