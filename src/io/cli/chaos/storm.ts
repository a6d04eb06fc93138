/**
 * Generates the storms of `tocsin chaos --storm`. A storm adds silences that match nothing, and then pushes many alerts
 * at once.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { ALERT_LABEL, ALERT_LIFE_MS } from './config.ts';

export interface StormLoad {
  /** Posts JSON to `path` of random members until one accepts it. Resolves to false if the run ends first. */
  readonly post: (path: string, body: string) => Promise<boolean>;
  /** Pushes `count` alerts in one request, and retries until it is accepted or the run ends. */
  readonly pushBatch: (count: number) => void;
  readonly isGenerating: () => boolean;
}

/** The pause between two storms. */
const EVERY_MS = 20_000;
const FIRST_AFTER_MS = 2_000;
const ALERTS = 2_000;
/** The number of alerts that Prometheus sends in one request. */
const ALERTS_PER_PUSH = 64;
const SILENCES = 500;
const POSTS_AT_ONCE = 16;
const LOOK_MS = 100;

/** Generates storms until the load is stopped. */
export async function makeStorms(load: StormLoad): Promise<void> {
  let silences = 0;
  for (let waitMs = FIRST_AFTER_MS; ; waitMs = EVERY_MS) {
    const untilMs = performance.now() + waitMs;
    while (load.isGenerating() && performance.now() < untilMs) await sleep(LOOK_MS);
    if (!load.isGenerating()) return;
    const last = silences + SILENCES;
    const poster = async (): Promise<void> => {
      while (silences < last && load.isGenerating()) {
        await load.post('/api/v2/silences', silenceText(silences++));
      }
    };
    await Promise.all(Array.from({ length: POSTS_AT_ONCE }, poster));
    for (let left = ALERTS; left > 0; left -= ALERTS_PER_PUSH) {
      load.pushBatch(Math.min(left, ALERTS_PER_PUSH));
    }
  }
}

/**
 * Returns the JSON of the `n`th silence. Silences alternate between a regular expression matcher and an equality
 * matcher.
 */
function silenceText(n: number): string {
  const isRegex = n % 2 === 0;
  const value = isRegex ? `gone-${n}[.].*` : `gone-${n}`;
  const [startsAt, endsAt] = [0, ALERT_LIFE_MS].map((ms) =>
    new Date(Date.now() + ms).toISOString(),
  );
  return JSON.stringify({
    matchers: [{ name: ALERT_LABEL, value, isRegex, isEqual: true }],
    startsAt,
    endsAt,
    createdBy: 'tocsin chaos',
    comment: 'Matches nothing',
  });
}
