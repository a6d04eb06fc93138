/**
 * Pushes the values of `/metrics` to a carbon listener, for users of Graphite.
 *
 * Promise: each push costs the node one scrape, and memory is bounded also when carbon fails.
 * Undelivered pushes wait, the oldest are dropped above a limit, and a push that may have arrived
 * is sent again: carbon stores the same value twice as one value.
 */

import net from 'node:net';
import { lookUp } from '../lib/net/look-up.ts';
import type { Clock, Logger } from '../ports/system.ts';
import { graphiteLines, pathNode } from './graphite-lines.ts';
import type { Metrics } from './metrics.ts';

export interface GraphitePushOptions {
  readonly host: string;
  readonly port: number;
  /** Nodes of a path with dots between them, as the user wrote it. */
  readonly prefix: string;
  /** Names of the cluster and of this node: the next two nodes of each path. */
  readonly cluster: string;
  readonly node: string;
  readonly intervalMs?: number;
  /** The most bytes that wait while carbon is unreachable. */
  readonly waitingBytesMax?: number;
}

export interface GraphitePushModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Pick<Metrics, 'text'> & Partial<Pick<Metrics, 'count'>>;
}

export interface GraphitePush {
  /** Stops it, including a running delivery. */
  close(): void;
}

export type GraphitePushStarted =
  | { readonly ok: true; readonly push: GraphitePush }
  | { readonly ok: false; readonly message: string };

const INTERVAL_MS = 10_000;

/** For how long rows are counted without a pause: after a storm all of them are new. */
const COUNTING_MS_MAX = 10;

/** Nearly half an hour of pushes. */
const WAITING_BYTES_MAX = 1024 * 1024;

/**
 * One delivery sends at least one push and at most this many bytes, and ends before the next one is
 * due.
 */
const DELIVERY_BYTES_MAX = 64 * 1024;
const DELIVERY_MS_MAX = 5_000;

/** Pushes for as long as the process runs. It does not check whether carbon is reachable. */
export function startGraphitePush(
  options: GraphitePushOptions,
  modules: GraphitePushModules,
): GraphitePushStarted {
  const { prefix, cluster, node } = options;
  if (!/^[\w-]+(?:\.[\w-]+)*$/.test(prefix)) {
    const problem = `--graphite-prefix ${JSON.stringify(prefix)} is not a valid Graphite path`;
    const hint = "use letters, digits, '-' and '_', with dots between them, such as servers.tocsin";
    return { ok: false, message: `${problem}: ${hint}.` };
  }
  const root = [prefix, pathNode(cluster), pathNode(node)].join('.');
  return { ok: true, push: pushUnder(root, options, modules) };
}

function pushUnder(
  root: string,
  options: GraphitePushOptions,
  { clock, logger, metrics }: GraphitePushModules,
): GraphitePush {
  const { intervalMs = INTERVAL_MS, waitingBytesMax = WAITING_BYTES_MAX } = options;
  const waiting = createWaiting(waitingBytesMax);
  const outage = createOutage(`${options.host}:${options.port}`, { clock, logger });
  const ended = new AbortController();
  let cancel = (): void => undefined;

  const push = async (): Promise<void> => {
    const atSeconds = Math.floor(clock.now() / 1_000);
    let pauseAtMs = clock.monotonicMs() + COUNTING_MS_MAX;
    for (const _ of metrics.count?.() ?? []) {
      if (clock.monotonicMs() < pauseAtMs) continue;
      await new Promise<void>((resolve) => clock.after(0, resolve));
      pauseAtMs = clock.monotonicMs() + COUNTING_MS_MAX;
    }
    waiting.add(graphiteLines(await metrics.text(), root, atSeconds));
    const oldest = waiting.oldest(DELIVERY_BYTES_MAX);
    await deliver(oldest.join(''), options, ended.signal, clock);
    waiting.remove(oldest.length);
  };

  // At multiples of the interval, so that each push has its own slot in carbon's storage.
  const schedule = (): void => {
    if (ended.signal.aborted) return;
    cancel = clock.after(intervalMs - (clock.now() % intervalMs), () => {
      void push()
        .then(
          () => outage.over(waiting.takeDropped()),
          (error: unknown) => outage.noticed(error, ended.signal),
        )
        .then(schedule);
    });
  };

  schedule();
  return {
    close: () => {
      ended.abort();
      cancel();
    },
  };
}

interface Waiting {
  add(lines: string): void;
  /** The first waiting pushes: at least one, and further ones up to this number of bytes. */
  oldest(bytesMax: number): readonly string[];
  /** Removes this number of the oldest. */
  remove(count: number): void;
  /** How many pushes were dropped since the last call. */
  takeDropped(): number;
}

function createWaiting(bytesMax: number): Waiting {
  // Paths and numbers are ASCII, so a character is a byte.
  const pushes: string[] = [];
  let bytes = 0;
  let dropped = 0;
  const dropFirst = (): void => {
    bytes -= pushes.shift()?.length ?? 0;
  };
  return {
    add(lines) {
      pushes.push(lines);
      bytes += lines.length;
      for (; bytes > bytesMax && pushes.length > 1; dropped++) dropFirst();
    },
    oldest(deliveryBytesMax) {
      let sum = 0;
      const end = pushes.findIndex((lines, at) => {
        sum += lines.length;
        return at > 0 && sum > deliveryBytesMax;
      });
      return pushes.slice(0, end === -1 ? undefined : end);
    },
    remove(count) {
      for (let left = count; left > 0; left--) dropFirst();
    },
    takeDropped() {
      const count = dropped;
      dropped = 0;
      return count;
    },
  };
}

/** Logs that carbon is unreachable, and that it is reachable again: once each. */
function createOutage(
  address: string,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
) {
  let sinceMs: number | null = null;
  return {
    noticed(error: unknown, ended: AbortSignal): void {
      if (sinceMs !== null || ended.aborted) return;
      sinceMs = clock.monotonicMs();
      logger.warn('graphite away', { address, error: problemOf(error) });
    },
    over(pushesDropped: number): void {
      if (sinceMs === null) return;
      const awayMs = Math.round(clock.monotonicMs() - sinceMs);
      sinceMs = null;
      logger.info('graphite back', { address, awayMs, pushesDropped });
    },
  };
}

/** The error of a host with several addresses has a code, but no message. */
function problemOf(error: unknown): string {
  const { message, code } = error as NodeJS.ErrnoException;
  return message || (code ?? 'unknown');
}

/**
 * Sends lines on a new connection. Carbon does not answer, but it closes the connection when it has
 * read everything: this counts as the receipt. On a kept connection, the node would notice only
 * after a quarter of an hour that the machine of carbon is down.
 */
function deliver(
  lines: string,
  { host, port }: { readonly host: string; readonly port: number },
  signal: AbortSignal,
  clock: Clock,
): Promise<void> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const socket = net.connect({ host, port, lookup: lookUp });
    const giveUp = (reason: string) => (): void => void socket.destroy(new Error(reason));
    const cancel = clock.after(
      DELIVERY_MS_MAX,
      giveUp(`carbon did not read all data within ${DELIVERY_MS_MAX / 1_000} s`),
    );
    const end = giveUp('connection closed');
    signal.addEventListener('abort', end);
    socket.on('error', reject);
    socket.on('close', () => {
      cancel();
      signal.removeEventListener('abort', end);
      // After an error this has no effect.
      resolve();
    });
    socket.resume();
    socket.end(lines);
  });
}
