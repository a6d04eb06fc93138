/**
 * All receivers of a simulated node: they exist longer than its processes, answer as the scenario
 * states, and record their notifications.
 *
 * A notification arrives at the instant it is sent; its answer is lost when the process that waits
 * for it ends.
 */

import { UNREADABLE_DETAIL, UNREADABLE_STATUS } from '../../src/commands/delivery.ts';
import { labelPairs } from '../../src/commands/labels.ts';
import { hashOf } from '../../src/projections/store/table.ts';
import type { Cancellation } from '../../src/io/ports/cancellation.ts';
import type {
  Delivery,
  DeliveryResult,
  MessageStatus,
  Notifier,
} from '../../src/io/ports/notifier.ts';
import type { Clock } from '../../src/io/ports/system.ts';
import { ReceiverConnections } from './receiver-connections.ts';
import type { VirtualTime } from './virtual-time.ts';

/** An HTTP status, with a delay and a Retry-After. */
interface StatusAnswer {
  readonly status: number;
  readonly afterMs?: number;
  readonly retryAfterMs?: number;
}

/**
 * `garbage` accepts the notification and sends an answer that is not HTTP; the others give no
 * answer. `closed` has closed the connection before it read anything, which the sender cannot know.
 */
export type Answer = StatusAnswer | 'garbage' | 'never' | 'deaf' | 'closed';

/** A notification as its receiver sees it. */
export interface ReceivedNotification {
  /** In milliseconds of the world. */
  readonly atMs: number;
  /** `team/webhook[0]`. */
  readonly integration: string;
  /** The id of its notification. */
  readonly id: string;
  readonly try: number;
  readonly idempotencyKey: string;
  /** Whether its receiver accepts it, also if the sender gets no answer. */
  readonly accepted: boolean;
  /** True when it is marked as a possible duplicate. */
  readonly uncertain: boolean;
  readonly reason: string;
  /** `HighCpu(servers.a.cpu)`: the name of each alert, and its other labels' values. */
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
  /** The message that shows it: one of its own, or an earlier one that was updated. Empty for a webhook. */
  readonly message: string;
}

/** Connections are made, are refused at once, or get no answer at all. */
export type Way = 'open' | 'refused' | 'lost';

export interface NotifierModules {
  readonly clock: Clock;
  readonly way?: () => Way;
  /** Called for a notification whose connection will fail. */
  readonly onFailing?: () => void;
}

interface ReceivingModules extends Required<Pick<NotifierModules, 'clock' | 'way'>> {
  readonly connections: ReceiverConnections;
}

/** The time-out of the real client for a connection. */
const CONNECT_MS_MAX = 4_000;

/** The type whose messages are updated, as Slack's are. */
export const UPDATED_TYPE = 'slack';

/** The type whose messages are only accepted, and report their end later, as Twilio's do. */
export const FOLLOWED_TYPE = 'twilio';

/** How long an accepted message is on its way. */
const REPORTED_AFTER_MS = 2_500;

/** The end of an accepted message. One that stays `pending` never gets a receipt. */
const ENDS = ['delivered', 'delivered', 'undelivered', 'pending'] as const;

export interface ReceiversOptions {
  /** The default answer; called for each notification if it is a function. */
  readonly answer: Answer | (() => Answer);
  /** The duration of connecting; 0 when left out. */
  readonly connectMs?: () => number;
  /** How long a receiver keeps an idle connection; for ever when left out. */
  readonly idleMs?: () => number;
}

export class Receivers {
  readonly notifications: ReceivedNotification[] = [];
  /** The present answer of all receivers without their own; null for the default. */
  trouble: Answer | null = null;
  /** The end of an accepted message, by the id of its notification. */
  endOf = (id: string): MessageStatus['status'] => ENDS[hashOf(id) % ENDS.length] ?? 'pending';
  /** Test connections, including failed ones. */
  probes = 0;
  /** Notifications that were sent on a reused connection. */
  reused = 0;
  /** Those of them that were not read, because the receiver was closing the connection. */
  unread = 0;
  /** The highest number of concurrent notifications, by integration; `all` for all of them. */
  readonly busiest = new Map<string, number>();
  readonly #options: ReceiversOptions;
  readonly #time: VirtualTime;
  readonly #script = new Map<string, Answer[]>();
  readonly #usually = new Map<string, Answer>();
  readonly #busy = new Map<string, number>();

  constructor(options: ReceiversOptions, { time }: { readonly time: VirtualTime }) {
    this.#options = options;
    this.#time = time;
  }

  /**
   * Sets the answers of an integration to its next notifications; afterwards it answers as usual.
   */
  next(integration: string, ...answers: readonly Answer[]): void {
    this.#script.set(integration, [...answers]);
  }

  /** Sets the answer of an integration from now on, after those for its next notifications. */
  usually(integration: string, answer: Answer): void {
    this.#usually.set(integration, answer);
  }

  /**
   * The Notifier port of one process. `way` is the state of its connections; working when left out.
   */
  notifier(
    type: string,
    { clock, onFailing = () => undefined, way = () => 'open' }: NotifierModules,
  ): Notifier {
    const idleMs = this.#options.idleMs ?? (() => Infinity);
    const connections = new ReceiverConnections(idleMs, { clock, time: this.#time });
    return {
      type,
      send: async (delivery, signal) => {
        if (way() !== 'open') onFailing();
        const result = await this.#receive(delivery, signal, { clock, connections, way });
        if (type === FOLLOWED_TYPE && result.result === 'delivered') {
          const receipt = { id: delivery.id, atMs: String(this.#time.nowMs) };
          return { ...result, result: 'accepted', receipt };
        }
        const isKept = type === UPDATED_TYPE && result.result === 'delivered';
        return isKept ? { ...result, receipt: { message: messageOf(delivery) } } : result;
      },
      poll: async ({ receipt: { atMs = '', id = '' } }, signal) => {
        const problem = await connected(clock, way(), signal);
        if (problem !== null) return { status: 'unreadable', detail: problem };
        const isOnItsWay = this.#time.nowMs < Number(atMs) + REPORTED_AFTER_MS;
        const status = isOnItsWay ? 'pending' : this.endOf(id);
        return { status, detail: status };
      },
      probe: async (_settings, signal) => {
        this.probes++;
        return (await connected(clock, way(), signal)) === null;
      },
    };
  }

  /** Drops the pending answers of a process that has ended. */
  hangUp(): void {
    this.#busy.clear();
  }

  async #receive(
    delivery: Delivery,
    signal: Cancellation,
    { clock, connections, way }: ReceivingModules,
  ): Promise<DeliveryResult> {
    const { integration } = delivery.notification;
    if (signal.aborted) return { result: 'retry', status: 0, detail: 'given up before sending' };
    const problem = await connected(clock, way(), signal);
    if (problem !== null) return { result: 'retry', status: 0, detail: problem, connected: false };
    // Like the real client: connect, get a confirmation of leadership, and write while it is fresh.
    const connectMs = this.#options.connectMs?.() ?? 0;
    let connection = connections.take(integration);
    if (connection === undefined && connectMs > 0)
      await new Promise<void>((resolve) => clock.after(connectMs, resolve));
    const confirmation = await delivery.confirm();
    if (!confirmation.isFresh()) {
      return {
        result: 'retry',
        status: 0,
        detail: 'leadership was not confirmed',
        connected: true,
      };
    }
    if (connection !== undefined) this.reused++;
    // A connection that was closed during the confirmation of leadership is replaced.
    if (connection?.isQuiet !== true) connection = connections.create();
    const answer = connection.isRead ? this.#answerOf(integration) : 'closed';
    if (answer === 'closed') this.unread++;
    this.notifications.push(pageOf(delivery, answer, this.#time.nowMs));
    this.#count(integration, 1);
    const result = await answered(answer, signal, clock);
    this.#count(integration, -1);
    if (result.status >= 100) connections.keep(integration, connection);
    else connections.lose(integration);
    return { ...result, connected: true };
  }

  #answerOf(integration: string): Answer {
    return (
      this.#script.get(integration)?.shift() ??
      this.#usually.get(integration) ??
      this.trouble ??
      this.#ordinary()
    );
  }

  #ordinary(): Answer {
    const { answer } = this.#options;
    return typeof answer === 'function' ? answer() : answer;
  }

  #count(integration: string, change: number): void {
    for (const key of [integration, 'all']) {
      const busy = (this.#busy.get(key) ?? 0) + change;
      this.#busy.set(key, busy);
      this.busiest.set(key, Math.max(busy, this.busiest.get(key) ?? 0));
    }
  }
}

/** Why no connection is made, or null. */
async function connected(clock: Clock, way: Way, signal: Cancellation): Promise<string | null> {
  if (way === 'open') return null;
  if (way === 'refused') return 'ECONNREFUSED';
  await new Promise<void>((resolve) => {
    const cancel = clock.after(CONNECT_MS_MAX, resolve);
    const onAbort = (): void => {
      cancel();
      resolve();
    };
    signal.addEventListener('abort', onAbort);
  });
  return `no connection within ${CONNECT_MS_MAX} ms`;
}

function answered(answer: Answer, signal: Cancellation, clock: Clock): Promise<DeliveryResult> {
  return new Promise((resolve) => {
    // It also ignores the abort, like a faulty integration.
    if (answer === 'deaf') return;
    const giveUp = (): void =>
      resolve({ result: 'unknown', status: 0, detail: 'no answer in time' });
    if (answer === 'never') {
      signal.addEventListener('abort', giveUp);
      return;
    }
    if (answer === 'closed') {
      resolve({ result: 'unknown', status: 0, detail: 'closed without an answer' });
      return;
    }
    if (answer === 'garbage') {
      resolve({ result: 'unknown', status: UNREADABLE_STATUS, detail: UNREADABLE_DETAIL });
      return;
    }
    signal.addEventListener('abort', giveUp);
    clock.after(answer.afterMs ?? 1, () => {
      signal.removeEventListener('abort', giveUp);
      if (signal.aborted) giveUp();
      else resolve(resultOf(answer));
    });
  });
}

/** Like the webhook sender: a 429 or 5xx may succeed later, other refusals will not. */
function resultOf({ status, retryAfterMs }: StatusAnswer): DeliveryResult {
  const detail = `HTTP ${status}`;
  if (status < 300) return { result: 'delivered', status, detail };
  const mayPass = status === 429 || status >= 500;
  return { result: mayPass ? 'retry' : 'rejected', status, detail, retryAfterMs };
}

function isTaken(answer: Answer): boolean {
  if (typeof answer === 'string') return answer === 'garbage';
  return resultOf(answer).result === 'delivered';
}

function pageOf(delivery: Delivery, answer: Answer, atMs: number): ReceivedNotification {
  const { id, idempotencyKey, notification } = delivery;
  const { integration, reason, uncertain, alerts } = notification;
  const names = (resolved: boolean): readonly string[] =>
    alerts
      .filter((alert) => alert.resolved === resolved)
      .map((alert) => nameOf(alert.labels))
      .sort();
  return {
    atMs,
    integration,
    id,
    try: delivery.try,
    idempotencyKey,
    accepted: isTaken(answer),
    uncertain,
    reason,
    firing: names(false),
    resolved: names(true),
    message: messageOf(delivery),
  };
}

/** The message that an earlier receipt names, or a new one. */
function messageOf({ id, notification, receipt }: Delivery): string {
  if (!notification.integration.includes(`/${UPDATED_TYPE}[`)) return '';
  return receipt?.['message'] ?? `message ${id}`;
}

export function nameOf(labels: Parameters<typeof labelPairs>[0]): string {
  const pairs = [...labelPairs(labels)];
  const name = pairs.find(([label]) => label === 'alertname')?.[1] ?? '';
  const rest = pairs.filter(([label]) => label !== 'alertname').map(([, value]) => value);
  return rest.length === 0 ? name : `${name}(${rest.join(',')})`;
}
