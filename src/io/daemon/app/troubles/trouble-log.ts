/** Writes each trouble to the log: when it begins, at growing intervals while it lasts, and when it ends. */

import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { Clock, Logger } from '#base/ports/system.ts';
import type { Trouble, TroubleKind } from '#base/ports/troubles.ts';

const CHECK_EVERY_MS = 1_000;

/** The pause before a trouble is logged again is as long as the trouble has lasted, within these bounds. */
const PAUSE_MS = { min: MINUTE_MS, max: 10 * MINUTE_MS } as const;

interface Lines {
  /** The level is `error` if pages may be lost or doubled. A running cluster needs no etcd to page. */
  readonly level: 'error' | 'warn';
  readonly lasts: string;
  readonly ended?: string;
}

/** Users filter their logs by these messages, so a message never changes. */
const LINES: Readonly<Record<TroubleKind, Lines>> = {
  'no-leader': { level: 'error', lasts: 'this node has no leader' },
  removed: { level: 'error', lasts: 'this node was removed from the cluster' },
  'etcd-unreachable': { level: 'warn', lasts: 'etcd unreachable', ended: 'etcd reachable again' },
  'etcd-other-cluster': { level: 'error', lasts: 'etcd lists a different cluster' },
  'refused-sender': { level: 'error', lasts: 'a sender is refused' },
  'readings-dropped': { level: 'warn', lasts: 'checks miss dropped readings' },
  'input-refused': { level: 'error', lasts: 'a limit refuses input' },
  'secret-file': { level: 'error', lasts: 'the file of a secret is unusable' },
  'backup-failed': { level: 'warn', lasts: 'backup failed' },
  'disk-space': { level: 'warn', lasts: 'this node lacks disk space' },
  'accounts-flag-missing': { level: 'warn', lasts: 'this node lacks --accounts' },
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
    const present = troubles();
    const nowMs = clock.monotonicMs();
    for (const kind of logged.keys()) {
      if (present.some((trouble) => trouble.kind === kind)) continue;
      logged.delete(kind);
      logger.info(LINES[kind].ended ?? 'trouble ended', { trouble: kind });
    }
    const due = present.filter(({ kind }) => nowMs >= (logged.get(kind)?.dueMs ?? nowMs));
    for (const { consequence, kind, problem, remedy, since } of due) {
      const { lasts, level } = LINES[kind];
      logger[level](lasts, { trouble: kind, since: timeText(since), problem, consequence, remedy });
      const firstMs = logged.get(kind)?.firstMs ?? nowMs;
      const pauseMs = Math.min(Math.max(nowMs - firstMs, PAUSE_MS.min), PAUSE_MS.max);
      logged.set(kind, { firstMs, dueMs: nowMs + pauseMs });
    }
    cancel = clock.after(CHECK_EVERY_MS, check);
  };
  let cancel = clock.after(CHECK_EVERY_MS, check);
  return () => cancel();
}
