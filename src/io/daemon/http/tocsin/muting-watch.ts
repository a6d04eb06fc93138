/**
 * Finds alerts and silences whose status has changed although their rows have not, for the event stream. That happens
 * when a silence or a time interval starts or ends, or when another alert starts or stops inhibiting.
 *
 * It periodically recomputes muting with the same code as the lists of alerts, so it needs no logic for each kind of
 * cause. One search serves all clients, and none runs without clients.
 */

import { hash } from 'node:crypto';
import { causeText } from '#commands/notifications/causes.ts';
import { Suppressions } from '#decisions/suppressors/suppressions.ts';
import type { StateAtTime } from '#decisions/suppressors/suppressor.ts';
import { silenceStatus } from '#fold/alerting/muting/silences.ts';
import type { Changed } from '#service/api/events.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import { causesOf } from '#views/views.ts';
import { HTTP_LIMITS } from '../limits.ts';
import { localTimeOf, logTimeNow, type HttpModules } from '../modules.ts';
import type { RequestWork } from '../server/request-work.ts';

export type StatusChanges = Pick<Changed, 'alerts' | 'silences'>;

/**
 * The status of each unexpired silence, and for each muted alert a hash of its causes. A hash is used because one alert
 * may have thousands of causes.
 */
type Statuses = Readonly<Record<keyof StatusChanges, ReadonlyMap<string, string>>>;

/** The pause after a search is this many times as long as the search took, so that searches use 2 % of a core. */
const PAUSE_FACTOR = 50;

export class MutingWatch {
  readonly #modules: HttpModules;
  readonly #work: RequestWork;
  readonly #report: (changes: StatusChanges) => void;
  #isWatched = false;
  /**
   * True while a search is running or scheduled. It keeps clients that come and go from starting additional searches.
   */
  #isRunning = false;
  #cancelPause: () => void = () => undefined;

  constructor(modules: HttpModules, work: RequestWork, report: (changes: StatusChanges) => void) {
    this.#modules = modules;
    this.#work = work;
    this.#report = report;
  }

  /**
   * Starts searching when the first client arrives. Without clients, searching stops at the end of the current pause.
   */
  setHasClients(hasClients: boolean): void {
    this.#isWatched = hasClients;
    if (!this.#isRunning) void this.#search(null);
  }

  close(): void {
    this.#isWatched = false;
    this.#cancelPause();
  }

  async #search(before: Statuses | null): Promise<void> {
    this.#isRunning = this.#isWatched;
    if (!this.#isRunning) return;
    const { clock, logger, node } = this.#modules;
    const beganMs = clock.monotonicMs();
    const localTimeIn = localTimeOf(this.#modules);
    const moment = { state: node.view().state, now: logTimeNow(node), localTimeIn };
    const after = await this.#work.steps(this.#compare(before, moment)).catch((error: unknown) => {
      logger.error('failed to scan for muting changes', { error });
      return before;
    });
    this.#isRunning = this.#isWatched;
    if (!this.#isRunning) return;
    const { mutingPauseMsMax, mutingPauseMsMin } = HTTP_LIMITS;
    const pauseMs = Math.max(mutingPauseMsMin, PAUSE_FACTOR * (clock.monotonicMs() - beganMs));
    const next = (): void => void this.#search(after);
    this.#cancelPause = clock.after(Math.min(pauseMs, mutingPauseMsMax), next);
  }

  *#compare(before: Statuses | null, moment: StateAtTime): Interruptible<Statuses> {
    const after = yield* statusesAt(moment);
    if (before === null) return after;
    const alerts = yield* differingKeys(before.alerts, after.alerts);
    const silences = yield* differingKeys(before.silences, after.silences);
    if (alerts?.length !== 0 || silences?.length !== 0) this.#report({ alerts, silences });
    return after;
  }
}

function* statusesAt(moment: StateAtTime): Interruptible<Statuses> {
  const { now, state } = moment;
  const alerts = new Map<string, string>();
  const silences = new Map<string, string>();
  for (const [id, silence] of entries(state.silences)) {
    const status = silenceStatus(silence, now);
    if (status !== 'expired') silences.set(id, status);
    yield;
  }
  const suppressions = yield* Suppressions.at(moment);
  for (const [fingerprint, alert] of entries(state.alerts)) {
    yield* suppressions.lookInto(alert.labels);
    const causes = causesOf(state, fingerprint, alert, suppressions);
    if (causes.length > 0)
      alerts.set(fingerprint, hash('sha256', causes.map(causeText).join('\n')));
    yield;
  }
  return { alerts, silences };
}

/** Returns the keys whose status differs, or null if there are too many to list. */
function* differingKeys(
  before: ReadonlyMap<string, string>,
  after: ReadonlyMap<string, string>,
): Interruptible<readonly string[] | null> {
  const keys = new Set<string>();
  for (const statuses of [before, after]) {
    for (const key of statuses.keys()) {
      if (before.get(key) !== after.get(key)) keys.add(key);
      if (keys.size > HTTP_LIMITS.changesNamed) return null;
      yield;
    }
  }
  return [...keys];
}
