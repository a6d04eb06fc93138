/** Plans the changes of definitions by which a successor takes the place of a person who leaves. */

import type { Declined, WantedChange } from '#base/ports/definitions.ts';
import { definitionKey, kindsNamedAt } from '#commands/config/definitions.ts';
import { keysOfUse, titleOf } from '#fold/admin/definitions/references.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { entries } from '#state/store/table.ts';
import { REFERRERS_MAX, withTexts } from '../../queries/renames/definition-texts.ts';

/**
 * Returns the changes that delete the person `leaver`, and put `successor` in their place in every definition but teams.
 * The successor exists already, so the fold sees no rename. Without a successor, only teams may name the leaver.
 */
export function* planSuccession(
  state: State,
  leaver: string,
  successor: string | undefined,
): Interruptible<readonly WantedChange[] | Declined<string>> {
  const key = definitionKey('people', leaver);
  const changes: WantedChange[] = [
    { kind: 'people', name: leaver, value: null, ...(successor !== undefined && { successor }) },
  ];
  for (const [, { attachment, kind, name, text, uses }] of entries(state.definitions)) {
    yield;
    if (!uses.some((use) => use.endsWith(leaver) && keysOfUse(use).includes(key))) continue;
    const stored: unknown = JSON.parse(text);
    const replace = (each: string, path: string): string =>
      each === leaver && kindsNamedAt(kind, path).includes('people') ? (successor ?? each) : each;
    const value =
      kind === 'teams'
        ? withoutMember(stored as { readonly people: unknown }, leaver)
        : withNameOnce(withTexts(stored, '', replace), successor ?? leaver);
    changes.push({ kind, name, value, attachment });
    if (changes.length <= REFERRERS_MAX + 1) continue;
    const users = `more than ${REFERRERS_MAX} definitions`;
    return {
      declined: `${titleOf('people', leaver)} is used by ${users}: change some of them first`,
    };
  }
  return changes;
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
