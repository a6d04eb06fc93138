/**
 * Tracks which integrations this process can connect to. It learns that from its notifications, and from test
 * connections that a leader requests. An integration with an unusable file of a secret counts as unreachable, because
 * another member may have a good file.
 *
 * Test connections are made only on request, one round at a time and at most two rounds a second. A test connection is
 * opened as for a notification, and closed without sending anything. The stored results are limited in number and
 * expire.
 */

import type { Notifier } from '#base/ports/notifier.ts';
import type { Clock } from '#base/ports/system.ts';
import type { State } from '#state/state.ts';
import { PROBES_MAX } from '../consensus/wire.ts';
import { integrationAt } from './integrations.ts';

export interface ReceiverProbesModules {
  readonly clock: Clock;
  readonly notifiers: ReadonlyMap<string, Notifier>;
  readonly state: () => State;
  readonly namesUnusableFile?: (settings: string) => boolean;
}

/** The most integrations whose result is stored. The least recently used integration is dropped first. */
const REMEMBERED_MAX = 64;
/** How long a failure is remembered. This is longer than the longest pause between two attempts of a notification. */
const FAILURE_KEPT_MS = 60_000;
/** The timeout of a test connection. A working connection is faster, even if one packet is lost. */
export const PROBE_MS_MAX = 2_000;
/** The minimum time between two rounds. A leader requests at most one round a second. */
const PROBE_PAUSE_MS = 500;

export class ReceiverProbes {
  readonly #modules: ReceiverProbesModules;
  /**
   * For each integration, the time of its last failed connection, or null if its last connection succeeded. The most
   * recently used integration is last.
   */
  readonly #failedAtMs = new Map<string, number | null>();
  #probing: AbortController | null = null;
  #probedAtMs = -Infinity;

  constructor(modules: ReceiverProbesModules) {
    this.#modules = modules;
  }

  /** Records whether a connection to an integration's service succeeded. */
  note(integration: string, isConnected: boolean): void {
    const isReached = isConnected && !this.#lacksFile(integration);
    this.#failedAtMs.delete(integration);
    this.#failedAtMs.set(integration, isReached ? null : this.#modules.clock.monotonicMs());
    const [oldest] = this.#failedAtMs.keys();
    if (this.#failedAtMs.size > REMEMBERED_MAX && oldest !== undefined) {
      this.#failedAtMs.delete(oldest);
    }
  }

  /** Returns the integrations whose last connection failed recently, as many as fit into a frame. */
  failing(): readonly string[] {
    const { clock, state } = this.#modules;
    const since = clock.monotonicMs() - FAILURE_KEPT_MS;
    const failing: string[] = [];
    for (const [key, atMs] of this.#failedAtMs) {
      if (atMs === null || atMs < since || failing.length === PROBES_MAX) continue;
      // A reload may have removed the integration.
      if (integrationAt(state(), key) !== undefined) failing.push(key);
    }
    return failing;
  }

  /**
   * Returns the integrations that members should test: first the failing integrations, then recently used working
   * integrations.
   */
  toProbe(): readonly string[] {
    const failing = this.failing();
    const others = [...this.#failedAtMs.keys()].toReversed().filter((key) => {
      return !failing.includes(key) && integrationAt(this.#modules.state(), key) !== undefined;
    });
    return [...failing, ...others].slice(0, PROBES_MAX);
  }

  /**
   * Connects to all `integrations` in parallel, and returns the keys of the unreachable integrations. Returns null if
   * the previous round was too recent, or if a later round superseded this round.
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

  #lacksFile(key: string): boolean {
    const { namesUnusableFile, state } = this.#modules;
    const settings = integrationAt(state(), key)?.settings;
    return settings !== undefined && namesUnusableFile?.(settings) === true;
  }

  async #isReached(key: string, signal: AbortSignal): Promise<boolean> {
    const { notifiers, state } = this.#modules;
    const integration = integrationAt(state(), key);
    const notifier = integration === undefined ? undefined : notifiers.get(integration.type);
    if (integration === undefined || notifier === undefined || this.#lacksFile(key)) return false;
    try {
      return await notifier.probe(integration.settings, signal);
    } catch {
      return false;
    }
  }
}
