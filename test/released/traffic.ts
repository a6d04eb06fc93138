/** Input for a cluster whose members come and go, with a record of what the cluster acknowledged. */

import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import { thorough } from '../support/thorough.ts';
import type { Daemon } from '../system/blackbox/program.ts';

const HOUR_MS = 3_600_000;
const PAUSE_MS = thorough(100, 300);
const SILENCE_EVERY = 10;
const HEALTHY_READINGS = Array.from({ length: 100 }, (_, i) => ({
  series: `cpu.h${i}`,
  value: 20,
}));

export class Traffic {
  /** What the cluster has acknowledged: the names of alerts, the series in breach, and the ids of silences. */
  readonly alerts: string[] = [];
  readonly breaches: string[] = [];
  readonly silences: string[] = [];
  readonly #daemons: readonly Daemon[];
  readonly #running: Promise<void>;
  #isStopped = false;

  /** Sends to each of `daemons` in turn; the caller replaces them in that list. */
  constructor(daemons: readonly Daemon[]) {
    this.#daemons = daemons;
    this.#running = this.#run();
    onTestFinished(() => this.stop());
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#running;
  }

  async #run(): Promise<void> {
    for (let n = 0; !this.#isStopped; n++) {
      const daemon = this.#daemons[n % this.#daemons.length] as Daemon;
      const alertname = `Pushed${n}`;
      const annotations = { summary: `Größe ${n}`, empty: '' };
      if (await push(daemon, { alertname }, annotations)) this.alerts.push(alertname);
      if (await sendBreach(daemon, `cpu.hot${n}`)) this.breaches.push(`cpu.hot${n}`);
      if (n % SILENCE_EVERY === 0) this.silences.push(...(await silence(daemon, `Other${n}`)));
      await pause(PAUSE_MS);
    }
  }
}

/** Whether the alert was acknowledged. */
export async function push(daemon: Daemon, labels: object, annotations = {}): Promise<boolean> {
  const alert = { labels, annotations, endsAt: inAnHour() };
  return (await acknowledged(daemon, '/api/v2/alerts', [alert])) !== null;
}

/** Sends the value 99 for `series`, among healthy readings. Returns whether the readings were acknowledged. */
async function sendBreach(daemon: Daemon, series: string): Promise<boolean> {
  const readings = [...HEALTHY_READINGS, { series, value: 99 }];
  return (await acknowledged(daemon, '/tocsin/v1/observations', { readings })) !== null;
}

/** Makes the log grow by bytes that cannot be compressed, and leaves the state small. */
export async function pushBallast(daemon: Daemon): Promise<void> {
  const texts = Array.from({ length: 32 }, (_, i) => [
    `a${i}`,
    randomBytes(3_000).toString('base64'),
  ]);
  await push(daemon, { alertname: 'Ballast' }, Object.fromEntries(texts));
}

/** The id of the new silence, if it was acknowledged. */
export async function silence(daemon: Daemon, alertname: string): Promise<string[]> {
  const answer = await acknowledged(daemon, '/api/v2/silences', {
    matchers: [{ name: 'alertname', value: alertname, isRegex: false }],
    startsAt: new Date().toISOString(),
    endsAt: inAnHour(),
    createdBy: 'ada',
    comment: 'maintenance',
  });
  return answer === null ? [] : [(JSON.parse(answer) as { silenceID: string }).silenceID];
}

async function acknowledged(daemon: Daemon, path: string, body: unknown): Promise<string | null> {
  // The HTTP port of a member that has ended may belong to another test by now.
  if (daemon.process.killed) return null;
  try {
    const answer = await daemon.post(path, body);
    const text = await answer.text();
    return answer.ok ? text : null;
  } catch {
    return null;
  }
}

function inAnHour(): string {
  return new Date(Date.now() + HOUR_MS).toISOString();
}
