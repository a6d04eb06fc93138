/**
 * Decides which definitions, overrides, calendar links and acknowledgements are carried over from the state before a
 * merge. All functions are pure.
 *
 * Rows of the present cluster stay as they are, and rows that it has removed do not come back. Removing such a row
 * leaves no trace in its table, so the audit is used as evidence of the removal.
 */

import type { Actor } from '#commands/actor.ts';
import {
  DEFINITION_KINDS,
  definitionKey,
  KINDS,
  type DefinitionChange,
  type Model,
} from '#commands/config/definitions.ts';
import { labelsText } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import { statementOf, type Acknowledge } from '#commands/on-call/acks.ts';
import { ABSENCES, type SetOverride } from '#commands/on-call/overrides.ts';
import type { CreateCalendarLink } from '#commands/on-call/schedules.ts';
import { withHashedKey } from '#config/definitions/stored-keys.ts';
import { mayBeRemoved, SEVERAL_ALERTS } from '#decisions/carried/removals.ts';
import type { Carried, MergeStates } from '#decisions/carried/rows.ts';
import { keysOfUse } from '#fold/admin/definitions/references.ts';
import { overridesOf } from '#fold/alerting/on-call/schedules/overrides.ts';
import { auditEvents } from '#state/audit.ts';
import { definedIn } from '#state/config/lists.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { DefinitionRow } from '#state/tables/definitions.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import type { CalendarLink } from '#state/tables/on-call/calendar-links.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';
import { logTimeOf } from '#state/time/client-time.ts';

type OldDefinition = readonly [key: string, row: DefinitionRow, model: Model];

/** Returns the API definitions of the old state, each after the definitions that it refers to. */
export function definitionsToCarry({ config, definitions }: State): readonly OldDefinition[] {
  const all = new Map<string, OldDefinition>();
  for (const kind of DEFINITION_KINDS) {
    for (const list of KINDS[kind].lists) {
      for (const item of config === null ? [] : definedIn(config.command.config, list)) {
        const key = definitionKey(kind, item.name);
        const row = get(definitions, key);
        if (row !== undefined) all.set(key, [key, row, { [list]: item }]);
      }
    }
  }
  const ordered: OldDefinition[] = [];
  const add = (key: string): void => {
    const each = all.get(key);
    if (each === undefined) return;
    all.delete(key);
    each[1].uses.flatMap(keysOfUse).forEach(add);
    ordered.push(each);
  };
  for (const key of all.keys()) add(key);
  return ordered;
}

/**
 * Returns the change that carries a definition over. It expects the name to be unused, so the fold refuses it if a
 * different definition has that name.
 */
export function carriedDefinition(
  [key, row, model]: OldDefinition,
  states: MergeStates,
): Carried<DefinitionChange> {
  const { at, attachment, kind, name, routes, team } = row;
  const hashed = withHashedKey(kind, row.text);
  const known = get(states.present.definitions, key);
  if (known !== undefined && withHashedKey(kind, known.text) === hashed) return 'known';
  if (known === undefined && mayBeRemoved([key], at, states)) return 'stale';
  const definition = {
    text: hashed,
    attachment,
    model,
    routes,
    ...(team !== undefined && { team }),
  };
  return { kind, name, expected: 0, definition };
}

export function carriedOverride(
  [schedule, override]: readonly [string, Override],
  states: MergeStates,
  actor: Actor,
): Carried<SetOverride> {
  const { at, despite: _despite, ...content } = override;
  const { endsAt, id, startsAt } = override;
  const known = overridesOf(states.present, schedule);
  if (endsAt <= states.now || known.some((each) => each.id === id)) return 'known';
  // If overrides overlap, the last override in the log wins. So do not carry an override that would undo a later
  // override of this cluster.
  const carried = new Set(overridesOf(states.old, schedule).map((each) => each.id));
  const isOvertaken = known.some(
    (each) =>
      each.at > at &&
      each.startsAt < endsAt &&
      each.endsAt > startsAt &&
      !carried.has(each.id) &&
      (schedule !== ABSENCES || each.absence?.person === override.absence?.person),
  );
  if (isOvertaken || mayBeRemoved([id], at, states)) return 'stale';
  return { kind: 'override', schedule, ...content, actor };
}

export function carriedCalendarLink(
  [id, { at, ...link }]: readonly [string, CalendarLink],
  states: MergeStates,
  actor: Actor,
): Carried<CreateCalendarLink> {
  if (get(states.present.calendarLinks, id) !== undefined) return 'known';
  return mayBeRemoved([id], at, states) ? 'stale' : { kind: 'calendarLink', id, ...link, actor };
}

/** Returns the ids of the calendar links that a cluster has revoked, as far back as its audit reaches. */
export function revokedCalendarLinks(state: State): readonly string[] {
  return auditEvents(state, { before: Infinity, limit: LIMITS.auditEvents })
    .filter(({ action }) => action === 'revokeCalendarLink')
    .map(({ subject }) => subject);
}

/**
 * Carries an acknowledgement over, but only if its alert has been firing in the present cluster since before it was
 * acknowledged, or if the carry-over has opened the alert at its intake. `beforeIntakes` is the present state from
 * before the alerts of intakes were carried over.
 */
export function carriedAck(
  [fingerprint, ack]: readonly [string, Ack],
  states: MergeStates,
  actor: Actor,
  beforeIntakes: State,
): Carried<Acknowledge> {
  const { now, present } = states;
  const { at, expiresAt, isHeld } = ack;
  const alert = get(present.alerts, fingerprint);
  const hasExpired = expiresAt !== 0 && expiresAt <= now;
  if (hasExpired || get(present.acks, fingerprint) !== undefined) return 'known';
  if (alert === undefined || alert.resolved) return 'stale';
  // A carried trigger starts its alert at the time of the merge, although it is the alert that was acknowledged.
  const isCarried =
    alert.origin?.kind === 'intake' && get(beforeIntakes.alerts, fingerprint)?.resolved !== false;
  if (!isCarried && logTimeOf(alert.startsAt, alert) > at) return 'stale';
  // A held acknowledgement must not become an acknowledgement by hand, which would begin a new hold.
  if (isHeld === true) return 'stale';
  if (mayBeRemoved([labelsText(alert.labels), SEVERAL_ALERTS], at, states)) return 'stale';
  const durationMs = expiresAt === 0 ? null : expiresAt - now;
  const before = (alert.firedIndex ?? 0) + 1;
  return { kind: 'ack', alerts: [fingerprint], ...statementOf(ack), durationMs, before, actor };
}
