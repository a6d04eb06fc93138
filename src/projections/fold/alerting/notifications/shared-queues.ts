/**
 * Paces the integrations that share a rate limit, such as all topics of one ntfy server.
 *
 * Once the service has answered HTTP 429, these integrations take turns: one attempt at a time, at about the rate that
 * the service has allowed so far. Urgent notifications go first, and other notifications do not use up the capacity
 * that an urgent notification is waiting for.
 */

import { channelTraits } from '#commands/config/channel-traits.ts';
import type { Config } from '#commands/config/config.ts';
import { settingsOf } from '#state/config/settings.ts';
import type { Failure, Notification } from '#state/state.ts';
import { recipientOf } from '../on-call/directory.ts';

/** After an HTTP 429, a queue allows only one attempt at a time for this long. */
const THROTTLED_MS = 60_000;
/**
 * The pause after an HTTP 429. For notifications that are not urgent, it doubles from `min` to `max` with each
 * consecutive 429.
 */
const PAUSE_MS = { urgent: 500, min: 1_000, max: 5_000 };
/**
 * The spacing between the attempts that follow an HTTP 429. It starts at `factor` times the measured time between two
 * deliveries, and shrinks to 0 over `attempts` attempts, so that the queue notices when the limit is lifted.
 */
const GAP = { factor: 1.3, msMax: 6_500, attempts: 12 };
/**
 * The longest time that an urgent notification which keeps getting HTTP 429 blocks the others in its queue. The time is
 * bounded because the limit may apply to that one integration only.
 */
const HOLD_MS_MAX = 5 * 60_000;

const TOO_MANY_REQUESTS = 'retry 429';

/**
 * Whether a notification is urgent: an escalation step or a fallback notification that lists a firing alert, and is not
 * just a repeat or a partial resolution.
 */
export function isUrgent({ firing, onCall, reason }: Notification): boolean {
  const isRoutine = reason === 'some alerts resolved' || reason === 'repeat interval elapsed';
  return (onCall?.step ?? onCall?.fallbackFor) !== undefined && firing.length > 0 && !isRoutine;
}

export function isRateLimited({ lastResult }: Pick<Failure, 'lastResult'>): boolean {
  return lastResult.startsWith(TOO_MANY_REQUESTS);
}

export class SharedQueue {
  readonly #concurrentMax: number;
  /** The time of the last HTTP 429. `#pauseMs` is the pause that follows it. */
  #limitedAt = -Infinity;
  #pauseMs = 0;
  /** When the latest run of consecutive HTTP 429 responses began. At that time the service had no capacity left. */
  #exhaustedAt = -Infinity;
  /** The number of attempts started since the last HTTP 429. `#attemptedAt` is the time of the last attempt. */
  #attempts = 0;
  #attemptedAt = -Infinity;
  /** The initial spacing between attempts after an HTTP 429; 0 while the rate that the service allows is unknown. */
  #gapMs = 0;
  /** Until this time, only urgent notifications are attempted. */
  #heldUntil = 0;

  constructor(concurrentMax: number) {
    this.#concurrentMax = concurrentMax;
  }

  noteAttempt(at: number): void {
    this.#attempts++;
    this.#attemptedAt = Math.max(this.#attemptedAt, at);
  }

  /**
   * Records that the attempt at `at` got HTTP 429, and adjusts the pace. If the service sent a Retry-After, no rate is
   * estimated, because the service sets the pace itself.
   */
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

  /**
   * Reserves the queue for urgent notifications, because an urgent notification of this failing integration waits for
   * capacity.
   */
  holdFor({ since }: Failure): void {
    this.#heldUntil = Math.max(this.#heldUntil, since + HOLD_MS_MAX);
  }

  release(): void {
    this.#heldUntil = 0;
  }

  /** Returns the earliest time at which the next attempt may start. */
  pausedUntil(urgent: boolean): number {
    if (urgent) return this.#limitedAt + PAUSE_MS.urgent;
    const gapMs = Math.round(this.#gapMs * (1 - this.#attempts / GAP.attempts));
    const pacedUntil = gapMs > 0 ? this.#attemptedAt + gapMs : 0;
    return Math.max(this.#heldUntil, this.#limitedAt + this.#pauseMs, pacedUntil);
  }

  /** Returns how many attempts may run concurrently in this queue. */
  slots(now: number, urgent: boolean): number {
    const slots = now < this.#limitedAt + THROTTLED_MS ? 1 : this.#concurrentMax;
    return urgent ? 2 * slots : slots;
  }
}

/** Finds the shared queue of each integration in one configuration. */
export class SharedQueues {
  readonly config: Config | undefined;
  /** Both maps are bounded by the number of integrations that were looked up. */
  readonly #byIntegration = new Map<string, SharedQueue | null>();
  readonly #byLimit = new Map<string, SharedQueue>();

  constructor(config?: Config) {
    this.config = config;
  }

  /** Returns the shared queue of an integration, or null if its service has no known rate limit. */
  of(integration: string): SharedQueue | null {
    const known = this.#byIntegration.get(integration);
    if (known !== undefined) return known;
    const queue = this.#find(integration);
    this.#byIntegration.set(integration, queue);
    return queue;
  }

  #find(integration: string): SharedQueue | null {
    const found = this.config && recipientOf(this.config, integration)?.integration;
    if (found === undefined) return null;
    const { concurrentMax = Infinity, rateLimitKeys = [] } = channelTraits(found.type) ?? {};
    const settings = settingsOf(found);
    const values = rateLimitKeys.map((key) => settings[key]);
    if (values.every((each) => each === undefined)) return null;
    // Strip trailing slashes, because a URL names the same server with and without one.
    const limit = JSON.stringify([found.type, ...values]).replaceAll('/"', '"');
    const queue = this.#byLimit.get(limit) ?? new SharedQueue(concurrentMax);
    this.#byLimit.set(limit, queue);
    return queue;
  }
}
