/**
 * Pushes the probes of `tocsin chaos --config`. A probe is a numbered push that the verdict later looks for in the log.
 *
 * Probes must work with any configuration, and must not disturb it. So they alternate between one alert, which is
 * already resolved and notifies nobody, and one series. If the user's traffic fills `max_alerts` or `max_series` before
 * the first probe arrives, the other kind of probe still gets through.
 */

import { Agent, request } from 'undici';
import type { Random } from '#base/ports/system.ts';
import { ADMINISTRATION_OPERATIONS } from '#service/api/administration.ts';
import type { PostedAlert } from '#service/api/alertmanager.ts';
import { API_V2 } from '#service/api/api-v2.ts';
import { pathOf } from '../shared/node-operations.ts';

/** The `alertname` of the probe alert. Its annotation `probe` holds the number of the probe. */
export const PROBE_ALERT = 'TocsinChaosProbe';
/** The name of the probe series. The value of a reading is the number of the probe. */
export const PROBE_SERIES = 'tocsin-chaos.probe';

const EVERY_MS = 50;
/** How long a probe waits for its answer. This also limits the number of unanswered probes. */
const ANSWER_LIMIT_MS = 2_000;

export class Probes {
  sent = 0;
  /** The numbers of the probes that a member has acknowledged with 200. */
  readonly acknowledged: number[] = [];
  readonly #agent = new Agent();
  readonly #inFlight = new Set<Promise<void>>();
  readonly #timer: NodeJS.Timeout;

  /** Starts to push probes. Each goes once to a random HTTP address of `targets`. */
  constructor(targets: readonly string[], random: Random) {
    this.#timer = setInterval(() => {
      const target = targets[Math.floor(random.next() * targets.length)] ?? '';
      const done = this.#push(target, this.sent++).finally(() => this.#inFlight.delete(done));
      this.#inFlight.add(done);
    }, EVERY_MS).unref();
  }

  /** Stops pushing, and waits for the answers that are still due. */
  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#inFlight);
    await this.#agent.destroy();
  }

  async #push(target: string, probe: number): Promise<void> {
    const isAlert = probe % 2 === 0;
    const path = pathOf(isAlert ? API_V2.pushAlerts : ADMINISTRATION_OPERATIONS.observe, {});
    try {
      const { body, statusCode } = await request(`http://${target}${path}`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify([isAlert ? alertOf(probe) : { series: PROBE_SERIES, value: probe }]),
        dispatcher: this.#agent,
        signal: AbortSignal.timeout(ANSWER_LIMIT_MS),
      });
      const answer = await body.text();
      // A shard also answers 200 if it has dropped the reading of a series that it does not own.
      if (statusCode === 200 && !answer.includes('"otherShard"')) this.acknowledged.push(probe);
    } catch {
      // The member is dead or frozen, and has promised nothing.
    }
  }
}

function alertOf(probe: number): PostedAlert {
  const endsAt = new Date(Date.now() - 1_000).toISOString();
  const labels = { alertname: PROBE_ALERT };
  return { labels, annotations: { probe: String(probe) }, startsAt: endsAt, endsAt };
}
