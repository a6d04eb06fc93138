/**
 * Generates the load. Each new alert is pushed to a random member, and then to the other members in turn, until one
 * answers 200. Carbon lines go to one member at a time.
 *
 * The number of unanswered pushes is limited. At the limit, new alerts are skipped, so that a cluster that was
 * unavailable for minutes is not flooded when it returns.
 */

import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Agent, request } from 'undici';
import type { Random } from '#base/ports/system.ts';
import type { PostedAlert } from '#service/api/alertmanager.ts';
import { ALERT_LABEL, ALERT_LIFE_MS } from './config.ts';
import { makeStorms } from './storm.ts';

export interface LoadOptions {
  readonly alertsPerSecond: number;
  readonly readingsPerSecond: number;
  /** Whether thousands of alerts fire at once from time to time. */
  readonly storm: boolean;
  /** The HTTP address and the carbon address of each member, as HOST:PORT. */
  readonly targets: readonly { readonly http: string; readonly carbon: string }[];
  readonly random: Random;
}

/** One alert that was pushed. Times whose names end in `Ms` come from `performance.now()`. */
export interface Push {
  readonly alert: string;
  readonly firstAtMs: number;
  /** When a member acknowledged the push with 200, or null if none has yet. */
  ackedAtMs: number | null;
  /** When the alert expires, in epoch milliseconds. */
  readonly endsAt: number;
  tries: number;
}

const TICK_MS = 100;
/** How long a push waits for an answer before it is tried again. A frozen member never answers. */
const ANSWER_LIMIT_MS = 2_000;
const PAUSE_MS = 100;
/**
 * After every member has refused a request, the pause is a tenth of the request's age, up to this limit. Otherwise the
 * retries of a long outage would take the whole processor.
 */
const PAUSE_MS_MAX = 3_000;
const WAITING_MAX = 1_000;
/**
 * How long one carbon connection is used. A real relay keeps its connection for minutes; a shorter time lets a short
 * run reach all members.
 */
const CARBON_STAY_MS = 5_000;
const SERIES = 200;

export class Load {
  readonly pushes: Push[] = [];
  readingsSent = 0;
  /** The number of alerts that were skipped because too many pushes were unanswered. */
  leftOut = 0;
  readonly #options: LoadOptions;
  readonly #agent = new Agent({ connections: 32 });
  readonly #inFlight = new Set<Promise<void>>();
  readonly #loops: readonly Promise<void>[];
  #isGenerating = true;
  #isOver = false;

  constructor(options: LoadOptions) {
    this.#options = options;
    this.#loops = [
      this.#everyTick(options.alertsPerSecond, (count) => this.#pushNew(count)),
      this.#stream(),
      ...(options.storm ? [this.#storms()] : []),
    ];
  }

  get acknowledged(): number {
    return this.pushes.reduce((sum, { ackedAtMs }) => sum + (ackedAtMs === null ? 0 : 1), 0);
  }

  /** Stops making load, and waits for requests in progress, but not longer than `limitMs`. */
  async stop(limitMs: number): Promise<void> {
    this.#isGenerating = false;
    await Promise.all(this.#loops);
    await Promise.race([Promise.all(this.#inFlight), sleep(limitMs, undefined, { ref: false })]);
    this.#isOver = true;
    await Promise.all(this.#inFlight);
    await this.#agent.destroy();
  }

  /**
   * Calls `make` on every tick with the number of items that became due since the last call. The rate therefore holds
   * even if the timer is late.
   */
  async #everyTick(perSecond: number, make: (count: number) => void): Promise<void> {
    const beganMs = performance.now();
    let made = 0;
    while (this.#isGenerating) {
      const due = Math.floor(((performance.now() - beganMs) / 1_000) * perSecond);
      if (due > made) make(due - made);
      made = due;
      await sleep(TICK_MS);
    }
  }

  #storms(): Promise<void> {
    return makeStorms({
      post: (path, body) => this.#postUntilAccepted(path, body),
      pushBatch: (count) => this.#begin(count),
      isGenerating: () => this.#isGenerating,
    });
  }

  #pushNew(count: number): void {
    for (let i = 0; i < count; i++) {
      if (this.#inFlight.size >= WAITING_MAX) this.leftOut++;
      else this.#begin(1);
    }
  }

  /** Starts one request that pushes `count` new alerts. */
  #begin(count: number): void {
    const firstAtMs = performance.now();
    const endsAt = Date.now() + ALERT_LIFE_MS;
    const pushes = Array.from({ length: count }, (_, i): Push => {
      const alert = `a${this.pushes.length + i}`;
      return { alert, firstAtMs, ackedAtMs: null, endsAt, tries: 0 };
    });
    this.pushes.push(...pushes);
    const done = this.#push(pushes).finally(() => this.#inFlight.delete(done));
    this.#inFlight.add(done);
  }

  async #push(pushes: readonly Push[]): Promise<void> {
    const alerts = pushes.map(({ alert, endsAt }) => ({
      labels: { alertname: 'Chaos', severity: 'critical', [ALERT_LABEL]: alert },
      annotations: { summary: 'Pushed by tocsin chaos' },
      endsAt: new Date(endsAt).toISOString(),
    })) satisfies readonly PostedAlert[];
    const isAccepted = await this.#postUntilAccepted(
      '/api/v2/alerts',
      JSON.stringify(alerts),
      () => {
        for (const push of pushes) push.tries++;
      },
    );
    const ackedAtMs = performance.now();
    if (isAccepted) for (const push of pushes) push.ackedAtMs = ackedAtMs;
  }

  /** Repeats the request until a member answers 200. Returns false if the run ended first. */
  async #postUntilAccepted(
    path: string,
    body: string,
    onTry: () => void = () => undefined,
  ): Promise<boolean> {
    const { targets } = this.#options;
    const beganMs = performance.now();
    const first = targets.indexOf(this.#target());
    for (let tries = 0; !this.#isOver;) {
      onTry();
      const { http = '' } = targets[(first + tries++) % targets.length] ?? {};
      if (await this.#post(`http://${http}${path}`, body)) return true;
      const backOffMs = tries % targets.length === 0 ? (performance.now() - beganMs) / 10 : 0;
      await sleep(Math.min(Math.max(PAUSE_MS, backOffMs), PAUSE_MS_MAX));
    }
    return false;
  }

  /** Returns whether the member answered 200. */
  async #post(url: string, body: string): Promise<boolean> {
    const giveUp = new AbortController();
    const timer = setTimeout(() => giveUp.abort(), ANSWER_LIMIT_MS);
    try {
      const answer = await request(url, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body,
        dispatcher: this.#agent,
        signal: giveUp.signal,
      });
      await answer.body.dump();
      return answer.statusCode === 200;
    } catch {
      return false;
    } finally {
      clearTimeout(timer);
    }
  }

  async #stream(): Promise<void> {
    const { readingsPerSecond } = this.#options;
    if (readingsPerSecond === 0) return;
    let line = new CarbonConnection('');
    await this.#everyTick(readingsPerSecond, (count) => {
      if (line.isOver) {
        line.close();
        line = new CarbonConnection(this.#target().carbon);
      }
      if (line.send(this.#readings(count))) this.readingsSent += count;
    });
    line.close();
  }

  #readings(count: number): string {
    const { random } = this.#options;
    const at = Math.floor(Date.now() / 1_000);
    let text = '';
    for (let i = 0; i < count; i++) {
      const series = Math.floor(random.next() * SERIES);
      text += `chaos.host${series}.load ${Math.floor(random.next() * 100)} ${at}\n`;
    }
    return text;
  }

  #target(): LoadOptions['targets'][number] {
    const { random, targets } = this.#options;
    return targets[Math.floor(random.next() * targets.length)] ?? { http: '', carbon: '' };
  }
}

/** A connection to the carbon port of one member. It is used for at most `CARBON_STAY_MS`. */
class CarbonConnection {
  readonly #socket: Socket | null;
  readonly #untilMs = performance.now() + CARBON_STAY_MS;

  constructor(address: string) {
    const [host = '', port] = address.split(':');
    this.#socket = address === '' ? null : connect(Number(port), host);
    // The carbon protocol has no acknowledgement: lines of a broken connection may be lost.
    this.#socket?.on('error', () => undefined);
  }

  get isOver(): boolean {
    return this.#socket === null || this.#socket.destroyed || performance.now() > this.#untilMs;
  }

  /** Writes the lines. Returns false, and writes nothing, if the member is not accepting data at present. */
  send(lines: string): boolean {
    if (this.#socket === null || this.#socket.writableNeedDrain) return false;
    this.#socket.write(lines);
    return true;
  }

  close(): void {
    this.#socket?.destroySoon();
  }
}
