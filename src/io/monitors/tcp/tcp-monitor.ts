/**
 * Watches a TCP port: `<name>.up` is 1 or 0, and `<name>.latency_ms` the time to a connection, if any. With TLS that
 * includes the handshake, and `<name>.cert_days` is the time to the earliest end in the chain of certificates.
 *
 * Promise: a certificate that fails verification makes `up` 0 and still gives `cert_days`, which is negative after the
 * end. No data is sent, and no socket outlasts its poll.
 */

import type { Socket } from 'node:net';
import tls from 'node:tls';
import type { Observable } from 'rxjs';
import type { z } from 'zod';
import type { Monitor } from '../../../commands/config.ts';
import { connectTcp } from '../../http-client/connection.ts';
import { HttpClientError, problemOf, unlessAborted } from '../../http-client/errors.ts';
import { readTls } from '../../http-client/settings.ts';
import { tlsOptionsFor } from '../../lib/net/trusted-roots.ts';
import { DAY_MS } from '../../lib/time/durations.ts';
import type { Clock } from '../../ports/system.ts';
import type { MonitorContext, MonitorType } from '../monitor-type.ts';
import { abortable, polling, type PollResult, type Reading } from '../polling.ts';
import { endpointOf, storedSettings, tcpSchema } from './schema.ts';

export const tcpMonitor: MonitorType = { schema: tcpSchema, run };

interface Target extends z.infer<typeof storedSettings> {
  readonly host: string;
  readonly port: number;
}

/** A connection that was made. */
interface Probed {
  readonly latencyMs: number;
  /** Null without a certificate. */
  readonly certDays: number | null;
  /** Why the certificate is not valid, or null. */
  readonly refusal: string | null;
}

/** A connection with a certificate that fails verification. */
class Unverified extends Error {
  readonly probed: Probed;

  constructor(message: string, probed: Probed) {
    super(message);
    this.probed = probed;
  }
}

function run(monitor: Monitor, context: MonitorContext): Observable<PollResult> {
  const settings = storedSettings.parse(JSON.parse(monitor.settings));
  const endpoint = endpointOf(settings.address);
  if (endpoint === null) throw new Error('the address has no host and port');
  const target = { ...settings, ...endpoint };
  const attempt = (): Observable<PollResult> =>
    abortable(async (signal) => {
      const probed = await probe(target, context.clock, signal);
      if (probed.refusal !== null) {
        throw new Unverified(`${target.address}: ${probed.refusal}`, probed);
      }
      return { readings: readingsOf(monitor.name, 1, probed), problem: null };
    });
  return polling(monitor, context, attempt, (error) => ({
    readings: readingsOf(monitor.name, 0, error instanceof Unverified ? error.probed : null),
    problem: error instanceof Error ? error.message : 'failed',
  }));
}

/** Rejects with an error whose message is safe for logs. */
async function probe(target: Target, clock: Clock, signal: AbortSignal): Promise<Probed> {
  // Files are read for each poll, so that a renewed certificate needs no reload.
  const settings = target.tls ? await readTls(target.tls_config) : null;
  let socket: Socket | undefined;
  try {
    const options = settings === null ? null : await tlsOptionsFor(target.host, settings);
    signal.throwIfAborted();
    const startMs = clock.monotonicMs();
    socket = await connectTcp(target, clock, signal);
    if (options === null) {
      return { latencyMs: clock.monotonicMs() - startMs, certDays: null, refusal: null };
    }
    // Node.js decodes the chain only if it is trusted; a second time would add a tenth to the cost of a poll.
    let leaf: tls.PeerCertificate | undefined;
    const checkServerIdentity: typeof tls.checkServerIdentity = (host, certificate) => {
      leaf = certificate;
      return tls.checkServerIdentity(host, certificate);
    };
    // Node.js still verifies, but does not close the socket before the certificates can be read.
    const secured = tls.connect({
      ...options,
      socket,
      checkServerIdentity,
      rejectUnauthorized: false,
    });
    socket = secured;
    await unlessAborted(handshake(secured), signal);
    const latencyMs = clock.monotonicMs() - startMs;
    const endsAt = earliestEnd(leaf ?? secured.getPeerCertificate(true));
    const isAccepted = secured.authorized || options.rejectUnauthorized === false;
    // Despite its declared type, it is the code as text.
    const code = String(secured.authorizationError);
    return {
      latencyMs,
      certDays: endsAt === Infinity ? null : (endsAt - clock.now()) / DAY_MS,
      refusal: isAccepted ? null : problemOf(Object.assign(new Error(code), { code })),
    };
  } catch (error) {
    throw new Error(`${target.address}: ${problemOf(error)}`, { cause: error });
  } finally {
    socket?.destroy();
  }
}

function handshake(socket: tls.TLSSocket): Promise<void> {
  return new Promise((resolve, reject) => {
    socket.on('error', reject).once('secureConnect', resolve);
    socket.once('close', () => reject(new HttpClientError('closed before TLS was agreed on')));
  });
}

/** In epoch milliseconds; Infinity without a certificate. A root is its own issuer. */
function earliestEnd(leaf: tls.PeerCertificate): number {
  const chain = new Set<Partial<tls.DetailedPeerCertificate>>([leaf]);
  for (const { issuerCertificate } of chain) {
    if (issuerCertificate !== undefined) chain.add(issuerCertificate);
  }
  const ends = [...chain].map(({ valid_to: end = '' }) => Date.parse(end));
  return Math.min(...ends.filter(Number.isFinite));
}

function readingsOf(name: string, up: number, probed: Probed | null): readonly Reading[] {
  const readings: Reading[] = [[`${name}.up`, up]];
  if (probed === null) return readings;
  readings.push([`${name}.latency_ms`, probed.latencyMs]);
  if (probed.certDays !== null) readings.push([`${name}.cert_days`, probed.certDays]);
  return readings;
}
