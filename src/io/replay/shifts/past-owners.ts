/**
 * Finds the teams of policies and schedules at past times.
 *
 * The team that owned a definition at that time counts, so that a later change of owner moves no past figure. If the
 * definition had no team, or that team no longer exists, its present team counts. So a new or renamed team finds its past.
 */

import { teamOf } from '#fold/admin/definitions/teams.ts';
import { directoryOf } from '#fold/alerting/on-call/directory.ts';
import { teamOfPaged } from '#service/queries/alerts/alert-teams.ts';
import type { AlertingState } from '#state/state.ts';
import { isSameList } from '#state/store/collections.ts';
import type { EntryPosition } from '../journal/chunks.ts';
import type { NameChanges } from './name-changes.ts';
import type { Period } from './served-shifts.ts';

/** Returns whether a certain team owned one of the policies that had these names at the time `at`. */
export type IsOfTeam = (policies: readonly string[], at: number) => boolean;

type Definitions = Pick<AlertingState, 'config' | 'definitions'>;

/** The definitions from the entry `index` and the time `at` until the next version. */
interface Version extends Definitions, EntryPosition {
  /** The teams of each schedule, by its latest name. They are computed at the first use. */
  teamsBySchedule?: ReadonlyMap<string, readonly string[]>;
}

export class PastOwners {
  readonly #latest: Definitions | null;
  readonly #teams: ReadonlySet<string>;
  readonly #names: NameChanges;
  /** Oldest first. The first version also holds for all earlier times. */
  readonly #versions: Version[] = [];

  constructor(latest: Definitions | null, names: NameChanges) {
    this.#latest = latest;
    this.#teams = new Set(latest?.config?.command.config.teams?.map(({ name }) => name));
    this.#names = names;
  }

  get hasTeams(): boolean {
    return this.#teams.size > 0;
  }

  /** Takes the state after an entry. Call it in the order of the log. */
  take({ config, definitions }: Definitions, { at, index }: EntryPosition): void {
    const last = this.#versions.at(-1);
    if (last?.config !== config || (this.hasTeams && last.definitions !== definitions))
      this.#versions.push({ config, definitions, at, index });
  }

  /** Returns the index of an entry after which definitions had the names that they had at the time `at`. */
  indexAt(at: number): number {
    return this.#versionAt(at)?.index ?? 0;
  }

  /** Returns the teams of the policies that had these names at the time `at`. */
  teamsOfPolicies(policies: readonly string[], at: number): readonly string[] {
    if (!this.hasTeams) return [];
    const version = this.#versionAt(at);
    return [...new Set(policies.flatMap((name) => this.#teamsOfPolicy(name, version)))];
  }

  /** A page by hand may have the name of a schedule or a person in place of a policy. */
  #teamsOfPolicy(name: string, version: Version | undefined): readonly string[] {
    const directory = version?.config && directoryOf(version.config.command.config);
    if (version === undefined || directory?.policies.has(name) !== false)
      return [this.#owner('escalations', name, version) ?? []].flat();
    if (directory.schedules.has(name))
      return this.#teamsBySchedule(version).get(this.#names.schedule(name, version.index)) ?? [];
    const latest =
      this.#latest && teamOfPaged(this.#latest, this.#names.person(name, version.index));
    const teams = [teamOfPaged(version, name) ?? [], latest ?? []].flat();
    return teams.filter((team) => this.#teams.has(team)).slice(0, 1);
  }

  /** Divides a period into parts in which the teams of a schedule stay the same. `schedule` is the latest name. */
  teamsOfSchedule(
    schedule: string,
    { from, to }: Period,
  ): readonly (Period & { readonly teams: readonly string[] })[] {
    if (!this.hasTeams) return [{ from, to, teams: [] }];
    const changes = this.#versions.map(({ at }) => at).filter((at) => at > from && at < to);
    const parts: { from: number; to: number; teams: readonly string[] }[] = [];
    for (const at of [from, ...changes]) {
      const last = parts.at(-1);
      const version = this.#versionAt(at) ?? this.#latestVersion();
      const teams = (version && this.#teamsBySchedule(version).get(schedule)) ?? [];
      if (last !== undefined && isSameList(last.teams, teams)) continue;
      if (last !== undefined) last.to = at;
      parts.push({ from: at, to, teams });
    }
    return parts;
  }

  #versionAt(at: number): Version | undefined {
    return this.#versions.findLast((version) => version.at <= at) ?? this.#versions[0];
  }

  /** A period without a single entry has no version, and gets the latest definitions. */
  #latestVersion(): Version | null {
    return this.#latest && { ...this.#latest, at: 0, index: Infinity };
  }

  /** A schedule without a team of its own belongs to the teams whose policies notify it. */
  #teamsBySchedule(version: Version): ReadonlyMap<string, readonly string[]> {
    const { escalations = [], schedules = [] } = version.config?.command.config ?? {};
    const teamsOf = (schedule: string): readonly string[] => {
      const own = this.#owner('schedules', schedule, version);
      if (own !== undefined) return [own];
      return escalations
        .filter(({ steps }) => steps.some(({ notify }) => notify.includes(schedule)))
        .flatMap(({ name }) => this.#owner('escalations', name, version) ?? []);
    };
    return (version.teamsBySchedule ??= new Map(
      schedules.map(({ name }) => [this.#names.schedule(name, version.index), teamsOf(name)]),
    ));
  }

  #owner(
    kind: 'escalations' | 'schedules',
    name: string,
    version: Version | undefined,
  ): string | undefined {
    const then = version && teamOf(version, kind, name);
    if (then !== undefined && this.#teams.has(then)) return then;
    const index = version?.index ?? 0;
    const latestName =
      kind === 'schedules' ? this.#names.schedule(name, index) : this.#names.policy(name, index);
    return this.#latest === null ? undefined : teamOf(this.#latest, kind, latestName);
  }
}
