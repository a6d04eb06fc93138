/**
 * Folds the status of forwarding shards, the clusters that forward their alerts to this cluster: their periodic
 * announcements, their deadlines, and their retirement. The log and the API call them senders.
 *
 * Every row has a timer, and is removed eventually unless the shard keeps announcing itself. A shard that is down has a
 * firing alert, or a deferred alert that is retried. Deadlines are measured in listening time, so an outage of this
 * cluster does not make the shards look down. For speed, each push writes rows directly.
 */

import {
  SENDER_KEEP_MS,
  senderOf,
  SENDERS_MAX,
  type SenderSignal,
  type SenderTerms,
} from '#commands/input/senders.ts';
import { annotationsFrom, labelsFrom, type Labels } from '#commands/labels.ts';
import { audit } from '#state/audit.ts';
import { hasRule } from '#state/fold-rules.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { ForwardingShard } from '#state/tables/senders.ts';
import { listeningTime } from '#state/time/gaps.ts';
import type { Transaction } from '#state/transaction.ts';
import type { SenderChange } from '#state/transitions.ts';
import { isSilent } from '../../alerting/alerts/forward-holds.ts';
import { isMoving } from '../../alerting/alerts/shard-moves.ts';
import {
  DEFERRED_RETRY_MS,
  endAlert,
  fireAlert,
  type SourceAlert,
} from '../../alerting/life-cycle/life-cycle.ts';
import { asTemplate } from '../../alerting/life-cycle/raised-alerts.ts';

export const SHARD_DOWN = 'TocsinShardDown';
export const SHARD_DOWN_SEVERITY = 'critical';

/** A forwarding shard is down once it has missed this many announcements, and `FAILOVER_MS` has passed too. */
const MISSED_MAX = 3;
/**
 * Extra time before a forwarding shard counts as down. It allows for several rounds of an election, in the shard or in
 * this cluster.
 */
const FAILOVER_MS = 6_000;
/** A shard that has never announced itself may still be starting, so its deadline is this many times longer. */
const FIRST_WAITS = 4;

export function senderTimer(name: string): string {
  return `sender:${name}`;
}

export function shardDownLabels(name: string): Labels {
  return labelsFrom(
    Object.entries({ alertname: SHARD_DOWN, severity: SHARD_DOWN_SEVERITY, shard: name }),
  );
}

/** Folds a `sender` command: a shard's announcement, its goodbye, or an operator's request to forget it. */
export function* senderSignal(tx: Transaction, command: SenderSignal): Interruptible<void> {
  const { actor, sender: name, signal } = command;
  const row = tx.get('senders', name);
  const terms = command.terms ?? row?.terms;
  if (signal === 'alive' && terms !== undefined)
    return yield* foldAnnouncement(tx, name, terms, row);
  if (row === undefined) return ignore(tx, name, 'no such sender');
  if (signal === 'goodbye') {
    // A shard that goes on standby lists the shards to which its series move. Store that list.
    const last = hasRule(tx, 'heldMoves') ? { ...row, terms: terms ?? row.terms } : row;
    leave(tx, name, last, 'goodbye');
  } else {
    audit(tx, { action: 'forgetSender', subject: name, actor });
    remove(tx, name, row, 'forgotten');
  }
  yield* retireUnlisted(tx);
}

function* foldAnnouncement(
  tx: Transaction,
  name: string,
  terms: SenderTerms,
  before: ForwardingShard | undefined,
): Interruptible<void> {
  if (before === undefined && countOf(tx) >= SENDERS_MAX) {
    return ignore(tx, name, `there are ${SENDERS_MAX} senders`);
  }
  const now = listeningTime(tx.facts, tx.at);
  const holdsUntil = Math.max(before?.holdsUntil ?? 0, now + catchUpMs(before, terms, now));
  if (before?.state !== 'up') note(tx, name, 'up');
  if (before !== undefined) endDownAlert(tx, name, before, 'recovered');
  const row = { terms, heardAt: tx.at, since: now, holdsUntil, isDeferred: false };
  const ready = readySince(tx, continuesAnnouncements(before, terms, now) ? before?.readyAt : now);
  store(tx, name, { ...row, ...ready, state: 'up', wakeAt: before?.wakeAt ?? 0 });
  if (before?.state === 'up' && before.terms === terms) return;
  const listed = before === undefined || before.heardAt === 0 ? [] : before.terms.shards;
  yield* expectShards(tx, terms, new Set(listed));
  yield* retireUnlisted(tx);
}

/**
 * Whether an announcement continues the previous one: it is on time, comes from the same cluster, and has the same list
 * of shards.
 */
function continuesAnnouncements(
  before: ForwardingShard | undefined,
  terms: SenderTerms,
  now: number,
): boolean {
  if (before?.state !== 'up' || isSilent(before, now)) return false;
  const { cluster, shards } = before.terms;
  return cluster === terms.cluster && shards.join('\n') === terms.shards.join('\n');
}

function readySince(tx: Transaction, readyAt = 0): Pick<ForwardingShard, 'readyAt'> {
  return hasRule(tx, 'heldMoves') ? { readyAt } : {};
}

/**
 * Retires the shards that are down or expected and that their peers no longer list. Called whenever the lists of the
 * shards that are up may have changed.
 */
function* retireUnlisted(tx: Transaction): Interruptible<void> {
  const isRetired = yield* retirementTest(tx);
  const awaited = yield* tx.selected(
    'senders',
    ({ state }) => state === 'down' || state === 'expected',
  );
  for (const [other, its] of [...awaited].sort(([a], [b]) => compareStrings(a, b))) {
    yield;
    if (isRetired(other, its)) leave(tx, other, its, 'retired');
  }
}

/**
 * Returns how long a shard needs after this announcement to refresh all its forwarded alerts. They must not expire
 * before then.
 */
function catchUpMs(before: ForwardingShard | undefined, terms: SenderTerms, now: number): number {
  if (before === undefined) return 0;
  if (before.terms.cluster !== terms.cluster) return settleMsOf(terms);
  return before.state === 'left' || isSilent(before, now) ? terms.refreshMs : 0;
}

function settleMsOf({ refreshMs, settleMs }: SenderTerms): number {
  return settleMs + refreshMs;
}

/**
 * Starts expecting announcements from the shards that are new in an announced list. Names that were already `listed`
 * are skipped, so that a shard which an operator has removed with `forget-sender` does not come back.
 */
function* expectShards(
  tx: Transaction,
  terms: SenderTerms,
  listed: ReadonlySet<string>,
): Interruptible<void> {
  let count = countOf(tx);
  for (const name of terms.shards) {
    yield;
    const row = tx.get('senders', name);
    if (listed.has(name) || (row !== undefined && row.state !== 'left')) continue;
    if (row === undefined && count++ >= SENDERS_MAX) continue;
    note(tx, name, 'expected');
    const since = listeningTime(tx.facts, tx.at);
    const unset = { heardAt: 0, holdsUntil: 0, isDeferred: false };
    store(tx, name, { ...unset, state: 'expected', terms, since, wakeAt: row?.wakeAt ?? 0 });
  }
}

/**
 * Returns a function that tells whether a shard is retired: some of its peers are up, and none of them lists it. A peer
 * that is itself being retired does not count, because it keeps announcing its old list until it stops.
 */
function* retirementTest(
  tx: Transaction,
): Interruptible<(name: string, row: ForwardingShard) => boolean> {
  const lists = new Map<string, ReadonlySet<string>>();
  for (const [name, { state, terms }] of tx.entries('senders')) {
    yield;
    if (state === 'up') lists.set(name, new Set(terms.shards));
  }
  const witnesses = new Map<string, ReadonlySet<string>>();
  for (const [name, shards] of lists) {
    yield;
    if ([...shards].every((peer) => lists.get(peer)?.has(name) ?? true)) {
      witnesses.set(name, shards);
    }
  }
  return (name, { terms }) => {
    const peers = terms.shards.flatMap((peer) =>
      peer === name ? [] : (witnesses.get(peer) ?? []),
    );
    return peers.length > 0 && peers.every((shards) => !shards.has(name));
  };
}

/**
 * Handles the timer of a forwarding shard, which was set for `timerAt`. Depending on its state, the shard is marked as
 * down, is retired or is removed.
 */
export function* senderDue(tx: Transaction, name: string, timerAt: number): Interruptible<void> {
  const stored = tx.get('senders', name);
  if (stored?.wakeAt !== timerAt) return;
  const row = { ...stored, wakeAt: 0 };
  if (remainingMs(tx, row) > 0)
    return store(tx, name, row.isDeferred ? raiseDownAlert(tx, name, row) : row);
  if (row.state === 'left' && (yield* hasMovingAlerts(tx, name, row))) {
    const holdsUntil = listeningTime(tx.facts, tx.at) + row.terms.refreshMs;
    return store(tx, name, { ...row, holdsUntil });
  }
  if (row.state === 'down' || row.state === 'left') return remove(tx, name, row, 'expired');
  if ((yield* retirementTest(tx))(name, row)) return leave(tx, name, row, 'retired');
  note(tx, name, 'down');
  const since = listeningTime(tx.facts, tx.at);
  store(tx, name, raiseDownAlert(tx, name, { ...row, state: 'down', since }));
  yield* retireUnlisted(tx);
}

/** Whether a shard that has left still has alerts that are waiting to be raised by their new shards. */
function* hasMovingAlerts(
  tx: Transaction,
  name: string,
  row: ForwardingShard,
): Interruptible<boolean> {
  const isKept = listeningTime(tx.facts, tx.at) - row.since < SENDER_KEEP_MS;
  if (row.readyAt === undefined || !isKept) return false;
  for (const [, alert] of tx.entries('alerts')) {
    yield;
    if (alert.resolved || senderOf(alert.generatorUrl) !== name) continue;
    if (isMoving(tx.base.senders, name, alert)) return true;
  }
  return false;
}

/** Returns the time left until the current state of a forwarding shard times out. */
function remainingMs({ at, facts }: Transaction, row: ForwardingShard): number {
  const now = listeningTime(facts, at);
  if (row.state === 'left') return row.holdsUntil - now;
  if (row.state === 'down') return row.since + SENDER_KEEP_MS - now;
  const waits = row.state === 'expected' ? FIRST_WAITS : 1;
  // After a long gap in this cluster's listening, the shard gets its full timeout again.
  const silentMs = Math.min(now - row.since, at - facts.listeningSince);
  return waits * (MISSED_MAX * row.terms.periodMs + FAILOVER_MS) - silentMs;
}

/** Fires the alert that a shard is down. Returns the row with `isDeferred` updated. */
function raiseDownAlert(tx: Transaction, name: string, row: ForwardingShard): ForwardingShard {
  const what = row.heardAt === 0 ? 'has never announced itself' : 'has stopped announcing itself';
  const texts = {
    summary: asTemplate(`Shard ${name} ${what}: its series are not being checked`),
    description:
      'Its alerts keep firing until it is back. If it is gone for good, run `tocsin members forget-sender` with its name.',
  };
  const content = { annotations: annotationsFrom(Object.entries(texts)), value: 1 };
  const phase = fireAlert(tx, downAlert(name), row.isDeferred ? 'deferred' : 'pending', content);
  return { ...row, isDeferred: phase === 'deferred' };
}

function downAlert(name: string): SourceAlert {
  return { kind: 'sender', check: SHARD_DOWN, labels: shardDownLabels(name) };
}

/** Marks a forwarding shard as having left. Its row stays until other shards have had time to raise its alerts. */
function leave(
  tx: Transaction,
  name: string,
  row: ForwardingShard,
  why: 'goodbye' | 'retired',
): void {
  if (row.state === 'left') return;
  note(tx, name, why);
  endDownAlert(tx, name, row, 'check changed');
  const since = listeningTime(tx.facts, tx.at);
  const holdsUntil = since + settleMsOf(row.terms);
  store(tx, name, {
    ...row,
    ...readySince(tx, since),
    state: 'left',
    since,
    holdsUntil,
    isDeferred: false,
  });
}

function remove(
  tx: Transaction,
  name: string,
  row: ForwardingShard,
  why: 'forgotten' | 'expired',
): void {
  note(tx, name, why);
  endDownAlert(tx, name, row, 'check changed');
  if (row.wakeAt !== 0) tx.clearTimer('foldTimers', senderTimer(name), row.wakeAt);
  tx.remove('senders', name);
}

function endDownAlert(
  tx: Transaction,
  name: string,
  { isDeferred, state }: ForwardingShard,
  cause: 'recovered' | 'check changed',
): void {
  if (state === 'down') endAlert(tx, downAlert(name), isDeferred ? 'deferred' : 'firing', cause);
}

function store(tx: Transaction, name: string, row: ForwardingShard): void {
  const waitMs = row.isDeferred ? DEFERRED_RETRY_MS : remainingMs(tx, row);
  const wakeAt = tx.at + Math.max(1, waitMs);
  if (wakeAt !== row.wakeAt) {
    if (row.wakeAt !== 0) tx.clearTimer('foldTimers', senderTimer(name), row.wakeAt);
    tx.setTimer('foldTimers', senderTimer(name), wakeAt);
  }
  tx.put('senders', name, { ...row, wakeAt });
}

function countOf(tx: Transaction): number {
  // oxlint-disable-next-line walks/interruptible -- at most SENDERS_MAX rows
  return [...tx.entries('senders')].length;
}

function note(tx: Transaction, sender: string, change: SenderChange): void {
  tx.note({ kind: 'sender', sender, change });
}

function ignore(tx: Transaction, subject: string, why: string): void {
  tx.note({ kind: 'ignored', command: 'sender', subject, why });
}
