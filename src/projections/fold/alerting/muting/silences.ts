/**
 * Folds silences. Edits follow Alertmanager's rules: a silence is changed in place only if that does not rewrite what
 * it muted in the past. Otherwise the old silence expires and a new one is created.
 */

import type { Draft } from 'immer';
import type { Actor } from '#commands/actor.ts';
import { matcherText, type Matcher } from '#commands/matchers.ts';
import type { ExpireSilence, SetSilence } from '#commands/notifications/silences.ts';
import { audit, verifiedUser } from '#state/audit.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { Silence, State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { byClientClock, clientTimeOf, logTimeOf, postponeRow } from '#state/time/client-time.ts';
import type { Transaction } from '#state/transaction.ts';
import { forgetWithheld } from './withheld.ts';

/** How long an expired silence is kept, and can be recreated. It is 120 hours, as in Alertmanager. */
export const EXPIRED_KEEP_MS = 120 * 3_600_000;

export type SilenceStatus = 'pending' | 'active' | 'expired';

/** Returns the status of a silence at log time `at`. */
export function silenceStatus(silence: Silence, at: number): SilenceStatus {
  const now = clientTimeOf(at, silence);
  if (silence.endsAt <= now) return 'expired';
  return silence.startsAt > now ? 'pending' : 'active';
}

/** Folds a new silence or an edit. */
export function setSilence(tx: Transaction, command: SetSilence): void {
  const old = command.id === '' ? undefined : tx.get('silences', command.id);
  if (command.id !== '' && old === undefined) {
    const why = `there is no silence ${command.id}`;
    tx.note({ kind: 'ignored', command: 'silence', subject: command.id, why });
    return;
  }
  tx.hasSetSilence = true;
  const clock = byClientClock(hasRule(tx, 'clockOffsets') ? command.offsetMs : 0);
  const now = clientTimeOf(tx.at, clock);
  const importedAt = hasRule(tx, 'importedTimes') ? command.updatedAt : undefined;
  const silence: Silence = {
    ...clock,
    matchers: command.matchers,
    startsAt: importedAt === undefined ? Math.max(command.startsAt, now) : command.startsAt,
    endsAt: command.endsAt,
    createdBy: command.createdBy,
    ...verifiedUser(tx, command.actor),
    comment: command.comment,
    annotations: command.annotations,
    updatedAt: importedAt ?? tx.at,
  };
  const { actor, createdBy, freshId, id } = command;
  if (old !== undefined && changesInPlace(old, command, { at: tx.at, now })) {
    const edited = { ...silence, startsAt: command.startsAt };
    store(tx, id, edited);
    tx.note({ kind: 'silence', id, edits: id, silence: edited, actor: actor ?? null });
    audit(tx, { action: 'updateSilence', subject: id, actor, createdBy });
    return;
  }
  if (old !== undefined) expire(tx, id, old, { cause: 'replaced', actor });
  store(tx, freshId, silence);
  const edits = old === undefined ? null : id;
  tx.note({ kind: 'silence', id: freshId, edits, silence, actor: actor ?? null });
  if (old === undefined) audit(tx, { action: 'createSilence', subject: freshId, actor, createdBy });
  else {
    const detail = `replaced by ${freshId}`;
    audit(tx, { action: 'updateSilence', subject: id, detail, actor, createdBy });
  }
}

/** Folds a request to expire a silence. */
export function expireSilence(tx: Transaction, command: ExpireSilence): void {
  const silence = tx.get('silences', command.id);
  if (silence === undefined) {
    const why = `there is no ${command.id}`;
    tx.note({ kind: 'ignored', command: 'expireSilence', subject: command.id, why });
    return;
  }
  const { actor, id } = command;
  if (!expire(tx, id, silence, { cause: 'by hand', actor })) return;
  audit(tx, { action: 'expireSilence', subject: id, actor, createdBy: silence.createdBy });
}

/** Shifts the start and the end of every unexpired silence after log time has jumped forward by `jumpMs`. */
export function* postponeSilences(tx: Transaction, jumpMs: number): Interruptible<void> {
  for (const [id, silence] of tx.entries('silences')) {
    yield;
    if (silenceStatus(silence, tx.at - jumpMs) === 'expired') continue;
    change(tx, id, (row) => postponeRow(row, jumpMs));
  }
}

/** Handles the timer of a silence: removes the silence if it expired long enough ago. */
export function silenceDue(tx: Transaction, id: string): void {
  const silence = tx.get('silences', id);
  if (silence === undefined || forgetAt(silence) > tx.at) return;
  tx.remove('silences', id);
  forgetWithheld(tx, id);
}

/** Whether a command would add a row. A new silence does, and so does an edit that cannot be made in place. */
export function addsSilence(
  { silences }: State,
  command: SetSilence,
  time: { readonly at: number; readonly now: number },
): boolean {
  const old = get(silences, command.id);
  return old === undefined || !changesInPlace(old, command, time);
}

/**
 * Whether an edit can change the `old` silence in place. `at` is the log time, and `now` is the same instant by the
 * clock of the editing client.
 */
function changesInPlace(
  old: Silence,
  command: SetSilence,
  { at, now }: { readonly at: number; readonly now: number },
): boolean {
  if (!sameMatchers(old.matchers, command.matchers)) return false;
  switch (silenceStatus(old, at)) {
    case 'active':
      return sameSecond(old.startsAt, command.startsAt) && command.endsAt >= now;
    case 'pending':
      return command.startsAt >= now;
    case 'expired':
      return false;
  }
}

/** Expires a silence; returns false if it had already expired. */
function expire(
  tx: Transaction,
  id: string,
  silence: Silence,
  { actor, cause }: { readonly actor: Actor | undefined; readonly cause: 'by hand' | 'replaced' },
): boolean {
  if (silenceStatus(silence, tx.at) === 'expired') return false;
  const now = clientTimeOf(tx.at, silence);
  const ended = change(tx, id, (row) => {
    row.startsAt = Math.min(row.startsAt, now);
    row.endsAt = now;
    row.updatedAt = tx.at;
  });
  tx.note({ kind: 'expired', id, silence: ended, cause, actor: actor ?? null });
  return true;
}

/** Changes a silence with an Immer recipe, and moves the timer that removes it. */
function change(tx: Transaction, id: string, recipe: (row: Draft<Silence>) => void): Silence {
  const after = tx.update('silences', id, (row) => {
    tx.clearTimer('foldTimers', silenceTimer(id), forgetAt(row));
    recipe(row);
  });
  tx.setTimer('foldTimers', silenceTimer(id), forgetAt(after));
  return after;
}

/** Stores a silence, replacing any silence with the same id, and sets the timer that removes it. */
function store(tx: Transaction, id: string, silence: Silence): void {
  const before = tx.get('silences', id);
  if (before !== undefined) tx.clearTimer('foldTimers', silenceTimer(id), forgetAt(before));
  tx.put('silences', id, silence);
  tx.setTimer('foldTimers', silenceTimer(id), forgetAt(silence));
}

function forgetAt(silence: Silence): number {
  return logTimeOf(silence.endsAt, silence) + EXPIRED_KEEP_MS;
}

function sameMatchers(a: readonly Matcher[], b: readonly Matcher[]): boolean {
  const text = (matchers: readonly Matcher[]): string => matchers.map(matcherText).sort().join();
  return text(a) === text(b);
}

function sameSecond(a: number, b: number): boolean {
  return Math.floor(a / 1000) === Math.floor(b / 1000);
}

function silenceTimer(id: string): string {
  return `silence:${id}`;
}
