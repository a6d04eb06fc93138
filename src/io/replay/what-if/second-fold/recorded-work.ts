/** Decides which due actions the leader of the second fold (B) leaves to the record (A). */

import { isSameCron } from '#commands/input/heartbeats.ts';
import { heartbeatsOf } from '#fold/sources/heartbeats/definitions.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { nextTimer } from '#state/store/timers.ts';
import type { Due } from '../virtual-leader.ts';
import { waitsAlike } from './attempts.ts';
import { sameTimerIn } from './decision-outcomes.ts';
import type { NotificationIds } from './notification-ids.ts';

interface Folds {
  /** The recorded state before the next recorded entry. */
  readonly a: State;
  readonly b: State;
  readonly ids: NotificationIds;
}

/**
 * If a tick in A is overdue by more than this many milliseconds, the recorded leader was holding back its decisions. B
 * then waits too.
 */
const HELD_MS = 1_000;

/** Returns whether the record will supply the entry for a due action. If so, B's leader waits for that entry. */
export function isRecordedWork({ at, key, table }: Due, folds: Folds): boolean {
  switch (table) {
    case 'foldTimers':
      // If a deadline is due in A, the recorded leader appends an entry for it, and that entry fires B's deadlines
      // too.
      return nextTimer(folds.a.foldTimers) <= at;
    case 'flushTimers':
      return isRecordedTick(key, at, folds);
    case 'attemptTimers':
      return isRecordedTry(key, 'owed', folds);
    case 'scheduleTimers':
      return isRecordedSchedule(key, folds);
    case 'reviewTimers':
      return get(folds.a.scheduleWatches, key)?.reviewAt === at;
    case 'openAttempt':
      return isRecordedTry(key, 'trying', folds);
  }
}

function isRecordedSchedule(name: string, folds: Folds): boolean {
  const a = get(folds.a.heartbeats, name);
  const b = get(folds.b.heartbeats, name);
  if (a === undefined || a.scheduleAt === 0 || a.since.at !== b?.since.at) return false;
  if (a.nextRunAfter !== b.nextRunAfter) return false;
  const cronIn = (state: State) => heartbeatsOf(state).get(name)?.cron ?? null;
  return isSameCron(cronIn(folds.a), cronIn(folds.b));
}

function isRecordedTick(key: string, tick: number, { a, b }: Folds): boolean {
  if (nextTimer(a.flushTimers) < tick - HELD_MS) return true;
  return sameTimerIn(a, b, key) !== null;
}

function isRecordedTry(id: string, status: 'owed' | 'trying', folds: Folds): boolean {
  const recorded = folds.ids.inA(id);
  if (recorded === undefined) return false;
  const a = get(folds.a.notifications, recorded);
  const b = get(folds.b.notifications, id);
  if (a?.status !== status || a.tries !== b?.tries) return false;
  return status === 'trying' || waitsAlike(folds.a, recorded, b);
}
