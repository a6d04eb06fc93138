/**
 * The peer port: accepts connections, and reads the hello of each.
 *
 * Promise: a client without a valid hello within seconds gets the reason and is disconnected;
 * unauthenticated clients cost 4 KiB each and cannot use up all connections. With TLS, a client
 * without a valid certificate gets only a refusal.
 */

import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import type { Server as TlsServer } from 'node:tls';
import type { Clock, Logger } from '../ports/system.ts';
import { boundAddress, remoteHostOf, type HostPort } from './addresses.ts';
import { hasChecksum, type BlockProblem, type Seals } from './blocks.ts';
import type { TlsSide } from './certificates.ts';
import {
  challengePayload,
  decodeHello,
  decodeProof,
  decodeSecretHello,
  encodeAnswer,
  HELLO_BYTES_MAX,
  PLAIN_VERSION,
  provenPayload,
  refused,
  SECRET_VERSION,
  secretBlock,
  versionOf,
  type Answer,
  type Hello,
  type RefusalCode,
  type Version,
} from './hello.ts';
import { Inbound } from './inbound.ts';
import { transcriptOf, type Key, type Keyring } from './secret.ts';
import type { LogLimiter } from '../lib/log-limiter.ts';

export interface PeerListener {
  /** HOST:PORT at which it actually listens. */
  readonly address: string;
  /** Connections that were refused, for any reason. */
  readonly refusals: number;
  close(): Promise<void>;
}

export interface ListenerOptions extends HostPort {
  /** Takes over a connection with a valid hello and a matching certificate. */
  onHello(hello: Hello, visitor: Visitor): void;
}

/** A connection with a hello. */
export interface Visitor {
  readonly inbound: Inbound;
  /** With a secret: the integrity checks for the frames of this connection, and the secret. */
  readonly session: Session | null;
  /** Encodes an answer for this connection. */
  readonly encode: (answer: Answer) => Uint8Array;
  /** Sends the reason why it cannot connect. */
  readonly refuse: (code: PeerRefusal, sentence: string) => void;
  /** Accepts the connection without a time limit. */
  readonly admit: () => void;
  /** The connection is closed unless it gets its answer within this time. */
  readonly mayWait: (limitMs: number) => void;
}

type PeerRefusal = Exclude<RefusalCode, 'superseded'>;

export interface Session {
  readonly keyId: string;
  readonly seals: Seals;
}

/** The accepted members. */
export interface Trust {
  /** The secrets that are accepted; null for a cluster without one. */
  readonly keyring: Keyring | null;
  /** Whether members without a secret are accepted as well as those with one. */
  readonly acceptsPlain: boolean;
}

export interface ListenerModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly limitedLog: LogLimiter;
  readonly tls: TlsSide | null;
  /** Called at each hello, because secrets change while the node runs. */
  readonly trust: () => Trust;
}

/** A hello takes one to three round trips, and a busy process may need a second. */
export const HELLO_LIMIT_MS = 3_000;

/** The most connections without a hello. A further one closes the oldest. */
const PENDING_MAX = 128;

const KEEP_ALIVE_MS = 10_000;

/** The first byte of every TLS connection. */
const TLS_HANDSHAKE = 0x16;

interface PendingConnection {
  /** The remote address of its connection, which a closed socket no longer has. */
  readonly key: string;
  readonly raw: Socket;
  readonly remoteHost: string;
  /** It has sent its hello, or has got the reason for its refusal. */
  settled: boolean;
  cancelLimit: () => void;
}

/** Rejects when it cannot listen at the address. */
export async function listenForPeers(
  options: ListenerOptions,
  modules: ListenerModules,
): Promise<PeerListener> {
  const server = createServer({
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: KEEP_ALIVE_MS,
  });
  const acceptor = new PeerAcceptor(options, modules);
  server.on('connection', (raw) => acceptor.arrived(raw));
  server.listen(options.port, options.host);
  await once(server, 'listening');
  server.on('error', ({ message }) => modules.logger.warn('peer port failed', { message }));
  return {
    address: boundAddress(server.address() as AddressInfo),
    get refusals() {
      return acceptor.refusals;
    },
    close: () => closed(server, acceptor),
  };
}

async function closed(server: Server, acceptor: PeerAcceptor): Promise<void> {
  const ended = new Promise((resolve) => server.close(resolve));
  acceptor.close();
  await ended;
}

class PeerAcceptor {
  readonly #options: ListenerOptions;
  readonly #modules: ListenerModules;
  readonly #tlsServer: TlsServer | null;
  /** By the remote address of their connection, the oldest first. */
  readonly #pending = new Map<string, PendingConnection>();
  refusals = 0;

  constructor(options: ListenerOptions, modules: ListenerModules) {
    this.#options = options;
    this.#modules = modules;
    this.#tlsServer = modules.tls === null ? null : this.#tlsServerOf(modules.tls);
  }

  arrived(raw: Socket): void {
    const pending: PendingConnection = {
      key: farEnd(raw),
      raw,
      remoteHost: remoteHostOf(raw.remoteAddress),
      settled: false,
      cancelLimit: () => undefined,
    };
    // Some clients end with a reset; `close` follows in any case.
    raw.on('error', () => undefined);
    raw.on('close', () => this.#left(pending));
    this.#pending.set(pending.key, pending);
    this.#limit(pending, HELLO_LIMIT_MS);
    this.#sendOldestAway();
    if (this.#tlsServer === null) this.#readHello(pending, raw);
    else this.#sniff(pending, this.#tlsServer);
  }

  /** `encode` for a client without a proven secret: the answer has no proof. */
  #refuse(
    inbound: Inbound,
    code: PeerRefusal,
    sentence: string,
    encode: (answer: Answer) => Uint8Array,
  ): void {
    const facts = { from: inbound.remoteHost, reason: sentence };
    this.refusals++;
    if (code !== 'retry') this.#modules.limitedLog.warn('peer rejected', facts, sentence);
    else this.#modules.logger.debug('peer asked to retry', facts);
    inbound.part(encode(refused(code, sentence)));
  }

  close(): void {
    for (const { raw, cancelLimit } of this.#pending.values()) {
      cancelLimit();
      raw.destroy();
    }
  }

  /**
   * Recognizes TLS by the first byte, so that clients without TLS can get an answer with the
   * reason.
   */
  #sniff(pending: PendingConnection, tlsServer: TlsServer): void {
    const { raw } = pending;
    raw.once('readable', () => {
      const chunk = raw.read() as Buffer | null;
      // The connection has ended, or was closed by this node.
      if (chunk === null) return;
      raw.unshift(chunk);
      if (chunk[0] === TLS_HANDSHAKE) {
        tlsServer.emit('connection', raw);
        return;
      }
      this.#sendAway(pending, PLAIN_HERE_TLS);
      raw.resume().end(encodeAnswer(refused('refused', PLAIN_HERE_TLS)));
    });
  }

  #tlsServerOf(tls: TlsSide): TlsServer {
    // The time limit of the hello includes the handshake.
    const server = tls.createServer();
    server.on('secureConnection', (socket) => {
      const pending = this.#pending.get(farEnd(socket));
      if (pending === undefined) socket.destroy();
      else this.#readHello(pending, socket);
    });
    server.on('tlsClientError', (error, socket) => {
      // Without an address, the connection is already closed, which is logged.
      const pending = this.#pending.get(farEnd(socket));
      const { code = error.message } = error as NodeJS.ErrnoException;
      if (pending !== undefined) this.#sendAway(pending, `TLS handshake failed: ${code}`);
      socket.destroy();
    });
    return server;
  }

  #readHello(pending: PendingConnection, socket: Socket): void {
    let version: Version = PLAIN_VERSION;
    const inbound = new Inbound({
      socket,
      remoteHost: pending.remoteHost,
      expected: {
        accepts: (tag) => {
          const spoken = versionOf(tag);
          // Without a secret the version of the refusal shows that this node has none.
          const hasSecret = this.#modules.trust().keyring !== null;
          version = spoken === SECRET_VERSION && hasSecret ? SECRET_VERSION : PLAIN_VERSION;
          return this.#problemOfVersion(spoken) === null;
        },
        isWhole: hasChecksum,
        sizeBytesMax: HELLO_BYTES_MAX,
        take: (payload) => {
          if (version === SECRET_VERSION) this.#challenge(payload, inbound, pending);
          else this.#greet(() => decodeHello(payload), inbound, pending, null);
        },
      },
      onProblem: (problem) => {
        pending.settled = true;
        this.#refuse(inbound, 'refused', this.#problemText(problem), unproven(version));
      },
    });
  }

  /** Why this version is refused here, or null. Null also for a client that is not a Tocsin. */
  #problemOfVersion(version: number | null): string | null {
    const { keyring, acceptsPlain } = this.#modules.trust();
    if (version === SECRET_VERSION && keyring !== null) return null;
    if (version === PLAIN_VERSION && (keyring === null || acceptsPlain)) return null;
    if (version === PLAIN_VERSION) return NONE_HERE_SECRET;
    const spoken = keyring === null ? PLAIN_VERSION : SECRET_VERSION;
    const what = version === SECRET_VERSION ? SECRET_HERE_NONE : OTHER_RELEASE;
    return `peer protocol version ${version} does not match version ${spoken} of this member: ${what}`;
  }

  /** Makes a client with a secret prove it before the rest of its hello is evaluated. */
  #challenge(payload: Uint8Array, inbound: Inbound, pending: PendingConnection): void {
    const refuse = (problem: string): void => {
      pending.settled = true;
      this.#refuse(inbound, 'refused', problem, unproven(SECRET_VERSION));
    };
    let read: ReturnType<typeof decodeSecretHello>;
    try {
      read = decodeSecretHello(payload);
    } catch (error) {
      refuse(unreadable(error));
      return;
    }
    const key = this.#modules.trust().keyring?.common(read.keys) ?? null;
    if (key === null) {
      refuse(NO_COMMON_SECRET);
      return;
    }
    const asked = challengePayload(key.id);
    const transcript = transcriptOf(payload, asked);
    inbound.passTo({
      expected: {
        accepts: (tag) => versionOf(tag) === SECRET_VERSION,
        isWhole: hasChecksum,
        sizeBytesMax: HELLO_BYTES_MAX,
        take: (answer) => {
          if (isProofOf(key, answer, transcript)) {
            this.#greet(() => read.hello, inbound, pending, { key, transcript });
          } else {
            refuse(NO_PROOF);
          }
        },
      },
      onProblem: (problem) => refuse(this.#problemText(problem)),
      onClose: () => undefined,
    });
    inbound.write(secretBlock(asked));
  }

  #greet(
    read: () => Hello,
    inbound: Inbound,
    pending: PendingConnection,
    proved: Proved | null,
  ): void {
    pending.settled = true;
    const encode = proved === null ? unproven(PLAIN_VERSION) : provenBy(proved);
    const refuse = (code: PeerRefusal, sentence: string): void =>
      this.#refuse(inbound, code, sentence, encode);
    let hello: Hello;
    try {
      hello = read();
    } catch (error) {
      refuse('refused', unreadable(error));
      return;
    }
    // Further data belongs to the module that takes over the connection.
    inbound.passTo({
      expected: {
        accepts: (tag) => versionOf(tag) !== null,
        isWhole: hasChecksum,
        sizeBytesMax: HELLO_BYTES_MAX,
        take: () => refuse('refused', 'duplicate hello on one connection'),
      },
      onProblem: (problem) => refuse('refused', this.#problemText(problem)),
      onClose: () => undefined,
    });
    const named = hello.kind === 'join' ? hello.applicant : hello;
    const problem = this.#modules.tls?.problemOf(inbound.socket, named) ?? null;
    if (problem !== null) {
      refuse('refused', problem);
      return;
    }
    this.#options.onHello(hello, {
      inbound,
      session: proved === null ? null : sessionOf(proved),
      encode,
      refuse,
      admit: () => this.#forget(pending),
      mayWait: (limitMs) => this.#limit(pending, limitMs),
    });
  }

  #problemText(problem: BlockProblem): string {
    switch (problem.kind) {
      case 'checksum':
        return 'hello checksum mismatch';
      case 'size':
        return `hello of ${problem.sizeBytes} bytes exceeds the limit of ${problem.sizeBytesMax}`;
      case 'tag': {
        const version = versionOf(problem.tag);
        const told = version === null ? null : this.#problemOfVersion(version);
        if (told !== null) return told;
        return problem.tag[0] === TLS_HANDSHAKE
          ? TLS_HERE_PLAIN
          : 'client does not speak the Tocsin peer protocol';
      }
    }
  }

  /** Closes a connection without a further answer. */
  #sendAway(pending: PendingConnection, reason: string): void {
    pending.settled = true;
    this.refusals++;
    this.#modules.limitedLog.warn('peer rejected', { from: pending.remoteHost, reason }, reason);
  }

  #limit(pending: PendingConnection, limitMs: number): void {
    pending.cancelLimit();
    pending.cancelLimit = this.#modules.clock.after(limitMs, () => {
      if (!pending.settled) this.#sendAway(pending, `no hello within ${limitMs / 1_000} s`);
      pending.raw.destroy();
    });
  }

  #sendOldestAway(): void {
    const [oldest] = this.#pending.values();
    if (this.#pending.size <= PENDING_MAX || oldest === undefined) return;
    if (!oldest.settled) this.#sendAway(oldest, `more than ${PENDING_MAX} handshakes are pending`);
    oldest.raw.destroy();
  }

  /** It closed the connection, or this node did. */
  #left(pending: PendingConnection): void {
    this.#forget(pending);
    // Other programs open a connection without data to check the port, so this is not logged.
    if (pending.settled || pending.raw.bytesRead === 0) return;
    this.#sendAway(pending, this.#tlsServer === null ? LEFT_EARLY : LEFT_EARLY_WITH_TLS);
  }

  #forget(pending: PendingConnection): void {
    pending.cancelLimit();
    if (this.#pending.get(pending.key) === pending) this.#pending.delete(pending.key);
  }
}

const PLAIN_HERE_TLS =
  'plaintext connection to a member with TLS: all members need certificates from one CA, or none';
const TLS_HERE_PLAIN =
  'TLS connection to a member without TLS: all members need certificates from one CA, or none';
const LEFT_EARLY = 'client disconnected during its hello';
const LEFT_EARLY_WITH_TLS = `${LEFT_EARLY}: the client may not trust the certificate of this node`;

const SECRET_HERE_NONE =
  'the connecting node has a secret, but this member has none: give all members the same --cluster-secret-file, or none';
const OTHER_RELEASE = 'run the same release on all members, or releases one step apart';
const NONE_HERE_SECRET =
  'connection without a secret to a member that requires one: give all members the same --cluster-secret-file';
const NO_COMMON_SECRET =
  'cluster secret mismatch: all members need one secret in common in their --cluster-secret-file';
const NO_PROOF = 'the connecting node failed to prove that it has the cluster secret';

/** A handshake in which the other side has proved that it has the secret. */
interface Proved {
  readonly key: Key;
  readonly transcript: Uint8Array;
}

function isProofOf(key: Key, payload: Uint8Array, transcript: Uint8Array): boolean {
  try {
    return key.isProof(decodeProof(payload), 'dialler', transcript);
  } catch {
    return false;
  }
}

function sessionOf({ key, transcript }: Proved): Session {
  return { keyId: key.id, seals: key.sealsFor('host', transcript) };
}

function unproven(version: Version): (answer: Answer) => Uint8Array {
  return (answer) => encodeAnswer(answer, version);
}

function provenBy({ key, transcript }: Proved): (answer: Answer) => Uint8Array {
  return (answer) => {
    const prove = (bytes: Uint8Array) => key.proofOf('host', transcriptOf(transcript, bytes));
    return secretBlock(provenPayload(answer, prove));
  };
}

function unreadable(error: unknown): string {
  return `malformed hello: ${(error as Error).message}`;
}

/** Two connections cannot have the same remote address and port. */
function farEnd({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}
