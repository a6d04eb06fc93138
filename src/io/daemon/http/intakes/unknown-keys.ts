/**
 * Makes requests with an unknown key visible, because each may be a lost page, and many senders show a 401 to nobody.
 * Such a request has no credential, so it is only counted in the memory of this member, and never enters the log.
 */

import { LogLimiter } from '#base/lib/log-limiter.ts';
import { HOUR_MS } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { KEY_LENGTH_MIN } from '#commands/input/heartbeats.ts';
import type { IntakeRoute } from '#connectors/intakes/translate.ts';
import type { UnknownIntakeKeys } from '#service/api/status.ts';
import { intakesOf } from '#state/config/intakes.ts';
import { clientTime, type HttpModules } from '../modules.ts';

/** The requests need attention until no request with an unknown key has come for this long. */
const SHOWN_MS = HOUR_MS;

type Modules = Pick<HttpModules, 'clock' | 'logger' | 'node'>;

export class UnknownKeys {
  readonly #modules: Modules;
  readonly #limitedLog: LogLimiter;
  #requests: UnknownIntakeKeys | null = null;
  /** The monotonic time of the last counted request. */
  #lastAtMs = -Infinity;

  constructor(modules: Modules) {
    this.#modules = modules;
    this.#limitedLog = new LogLimiter(modules);
  }

  /** Notes a request that got 401, and returns whether it counts. `keyLength` is 0 if the request had no key. */
  note(address: string, format: IntakeRoute, keyLength: number): boolean {
    const { clock, node } = this.#modules;
    const isPlausible = keyLength >= KEY_LENGTH_MIN && intakesOf(node.view().state).size > 0;
    // Implausible requests, as from scanners, share one line per interval. So they cannot hide the line of a real sender.
    const sender = isPlausible ? `${format} ${address}` : '';
    const message = 'intake request refused: missing or unknown key';
    this.#limitedLog.warn(message, { address, format }, sender);
    if (!isPlausible) return false;
    const lastAt = timeText(clientTime(node));
    const { count = 0, since = lastAt } = this.recent() ?? {};
    this.#requests = { count: count + 1, since, lastAt, lastAddress: address, lastFormat: format };
    this.#lastAtMs = clock.monotonicMs();
    return true;
  }

  /** Returns the requests that need attention, or null if there are none. */
  recent(): UnknownIntakeKeys | null {
    return this.#modules.clock.monotonicMs() - this.#lastAtMs < SHOWN_MS ? this.#requests : null;
  }
}
