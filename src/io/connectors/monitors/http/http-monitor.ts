/**
 * The `http` monitor. It requests a URL and reports these series:
 * - `<name>.up`: 1 or 0.
 * - `<name>.status`: the HTTP status, or 0 if there was no response.
 * - `<name>.latency_ms`: the response time, if there was a response.
 * - `<name>.cert_days`, for `https`: the days until an expired certificate makes the request fail.
 *
 * Whatever the target does results in readings, and never stops the monitor.
 */

import { concatMap, defer, EMPTY, type Observable } from 'rxjs';
import type { ServerCertificates } from '#base/http-client/connection.ts';
import { DEAD_MANS_SWITCH } from '#base/lib/text/dead-mans-switch.ts';
import type { Monitor } from '#commands/config/config.ts';
import { certDaysReadings } from '../cert-days.ts';
import { sendPoll, type PollResponse } from '../http-poll.ts';
import type { MonitorContext, MonitorType } from '../monitor-type.ts';
import {
  abortable,
  FailedPoll,
  failureWith,
  polling,
  type PollResult,
  type Reading,
} from '../polling.ts';
import { httpSchema, storedSettings } from './schema.ts';

export const httpMonitor: MonitorType = { schema: httpSchema, run };

function run(monitor: Monitor, context: MonitorContext): Observable<PollResult> {
  const { clock, userAgent } = context;
  const {
    url,
    method,
    expect_status: expected,
    http_config: http,
  } = storedSettings.parse(JSON.parse(monitor.settings));
  // Redirects are not followed by default, so that a redirect to a login or error page does not count as healthy.
  const followsRedirects = http.follow_redirects ?? false;
  const poll = { url, method, userAgent, http, followsRedirects, bodyBytesMax: BODY_BYTES_MAX };
  const request = async (signal: AbortSignal): Promise<PollResult> => {
    const servers: ServerCertificates[] = [];
    const onCertificates = (server: ServerCertificates): void => void servers.push(server);
    const startMs = clock.monotonicMs();
    let answer: ProbeResponse | null = null;
    let problem: string | null;
    try {
      const sent = await sendPoll({ ...poll, onCertificates }, context, signal);
      answer = { status: sent.status, latencyMs: clock.monotonicMs() - startMs };
      problem = answerProblem(sent, expected);
    } catch (error) {
      problem = error instanceof Error ? error.message : 'failed';
    }
    const readings = [
      ...readingsOf(monitor.name, problem === null ? 1 : 0, answer),
      ...(await certDaysReadings(monitor.name, servers, clock)),
    ];
    if (problem !== null) throw new FailedPoll(problem, readings);
    return { readings, problem };
  };
  const onFailure = failureWith(readingsOf(monitor.name, 0, null));
  const hasUnheardTrouble = monitor.name === DEAD_MANS_SWITCH && context.hasUnheardTrouble;
  const attempt = (): Observable<PollResult> =>
    hasUnheardTrouble
      ? defer(hasUnheardTrouble).pipe(concatMap((isHeld) => (isHeld ? EMPTY : abortable(request))))
      : abortable(request);
  return polling(monitor, context, attempt, onFailure);
}

interface ProbeResponse {
  readonly status: number;
  readonly latencyMs: number;
}

/** Returns why a response is unhealthy, or null if it is healthy. */
function answerProblem(
  { isBroken, refusal, status }: PollResponse,
  expected: readonly number[],
): string | null {
  if (isBroken) return `answered ${status} with an incomplete body`;
  if (isHealthy(status, expected)) return null;
  return refusal === null ? `answered ${status}` : `answered ${status}: ${refusal}`;
}

/**
 * How much of the body is read. Its content is ignored, but a body that breaks off before this size makes the target
 * unhealthy.
 */
const BODY_BYTES_MAX = 64 * 1024;

function isHealthy(status: number, expected: readonly number[]): boolean {
  return expected.length > 0 ? expected.includes(status) : status >= 200 && status < 300;
}

function readingsOf(name: string, up: number, answer: ProbeResponse | null): readonly Reading[] {
  const state = [
    [`${name}.up`, up],
    [`${name}.status`, answer?.status ?? 0],
  ] as const;
  return answer === null ? state : [...state, [`${name}.latency_ms`, answer.latencyMs]];
}
