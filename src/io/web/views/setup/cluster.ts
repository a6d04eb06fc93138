/** Reads what the cluster has. The setup derives the state of every step from it, and remembers nothing itself. */

import type { DefinitionItem, DefinitionKind } from '#service/api/definitions.ts';
import type { SetupProgress } from '#service/api/forms.ts';
import type { OnCallNow } from '#service/api/schedules.ts';
import { knownAuthor } from '../../components/account/author.tsx';
import { missingScopeMessage } from '../../core/access.ts';
import { useData, type Data, usePolling } from '../../core/data.ts';
import { namesText } from '../../core/names.ts';
import { writeItem } from '../definitions/editor/requests.ts';
import { notifiedBy } from '../definitions/intakes/words.ts';
import { writeChecked } from '../definitions/warnings/checked-write.ts';
import { named } from './names.ts';
import { ownDefinitions, type Own, type Target } from './own.ts';

type Items = readonly DefinitionItem[];

export interface Cluster extends Own<DefinitionItem> {
  readonly target: Target;
  /** The team that the address names, or else the team that owns the policy. */
  readonly team: DefinitionItem | undefined;
  readonly teams: Items;
  /** Whether the user can change people and teams. A team's lead may open the step Team without that scope. */
  readonly isAdmin: boolean;
  readonly progress: SetupProgress;
  /** The people, in the order of their last change. */
  readonly people: Items;
  readonly receivers: Items;
  readonly schedules: Items;
  readonly policies: Items;
  readonly subscriptions: Items;
  readonly intakes: readonly DefinitionItem<'intakes'>[];
  /** The user's own person, or else the first person. Undefined if there are no people. */
  readonly me: DefinitionItem | undefined;
  /** Who is on call now in each schedule, with overrides. */
  readonly onCall: readonly OnCallNow[];
  /** Reads everything again now. */
  readonly refresh: () => void;
  /** Saves or deletes one definition. */
  readonly write: typeof writeItem;
  /** Like `write`, but first asks the user if the server has warnings. The warnings judge only this one write. */
  readonly writeChecked: typeof writeItem;
}

/** `cluster` is null until everything has been read. */
export function useCluster(target: Target): { cluster: Cluster | null; problem: string | null } {
  const useItems = (kind: DefinitionKind): Data<Items> =>
    useData(`/definitions/${kind}`, ['config']);
  const parts = [
    useData('/setup', ['config', 'acks', 'alerts']),
    useData('/schedules', ['config', 'overrides']),
    useData('/definitions/intakes', ['config', 'alerts']),
    useItems('people'),
    useItems('receivers'),
    useItems('schedules'),
    useItems('escalations'),
    useItems('subscriptions'),
    useItems('teams'),
  ] as const;
  // The first reading causes no event, and neither does a hand-over or a request that an intake refuses.
  usePolling(parts[0].refresh);
  usePolling(parts[1].refresh);
  usePolling(parts[2].refresh);
  const problem = parts.find((each) => each.problem !== null)?.problem ?? null;
  const [{ value: progress }, { value: onCall }, { value: intakes }, ...lists] = parts;
  const [unsorted, receivers, schedules, policies, subscriptions, teams] = lists.map(
    ({ value }) => value,
  );
  if (
    !progress ||
    !onCall ||
    !intakes ||
    !unsorted ||
    !receivers ||
    !schedules ||
    !policies ||
    !subscriptions ||
    !teams
  )
    return { cluster: null, problem };
  const people = unsorted.toSorted((a, b) => a.version - b.version);
  const own = ownDefinitions({ policies, schedules, subscriptions }, target);
  return {
    problem,
    cluster: {
      target,
      team: named(teams, target.team ?? own.policy?.team),
      teams,
      isAdmin: missingScopeMessage('admin') === null,
      progress,
      people,
      receivers,
      schedules,
      policies,
      subscriptions,
      intakes,
      me: named(people, knownAuthor()) ?? people[0],
      onCall,
      ...own,
      refresh: () => parts.forEach(({ refresh }) => refresh()),
      write: writeItem,
      writeChecked,
    },
  };
}

/** Returns the intakes that have a route of their own to the setup's policy. */
export function pagingIntakes({ intakes, policy }: Cluster): Cluster['intakes'] {
  return intakes.filter(({ definition }) =>
    notifiedBy(definition).some(
      ({ kind, name }) => kind === 'escalations' && name === policy?.name,
    ),
  );
}

/** Whether any alerts page the setup's policy: through its subscription, or through an intake. */
export function isPaging(cluster: Cluster): boolean {
  return cluster.subscription !== undefined || pagingIntakes(cluster).length > 0;
}

/** Returns who is on call now in a schedule, as text. Returns undefined if no schedule has this name. */
export function onCallText({ onCall }: Cluster, schedule: string | undefined): string | undefined {
  const people = onCall.find(({ name }) => name === schedule)?.people;
  return people && namesText(people);
}

/** Returns a log index after which the channels of a person have not changed. */
export function channelsVersion(
  { channelChanges }: SetupProgress,
  { name, owner }: DefinitionItem,
): number {
  const key = owner === 'api' ? name : null;
  // A change that has left the audit is older than every acknowledgement in the audit.
  return channelChanges.find(({ person }) => person === key)?.index ?? 0;
}

/** Whether the first run of the setup finds policies, but none that it has made or could take as its own. */
export function hasOnlyOtherPolicies({ policies, policy, run }: Cluster): boolean {
  return policy === undefined && run === 'first' && policies.length > 0;
}

/** Whether the person has acknowledged a page from its message, and has the same channels as then. */
export function isPhoneTested(
  { progress }: Pick<Cluster, 'progress'>,
  person: DefinitionItem,
): boolean {
  const version = channelsVersion(progress, person);
  return progress.answersInMessages.some(
    ({ author, index }) => author === person.name && index > version,
  );
}

/** Returns a sentence that names the people among `names` whose phone is not tested, or null if there are none. */
export function untestedText(cluster: Cluster, names: readonly string[]): string | null {
  const untested = cluster.people
    .filter((person) => names.includes(person.name) && !isPhoneTested(cluster, person))
    .map(({ name }) => name);
  if (untested.length === 0) return null;
  return `Pages may not reach ${namesText(untested)}: no current test is on record.`;
}

interface Channel {
  /** Such as `ntfy` or `email`. */
  readonly type: string;
  readonly settings: Readonly<Record<string, unknown>>;
}

export function channelsOf({ definition }: DefinitionItem): readonly Channel[] {
  return Object.entries(definition).flatMap(([key, list]) =>
    key.endsWith('_configs') && Array.isArray(list)
      ? (list as Channel['settings'][]).map((settings) => ({ type: key.slice(0, -8), settings }))
      : [],
  );
}

/** A person whom `tocsin invite` has created has no channels, and no schedule may name such a person. */
export function hasChannels(person: DefinitionItem | undefined): boolean {
  return person !== undefined && channelsOf(person).length > 0;
}

/** Returns the kinds of channels that a person has, such as `ntfy`, `SMS` and `call`. */
export function channelKindsOf(person: DefinitionItem): readonly string[] {
  const kinds = channelsOf(person).map(({ settings, type }) => {
    if (type !== 'twilio') return type;
    return settings['type'] === 'call' ? 'call' : 'SMS';
  });
  return [...new Set(kinds)];
}
