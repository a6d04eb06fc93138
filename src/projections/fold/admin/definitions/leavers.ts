/**
 * Folds what follows when a person leaves, which is a deletion that names a successor.
 *
 * The successor takes the leaver's duties, but is somebody else. So the leaver's acknowledgements, holds and calendar
 * links end, and nothing that the leaver was told counts as known to the successor. The command itself replaces the
 * leaver in rotations and policies.
 */

import type { Actor } from '#commands/actor.ts';
import { OVERRIDE_KEEP_MS, peopleOfOverride } from '#commands/on-call/overrides.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf } from '#state/match/routing.ts';
import type { Alert, State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { lowerAscii } from '#state/store/lower-ascii.ts';
import type { CalendarLink } from '#state/tables/on-call/calendar-links.ts';
import type { Override } from '#state/tables/on-call/overrides.ts';
import type { Transaction } from '#state/transaction.ts';
import { unacknowledge } from '../../alerting/on-call/ack-commands.ts';
import { followHoldAuthors, setHolds } from '../../alerting/on-call/ack-holds.ts';
import { suspendedAck } from '../../alerting/on-call/dips.ts';
import { directoryOf, hasPerson } from '../../alerting/on-call/directory.ts';
import { revokeCalendarLink } from '../../alerting/on-call/schedules/calendar-links.ts';
import { handOverOverrides } from '../../alerting/on-call/schedules/overrides.ts';
import { redirectPage } from '../../alerting/reload/renamed-pages.ts';

/** Whether an override names the person, and has not ended at the log time `now`. An ended override stays as it was. */
export function isOverrideOf(person: string, override: Override, now: number): boolean {
  return override.forgetAt - OVERRIDE_KEEP_MS > now && peopleOfOverride(override).includes(person);
}

/**
 * Whether `author` is the name of the leaver. Users type their own names, so case and surrounding spaces do not matter, unless
 * another person has exactly that name.
 */
export function isLeaversName(
  state: Pick<State, 'config' | 'reducers'>,
  leaver: string,
  author: string | undefined,
): boolean {
  if (author === leaver) return true;
  if (author === undefined || lowerAscii(author.trim()) !== lowerAscii(leaver)) return false;
  return hasRule(state, 'leaversTypedNames') && !hasPerson(state, author);
}

/**
 * Whether an alert is an open page by hand to the person, which a successor must take. A test page needs no successor. A
 * policy with the person's name would get the page in place of the person.
 */
export function isPageTo(state: Pick<State, 'config'>, person: string, alert: Alert): boolean {
  if (alert.page?.to !== person || alert.page.isTest === true || alert.resolved) return false;
  return !directoryOf(configOf(state).command.config).policies.has(person);
}

/** Whether a link shows the person's shifts, or the person has created it for a whole schedule. */
export function isCalendarLinkOf(person: string, link: CalendarLink): boolean {
  return (link.person ?? link.author) === person;
}

/** Call this after the configuration without the leaver is applied, and before `followRenames`. */
export function* handOverFromLeaver(
  tx: Transaction,
  leaver: string,
  successor: string,
  actor: Actor | undefined,
): Interruptible<void> {
  const isTaken = (override: Override): boolean => isOverrideOf(leaver, override, tx.at);
  for (const schedule of yield* sorted(
    yield* tx.selected('overrides', ({ list }) => list.some(isTaken)),
  ))
    yield* handOverOverrides(tx, schedule, { leaver, successor, isTaken, actor });

  const pages = yield* tx.selected('alerts', (alert) => isPageTo(tx, leaver, alert));
  for (const fingerprint of yield* sorted(pages)) yield redirectPage(tx, fingerprint, successor);
  // The escalation of a page has the name of the paged person. Waking it pages the successor at once.
  if (pages.size > 0) tx.changedPolicies.add(successor);

  const holding = yield* tx.selected('groups', ({ ackHolds }) => ackHolds !== undefined);
  const isLeaver = (author: string | undefined): boolean => isLeaversName(tx, leaver, author);
  for (const key of yield* sorted(holding)) {
    yield followHoldAuthors(tx, key, new Map());
    // A hold under a typed name belongs to no person, so it is still there.
    const holds = tx.get('groups', key)?.ackHolds ?? [];
    const kept = holds.filter(({ author }) => !isLeaver(author));
    if (kept.length < holds.length) setHolds(tx, key, kept);
  }
  const alerts = yield* sorted(
    yield* tx.selected('acks', ({ author }) => isLeaver(author)),
    yield* tx.selected('alerts', ({ dip }) => isLeaver(suspendedAck(dip, tx.at)?.author)),
  );
  if (alerts.length > 0) yield* unacknowledge(tx, { kind: 'unack', alerts, actor });

  const links = yield* tx.selected('calendarLinks', (link) => isCalendarLinkOf(leaver, link));
  for (const id of yield* sorted(links))
    yield revokeCalendarLink(tx, { kind: 'revokeCalendarLink', id, actor });
}

/** Returns the keys of some rows in order, because members iterate over a table in different orders. */
function sorted(
  ...rows: readonly ReadonlyMap<string, unknown>[]
): Interruptible<readonly string[]> {
  return sortInterruptibly(
    rows.flatMap((each) => [...each.keys()]),
    compareStrings,
  );
}
