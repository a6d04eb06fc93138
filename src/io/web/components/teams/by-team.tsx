/** Groups definitions by their team, for the view On call and for the choices of forms. */

import { OptionGroup, Options } from '../options.tsx';
import { myTeams } from './my-teams.tsx';

export interface Owned {
  readonly name: string;
  readonly team?: string | undefined;
}

type Group<Item> = readonly [team: string | undefined, items: readonly Item[]];

/** The user's teams come first, then the other teams by name, and then the items without a team. Items keep their order. */
export function byTeam<Item extends Owned>(items: readonly Item[]): readonly Group<Item>[] {
  const groups = new Map<string | undefined, Item[]>();
  for (const item of items)
    if (groups.get(item.team)?.push(item) === undefined) groups.set(item.team, [item]);
  const rankOf = (team: string | undefined): number =>
    team === undefined ? 2 : Number(!myTeams().includes(team));
  return [...groups].sort(([a], [b]) => rankOf(a) - rankOf(b) || (a ?? '').localeCompare(b ?? ''));
}

interface TeamOptionsProps {
  readonly items: readonly Owned[];
  /** The heading of the options, such as `Policies`. */
  readonly title: string;
  /** Whether the heading is left out if no item has a team, because the list offers only this kind. */
  readonly isOnlyKind?: boolean;
  /** What stands before each name in the value of its option. */
  readonly prefix?: string;
}

/** The options of a `select`, with one heading for each team. */
export function TeamOptions({ isOnlyKind, items, prefix = '', title }: TeamOptionsProps) {
  const groups = byTeam(items);
  const hasTeams = groups.some(([team]) => team !== undefined);
  if (!hasTeams && isOnlyKind)
    return <Options names={items.map(({ name }) => name)} prefix={prefix} />;
  return (
    <>
      {groups.map(([team, some]) => {
        const whose = team === undefined ? 'without a team' : `of ${team}`;
        const label = hasTeams ? `${title} ${whose}` : title;
        return (
          <OptionGroup key={label} {...{ label, prefix }} names={some.map(({ name }) => name)} />
        );
      })}
    </>
  );
}
