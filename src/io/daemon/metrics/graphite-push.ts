/**
 * Pushes the values of `/metrics` to a carbon listener, for users of Graphite. Each push costs the node as much as one
 * scrape.
 *
 * While carbon is unreachable, pushes wait in a bounded queue, from which the oldest are dropped. A push whose arrival
 * is uncertain is sent again. That is harmless, because carbon keeps one value per path and time.
 */

import net from 'node:net';
import { lookUp } from '#base/lib/net/look-up.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { graphiteLines, pathNode } from './graphite-lines.ts';
import type { Metrics } from './metrics.ts';

export interface GraphitePushOptions {
  readonly host: string;
  readonly port: number;
  /** The start of every path, as the user wrote it, such as `servers.tocsin`. */
  readonly prefix: string;
  /** The names of the cluster and of this node follow the prefix in every path. */
  readonly cluster: string;
  readonly node: string;
  readonly intervalMs?: number;
  /** The capacity of the queue in which pushes wait while carbon is unreachable. */
  readonly waitingBytesMax?: number;
}

export interface GraphitePushModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Pick<Metrics, 'text'> & Partial<Pick<Metrics, 'count'>>;
}

export interface GraphitePush {
  /** Stops pushing, and aborts a delivery in progress. */
  close(): void;
}

export type GraphitePushStarted =
  | { readonly ok: true; readonly push: GraphitePush }
  | { readonly ok: false; readonly message: string };

const INTERVAL_MS = 10_000;

/** How long to count rows of the state before yielding to the event loop. After an alert storm, no count is cached. */
const COUNTING_MS_MAX = 10;

/** The default capacity of the queue. It holds nearly half an hour of pushes. */
const WAITING_BYTES_MAX = 1024 * 1024;

/**
 * The limits of one delivery to carbon. It sends at least one push, even if that is larger, and ends before the next
 * push is due.
 */
const DELIVERY_BYTES_MAX = 64 * 1024;
const DELIVERY_MS_MAX = 5_000;

/**
 * Starts pushing at every interval. Fails only if the prefix is invalid; it does not check whether carbon is reachable.
 */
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

  // Pushes happen at multiples of the interval, so that each push fills a different slot in carbon's storage.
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
  /** Returns the oldest queued pushes that fit into `bytesMax`, and at least one. */
  oldest(bytesMax: number): readonly string[];
  /** Removes the `count` oldest pushes. */
  remove(count: number): void;
  /** Returns how many pushes were dropped since the last call. */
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

/** Logs one line when carbon becomes unreachable, and one when it is reachable again. */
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

/** Describes a connection error. If a host has several addresses, the error has a code but no message. */
function problemOf(error: unknown): string {
  const { message, code } = error as NodeJS.ErrnoException;
  return message || (code ?? 'unknown');
}

/**
 * Sends lines on a new connection. Carbon sends no reply, but it closes the connection once it has read everything,
 * which serves as the acknowledgement. On a long-lived connection, the node would need a quarter of an hour to notice
 * that carbon's machine is down.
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
      // After an error the promise is already rejected, so this has no effect.
      resolve();
    });
    socket.resume();
    socket.end(lines);
  });
}
