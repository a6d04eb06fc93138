/**
 * Which receivers this process can reach, from its notifications and from test connections that a
 * leader requests.
 *
 * Promise: there are no test connections without a request, at most one round at once and two
 * rounds a second; a test connection is made as for a notification and closed without a request.
 * The results are bounded in number and expire.
 */

import type { State } from '../../../projections/state.ts';
import type { Notifier } from '../../ports/notifier.ts';
import type { Clock } from '../../ports/system.ts';
import { integrationAt } from './integrations.ts';
import { PROBES_MAX } from '../consensus/wire.ts';

export interface ReceiverProbesModules {
  readonly clock: Clock;
  readonly notifiers: ReadonlyMap<string, Notifier>;
  readonly state: () => State;
}

/** The most integrations with a stored result; the most recently used ones. */
const REMEMBERED_MAX = 64;
/**
 * How long a result is valid: longer than the longest pause between two attempts of a notification.
 */
const FAILURE_KEPT_MS = 60_000;
/** Time limit of a test connection: a working one takes less, also when one packet is lost. */
export const PROBE_MS_MAX = 2_000;
/** The shortest time between two rounds; a leader requests at most one a second. */
const PROBE_PAUSE_MS = 500;

export class ReceiverProbes {
  readonly #modules: ReceiverProbesModules;
  /**
   * The time of the last failed connection; null if the last one succeeded. The most recently used
   * integration is last.
   */
  readonly #failedAtMs = new Map<string, number | null>();
  #probing: AbortController | null = null;
  #probedAtMs = -Infinity;

  constructor(modules: ReceiverProbesModules) {
    this.#modules = modules;
  }

  /** Records whether a connection to the receiver of an integration succeeded. */
  note(integration: string, isReached: boolean): void {
    this.#failedAtMs.delete(integration);
    this.#failedAtMs.set(integration, isReached ? null : this.#modules.clock.monotonicMs());
    const [oldest] = this.#failedAtMs.keys();
    if (this.#failedAtMs.size > REMEMBERED_MAX && oldest !== undefined) {
      this.#failedAtMs.delete(oldest);
    }
  }

  /** Integrations whose last connection failed recently, as many as fit into a frame. */
  failing(): readonly string[] {
    const { clock, state } = this.#modules;
    const since = clock.monotonicMs() - FAILURE_KEPT_MS;
    const failing: string[] = [];
    for (const [key, atMs] of this.#failedAtMs) {
      if (atMs === null || atMs < since || failing.length === PROBES_MAX) continue;
      // A reload may have removed it.
      if (integrationAt(state(), key) !== undefined) failing.push(key);
    }
    return failing;
  }

  /**
   * The integrations that members should test: the failing ones, and recently used ones that work.
   */
  toProbe(): readonly string[] {
    const failing = this.failing();
    const others = [...this.#failedAtMs.keys()].toReversed().filter((key) => {
      return !failing.includes(key) && integrationAt(this.#modules.state(), key) !== undefined;
    });
    return [...failing, ...others].slice(0, PROBES_MAX);
  }

  /**
   * Connects to all of them at once. Resolves to those that could not be reached; null if the last
   * round was too recent.
   */
  async probe(integrations: readonly string[]): Promise<readonly string[] | null> {
    const { clock } = this.#modules;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#probedAtMs < PROBE_PAUSE_MS) return null;
    this.#probedAtMs = nowMs;
    this.#probing?.abort(new Error('superseded by a later probe'));
    const probing = new AbortController();
    this.#probing = probing;
    const cancel = clock.after(PROBE_MS_MAX, () => probing.abort(new Error('probe timed out')));
    const reached = await Promise.all(
      integrations.map((key) => this.#isReached(key, probing.signal)),
    );
    cancel();
    if (this.#probing !== probing) return null;
    this.#probing = null;
    integrations.forEach((key, i) => this.note(key, reached[i] === true));
    return integrations.filter((_, i) => reached[i] !== true);
  }

  async #isReached(key: string, signal: AbortSignal): Promise<boolean> {
    const { notifiers, state } = this.#modules;
    const integration = integrationAt(state(), key);
    const notifier = integration === undefined ? undefined : notifiers.get(integration.type);
    if (integration === undefined || notifier === undefined) return false;
    try {
      return await notifier.probe(integration.settings, signal);
    } catch {
      return false;
    }
  }
}
