/** Finds the setup's rotation among the definitions of the cluster, and saves it. */

import type { DefinitionItem } from '#service/api/definitions.ts';
import { namesText } from '../../core/names.ts';
import { withSafeDefaults } from '../definitions/forms/safe-defaults.ts';
import { textsOf } from '../definitions/sentences.ts';
import type { Cluster } from './cluster.ts';
import { named, nameInRun, ownerKeys, unusedName } from './names.ts';
import { pagingStepsOf, stepsOf, type Step } from './own.ts';
import {
  lastHandOver,
  POLICY_NAME,
  scheduleOf,
  secondaryTurns,
  turnsOf,
  wallTime,
  type Turns,
} from './rotation.ts';

/** The `ack_hold` that the setup gives to a new policy. */
const ACK_HOLD = '1h';

export interface Team {
  readonly turns: Turns;
  /** How long each step of the policy waits for an answer, such as `15m`. */
  readonly wait: string;
}

export interface StoredTeam extends Team {
  /**
   * Present if the secondary schedule does not have the next person in turn, as after somebody was appended to both
   * schedules. Saving repairs that.
   */
  readonly isOutOfStep?: true;
  /** Present if a person has several turns, as after a colleague has left. Saving gives each person one turn. */
  readonly hasRepeatedTurns?: true;
  /** Present if the secondary schedule lacks the key `backs_up`. Saving adds the key. */
  readonly lacksBackupKey?: true;
}

/**
 * Returns the rotation that the first two steps of the cluster's policy page. Returns null if there is no policy, or if
 * saving the setup's fields would lose something that was written elsewhere.
 */
export function storedTeam(cluster: Cluster, at: number): StoredTeam | null {
  const { policy, schedules } = cluster;
  const steps = pagingStepsOf(policy, cluster.receivers).slice(0, 2);
  const wait = steps[0]?.wait;
  if (policy?.owner !== 'api' || wait === undefined) return null;
  const [turns, second] = steps.map(({ notify = [] }) => {
    const schedule = notify.length === 1 ? named(schedules, notify[0]) : undefined;
    return schedule?.owner === 'api' ? turnsOf(schedule.definition, at) : null;
  });
  if (!turns || second === null || steps[0]?.notify?.[0] === steps[1]?.notify?.[0]) return null;
  const primary = new Set(turns.people);
  const secondary = new Set(second?.people ?? turns.people);
  const people = [...new Set([...primary, ...secondary])];
  // A second schedule with other people, such as the managers, is no backup rotation, and must stay as it is.
  if (people.length - Math.min(primary.size, secondary.size) > 1) return null;
  const isInStep =
    second === undefined
      ? people.length === 1
      : JSON.stringify(second) === JSON.stringify(secondaryTurns(turns));
  const names = steps.map(({ notify = [] }) => notify[0] ?? '');
  const lacksKey =
    second !== undefined && named(schedules, names[1])?.definition['backs_up'] === undefined;
  return {
    turns: { ...turns, people },
    wait,
    ...(!isInStep && { isOutOfStep: true }),
    ...(primary.size < turns.people.length && { hasRepeatedTurns: true }),
    ...(lacksKey && takesBackupKey(names, cluster) && { lacksBackupKey: true }),
  };
}

/**
 * Whether saving gives the secondary schedule the key `backs_up` with the primary schedule. The server refuses the key in a
 * chain of backups. A key that names another schedule stays.
 */
export function takesBackupKey(
  [primary, secondary]: readonly string[],
  { schedules }: Cluster,
): boolean {
  const isInTheWay = ({ definition: { backs_up: backedUp }, name }: DefinitionItem): boolean =>
    backedUp !== undefined &&
    (name === primary || backedUp === secondary || (name === secondary && backedUp !== primary));
  return !schedules.some(isInTheWay);
}

/** Returns the rotation that the setup proposes at the instant `at`. In the first run, the user has the first shift. */
export function newTeam({ me, people, run, team }: Cluster, at: number): Team {
  const location = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const names =
    run === 'team'
      ? textsOf(team?.definition['people'])
      : [...new Set([me ?? [], people].flat().map(({ name }) => name))];
  const start = lastHandOver({ weekday: 1, time: '09:00' }, '1w', wallTime(at, location));
  return { turns: { people: names, shift: '1w', start, location }, wait: '15m' };
}

/** Returns the names of the primary and the secondary schedule: the names that the policy has, or else unused names. */
export function scheduleNames(cluster: Cluster): readonly string[] {
  const { people, policy, receivers, schedules } = cluster;
  return ['primary', 'secondary'].map(
    (wanted, i) =>
      pagingStepsOf(policy, receivers)[i]?.notify?.[0] ??
      unusedName(nameInRun(cluster, wanted), [...people, ...receivers, ...schedules]),
  );
}

function policyName({ policies, policy, team }: Cluster): string {
  return policy?.name ?? unusedName(team?.name ?? POLICY_NAME, policies);
}

/** Names the definitions that {@link saveTeam} writes, so that nobody changes a rotation of others unawares. */
export function savingText({ turns }: Team, names: readonly string[], cluster: Cluster): string {
  const schedules =
    turns.people.length > 1 ? `schedules ${names.join(' and ')}` : `schedule ${names[0]}`;
  const verb = cluster.policy === undefined ? 'creates' : 'changes';
  return `Saving ${verb} the policy ${policyName(cluster)} and the ${schedules}.`;
}

/** Says whether the people who join the turns become members of the team, and that the people who leave the turns stay members. */
export function membersText(
  { turns }: Team,
  stored: Team | null,
  { isAdmin, team }: Cluster,
): string {
  if (team === undefined) return '';
  const members = textsOf(team.definition['people']);
  const before = stored?.turns.people ?? [];
  const joining = turns.people.filter((name) => !members.includes(name));
  const leaving = before.filter((name) => members.includes(name) && !turns.people.includes(name));
  const added = namesText(joining);
  const removed = namesText(leaving);
  const isOfApi = team.owner === 'api';
  const editor = isOfApi ? 'an admin' : 'the configuration file';
  const ofJoining =
    isOfApi && isAdmin
      ? `Saving adds ${added} to the members of the team ${team.name}.`
      : `Saving does not add ${added} to the members of the team ${team.name}, because only ${editor} can change the members.`;
  const ofLeaving = `${removed} ${leaving.length === 1 ? 'stays' : 'stay'} in the team ${team.name}, until ${editor} removes them from its members.`;
  return [joining.length > 0 && ofJoining, leaving.length > 0 && ofLeaving]
    .filter(Boolean)
    .join(' ');
}

/** Saves the schedules and the policy. A team of one has no secondary schedule: its policy pages the person again. */
export async function saveTeam(
  { turns, wait }: Team,
  names: readonly string[],
  cluster: Cluster,
): Promise<void> {
  const { policy, schedules } = cluster;
  const used = names.slice(0, Math.min(2, turns.people.length));
  const spare = used.length === 1 ? named(schedules, names[1]) : undefined;
  // The server judges one write at a time, so it would warn of a backup that the next write repairs. The step previews both schedules instead.
  const isOnlySchedule = used.length === 1 && spare === undefined;
  const write = isOnlySchedule ? cluster.writeChecked : cluster.write;
  const saveSchedule = async (name: string): Promise<void> => {
    const i = used.indexOf(name);
    const over = named(schedules, name) ?? null;
    const schedule = scheduleOf(i === 0 ? turns : secondaryTurns(turns));
    const keys = over?.definition ?? withSafeDefaults('schedules', ownerKeys(cluster));
    const backup = i === 1 && takesBackupKey(names, cluster) && { backs_up: names[0] };
    await write('schedules', name, { ...keys, ...schedule, ...backup }, over);
  };
  // Stored turns change after the policy, so that they stay as they are if the user declines a warning about the policy.
  const last = isOnlySchedule ? [] : used.filter((name) => named(schedules, name));
  for (const name of used) if (!last.includes(name)) await saveSchedule(name);
  const keys = policy?.definition ?? { ack_hold: ACK_HOLD, ...ownerKeys(cluster) };
  const mark = (policy === undefined || cluster.isSetupPolicy) && { setup: cluster.run };
  const definition = { ...keys, steps: stepsAfter(stepsOf(policy), used, wait), ...mark };
  await cluster.writeChecked('escalations', policyName(cluster), definition, policy ?? null);
  for (const name of last) await saveSchedule(name);
  await addMembers(turns.people, cluster);
  // The server refuses to delete a schedule that another policy pages. The schedule then stays.
  if (spare !== undefined)
    await cluster.write('schedules', spare.name, null, spare).catch(() => null);
}

/** Returns steps that page the schedules in turn. The team's chat, later steps and a second step's own wait stay. */
function stepsAfter(before: readonly Step[], schedules: readonly string[], wait: string): Step[] {
  const steps = schedules.map((name, i): Step => {
    const stored = before[i];
    return stored === undefined || stored.wait === before[0]?.wait
      ? { notify: stored?.notify?.includes(name) ? stored.notify : [name], wait }
      : stored;
  });
  return [...steps, ...before.slice(2)];
}

/** Makes the people of the rotation members of the team. Only an admin can, and only for a team of the API. */
async function addMembers(
  people: readonly string[],
  { isAdmin, team, write }: Cluster,
): Promise<void> {
  if (team?.owner !== 'api' || !isAdmin) return;
  const members = textsOf(team.definition['people']);
  const joining = people.filter((name) => !members.includes(name));
  if (joining.length > 0)
    await write('teams', team.name, { ...team.definition, people: [...members, ...joining] }, team);
}
