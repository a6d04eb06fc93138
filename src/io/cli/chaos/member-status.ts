/** Reads the status, the alerts and the pending notifications of a member over HTTP. */

import { setTimeout as sleep } from 'node:timers/promises';
import { request, type Dispatcher } from 'undici';
import { z } from 'zod';
import { alertSchema } from '#service/api/alertmanager.ts';
import { API_V2 } from '#service/api/api-v2.ts';
import { NOTIFICATION_OPERATIONS } from '#service/api/notifications.ts';
import { nodeStatusSchema, STATUS_OPERATIONS } from '#service/api/status.ts';
import { pathOf } from '../shared/node-operations.ts';

const statusSchema = nodeStatusSchema.unwrap().pick({
  role: true,
  term: true,
  leader: true,
  ready: true,
  commitIndex: true,
  appliedIndex: true,
  members: true,
});

export type MemberStatus = z.infer<typeof statusSchema>;

const alertsSchema = z.array(alertSchema.pick({ labels: true }));
const rowsSchema = z.array(z.unknown());

/** The time limit of a request, so that a stopped member does not delay requests to the others. */
const ASK_LIMIT_MS = 1_000;
/** The time limit for listing all alerts. It is longer because the list can be large. */
const LIST_LIMIT_MS = 30_000;
/**
 * How often and for how long a failed listing is retried. A member rejects reads briefly after an election, and any
 * pause of the leader can cause an election.
 */
const LIST_RETRY_MS = { every: 200, max: 10_000 };

/** Returns the status of a member, or null if it does not answer or answers with an error. */
export async function statusOf(http: string, agent: Dispatcher): Promise<MemberStatus | null> {
  const json = await getJson(http, pathOf(STATUS_OPERATIONS.get, {}), agent, ASK_LIMIT_MS);
  const parsed = statusSchema.safeParse(json);
  return parsed.success ? parsed.data : null;
}

/**
 * Returns whether the member reports a notification that is waiting or being sent. Also returns true if it does not
 * answer.
 */
export async function hasPendingNotifications(http: string, agent: Dispatcher): Promise<boolean> {
  const path = pathOf(NOTIFICATION_OPERATIONS.list, { query: { status: 'owed,trying', limit: 1 } });
  const json = await getJson(http, path, agent, ASK_LIMIT_MS);
  const parsed = rowsSchema.safeParse(json);
  return !parsed.success || parsed.data.length > 0;
}

/** Returns the value of `label` for every alert that the member has, or null if it does not answer. */
export async function alertsOf(
  http: string,
  label: string,
  agent: Dispatcher,
): Promise<ReadonlySet<string> | null> {
  const list = (): Promise<unknown> =>
    getJson(http, pathOf(API_V2.listAlerts, {}), agent, LIST_LIMIT_MS);
  const untilMs = performance.now() + LIST_RETRY_MS.max;
  let json = await list();
  while (json === null && performance.now() < untilMs) {
    await sleep(LIST_RETRY_MS.every);
    json = await list();
  }
  const parsed = alertsSchema.safeParse(json);
  return parsed.success ? new Set(parsed.data.map(({ labels }) => labels[label] ?? '')) : null;
}

async function getJson(
  http: string,
  path: string,
  dispatcher: Dispatcher,
  limitMs: number,
): Promise<unknown> {
  try {
    const { statusCode, body } = await request(`http://${http}${path}`, {
      dispatcher,
      signal: AbortSignal.timeout(limitMs),
    });
    if (statusCode === 200) return await body.json();
    await body.dump();
  } catch {
    // The member is dead, stopped or starting.
  }
  return null;
}
