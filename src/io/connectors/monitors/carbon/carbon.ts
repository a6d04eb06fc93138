/**
 * Listens for carbon's plaintext protocol over TCP and UDP on one address, and for its pickle protocol on another.
 * {@link CarbonLines} parses the lines.
 *
 * Guarantees:
 * - One sender cannot use more than a few megabytes, or lock other senders out by holding idle connections.
 * - Senders get no reply. Readings that the node cannot accept are dropped and counted.
 * - Input is held while the node starts, and a shutdown first reads what has already arrived.
 * - The TCP ports can close for a while, and what has arrived is kept. See turn-away.ts.
 */

import dgram, { type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import net, { type Server, type Socket } from 'node:net';
import { toUtf8Stream } from '#base/lib/text/text.ts';
import type { Ingest } from '#base/ports/ingest.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { MetricPrefix, Shard } from '#commands/config/config.ts';
import { CARBON } from '#commands/input/observe.ts';
import type { IngestCounters } from '../ingest-counters.ts';
import { ReadingBatch } from '../reading-batch.ts';
import { CarbonLines, type CarbonLinesModules, type CarbonLinesOptions } from './carbon-lines.ts';
import { PrefixCutter } from './metric-prefix.ts';
import { PickleFrames, PickleWork } from './pickle-frames.ts';
import { CarbonStream, piecesOf, ReadingTurns, type ReadLines } from './reading-turns.ts';
import { RestingConnections } from './resting.ts';
import { SeriesTable } from './series-table.ts';
import { BACKLOG, closeWhenRead, until, untilNothingArrives } from './stopping.ts';

export interface CarbonOptions {
  readonly host: string;
  /** 0 chooses a port that is free for both TCP and UDP. */
  readonly port: number;
  /**
   * The maximum number of TCP connections, for both protocols together. Each costs a file descriptor and 8 KiB, and
   * another 128 KiB while it is paused.
   */
  readonly connectionsMax?: number;
  /**
   * A connection that has been idle this long may be closed, but only at the connection limit. Most senders lose their
   * next line when their connection is closed.
   */
  readonly idleMs?: number;
  /** Senders are paused once this many bytes wait to be parsed. It can only lower the built-in limit. */
  readonly waitingBytesMax?: number;
  /** A reading whose timestamp is older than this is dropped as late. The default, 0, means no limit. */
  readonly lateAfterMs?: number;
  /** Whether the TCP ports are only tried, and then stay closed until `reopenTcp`. */
  readonly startsClosed?: boolean;
}

export interface CarbonModules {
  readonly clock: Clock;
  /**
   * The clock by which readings are batched, if `clock` follows log time. A follower's log time lags behind the leader's
   * by some tens of milliseconds, so the members would not pass on their readings at the same moment.
   */
  readonly machineClock?: Clock;
  readonly ingest: Ingest;
  readonly ingestCounters: IngestCounters;
  readonly logger: Logger;
  /** Returns the currently configured prefix that is removed from series names. */
  readonly metricPrefix?: () => MetricPrefix | undefined;
  readonly shard?: () => Shard | undefined;
  /** Input is held unparsed until this returns true for the first time. */
  readonly canEvaluate?: () => boolean;
}

export interface CarbonListener {
  /** The bound address as `HOST:PORT`, with the actual port. */
  readonly address: string;
  /** Starts to listen for the pickle protocol too, within the same limits. Call it at most once. */
  listenPickle(at: Pick<CarbonOptions, 'host' | 'port'>): Promise<PickleStarted>;
  /** Closes the TCP ports, and closes their connections after reading what has arrived. UDP stays open. */
  closeTcp(): Promise<void>;
  /** Listens again on each closed TCP port. Returns a message for each port that stays closed. */
  reopenTcp(): Promise<readonly string[]>;
  /** Reads what has arrived, closes all sockets, and passes the remaining readings to the node. */
  stop(): Promise<void>;
}

interface Refusal {
  readonly ok: false;
  readonly code: string;
  readonly message: string;
}

export type CarbonStarted = { readonly ok: true; readonly listener: CarbonListener } | Refusal;

type PickleStarted = { readonly ok: true; readonly address: string } | Refusal;

/** Starts to listen. If that fails, the result has the system's error code, such as `EADDRINUSE`. */
export async function listenCarbon(
  options: CarbonOptions,
  modules: CarbonModules,
): Promise<CarbonStarted> {
  const { canEvaluate, clock, machineClock = clock } = modules;
  const turns = new ReadingTurns(clock, options.waitingBytesMax, canEvaluate);
  const readers: Readers = {
    turns,
    table: new SeriesTable(),
    batch: new ReadingBatch({ source: CARBON }, { ...modules, clock: machineClock }),
    ingestCounters: modules.ingestCounters,
    // Use the time at which the line arrived, so that a line does not become late while it waits for the node to
    // start.
    clock: { now: () => clock.now() - turns.heldMs },
    ...(modules.shard && { shard: modules.shard }),
    ...(modules.metricPrefix && { prefix: new PrefixCutter(modules.metricPrefix) }),
  };
  const bound = await bindBoth(options);
  if (!bound.ok) return bound;
  const { server, udp } = bound;
  const address = addressText(server);
  const { accept, connections } = senders(options, readers, modules);
  const ports: TcpPort[] = [{ server, at: boundTo(server), protocol: 'TCP' }];
  const arrived = { connections: 0, datagrams: 0 };
  server.on('connection', () => arrived.connections++);
  udp.on('message', () => arrived.datagrams++);
  accept(server, (socket) => linesOf(socket, options, readers));
  const listenPickle: CarbonListener['listenPickle'] = async ({ host, port }) => {
    const pickle = net.createServer(SERVER_OPTIONS);
    try {
      await listenTcp(pickle, host, port);
    } catch (error) {
      return refusalOf(host, port, 'pickle', error);
    }
    // If the port for lines has started closed, the system lets both protocols have one address.
    if (addressText(pickle) === address) {
      pickle.close();
      return refusalOf(host, port, 'pickle', { code: 'EADDRINUSE' });
    }
    const work = new PickleWork();
    ports.push({ server: pickle, at: boundTo(pickle), protocol: 'pickle' });
    pickle.on('connection', () => arrived.connections++);
    accept(pickle, (socket) => framesOf(socket, options, readers, work));
    const started = { ok: true, address: addressText(pickle) } as const;
    if (options.startsClosed === true) pickle.close();
    return started;
  };
  readDatagrams(udp, options, readers, modules);
  /** Closes the TCP ports, once the connections that wait in the kernel are accepted. */
  const stopAccepting = async (): Promise<void> => {
    await untilNothingArrives(
      () => arrived.connections,
      AbortSignal.timeout(STOP_MS_MAX.accepting),
    );
    for (const port of ports) port.server.close();
  };
  const closeTcp = async (): Promise<void> => {
    await stopAccepting();
    await turns.whileDraining(() => closeWhenRead(connections, AbortSignal.timeout(DRAIN_MS_MAX)));
  };
  const reopenTcp = async (): Promise<readonly string[]> => {
    const refusals = await Promise.all(ports.map(listenAgain));
    return refusals.flatMap((refusal) => refusal?.message ?? []);
  };
  const stop = async (): Promise<void> => {
    await untilNothingArrives(() => arrived.datagrams, AbortSignal.timeout(STOP_MS_MAX.datagrams));
    await stopAccepting();
    const closed = once(udp, 'close');
    udp.close();
    const timeout = AbortSignal.timeout(STOP_MS_MAX.reading);
    await closeWhenRead(connections, timeout);
    await closed;
    await until(() => !turns.isHolding, timeout);
    turns.finish();
    readers.batch.flush();
  };
  if (options.startsClosed === true) server.close();
  return { ok: true, listener: { address, listenPickle, closeTcp, reopenTcp, stop } };
}

/**
 * How long `closeTcp` reads from a sender that keeps sending. That is enough to empty the kernel's buffers, and every
 * further line would be better off at another member.
 */
const DRAIN_MS_MAX = 1_000;

/**
 * The time limits of the phases of a shutdown: receiving the datagrams that wait in the kernel, accepting the
 * connections that wait there, and reading the connections. The last phase includes waiting for a node that is still
 * starting.
 */
const STOP_MS_MAX = { datagrams: 500, accepting: 10_000, reading: 3_000 } as const;

const SERVER_OPTIONS = { keepAlive: true, noDelay: true } as const;

/**
 * The default connection limit: several connections for each of a few hundred machines. Their line buffers take 32 MiB
 * in all.
 */
export const CARBON_CONNECTIONS_MAX = 4_096;

/** Ten times the longest interval at which senders usually write, which is one minute. */
const IDLE_MS = 600_000;

/** With port 0, how many ports to try until one is free for UDP as well as TCP. */
const PORT_TRIES_MAX = 10;

/**
 * The size of the kernel's receive buffer, which absorbs a burst of datagrams while the process is busy. The system may
 * grant less. The same number of bytes may be queued in the process.
 */
const UDP_BUFFER_BYTES = 4 * 1024 * 1024;

/** Refused connections are counted for this long, and then logged in one line. */
const SHOW_AFTER_MS = 1_000;

interface Readers extends CarbonLinesModules {
  readonly turns: ReadingTurns;
}

type Bound = { readonly ok: true; readonly server: Server; readonly udp: UdpSocket } | Refusal;

/** Binds TCP, and then UDP on the same port. */
async function bindBoth({ host, port }: CarbonOptions): Promise<Bound> {
  let refusal: Bound = refusalOf(host, port, 'TCP', {});
  for (let tries = 0; tries < (port === 0 ? PORT_TRIES_MAX : 1); tries++) {
    const server = net.createServer(SERVER_OPTIONS);
    try {
      await listenTcp(server, host, port);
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

interface TcpPort {
  readonly server: Server;
  /** The address that was bound first. Senders know it, also if the system has chosen the port. */
  readonly at: net.AddressInfo;
  readonly protocol: 'TCP' | 'pickle';
}

/** Returns null if the port is open now. */
async function listenAgain({ at, protocol, server }: TcpPort): Promise<Refusal | null> {
  try {
    if (!server.listening) await listenTcp(server, at.address, at.port);
    return null;
  } catch (error) {
    return refusalOf(at.address, at.port, protocol, error);
  }
}

function listenTcp(server: Server, host: string, port: number): Promise<void> {
  return listening(server, () => server.listen({ host, port, backlog: BACKLOG, exclusive: true }));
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

/** The functions that parse one sender's connection, in either protocol. */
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

/** Accepts and serves TCP connections. The plaintext and pickle servers share one connection limit. */
function senders(
  { connectionsMax = CARBON_CONNECTIONS_MAX, idleMs = IDLE_MS }: CarbonOptions,
  { batch, turns }: Readers,
  { clock, logger, machineClock = clock }: CarbonModules,
): Senders {
  const resting = new RestingConnections(machineClock);
  const connections = new Set<Socket>();
  // The connections that have been idle for `idleMs`, longest idle first.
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
    resting.add(socket);
    // Probe whether the close was clean. Node.js reports a reset that arrives together with data as a normal end, but
    // an empty write then fails. The write also fails if this node has closed first, because the sender may then have
    // closed in the middle of a line.
    socket.on('end', () => socket.write(''));
    // Many senders end their connection with a reset, so this is logged only at debug level. `close` always follows.
    socket.on('error', ({ message }) => logger.debug('carbon connection broke', { message }));
    socket.on('close', (hadError) => {
      connections.delete(socket);
      idle.delete(socket);
      const isOrderly = socket.readableEnded && !hadError;
      turns.end(stream, () => {
        end(isOrderly);
        // The health check of a load balancer sends nothing.
        if (socket.bytesRead > 0) batch.hurryInCluster();
      });
    });
  };
  const accept: Senders['accept'] = (server, senderOf) => {
    server.on('error', ({ message }) => {
      // The caller of `reopenTcp` logs a failure to listen.
      if (server.listening) logger.warn('carbon TCP socket failed', { message });
    });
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
  // Node.js cannot pause a UDP socket, and UDP senders would not slow down anyway.
  const stream = new CarbonStream('UDP', { pause: () => undefined, resume: () => undefined });
  udp.setRecvBufferSize(UDP_BUFFER_BYTES);
  udp.on('message', (datagram, { address }) => {
    if (stream.bytes >= UDP_BUFFER_BYTES) return lines.dropDatagram(datagram);
    readers.turns.add(stream, [datagram], (bytes) => {
      const slowLines = lines.readDatagram(bytes, address);
      readers.batch.hurryInCluster();
      return slowLines;
    });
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
