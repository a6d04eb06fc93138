/**
 * Records in the replicated log how many readings were lost. It appends at most one report a minute, and only if
 * readings were lost.
 *
 * If a report cannot be appended, its counts are included in the next report.
 */

import type { NodeHandle } from '#base/ports/node.ts';
import type { Clock } from '#base/ports/system.ts';

const REPORT_EVERY_MS = 60_000;

interface LossReportModules {
  readonly clock: Clock;
  readonly node: Pick<NodeHandle, 'propose'>;
  /** Returns the number of readings lost since startup, by reason. */
  readonly dropped: () => Readonly<Record<string, number>>;
}

/** Starts reporting as the member `name`. Returns a function that stops the reports. */
export function reportLosses(
  name: string,
  { clock, dropped, node }: LossReportModules,
): () => void {
  let reported = { ...dropped() };
  let sinceMs = clock.monotonicMs();
  let cancel = (): void => undefined;
  let isEnded = false;
  const report = async (): Promise<void> => {
    const now = { ...dropped() };
    const nowMs = clock.monotonicMs();
    const losses = Object.entries(now)
      .map(([reason, count]) => ({ reason, count: count - (reported[reason] ?? 0) }))
      .filter(({ count }) => count > 0);
    if (losses.length > 0) {
      const withinMs = Math.round(nowMs - sinceMs);
      const proposed = await node.propose([{ kind: 'lost', node: name, withinMs, losses }]);
      if (!proposed.ok) return;
    }
    reported = now;
    sinceMs = nowMs;
  };
  const wait = (): void => {
    cancel = clock.after(REPORT_EVERY_MS, () => {
      void report().then(() => {
        if (!isEnded) wait();
      });
    });
  };
  wait();
  return () => {
    isEnded = true;
    cancel();
  };
}
