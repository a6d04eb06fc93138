/**
 * A real etcd (Debian's etcd-server) of one member on a free port, which a test may kill and start
 * again, and the nodes that use it for discovery.
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Etcd3 } from 'etcd3';
import { onTestFinished } from 'vitest';
import type { Clock } from '../../../../src/io/base/ports/system.ts';
import type { Announced } from '../../../../src/io/daemon/discovery/address-book.ts';
import {
  openEtcdDiscovery,
  type EtcdDiscovery,
  type EtcdDiscoveryOptions,
} from '../../../../src/io/daemon/discovery/etcd-discovery.ts';
import type { Standing } from '../../../../src/io/daemon/discovery/identity.ts';
import { freePort } from '../../../support/ports.ts';
import { hasTool } from '../../../support/tools.ts';
import { KeepingLogger, realClock } from '../../connectors/monitors/world.ts';

export const hasEtcd = hasTool('etcd');

export interface EtcdFiles {
  readonly certificate: string;
  readonly key: string;
}

export class Etcd {
  readonly url: string;
  readonly #args: readonly string[];
  readonly #folder: string;
  #process: ChildProcess | null = null;
  #client: Etcd3 | null = null;

  private constructor(url: string, args: readonly string[], folder: string) {
    this.url = url;
    this.#folder = folder;
    this.#args = args;
  }

  /** Starts the server, and stops it after the test. With `tls` it listens for https only. */
  static async start(tls?: EtcdFiles): Promise<Etcd> {
    const etcd = await Etcd.unstarted(tls);
    await etcd.start();
    return etcd;
  }

  /** An address at which nothing listens yet. */
  static async unstarted(tls?: EtcdFiles): Promise<Etcd> {
    const folder = await mkdtemp(path.join(tmpdir(), 'tocsin-etcd-'));
    const port = await freePort();
    const peerPort = await freePort();
    const url = `${tls === undefined ? 'http' : 'https'}://localhost:${port}`;
    const peerUrl = `http://127.0.0.1:${peerPort}`;
    const listen = url.replace('localhost', '127.0.0.1');
    const flags = {
      name: 'e1',
      'data-dir': folder,
      'log-level': 'error',
      'listen-client-urls': listen,
      'advertise-client-urls': listen,
      'listen-peer-urls': peerUrl,
      'initial-advertise-peer-urls': peerUrl,
      'initial-cluster': `e1=${peerUrl}`,
      // With these it grants leases of one second; its default would be two.
      'heartbeat-interval': '20',
      'election-timeout': '200',
      'bcrypt-cost': '4',
      ...(tls === undefined ? {} : { 'cert-file': tls.certificate, 'key-file': tls.key }),
    };
    const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    const etcd = new Etcd(url, args, folder);
    onTestFinished(async () => {
      await etcd.kill();
      etcd.#client?.close();
      await rm(folder, { recursive: true, force: true });
    });
    return etcd;
  }

  /** Starts it with its old data, and waits until it answers. */
  async start(): Promise<void> {
    const child = spawn('etcd', this.#args, { stdio: ['ignore', 'ignore', 'pipe'] });
    this.#process = child;
    let said = '';
    child.stderr.on('data', (chunk: Buffer) => (said += chunk.toString()));
    const port = Number(this.url.split(':').at(-1));
    await until(async () => {
      if (child.exitCode !== null) throw new Error(`etcd ended with ${child.exitCode}:\n${said}`);
      return answers(port);
    });
  }

  /** As by `kill -9`. */
  async kill(): Promise<void> {
    const child = this.#process;
    this.#process = null;
    if (child === null || child.exitCode !== null) return;
    const exit = once(child, 'exit');
    child.kill('SIGKILL');
    await exit;
  }

  /** Kills it and empties its disk. */
  async wipe(): Promise<void> {
    await this.kill();
    this.#client?.close();
    this.#client = null;
    await rm(this.#folder, { recursive: true });
  }

  /** SIGSTOP: connections stay, nothing answers. SIGCONT ends it. */
  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#process?.kill(signal);
  }

  /** Another client, to read entries and to write wrong ones. */
  get client(): Etcd3 {
    this.#client ??= new Etcd3({ hosts: this.url });
    return this.#client;
  }
}

/** Whether a port takes connections. */
async function answers(port: number): Promise<boolean> {
  const response = await fetch(`http://127.0.0.1:${port}/health`).catch((error: unknown) => error);
  if (response instanceof Response) return response.ok;
  // A port with TLS reports this to a client without TLS.
  return (response as { cause?: { code?: string } }).cause?.code !== 'ECONNREFUSED';
}

/** Waits until something holds. The limit is the test's own time-out. */
export async function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await holds())) await new Promise((resolve) => setTimeout(resolve, 20));
}

/** A node at etcd. */
export interface Seeker {
  readonly discovery: EtcdDiscovery;
  readonly logger: KeepingLogger;
  /** Messages of at least `info`. */
  readonly said: () => readonly string[];
  /** The kinds of its present troubles, separated by commas. */
  readonly troubled: () => string;
}

/** A lease and time limits that no pause of a busy machine reaches. */
export const PATIENT = { leaseSeconds: 600, answerLimits: { firstMs: 60_000, slowMs: 60_000 } };

/** The pause between two renewals of that lease, and the time that a new node gives members to restore the identity. */
export const RENEWAL_MS = 200_000,
  RESTORE_MS = 300_000;

/** Makes both pauses short all the same. */
export const briskClock: Clock = {
  ...realClock,
  after: (ms, task) => realClock.after(ms === RENEWAL_MS || ms === RESTORE_MS ? 200 : ms, task),
};

/** For tests that wait until a call has failed. */
export const HASTY = { answerLimits: { firstMs: 300, slowMs: 600 } };

/** Opens discovery, closed after the test. */
export async function seeker(
  urls: string,
  { clock = briskClock, ...options }: Partial<EtcdDiscoveryOptions> & { clock?: Clock } = {},
): Promise<Seeker> {
  const logger = new KeepingLogger();
  const opened = await openEtcdDiscovery(
    { urls, cluster: 'tocsin', troubleAfterMs: 0, ...PATIENT, ...options },
    { clock, logger },
  );
  if (!opened.ok) throw new Error(opened.message);
  const { discovery } = opened;
  onTestFinished(() => discovery.close());
  const said = () => logger.lines.map(({ message }) => message);
  const troubled = () =>
    discovery
      .troubles()
      .map(({ kind }) => kind)
      .join();
  return { discovery, logger, said, troubled };
}

/** Has no time limit. */
export const patience = (): AbortSignal => new AbortController().signal;

/** The standing of a member of the cluster `clusterId`, by default with a leader. */
export function memberOf(clusterId: string, changes: Partial<Standing> = {}): () => Standing {
  return () => ({ clusterId, hasLeader: true, isRemoved: false, ...changes });
}

export function node(number: number, changes: Partial<Announced> = {}): Announced {
  return {
    nodeId: `00000000-0000-4000-8000-00000000000${number}`,
    name: `n${number}`,
    peerAddress: `127.0.0.1:909${number}`,
    httpAddress: `127.0.0.1:808${number}`,
    ...changes,
  };
}
