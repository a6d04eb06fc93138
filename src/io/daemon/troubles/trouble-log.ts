/** Writes each trouble to the log: when it begins, at growing intervals while it lasts, and when it ends. */

import { MINUTE_MS } from '../../lib/time/durations.ts';
import { timeText } from '../../lib/time/time-text.ts';
import type { Clock, Logger } from '../../ports/system.ts';
import type { Trouble, TroubleKind } from '../../ports/troubles.ts';

const CHECK_EVERY_MS = 1_000;

/** The pause before a trouble is logged again is as long as the trouble has lasted, within these bounds. */
const PAUSE_MS = { min: MINUTE_MS, max: 10 * MINUTE_MS } as const;

/** The level is `error` if pages are lost, or will be lost. A running cluster needs no etcd to page. */
const LINES: Readonly<Record<TroubleKind, readonly [level: 'error' | 'warn', phrase: string]>> = {
  'no-leader': ['error', 'no leader'],
  removed: ['error', 'removed from the cluster'],
  'etcd-unreachable': ['warn', 'etcd is unreachable'],
  'etcd-other-cluster': ['warn', 'etcd names another cluster'],
  'refused-sender': ['error', 'a sender is refused'],
  'secret-file': ['error', 'the file of a secret is unusable'],
};

interface Modules {
  readonly troubles: () => readonly Trouble[];
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>;
  readonly logger: Logger;
}

/** Returns a function that stops the logging. */
export function logTroubles({ clock, logger, troubles }: Modules): () => void {
  /** When each lasting kind of trouble was first logged, and when its next line is due, in monotonic milliseconds. */
  const logged = new Map<TroubleKind, { readonly firstMs: number; readonly dueMs: number }>();
  const check = (): void => {
    const [present, nowMs] = [troubles(), clock.monotonicMs()];
    for (const kind of logged.keys()) {
      if (present.some((trouble) => trouble.kind === kind)) continue;
      logged.delete(kind);
      logger.info(`trouble ended: ${LINES[kind][1]}`, { kind });
    }
    const due = present.filter(({ kind }) => nowMs >= (logged.get(kind)?.dueMs ?? nowMs));
    for (const trouble of due) {
      const [level, phrase] = LINES[trouble.kind];
      logger[level](`trouble: ${phrase}`, { ...trouble, since: timeText(trouble.since) });
      const firstMs = logged.get(trouble.kind)?.firstMs ?? nowMs;
      const pauseMs = Math.min(Math.max(nowMs - firstMs, PAUSE_MS.min), PAUSE_MS.max);
      logged.set(trouble.kind, { firstMs, dueMs: nowMs + pauseMs });
    }
    cancel = clock.after(CHECK_EVERY_MS, check);
  };
  let cancel = clock.after(CHECK_EVERY_MS, check);
  return () => cancel();
}
