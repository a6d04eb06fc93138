/**
 * Which rows of the state from before a merge are carried over, and as which commands: those of an
 * import, and pushes.
 *
 * Promise: pure; applying the commands twice changes nothing. A silence or an alert that the present
 * cluster has ended does not return. That cluster forgets what has ended after a while, so a row
 * that it lacks is carried only if it cannot have been forgotten yet.
 */

import type { Actor } from '../../../commands/actor.ts';
import type { PushedAlert } from '../../../commands/alerts.ts';
import type { Command } from '../../../commands/command.ts';
import type { Imported } from '../../../commands/imported.ts';
import { RESOLVED_KEEP_MS } from '../../../projections/alerts/alerts.ts';
import { logTimeOf } from '../../../projections/time/client-time.ts';
import { auditEvents } from '../../../projections/cluster/audit.ts';
import { NOT_OURS } from '../../../projections/notifications/imported.ts';
import { labelHash } from '../../../projections/notifications/label-hash.ts';
import { certainlyNotified } from '../../../projections/notifications/uncertain-deliveries.ts';
import { hasRule } from '../../../projections/rules.ts';
import type { Alert, Group, Silence, State } from '../../../projections/state.ts';
import type { Steps } from '../../../projections/store/steps.ts';
import { get } from '../../../projections/store/table.ts';
import { EXPIRED_KEEP_MS } from '../../../projections/suppressors/silences.ts';

/** The two states of a merge. */
export interface Sides {
  readonly old: State;
  /** The time of the last entry of the old state. */
  readonly oldAt: number;
  readonly present: State;
  /** Whether both are epochs of one cluster. */
  readonly isRelated: boolean;
  /** By the clock of clients. */
  readonly now: number;
}

/** `known`: the present state is as new, or nothing is left of the row. `stale`: it may have ended since. */
export type Carried<Item> = Item | 'known' | 'stale';

/** How long a sent notification waits for the alert of a check, which has to fire again. */
const NOTIFIED_KEEP_MS = 3_600_000;

/** Of two versions, the one that was updated last wins. */
export function carriedSilence(
  [id, silence]: readonly [string, Silence],
  sides: Sides,
  actor: Actor,
): Carried<Command> {
  const { now, present } = sides;
  const { annotations, comment, createdBy, endsAt, matchers, startsAt, updatedAt } = silence;
  const known = get(present.silences, id);
  if (known !== undefined && known.updatedAt >= updatedAt) return 'known';
  if (endsAt <= now) {
    if (known !== undefined) {
      return known.endsAt > now ? { kind: 'expireSilence', id, actor } : 'known';
    }
    // An expired silence is stored too: a member that merges later may not have seen its end.
    if (endsAt + EXPIRED_KEEP_MS <= now || !hasRule(present, 'importedTimes')) return 'known';
  } else if (known === undefined && mayBeForgotten(updatedAt, EXPIRED_KEEP_MS, sides)) {
    return 'stale';
  }
  const content = { matchers, startsAt, endsAt, createdBy, comment, annotations };
  return { kind: 'silence', id: '', freshId: id, ...content, actor, updatedAt };
}

/** A resolved alert is carried too, because its end may not be notified yet. */
export function carriedAlert(
  [fingerprint, alert]: readonly [string, Alert],
  sides: Sides,
): Carried<PushedAlert> {
  const { annotations, endsAt, generatorUrl, labels, origin, resolved, startsAt } = alert;
  // The checks of the present cluster judge for themselves.
  if (origin !== null) return 'known';
  const known = get(sides.present.alerts, fingerprint);
  if (known !== undefined && (resolved || !known.resolved || startsAt <= known.endsAt)) {
    return 'known';
  }
  // Its sender could not renew it meanwhile, so it is not known to have ended.
  if (!resolved && endsAt <= sides.now) return 'stale';
  if (known === undefined && isStale(alert, sides)) return resolved ? 'known' : 'stale';
  return { labels, annotations, startsAt, endsAt, generatorUrl };
}

/**
 * What the receivers of a group were told. It names only alerts that still are what was notified,
 * because it would otherwise suppress the notification of their next firing.
 */
export function* carriedNotifications(
  [key, group]: readonly [string, Group],
  sides: Sides,
): Steps<Carried<Imported>> {
  const known = get(sides.present.groups, key)?.told;
  const notified: Imported['notified'][number][] = [];
  for (const [integration, told] of Object.entries(group.told)) {
    // An import does not replace what the present cluster has notified itself.
    if ((known?.[integration]?.notification ?? NOT_OURS) !== NOT_OURS) continue;
    const firing: string[] = [];
    for (const fingerprint of certainlyNotified(told, group.doubts?.[integration])) {
      const alert = get(sides.old.alerts, fingerprint);
      if (alert !== undefined && continues([fingerprint, alert], told.at, sides)) {
        firing.push(labelHash(alert.labels));
      }
      yield;
    }
    if (firing.length > 0) notified.push({ integration, at: told.at, firing, resolved: [] });
  }
  if (notified.length === 0) return 'known';
  const expiresAt = sides.now + NOTIFIED_KEEP_MS;
  return { kind: 'imported', group: group.text, receiver: group.receiver, expiresAt, notified };
}

function continues(entry: readonly [string, Alert], notifiedAt: number, sides: Sides): boolean {
  const [fingerprint, alert] = entry;
  const known = get(sides.present.alerts, fingerprint);
  if (known !== undefined && !known.resolved) {
    return !alert.resolved && logTimeOf(known.startsAt, known) <= notifiedAt;
  }
  if (alert.origin === null) return typeof carriedAlert(entry, sides) !== 'string';
  return known === undefined && !alert.resolved && !isStale(alert, sides);
}

/** By its start, because `updatedAt` also moves without a push, after a gap. */
function isStale(alert: Alert, sides: Sides): boolean {
  return mayBeForgotten(logTimeOf(alert.startsAt, alert), RESOLVED_KEEP_MS, sides);
}

/** Whether the present cluster may have ended a row of `changedAt` more than `keepMs` ago. */
function mayBeForgotten(changedAt: number, keepMs: number, sides: Sides): boolean {
  const { isRelated, now, oldAt, present } = sides;
  // The members of an earlier epoch may have run again, without anything that happened in between.
  if (isRelated) return changedAt + keepMs <= now;
  const [first] = auditEvents(present, { before: 2, limit: 1 });
  return Math.max(oldAt, first?.at ?? 0) + keepMs <= now;
}
