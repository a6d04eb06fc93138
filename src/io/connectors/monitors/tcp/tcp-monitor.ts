/**
 * The `tcp` monitor. It connects to a port, sends no data, closes the socket, and reports these series:
 * - `<name>.up`: 1 or 0.
 * - `<name>.latency_ms`: the time to connect, including any TLS handshake, if the connection succeeded.
 * - `<name>.cert_days`, with TLS: the days until an expired certificate makes the handshake fail.
 *
 * A certificate that fails verification makes `up` 0, and still gives `cert_days`, which is negative once it has
 * expired.
 */

import type { Socket } from 'node:net';
import type { Observable } from 'rxjs';
import type { z } from 'zod';
import { connectTcp, handshake, type ServerCertificates } from '#base/http-client/connection.ts';
import { problemOf } from '#base/http-client/errors.ts';
import { readTls } from '#base/http-client/settings.ts';
import { tlsOptionsFor } from '#base/lib/net/trusted-roots.ts';
import { unlessAborted } from '#base/lib/time/within.ts';
import type { Clock } from '#base/ports/system.ts';
import type { Monitor } from '#commands/config/config.ts';
import { certDaysReadings } from '../cert-days.ts';
import type { MonitorContext, MonitorType } from '../monitor-type.ts';
import {
  abortable,
  FailedPoll,
  failureWith,
  polling,
  type PollResult,
  type Reading,
} from '../polling.ts';
import { endpointOf, storedSettings, tcpSchema } from './schema.ts';

export const tcpMonitor: MonitorType = { schema: tcpSchema, run };

interface Target extends z.infer<typeof storedSettings> {
  readonly host: string;
  readonly port: number;
}

interface Probed {
  /** Null if no connection was made. A handshake that ends with a rejected certificate counts as a connection. */
  readonly latencyMs: number | null;
  /** The certificates that the server presented. Empty if there was no handshake. */
  readonly servers: readonly ServerCertificates[];
  /** Why the target is down, or null if it is up. The message contains no secret. */
  readonly problem: string | null;
}

function run(monitor: Monitor, context: MonitorContext): Observable<PollResult> {
  const settings = storedSettings.parse(JSON.parse(monitor.settings));
  const endpoint = endpointOf(settings.address);
  if (endpoint === null) throw new Error('the address has no host and port');
  const target = { ...settings, ...endpoint };
  const { name } = monitor;
  const attempt = (): Observable<PollResult> =>
    abortable(async (signal) => {
      const { latencyMs, problem, servers } = await probe(target, context.clock, signal);
      const readings: Reading[] = [[`${name}.up`, problem === null ? 1 : 0]];
      if (latencyMs !== null) readings.push([`${name}.latency_ms`, latencyMs]);
      readings.push(...(await certDaysReadings(name, servers, context.clock)));
      if (problem !== null) throw new FailedPoll(problem, readings);
      return { readings, problem };
    });
  return polling(monitor, context, attempt, failureWith([[`${name}.up`, 0]]));
}

/** Connects to the target once. Rejects only if a file that `tls_config` names cannot be used. */
async function probe(target: Target, clock: Clock, signal: AbortSignal): Promise<Probed> {
  // Files are read for each poll, so that a renewed certificate needs no reload.
  const settings = target.tls ? await readTls(target.tls_config) : null;
  const servers: ServerCertificates[] = [];
  let latencyMs: number | null = null;
  let socket: Socket | undefined;
  try {
    const options = settings === null ? null : await tlsOptionsFor(target.host, settings);
    signal.throwIfAborted();
    const startMs = clock.monotonicMs();
    socket = await connectTcp(target, clock, signal);
    if (settings === null) {
      return { latencyMs: clock.monotonicMs() - startMs, servers, problem: null };
    }
    const keep = (secured: Socket): void => void (socket = secured.on('error', () => undefined));
    const onCertificates = (server: ServerCertificates): void => {
      latencyMs = clock.monotonicMs() - startMs;
      servers.push(server);
    };
    const route = { tls: settings, onCertificates };
    await unlessAborted(handshake(keep, { ...options, socket }, route), signal);
    return { latencyMs, servers, problem: null };
  } catch (error) {
    return { latencyMs, servers, problem: `${target.address}: ${problemOf(error)}` };
  } finally {
    socket?.destroy();
  }
}
