/**
 * Finds the people whom a change makes their own backup, and words the warnings. A person is their own backup while two
 * steps of one policy page that person.
 */

import { worded } from '#base/lib/text/form-messages.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import { timeTextIn } from '#base/lib/time/time-text.ts';
import type { Warning } from '#base/ports/forms.ts';
import type { Config } from '#commands/config/config.ts';
import { directoryOf } from '#fold/alerting/on-call/directory.ts';
import { namesText } from '#fold/alerting/on-call/schedules/names-text.ts';
import { listShifts, RANGE_DAYS_MAX } from '#fold/alerting/on-call/schedules/shifts.ts';
import { newName, pairingOf } from '#fold/alerting/reload/pairing.ts';
import { isSameData } from '#state/store/collections.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { BackupOffer } from '../../api/schedules.ts';
import type { Period } from './replacement.ts';
import { rostersIn, type RosterOf } from './resulting-shifts.ts';

/** The most warnings about one change. More would hide the other warnings. */
const WARNINGS_MAX = 8;
/** The most other schedules and people with which one schedule is compared. Further names are not examined. */
const COMPARED_MAX = 32;
/** The most changed schedules of one edit that are examined, because each costs a year of shifts. */
const EXAMINED_MAX = 64;
/** How far ahead the turns of a changed rotation are examined. */
export const LOOK_AHEAD_MS = 366 * DAY_MS;

export interface OwnBackup {
  readonly person: string;
  readonly schedule: string;
  /** The schedule of another step that has the person on call too, or null if another step names only the person. */
  readonly other: string | null;
  readonly policy: string;
  /** The wall-clock time at which the person is their own backup for the first time. */
  readonly from: number;
  /** The time zone of `schedule`. */
  readonly zone: string;
  /** Present if the key `backs_up` can be added to one of the two schedules. */
  readonly offer?: BackupOffer;
  /** Present if one of the two schedules backs up the other, and has nobody else left. */
  readonly hasNobodyLeft?: true;
}

/** Returns who is their own backup if `schedule` has these `periods` on call. The periods are in the order of time. */
export function* ownBackupsIn(
  rosterOf: RosterOf,
  schedule: string,
  periods: readonly Period[],
): Interruptible<readonly OwnBackup[]> {
  const own = rosterOf(schedule);
  const from = periods[0]?.startsAt;
  if (own === undefined || from === undefined) return [];
  const to = Math.min(periods.at(-1)?.endsAt ?? from, from + RANGE_DAYS_MAX * DAY_MS);
  const { zone } = own.schedule;
  const found: OwnBackup[] = [];
  for (const [name, policy] of yield* backupsOf(own.config, schedule)) {
    const roster = rosterOf(name);
    const always = [{ people: [name], startsAt: from, endsAt: to }];
    const shifts = roster === undefined ? always : yield* listShifts(roster, from, to);
    const other = roster === undefined ? null : name;
    for (const [person, first] of yield* firstOverlaps(periods, shifts ?? [])) {
      const remedy = other === null ? {} : remedyOf(own.config, policy, [schedule, other]);
      found.push({ person, schedule, other, policy, from: first, zone, ...remedy });
    }
  }
  return found;
}

/** Says whether the key `backs_up` joins two schedules of a policy, or could join them. The later step is the backup. */
function remedyOf(
  config: Config,
  policy: string,
  pair: readonly string[],
): Pick<OwnBackup, 'hasNobodyLeft' | 'offer'> {
  const { policies, schedules } = directoryOf(config);
  const keys = pair.flatMap((name) => schedules.get(name)?.backsUp ?? []);
  if (keys.some((name) => pair.includes(name))) return { hasNobodyLeft: true };
  const notified = policies.get(policy)?.steps.flatMap(({ notify }) => notify) ?? [];
  const [backsUp = '', schedule = ''] = pair.toSorted(
    (a, b) => notified.indexOf(a) - notified.indexOf(b),
  );
  const isBackedUp = config.schedules?.some((each) => each.backsUp === schedule) === true;
  return keys.length > 0 || isBackedUp ? {} : { offer: { schedule, backsUp } };
}

/** Returns a warning for each colleague who stands in as the backup, because `backs_up` passes over `person`. */
export function* nextBackupWarnings(
  rosterOf: RosterOf,
  schedules: readonly string[],
  person: string,
  from: number,
): Interruptible<readonly string[]> {
  const warnings = new Map<string, string>();
  for (const name of schedules.slice(0, EXAMINED_MAX)) {
    const roster = rosterOf(name);
    if (roster?.schedule.backsUp === undefined) continue;
    const { backsUp, zone } = roster.schedule;
    const shifts = yield* listShifts(roster, from, from + LOOK_AHEAD_MS);
    for (const { passedOver = [], people, startsAt } of shifts ?? []) {
      if (!passedOver.includes(person)) continue;
      const who = `${quoted(name)} has ${namesText(people.map(quoted))} on call, and not ${quoted(person)},`;
      if (warnings.has(who) || warnings.size === WARNINGS_MAX) continue;
      const day = timeTextIn(Math.max(startsAt, from), zone).slice(0, 10);
      warnings.set(
        who,
        `the schedule ${who} while ${quoted(person)} is on call in ${quoted(backsUp)}, first on ${day} (hint: tell them about these shifts)`,
      );
    }
  }
  return [...warnings.values()];
}

/** Returns the field `backupOffers` of an answer, with each offer once. */
export function backupOffersField(found: readonly OwnBackup[]): { backupOffers?: BackupOffer[] } {
  const offers = new Map(found.flatMap(({ offer }) => (offer ? [[offer.schedule, offer]] : [])));
  return offers.size === 0 ? {} : { backupOffers: [...offers.values()] };
}

/** Words a warning about an own backup. `otherwise` is the remedy that does not need the key `backs_up`. */
function withRemedy(
  message: string,
  { hasNobodyLeft, offer }: OwnBackup,
  otherwise: string,
): Warning {
  if (offer === undefined) {
    const cause = hasNobodyLeft === true ? 'nobody else in the rotation is available; ' : '';
    return worded(message, cause + otherwise, { code: 'own-backup' });
  }
  const schedule = quoted(offer.schedule);
  const rest = `so that it takes the next person; or ${otherwise}`;
  return worded(
    message,
    `add \`backs_up: ${offer.backsUp}\` to the schedule ${schedule}, ${rest}`,
    {
      code: 'backup-offer',
      hint: `make the schedule ${schedule} the backup of "${offer.backsUp}", ${rest}`,
    },
  );
}

/**
 * Returns the names that the other steps of the schedule's policies notify, each with its policy. A person counts only
 * if the step names nobody else, because a last step that wakes the whole team is meant to page people again.
 */
function* backupsOf(config: Config, schedule: string): Interruptible<ReadonlyMap<string, string>> {
  const { schedules } = directoryOf(config);
  const policyByName = new Map<string, string>();
  for (const { name, steps } of config.escalations ?? []) {
    yield;
    const others = steps.filter(({ notify }) => !notify.includes(schedule));
    if (others.length === steps.length) continue;
    for (const { notify } of others)
      for (const other of notify.filter((each) => notify.length === 1 || schedules.has(each)))
        if (policyByName.size < COMPARED_MAX) policyByName.set(other, name);
  }
  return policyByName;
}

/** Returns the people who are in both lists of periods at once, each with the first such time. */
function* firstOverlaps(
  these: readonly Period[],
  those: readonly Period[],
): Interruptible<ReadonlyMap<string, number>> {
  const first = new Map<string, number>();
  let i = 0;
  let k = 0;
  for (let a = these[0], b = those[0]; a && b; [a, b] = [these[i], those[k]]) {
    yield;
    const start = Math.max(a.startsAt, b.startsAt);
    if (start < Math.min(a.endsAt, b.endsAt))
      for (const person of a.people)
        if (b.people.includes(person) && !first.has(person)) first.set(person, start);
    if (a.endsAt <= b.endsAt) i++;
    else k++;
  }
  return first;
}

/** Words the warnings. Two schedules that overlap get one warning for each person, and not one for each direction. */
export function ownBackupTexts(found: readonly OwnBackup[], hint: string): readonly Warning[] {
  const texts = new Map<string, Warning>();
  for (const each of found) {
    const { from, other, person, policy, schedule, zone } = each;
    const key = JSON.stringify([person, ...[schedule, other ?? ''].sort()]);
    if (texts.has(key) || texts.size === WARNINGS_MAX) continue;
    const where =
      other === null
        ? `${quoted(schedule)}, and another step of the policy ${quoted(policy)} names only them`
        : `both ${quoted(schedule)} and ${quoted(other)}, which are two steps of the policy ${quoted(policy)}`;
    const day = timeTextIn(from, zone).slice(0, 10);
    const message = `${quoted(person)} is their own backup, first on ${day}: they are on call in ${where}`;
    texts.set(key, withRemedy(message, each, hint));
  }
  return [...texts.values()];
}

/** Returns a warning for each other schedule in which the people of new overrides are their own backup. */
export function ownBackupWarnings(found: readonly OwnBackup[]): readonly Warning[] {
  const byOther = new Map(found.map((each) => [each.other, each]));
  const warnings = [...byOther].flatMap(([other, one]) => {
    if (other === null) return [];
    const people = found.filter((each) => each.other === other).map(({ person }) => quoted(person));
    const message =
      `${namesText(people)} ${people.length === 1 ? 'is' : 'are'} also on call in ${quoted(other)} during this override, ` +
      `so two steps of the policy ${quoted(one.policy)} page the same person`;
    return withRemedy(message, one, `to keep a backup, add an override in ${quoted(other)} too`);
  });
  return warnings.slice(0, WARNINGS_MAX);
}

/**
 * Returns who is their own backup in the next year after an edit of schedules, and was not before the edit. Overrides and
 * absences are ignored, because they end while the rotations go on.
 */
export function* newOwnBackups(
  before: Config,
  after: Config,
  now: number,
): Interruptible<readonly OwnBackup[]> {
  const formerSchedules = directoryOf(before).schedules;
  const found: OwnBackup[] = [];
  let examined = 0;
  for (const schedule of after.schedules ?? []) {
    yield;
    const former = formerSchedules.get(schedule.name);
    if (former === undefined || former === schedule || isSameData(former, schedule)) continue;
    if (++examined > EXAMINED_MAX) break;
    const present = yield* ownBackupsOfRotations(after, schedule.name, now);
    if (present.length === 0) continue;
    const { receivers } = yield* pairingOf(before, after);
    const known = yield* ownBackupsOfRotations(before, schedule.name, now);
    const isKnown = ({ other, person }: OwnBackup): boolean =>
      known.some((each) => each.other === other && newName(receivers, each.person) === person);
    found.push(...present.filter((each) => !isKnown(each)));
  }
  return found;
}

/** Returns the warnings about {@link newOwnBackups}, for the answer to a change or a reload. */
export function* newOwnBackupWarnings(
  before: Config,
  after: Config,
  now: number,
): Interruptible<readonly Warning[]> {
  const hint =
    'change the order of the people, so that different people are on call in the two steps';
  return ownBackupTexts(yield* newOwnBackups(before, after, now), hint);
}

function* ownBackupsOfRotations(
  config: Config,
  name: string,
  now: number,
): Interruptible<readonly OwnBackup[]> {
  const rosterOf = rostersIn(config, () => []);
  const roster = rosterOf(name);
  if (roster === undefined || (yield* backupsOf(config, name)).size === 0) return [];
  const shifts = yield* listShifts(roster, now, now + LOOK_AHEAD_MS);
  return yield* ownBackupsIn(rosterOf, name, shifts ?? []);
}

function quoted(name: string): string {
  return JSON.stringify(name);
}
