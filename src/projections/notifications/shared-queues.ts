/**
 * The queues of integrations that share a rate limit, such as all topics of one ntfy server.
 *
 * Promise: once the service has answered 429, these integrations take turns, with one attempt at a time and at about
 * the rate that the service has allowed. Urgent notifications go first, and the others do not take the capacity for which an urgent one waits.
 */

import type { Config } from '../../commands/config.ts';
import { recipientOf } from '../on-call/directory.ts';
import type { Failure, Notification } from '../state.ts';

const WEBHOOK_URL = ['webhook_url', 'webhook_url_file'];

/** By type, the settings that name the server, account or bot that has the limit. */
const LIMITED_BY: Readonly<Record<string, readonly string[]>> = {
  ntfy: ['api_url'],
  twilio: ['api_url', 'account_sid'],
  telegram: ['api_url', 'bot_token', 'bot_token_file'],
  slack: ['api_url', 'api_url_file', 'app_token', 'app_token_file'],
  pushover: ['token', 'token_file'],
  pagerduty: ['routing_key', 'routing_key_file', 'service_key', 'service_key_file'],
  opsgenie: ['api_key', 'api_key_file'],
  rocketchat: ['api_url', 'token_id', 'token_id_file'],
  wechat: ['api_url', 'corp_id'],
  webex: ['api_url', 'http_config'],
  discord: WEBHOOK_URL,
  mattermost: WEBHOOK_URL,
  msteams: WEBHOOK_URL,
  msteamsv2: WEBHOOK_URL,
};

/** By type, the concurrent attempts of a queue. Urgent notifications may take twice as many. */
const CONCURRENT_MAX: Readonly<Record<string, number>> = { ntfy: 8, pushover: 2 };

/** For how long after the last 429 a queue has one attempt at a time. */
const THROTTLED_MS = 60_000;
/** The pause after a 429. For notifications that are not urgent, it doubles with each 429 in a row. */
const PAUSE_MS = { urgent: 500, min: 1_000, max: 5_000 };
/**
 * The gap between the attempts that follow a 429. It begins a little longer than the measured time between two deliveries,
 * and shrinks to nothing over a number of attempts, so that the queue notices when the limit is lifted.
 */
const GAP = { factor: 1.3, msMax: 6_500, attempts: 12 };
/** For how long an urgent notification that only gets 429 holds back the others. Its limit may be its own. */
const HOLD_MS_MAX = 5 * 60_000;

const TOO_MANY_REQUESTS = 'retry 429';

/** Whether a notification is a step of an escalation or a fallback, with an alert that is new or still open. */
export function isUrgent({ firing, onCall, reason }: Notification): boolean {
  const isRoutine = reason === 'some alerts resolved' || reason === 'repeat interval elapsed';
  return (onCall?.step ?? onCall?.fallbackFor) !== undefined && firing.length > 0 && !isRoutine;
}

export function isRateLimited({ lastResult }: Pick<Failure, 'lastResult'>): boolean {
  return lastResult.startsWith(TOO_MANY_REQUESTS);
}

export class SharedQueue {
  readonly #concurrentMax: number;
  /** The time of the last 429, and the pause that follows it. */
  #limitedAt = -Infinity;
  #pauseMs = 0;
  /** The time of the first 429 of the last series of them. The service had no capacity left then. */
  #exhaustedAt = -Infinity;
  /** The attempts that have begun since the last 429, and the time of the last attempt. */
  #attempts = 0;
  #attemptedAt = -Infinity;
  /** The first gap after a 429; 0 while the rate of the service is not known. */
  #gapMs = 0;
  /** Until when only urgent notifications are attempted. */
  #heldUntil = 0;

  constructor(concurrentMax: number) {
    this.#concurrentMax = concurrentMax;
  }

  noteAttempt(at: number): void {
    this.#attempts++;
    this.#attemptedAt = Math.max(this.#attemptedAt, at);
  }

  /** Called when the attempt at `at` got a 429. A service that sends a Retry-After sets the pace itself. */
  noteRateLimit(at: number, hasRetryAfter: boolean): void {
    if (at <= this.#limitedAt) return;
    const passed = this.#attempts - 1;
    const isFirst = at >= this.#limitedAt + THROTTLED_MS;
    if (isFirst || hasRetryAfter) {
      [this.#gapMs, this.#pauseMs, this.#exhaustedAt] = [0, PAUSE_MS.min, at];
    } else if (passed > 0) {
      this.#gapMs = Math.min(GAP.msMax, (GAP.factor * (at - this.#exhaustedAt)) / passed);
      [this.#pauseMs, this.#exhaustedAt] = [PAUSE_MS.min, at];
    } else if (passed === 0) {
      this.#pauseMs = Math.min(PAUSE_MS.max, 2 * this.#pauseMs);
    }
    this.#limitedAt = at;
    this.#attempts = 0;
  }

  /** Called for an integration whose urgent notification waits for capacity. */
  holdFor({ since }: Failure): void {
    this.#heldUntil = Math.max(this.#heldUntil, since + HOLD_MS_MAX);
  }

  release(): void {
    this.#heldUntil = 0;
  }

  /** The time before which no attempt begins. */
  pausedUntil(urgent: boolean): number {
    if (urgent) return this.#limitedAt + PAUSE_MS.urgent;
    const gapMs = Math.round(this.#gapMs * (1 - this.#attempts / GAP.attempts));
    const pacedUntil = gapMs > 0 ? this.#attemptedAt + gapMs : 0;
    return Math.max(this.#heldUntil, this.#limitedAt + this.#pauseMs, pacedUntil);
  }

  /** How many attempts may run when a further one has begun. */
  slots(now: number, urgent: boolean): number {
    const slots = now < this.#limitedAt + THROTTLED_MS ? 1 : this.#concurrentMax;
    return urgent ? 2 * slots : slots;
  }
}

/** The queues of one configuration. */
export class SharedQueues {
  readonly config: Config | undefined;
  /** Neither map has more rows than integrations were asked for. */
  readonly #byIntegration = new Map<string, SharedQueue | null>();
  readonly #byLimit = new Map<string, SharedQueue>();

  constructor(config?: Config) {
    this.config = config;
  }

  /** Null for an integration of whose service no limit is known. */
  of(integration: string): SharedQueue | null {
    const known = this.#byIntegration.get(integration);
    if (known !== undefined) return known;
    const queue = this.#find(integration);
    this.#byIntegration.set(integration, queue);
    return queue;
  }

  #find(integration: string): SharedQueue | null {
    const found = this.config && recipientOf(this.config, integration)?.integration;
    const keys = found && LIMITED_BY[found.type];
    if (found === undefined || keys === undefined) return null;
    const settings = JSON.parse(found.settings) as Readonly<Record<string, unknown>>;
    const values = keys.map((key) => settings[key]);
    if (values.every((each) => each === undefined)) return null;
    // A URL names the same server with and without its last slash.
    const limit = JSON.stringify([found.type, ...values]).replaceAll('/"', '"');
    const queue =
      this.#byLimit.get(limit) ?? new SharedQueue(CONCURRENT_MAX[found.type] ?? Infinity);
    this.#byLimit.set(limit, queue);
    return queue;
  }
}
