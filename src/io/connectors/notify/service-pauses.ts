/**
 * Makes the calls outside a notification wait for as long as their service has asked with `Retry-After`. The fold does
 * the same for notifications.
 */

import { pause } from '#base/lib/time/within.ts';
import type { Cancellation } from '#base/ports/cancellation.ts';
import type { Clock } from '#base/ports/system.ts';
import { LIMITS } from '#commands/limits.ts';

/** The longest time that a call waits for its turn. If the pause lasts longer, the call fails without a request. */
const WAIT_MS_MAX = 30_000;

/** The most pauses that are remembered at once. Beyond that, the oldest pause is forgotten. */
const PAUSES_MAX = 1_024;

interface Pause<Response> {
  /** The monotonic time at which the pause ends. */
  readonly until: number;
  /** The response that has asked for the pause. */
  readonly response: Response;
}

export class ServicePauses<Response extends { readonly retryAfterMs?: number | undefined }> {
  /** The pauses by the name of their calls. Monotonic times can be compared only within one clock. */
  readonly #pauses = new WeakMap<Clock, Map<string, Pause<Response>>>();

  /**
   * Makes a call once the pause of the calls with this name is over. If the call cannot wait for that long, resolves to
   * the response that has asked for the pause, with the time that is left.
   */
  async after(
    name: string,
    clock: Clock,
    signal: Cancellation,
    call: () => Promise<Response>,
  ): Promise<Response> {
    const pauses = this.#pauses.get(clock) ?? new Map<string, Pause<Response>>();
    this.#pauses.set(clock, pauses);
    const deadline = clock.monotonicMs() + WAIT_MS_MAX;
    for (let known = pauses.get(name); known !== undefined; known = pauses.get(name)) {
      const leftMs = Math.ceil(known.until - clock.monotonicMs());
      if (leftMs <= 0) pauses.delete(name);
      else if (known.until > deadline || signal.aborted)
        return { ...known.response, retryAfterMs: leftMs };
      else await pause(leftMs, signal, clock).catch(() => undefined);
    }
    const response = await call();
    const pauseMs = Math.min(response.retryAfterMs ?? 0, LIMITS.retryAfterMs);
    if (pauseMs > 0) {
      const until = Math.max(clock.monotonicMs() + pauseMs, pauses.get(name)?.until ?? 0);
      if (pauses.size >= PAUSES_MAX) pauses.delete(pauses.keys().next().value ?? '');
      pauses.set(name, { until, response });
    }
    return response;
  }
}
