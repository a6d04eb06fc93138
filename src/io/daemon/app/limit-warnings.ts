/**
 * Logs input that the state's limits refuse or leave out, because senders such as Prometheus do not show the error to
 * anyone. The first refusal by a limit is logged immediately, and further refusals as a total once a minute.
 */

import type { StateLimitName } from '#base/ports/node.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { OmittingLimit } from '../metrics/state-limits.ts';

type Limit = StateLimitName | OmittingLimit;

const EVERY_MS = 60_000;

const REFUSED = 'input refused by a limit of the state';
const OMITTED = 'alerts left out of notifications';

const LINES: Readonly<Record<Limit, readonly [message: string, hint: string]>> = {
  max_series: [REFUSED, 'raise max_series in the configuration, or lower series_expiry'],
  max_alerts: [REFUSED, 'raise max_alerts in the configuration, or send fewer different alerts'],
  max_silences: [
    REFUSED,
    'raise max_silences in the configuration: expired silences count for five days',
  ],
  max_open: [REFUSED, 'close alerts of the intake that is full, or raise its max_open'],
  memory: [
    REFUSED,
    'raise --max-old-space-size in NODE_OPTIONS or the memory limit of the container, or lower max_series and max_alerts',
  ],
  'group-size': [OMITTED, 'group by more labels'],
  'body-bytes': [
    OMITTED,
    'group by more labels, or raise --max-old-space-size in NODE_OPTIONS or the memory limit of the container',
  ],
};

interface Pause {
  /** The refusals since the last log line. */
  count: number;
  readonly cancel: () => void;
}

export class LimitWarnings {
  readonly #clock: Pick<Clock, 'after'>;
  readonly #logger: Pick<Logger, 'warn'>;
  readonly #pauses = new Map<Limit, Pause>();

  constructor(clock: Pick<Clock, 'after'>, logger: Pick<Logger, 'warn'>) {
    this.#clock = clock;
    this.#logger = logger;
  }

  note(limit: Limit, count: number): void {
    if (count === 0) return;
    const running = this.#pauses.get(limit);
    if (running !== undefined) {
      running.count += count;
      return;
    }
    this.#warn(limit, count);
    const pause: Pause = {
      count: 0,
      cancel: this.#clock.after(EVERY_MS, () => {
        this.#pauses.delete(limit);
        this.note(limit, pause.count);
      }),
    };
    this.#pauses.set(limit, pause);
  }

  /** Logs the totals that have not been logged yet. */
  stop(): void {
    for (const [limit, { cancel, count }] of this.#pauses) {
      cancel();
      if (count > 0) this.#warn(limit, count);
    }
    this.#pauses.clear();
  }

  #warn(limit: Limit, count: number): void {
    const [message, hint] = LINES[limit];
    this.#logger.warn(message, { limit, count, hint });
  }
}
