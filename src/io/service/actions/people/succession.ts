/** Plans the changes of definitions by which a person leaves, with or without a successor. */

import type { Declined, WantedChange } from '#base/ports/definitions.ts';
import { definitionKey, kindsNamedAt, type DefinitionKind } from '#commands/config/definitions.ts';
import { keysOfUse, titleOf } from '#fold/admin/definitions/references.ts';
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
  const turns = new TurnsWithout(leaver, configOf(state).command.config, wallTime);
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
    const stored: unknown = JSON.parse(text);
    const need = (place: string): void =>
      void needsSuccessor.push(`${place} of ${titleOf(kind, name)}`);
    const replace = (each: string, path: string): string => {
      if (each !== leaver || !kindsNamedAt(kind, path).includes('people')) return each;
      if (successor === undefined) need(`named in the key ${path}`);
      return successor ?? each;
    };
    const remaining =
      successor === undefined
        ? withoutLeaver({ kind, name, stored: stored as StoredLists }, leaver, turns, need)
        : stored;
    const value =
      kind === 'teams'
        ? withoutMember(stored as { readonly people: unknown }, leaver)
        : withNameOnce(withTexts(remaining, '', replace), successor ?? leaver);
    changes.push({ kind, name, value, attachment });
    if (changes.length <= REFERRERS_MAX + 1) continue;
    const users = `more than ${REFERRERS_MAX} definitions`;
    return {
      declined: `${titleOf('people', leaver)} is used by ${users}: change some of them first`,
    };
  }
  return { changes, needsSuccessor };
}

interface StoredLists {
  readonly rotations?: readonly object[];
  readonly steps?: readonly { readonly notify: unknown }[];
}

/** Returns a schedule or a policy without the leaver. Calls `onEmpty` for each rotation or step that cannot do without them. */
function withoutLeaver(
  { kind, name, stored }: { kind: DefinitionKind; name: string; stored: StoredLists },
  leaver: string,
  turns: TurnsWithout,
  onEmpty: (place: string) => void,
): object {
  if (kind === 'schedules') {
    const rotations = turns.of(name).map((people, i) => {
      if (people === null) onEmpty(`needed to avoid a gap in rotation ${i + 1}`);
      return { ...stored.rotations?.[i], people };
    });
    return rotations.length === 0 ? stored : { ...stored, rotations };
  }
  const steps = stored.steps?.map((step, i) => {
    const notify = [step.notify].flat().filter((each) => String(each) !== leaver);
    if (notify.length === 0) onEmpty(`the only person in step ${i + 1}`);
    return { ...step, notify };
  });
  return steps === undefined ? stored : { ...stored, steps };
}

/** Returns a team without the leaver. The successor does not join it, because membership gives permissions. */
function withoutMember(team: { readonly people: unknown }, leaver: string): object {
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
