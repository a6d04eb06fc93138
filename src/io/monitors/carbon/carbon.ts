/**
 * Listens for carbon's plaintext protocol, over TCP and UDP on one address, and for its pickle protocol on another.
 *
 * Promise: a sender cannot use more than a few megabytes or keep others out with an unused connection, and
 * gets no answer: readings that the node cannot accept are dropped and counted. Input waits while the node starts, and a
 * stop first reads what has arrived. {@link CarbonLines} parses the lines.
 */

import dgram, { type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import net, { type Server, type Socket } from 'node:net';
import type { MetricPrefix, Shard } from '../../../commands/config.ts';
import { toUtf8Stream } from '../../lib/text/text.ts';
import type { Ingest } from '../../ports/ingest.ts';
import type { Clock, Logger } from '../../ports/system.ts';
import {
  CARBON,
  CarbonLines,
  type CarbonLinesModules,
  type CarbonLinesOptions,
} from './carbon-lines.ts';
import type { IngestCounters } from '../ingest-counters.ts';
import { ReadingBatch } from '../reading-batch.ts';
import { PrefixCutter } from './metric-prefix.ts';
import { PickleFrames, PickleWork } from './pickle-frames.ts';
import { CarbonStream, piecesOf, ReadingTurns, type ReadLines } from './reading-turns.ts';
import { SeriesTable } from './series-table.ts';
import { BACKLOG, closeWhenRead, until, untilNothingArrives } from './stopping.ts';

export interface CarbonOptions {
  readonly host: string;
  /** 0 chooses a port that is free for both TCP and UDP. */
  readonly port: number;
  /** The most concurrent senders of both protocols; each costs a file descriptor, 8 KiB, and 128 KiB more while it is paused. */
  readonly connectionsMax?: number;
  /**
   * After this long without a byte a connection may be closed, but only when no further one would
   * fit: most senders notice a close by losing their next line.
   */
  readonly idleMs?: number;
  /** Lowers the number of unread bytes from which senders are slowed down. */
  readonly waitingBytesMax?: number;
  /** Readings whose own time is further back than this are late; 0, the default, for no limit. */
  readonly lateAfterMs?: number;
}

export interface CarbonModules {
  readonly clock: Clock;
  readonly ingest: Ingest;
  readonly ingestCounters: IngestCounters;
  readonly logger: Logger;
  /** The prefix that is cut from names now. */
  readonly metricPrefix?: () => MetricPrefix | undefined;
  readonly shard?: () => Shard | undefined;
  /** Input waits unread until this is true for the first time. */
  readonly canEvaluate?: () => boolean;
}

export interface CarbonListener {
  /** `HOST:PORT`, with the chosen port. */
  readonly address: string;
  /** Also listens for the pickle protocol, with the same limits. Call it once at most. */
  listenPickle(at: Pick<CarbonOptions, 'host' | 'port'>): Promise<PickleStarted>;
  /** Reads what has arrived, closes all sockets, and hands over the readings. */
  stop(): Promise<void>;
}

interface Refusal {
  readonly ok: false;
  readonly code: string;
  readonly message: string;
}

export type CarbonStarted = { readonly ok: true; readonly listener: CarbonListener } | Refusal;

type PickleStarted = { readonly ok: true; readonly address: string } | Refusal;

/** Starts to listen. An error has the system's code, such as `EADDRINUSE`. */
export async function listenCarbon(
  options: CarbonOptions,
  modules: CarbonModules,
): Promise<CarbonStarted> {
  const { canEvaluate, clock } = modules;
  const turns = new ReadingTurns(clock, options.waitingBytesMax, canEvaluate);
  const readers: Readers = {
    turns,
    table: new SeriesTable(),
    batch: new ReadingBatch({ source: CARBON }, modules),
    ingestCounters: modules.ingestCounters,
    // A line that arrived in time does not become late by waiting for the node.
    clock: { now: () => clock.now() - turns.heldMs },
    ...(modules.shard && { shard: modules.shard }),
    ...(modules.metricPrefix && { prefix: new PrefixCutter(modules.metricPrefix) }),
  };
  const bound = await bindBoth(options);
  if (!bound.ok) return bound;
  const { server, udp } = bound;
  const { accept, connections } = senders(options, readers, modules);
  const servers = [server];
  const arrived = { connections: 0, datagrams: 0 };
  server.on('connection', () => arrived.connections++);
  udp.on('message', () => arrived.datagrams++);
  accept(server, (socket) => linesOf(socket, options, readers));
  const listenPickle: CarbonListener['listenPickle'] = async ({ host, port }) => {
    const pickle = net.createServer(SERVER_OPTIONS);
    try {
      await listening(pickle, () =>
        pickle.listen({ host, port, backlog: BACKLOG, exclusive: true }),
      );
    } catch (error) {
      return refusalOf(host, port, 'pickle', error);
    }
    const work = new PickleWork();
    servers.push(pickle.on('connection', () => arrived.connections++));
    accept(pickle, (socket) => framesOf(socket, options, readers, work));
    return { ok: true, address: addressText(pickle) };
  };
  readDatagrams(udp, options, readers, modules);
  const stop = async (): Promise<void> => {
    await untilNothingArrives(() => arrived.datagrams, AbortSignal.timeout(STOP_MS_MAX.datagrams));
    await untilNothingArrives(
      () => arrived.connections,
      AbortSignal.timeout(STOP_MS_MAX.accepting),
    );
    const closed = Promise.all([...servers, udp].map((each) => once(each, 'close')));
    for (const each of [...servers, udp]) each.close();
    const timeout = AbortSignal.timeout(STOP_MS_MAX.reading);
    await closeWhenRead(connections, timeout);
    await closed;
    await until(() => !turns.isHolding, timeout);
    turns.finish();
    readers.batch.flush();
  };
  return { ok: true, listener: { address: addressText(server), listenPickle, stop } };
}

/**
 * How long a stop goes on taking the datagrams and the connections that wait in the kernel, and how long it then reads the
 * connections and waits for a node that is still starting.
 */
const STOP_MS_MAX = { datagrams: 500, accepting: 10_000, reading: 3_000 } as const;

const SERVER_OPTIONS = { keepAlive: true, noDelay: true } as const;

/** Some connections for each of a few hundred machines; their unfinished lines take 32 MiB. */
export const CARBON_CONNECTIONS_MAX = 4_096;

/** Ten times the slowest usual interval of a sender, which is a minute. */
const IDLE_MS = 600_000;

/** How many ports to try, when any port is allowed, until one is free for UDP, too. */
const PORT_TRIES_MAX = 10;

/**
 * The receive buffer for a burst of datagrams while the process is busy; the system may grant less.
 * As many bytes may wait in the process.
 */
const UDP_BUFFER_BYTES = 4 * 1024 * 1024;

/** Refused connections are logged together, so that many of them do not write many log lines. */
const SHOW_AFTER_MS = 1_000;

interface Readers extends CarbonLinesModules {
  readonly turns: ReadingTurns;
}

type Bound = { readonly ok: true; readonly server: Server; readonly udp: UdpSocket } | Refusal;

/** Binds TCP first and UDP to the port that it got. */
async function bindBoth({ host, port }: CarbonOptions): Promise<Bound> {
  let refusal: Bound = refusalOf(host, port, 'TCP', {});
  for (let tries = 0; tries < (port === 0 ? PORT_TRIES_MAX : 1); tries++) {
    const server = net.createServer(SERVER_OPTIONS);
    try {
      await listening(server, () =>
        server.listen({ host, port, backlog: BACKLOG, exclusive: true }),
      );
    } catch (error) {
      return refusalOf(host, port, 'TCP', error);
    }
    const { address, family, port: picked } = boundTo(server);
    const udp = dgram.createSocket(family === 'IPv6' ? 'udp6' : 'udp4');
    try {
      await listening(udp, () => udp.bind({ address, port: picked, exclusive: true }));
      return { ok: true, server, udp };
    } catch (error) {
      refusal = refusalOf(host, picked, 'UDP', error);
      server.close();
      udp.close();
    }
  }
  return refusal;
}

/** Resolves when the socket listens; rejects with the system's error when it cannot. */
async function listening(socket: Server | UdpSocket, start: () => void): Promise<void> {
  const listens = once(socket, 'listening');
  start();
  await listens;
}

function refusalOf(host: string, port: number, protocol: string, error: unknown): Refusal {
  const code = (error as NodeJS.ErrnoException).code ?? 'EUNKNOWN';
  const hint =
    code === 'EADDRINUSE' ? 'another process has it; stop it, or give another port' : code;
  const message = `cannot listen for carbon on ${host}:${port} (${protocol}): ${hint}`;
  return { ok: false, code, message };
}

/** Reads one connection in one of the protocols. */
interface Sender {
  readonly stream: CarbonStream;
  readonly decode: (chunk: Buffer) => Buffer;
  readonly read: ReadLines;
  readonly end: (isOrderly: boolean) => void;
}

function linesOf(socket: Socket, options: CarbonOptions, readers: Readers): Sender {
  const lines = new CarbonLines({ ...linesOptions(options), host: socket.remoteAddress }, readers);
  return {
    stream: new CarbonStream(socket.remoteAddress ?? '', socket),
    decode: toUtf8Stream(),
    read: (bytes) => lines.read(bytes),
    end: (isOrderly) => (isOrderly ? lines.end() : lines.abort()),
  };
}

function framesOf(
  socket: Socket,
  options: CarbonOptions,
  readers: Readers,
  work: PickleWork,
): Sender {
  const host = socket.remoteAddress;
  const frames = new PickleFrames({
    work,
    host,
    lines: new CarbonLines({ ...linesOptions(options), host }, readers),
    ingestCounters: readers.ingestCounters,
    close: () => socket.destroy(),
  });
  return {
    stream: new CarbonStream(host ?? '', socket, frames),
    decode: (chunk) => chunk,
    read: (bytes) => frames.read(bytes),
    end: () => frames.end(),
  };
}

interface Senders {
  readonly connections: ReadonlySet<Socket>;
  readonly accept: (server: Server, senderOf: (socket: Socket) => Sender) => void;
}

/** The connections of all servers have one limit. */
function senders(
  { connectionsMax = CARBON_CONNECTIONS_MAX, idleMs = IDLE_MS }: CarbonOptions,
  { turns }: Readers,
  { clock, logger }: CarbonModules,
): Senders {
  const connections = new Set<Socket>();
  // The longest idle comes first.
  const idle = new Set<Socket>();
  const keepOneFree = (): void => {
    const [longest] = idle;
    if (longest === undefined || connections.size < connectionsMax) return;
    idle.delete(longest);
    connections.delete(longest);
    longest.destroy();
  };
  let refused = 0;
  const refuse = (socket: Socket): void => {
    const peer = socket.remoteAddress;
    socket.destroy();
    if (++refused > 1) return;
    clock.after(SHOW_AFTER_MS, () => {
      logger.warn('carbon connections refused: too many are open', { count: refused, peer });
      refused = 0;
    });
  };
  const serve = (socket: Socket, { decode, end, read, stream }: Sender): void => {
    connections.add(socket);
    keepOneFree();
    socket.setTimeout(idleMs);
    socket.on('timeout', () => {
      idle.add(socket);
      keepOneFree();
    });
    socket.on('data', (chunk: Buffer) => {
      idle.delete(socket);
      turns.add(stream, piecesOf(decode(chunk)), read);
    });
    // A reset that arrives together with data is reported as an end; an empty write fails after it.
    // A sender that closes because this node stops may be in the middle of a line: the write fails then too.
    socket.on('end', () => socket.write(''));
    // Many senders end with a reset; `close` follows in any case.
    socket.on('error', ({ message }) => logger.debug('carbon connection broke', { message }));
    socket.on('close', (hadError) => {
      connections.delete(socket);
      idle.delete(socket);
      const isOrderly = socket.readableEnded && !hadError;
      turns.end(stream, () => end(isOrderly));
    });
  };
  const accept: Senders['accept'] = (server, senderOf) => {
    server.on('error', ({ message }) => logger.warn('carbon TCP socket failed', { message }));
    server.on('connection', (socket) => {
      if (connections.size >= connectionsMax) refuse(socket);
      else serve(socket, senderOf(socket));
    });
  };
  return { connections, accept };
}

function linesOptions({ lateAfterMs = 0 }: CarbonOptions): CarbonLinesOptions {
  return { lateAfterMs };
}

function readDatagrams(
  udp: UdpSocket,
  options: CarbonOptions,
  readers: Readers,
  { logger }: CarbonModules,
): void {
  const lines = new CarbonLines(linesOptions(options), readers);
  // Node.js cannot pause a UDP socket, and its senders would not notice.
  const stream = new CarbonStream('UDP', { pause: () => undefined, resume: () => undefined });
  udp.setRecvBufferSize(UDP_BUFFER_BYTES);
  udp.on('message', (datagram, { address }) => {
    if (stream.bytes >= UDP_BUFFER_BYTES) lines.dropDatagram(datagram);
    else readers.turns.add(stream, [datagram], (bytes) => lines.readDatagram(bytes, address));
  });
  udp.on('error', ({ message }) => logger.warn('carbon UDP socket failed', { message }));
}

function boundTo(server: Server): net.AddressInfo {
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('not a TCP address');
  return address;
}

function addressText(server: Server): string {
  const { address, family, port } = boundTo(server);
  return family === 'IPv6' ? `[${address}]:${port}` : `${address}:${port}`;
}
