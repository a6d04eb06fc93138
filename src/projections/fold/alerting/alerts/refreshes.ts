/**
 * Defines refreshes. A refresh is the short form of a push that repeats a stored alert and changes only its `endsAt`.
 *
 * If {@link isRefreshOf} returns true, folding the refresh gives the same state as folding the full push.
 */

import { NO_TIMES, type PushedAlert } from '#commands/input/alerts.ts';
import { sameLabels } from '#commands/labels.ts';
import type { Alert } from '#state/state.ts';
import { clientTimeOf } from '#state/time/client-time.ts';

/**
 * Whether the fold applies a refresh to this row. The node that proposed the refresh may have seen an older row. So a
 * refresh never revives a resolved alert, never replaces the alert of a check, and never resolves an alert with the
 * `endsAt` of an earlier occurrence.
 */
export function acceptsRefresh(row: Alert, endsAt: number): boolean {
  if (row.origin !== null) return false;
  if (endsAt === NO_TIMES) return !row.resolved;
  if (row.resolved) return endsAt === row.endsAt;
  return endsAt === 0 || endsAt > Math.max(row.startsAt, clientTimeOf(row.updatedAt, row));
}

/** Returns the full push that a refresh of `row` with this `endsAt` stands for. */
export function pushOf(row: Alert, endsAt: number): PushedAlert {
  const { annotations, generatorUrl, labels, startsAt } = row;
  if (endsAt === NO_TIMES) return { labels, annotations, startsAt: 0, endsAt: 0, generatorUrl };
  return { labels, annotations, startsAt, endsAt, generatorUrl };
}

/** Returns the `endsAt` that a refresh stores for this push, or `NO_TIMES` if the client sent no times. */
export function refreshEndOf({ endsAt, startsAt }: PushedAlert): number {
  return startsAt === 0 && endsAt === 0 ? NO_TIMES : endsAt;
}

/** Whether `pushed`, which has the same labels as `row`, can be written to the log as a refresh. */
export function isRefreshOf(row: Alert, pushed: PushedAlert): boolean {
  return (
    pushed.endsAt !== NO_TIMES &&
    acceptsRefresh(row, refreshEndOf(pushed)) &&
    keepsStart(row, pushed) &&
    row.generatorUrl === pushed.generatorUrl &&
    sameLabels(row.annotations, pushed.annotations)
  );
}

/**
 * Whether merging the push would leave the row's `startsAt` unchanged. A later `startsAt` is discarded if it lies
 * within the stored alert. For a push without `endsAt` this returns false, because the result then depends on
 * `resolve_timeout`, which a what-if replay may change.
 */
function keepsStart(row: Alert, { endsAt, startsAt }: PushedAlert): boolean {
  if (startsAt === row.startsAt || (startsAt === 0 && endsAt === 0)) return true;
  const latest = row.resolved ? row.endsAt : clientTimeOf(row.updatedAt, row);
  return endsAt !== 0 && row.startsAt < startsAt && startsAt <= latest;
}
