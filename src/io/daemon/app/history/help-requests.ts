/**
 * On the leader, closes each request for help whose incident has ended. Only the history knows which alerts belong to an
 * incident, so a request goes on paging for as long as the history cannot answer. If an alert returns to the incident, a
 * request that nobody had acknowledged is made again.
 */

import { runInSlices } from '#base/lib/long-work.ts';
import { incidentOfRequest } from '#base/lib/text/responder-summary.ts';
import { MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import { actorOf } from '#commands/actor.ts';
import { labelPairs, labelsFrom, labelValue } from '#commands/labels.ts';
import type { OpenPage } from '#commands/on-call/pages.ts';
import { DIP_MS_MAX } from '#fold/alerting/on-call/dips.ts';
import { INCIDENT_PATH } from '#service/api/history.ts';
import type { IncidentDocument } from '#service/api/incident.ts';
import { storedPages } from '#service/queries/on-call/pages.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { History } from '../../http/history-port.ts';

const LOOK_EVERY_MS = SECOND_MS;
/** While the history has no news about an incident, the pause between two questions doubles up to this length. */
const PAUSE_MS_MAX = 5 * MINUTE_MS;
/** The most firing alerts that are remembered of an incident. When they have all ended, the history names further alerts. */
const WITNESSES_MAX = 20;
/** The endings that show that an incident is over. After any other ending, such as an expiry, the problem may remain. */
const FINAL_ENDINGS: readonly unknown[] = ['resolved', 'closed', 'edited'];

interface Modules {
  readonly node: Pick<NodeHandle, 'isServing' | 'propose' | 'status' | 'time' | 'view'>;
  readonly history: History;
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>;
  readonly logger: Logger;
}

interface Request {
  /** The address of the incident. */
  readonly incident: string;
  /** The log time of the request. */
  readonly askedAt: number;
  /** Alerts of the incident that were firing at the last question. While one of them fires, no question is needed. */
  witnesses: readonly string[];
  pauseMs: number;
  /** The monotonic time before which the history is not asked again. */
  dueMs: number;
  /** The page that repeats an unanswered request, if an alert returns before the monotonic time `untilMs`. */
  repeat?: { readonly command: OpenPage; readonly untilMs: number } | undefined;
}

export class HelpRequests {
  readonly #modules: Modules;
  readonly #stopped = new AbortController();
  /** The open requests, by the fingerprint of their page. `PAGES_MAX` limits their number. */
  readonly #open = new Map<string, Request>();
  /** The audit of the state that was last searched for requests. Each new page changes the audit. */
  #searched: State['audit'] | undefined;

  constructor(modules: Modules) {
    this.#modules = modules;
  }

  /** Looks at the open requests again and again. Returns a function that stops that. */
  start(): () => void {
    const { clock, logger } = this.#modules;
    const run = async (): Promise<void> => {
      await this.look().catch((error: unknown) =>
        logger.warn('looking at the requests for help failed', { error: String(error) }),
      );
      if (!this.#stopped.signal.aborted) cancel = clock.after(LOOK_EVERY_MS, () => void run());
    };
    let cancel = clock.after(LOOK_EVERY_MS, () => void run());
    return () => {
      this.#stopped.abort();
      cancel();
    };
  }

  async look(): Promise<void> {
    const { clock, node } = this.#modules;
    if (!node.isServing()) return;
    await this.#findNew(node.view().state);
    const isFiring = (key: string): boolean =>
      get(node.view().state.alerts, key)?.resolved === false;
    for (const [fingerprint, request] of this.#open) {
      const { repeat } = request;
      if (!isFiring(fingerprint)) {
        if (repeat === undefined || clock.monotonicMs() > repeat.untilMs)
          this.#open.delete(fingerprint);
        else if (request.witnesses.some(isFiring) && (await node.propose([repeat.command])).ok)
          this.#open.delete(fingerprint);
      } else if (request.witnesses.some(isFiring)) {
        request.pauseMs = LOOK_EVERY_MS;
        request.dueMs = 0;
      } else if (clock.monotonicMs() >= request.dueMs && (await this.#isOver(request))) {
        const actor = actorOf('node', node.status().name);
        request.repeat = this.#repeatOf(fingerprint);
        // If the proposal fails, the request is still open at a later look.
        await node.propose([{ kind: 'closePage', fingerprint, actor }]);
      }
    }
  }

  #repeatOf(fingerprint: string): Request['repeat'] {
    const { clock, node } = this.#modules;
    const { acks, alerts } = node.view().state;
    const alert = get(alerts, fingerprint);
    if (alert?.page === undefined || alert.resolved || get(acks, fingerprint)) return undefined;
    const others = [...labelPairs(alert.labels)].filter(([name]) => name !== 'id');
    const command: OpenPage = {
      kind: 'page',
      labels: labelsFrom([...others, ['id', fingerprint.slice(-12)]]),
      summary: labelValue(alert.annotations, 'summary'),
      actor: actorOf('node', node.status().name),
      ...alert.page,
    };
    return { command, untilMs: clock.monotonicMs() + DIP_MS_MAX };
  }

  async #findNew(state: State): Promise<void> {
    if (state.audit === this.#searched) return;
    this.#searched = state.audit;
    for (const fingerprint of await runInSlices(storedPages(state))) {
      const alert = get(state.alerts, fingerprint);
      const incident = alert?.resolved === false ? incidentOfRequest(alert.labels) : null;
      if (alert === undefined || incident === null) continue;
      const unasked = { witnesses: [], pauseMs: LOOK_EVERY_MS, dueMs: 0 };
      this.#open.getOrInsert(fingerprint, {
        incident: incident.id,
        askedAt: alert.startsAt,
        ...unasked,
      });
    }
  }

  /** Asks the history. A request that was made after the end of its incident is about the aftermath, and stays open. */
  async #isOver(request: Request): Promise<boolean> {
    const { clock, history, node } = this.#modules;
    request.dueMs = clock.monotonicMs() + request.pauseMs;
    request.pauseMs = Math.min(2 * request.pauseMs, PAUSE_MS_MAX);
    const url = `${INCIDENT_PATH}?id=${request.incident}`;
    const answer = await history.ask({ url }, this.#stopped.signal);
    if (!answer.ok) return false;
    const body = await new Response(answer.body).text();
    if (answer.status !== 200) return false;
    const { alerts, endedAt, ending, firing } = JSON.parse(body) as IncidentDocument;
    // An incident without a firing alert goes on if one of its alerts returns.
    const known = firing.length > 0 ? firing : alerts.map(({ fingerprint }) => fingerprint);
    request.witnesses = known.slice(0, WITNESSES_MAX);
    const askedAt = request.askedAt + node.time().offsetMs;
    return endedAt !== null && FINAL_ENDINGS.includes(ending) && Date.parse(endedAt) >= askedAt;
  }
}
