/** Plans the changes of definitions by which a person leaves, with or without a successor. */

import type { Declined, WantedChange } from '#base/ports/definitions.ts';
import type { Config } from '#commands/config/config.ts';
import { definitionKey, kindsNamedAt } from '#commands/config/definitions.ts';
import { keysOfUse, titleOf } from '#fold/admin/definitions/references.ts';
import { directoryOf, isPersonIn } from '#fold/alerting/on-call/directory.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import { REFERRERS_MAX, withTexts } from '../../queries/renames/definition-texts.ts';
import { TurnsWithout } from './closed-ranks.ts';

interface Succession {
  readonly changes: readonly WantedChange[];
  /** Phrases such as `the only person in step 2 of the escalation "ops"`. */
  readonly needsSuccessor: readonly string[];
}

/**
 * Returns the changes that delete the person `leaver`, and put `successor` in their place in every definition but teams.
 * The successor exists already, so the fold sees no rename. Without a successor, the leaver is removed from
 * every turn and step. `needsSuccessor` describes each place in which nobody would be left.
 */
export function* planSuccession(
  state: State,
  leaver: string,
  successor: string | undefined,
  wallTime: number,
): Interruptible<Succession | Declined<string>> {
  const { config } = configOf(state).command;
  const turns = new TurnsWithout(leaver, config, wallTime);
  const needsSuccessor: string[] = [];
  const key = definitionKey('people', leaver);
  const changes: WantedChange[] = [
    {
      kind: 'people',
      name: leaver,
      value: null,
      ...(successor === undefined ? { endsOverrides: true } : { successor }),
    },
  ];
  for (const [, { attachment, kind, name, text, uses }] of entries(state.definitions)) {
    yield;
    if (!uses.some((use) => use.endsWith(leaver) && keysOfUse(use).includes(key))) continue;
    const stored = JSON.parse(text) as StoredLists;
    const need = (place: string): void =>
      void needsSuccessor.push(`${place} of ${titleOf(kind, name)}`);
    const replace = (each: string, path: string): string =>
      each === leaver && kindsNamedAt(kind, path).includes('people') ? (successor ?? each) : each;
    let value: unknown;
    if (kind === 'teams') value = withoutMember(stored, leaver);
    else if (successor !== undefined)
      value = withNameOnce(withTexts(stored, '', replace), successor);
    else if (kind === 'schedules') value = withTurns(stored, turns.of(name), need);
    else value = withoutNotified(stored, leaver, config, need);
    changes.push({ kind, name, value, attachment });
    if (changes.length <= REFERRERS_MAX + 1) continue;
    const users = `more than ${REFERRERS_MAX} definitions`;
    return {
      declined: `${titleOf('people', leaver)} is used by ${users}: change some of them first`,
    };
  }
  return { changes, needsSuccessor };
}

/** The keys in which a team, a schedule or a policy names people. */
interface StoredLists {
  readonly people?: unknown;
  readonly rotations?: readonly object[];
  readonly steps?: readonly { readonly notify: unknown }[];
}

/** Reports a place in a definition that needs a successor. */
type Need = (place: string) => void;

/** Returns a schedule in which each rotation has its new `turns`. */
function withTurns(
  schedule: StoredLists,
  turns: ReturnType<TurnsWithout['of']>,
  need: Need,
): object {
  const rotations = turns.map((people, i) => {
    if (people === null) need(`needed to avoid a gap in rotation ${i + 1}`);
    return { ...schedule.rotations?.[i], people };
  });
  return { ...schedule, rotations };
}

/** Returns a policy whose steps no longer notify the leaver. A step must keep a person or a schedule, because a chat wakes nobody. */
function withoutNotified(policy: StoredLists, leaver: string, config: Config, need: Need): object {
  const isPaged = (name: string): boolean =>
    isPersonIn(config, name) || directoryOf(config).schedules.has(name);
  const steps = policy.steps?.map((step, i) => {
    const names = [step.notify].flat().map(String);
    if (!names.includes(leaver)) return step;
    const notify = names.filter((each) => each !== leaver);
    if (!notify.some(isPaged)) need(`the only person in step ${i + 1}`);
    return { ...step, notify };
  });
  return { ...policy, steps };
}

/** Returns a team without the leaver. The successor does not join it, because membership gives permissions. */
function withoutMember(team: StoredLists, leaver: string): object {
  return { ...team, people: [team.people].flat().filter((each) => String(each) !== leaver) };
}

/**
 * Returns a copy of the JSON `value` in which no step and no shared turn has `name` twice. The turns of a rotation all
 * stay, also if the same person has several, because removing a turn would move everybody's shifts.
 */
function withNameOnce(value: unknown, name: string, key = ''): unknown {
  if (Array.isArray(value)) {
    const isName = (each: unknown): boolean => !(each instanceof Object) && String(each) === name;
    const first = value.findIndex(isName);
    const isSet = key === 'notify' || key === 'turn';
    return value
      .filter((each, i) => !isSet || i === first || !isName(each))
      .map((each) => withNameOnce(each, name, key === 'people' ? 'turn' : ''));
  }
  if (!(value instanceof Object)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([own, each]) => [own, withNameOnce(each, name, own)]),
  );
}
