/**
 * Warns when somebody is put on call who has never opened their invitation. The invitation is where a person sets up
 * their phone. Until then, a provider such as ntfy accepts their pages, and nobody hears them.
 */

import { listText } from '#base/lib/text/message-words.ts';
import type { Config } from '#commands/config/config.ts';
import type { Model } from '#commands/config/definitions.ts';
import { peopleInRotations, type OnCallSchedule } from '#commands/on-call/schedules.ts';
import { itemNamed } from '#state/config/lists.ts';
import type { State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';

type Accounts = Pick<State, 'accounts'>;

/** The most people that the warning names. It only counts the others. */
const NAMED_MAX = 10;

/** A person without an account was never invited, and does not count. */
export function hasUnopenedInvitation({ accounts }: Accounts, person: string): boolean {
  const account = get(accounts, person);
  return account !== undefined && account.password === undefined;
}

/** Returns one warning, or none. */
export function unopenedInvitationWarnings(
  state: Accounts,
  people: Iterable<string>,
): readonly string[] {
  const invited = [...new Set(people)].filter((person) => hasUnopenedInvitation(state, person));
  if (invited.length === 0) return [];
  const first = invited.sort(compareStrings).slice(0, NAMED_MAX);
  const names = listText(
    first.map((person) => JSON.stringify(person)),
    invited.length,
  );
  return [
    `${names} ${invited.length === 1 ? 'has' : 'have'} never opened their invitation, so a page to them may go unheard (hint: ask them to open the link and to set up their phone, or invite them again)`,
  ];
}

/** Returns the warning about the people whom a schedule or a policy pages. Returns none for any other definition. */
export function* invitationWarningsOf(
  state: Accounts,
  config: Config,
  { escalations: policy, schedules: schedule }: Model,
  now: number,
): Interruptible<readonly string[]> {
  const notified = new Set(policy?.steps.flatMap(({ notify }) => notify));
  const schedules = [...notified].map((name) => itemNamed(config, 'schedules', name));
  const people = new Set(notified);
  for (const each of [schedule, ...schedules] as readonly (OnCallSchedule | undefined)[]) {
    for (const rotation of each?.rotations ?? []) {
      yield;
      if (rotation.end !== null && rotation.end <= now) continue;
      for (const person of peopleInRotations([rotation])) people.add(person);
    }
  }
  return unopenedInvitationWarnings(state, people);
}
