/** Finds the setup's rotation among the definitions of the cluster, and saves it. */

import { withSafeDefaults } from '../definitions/forms/safe-defaults.ts';
import type { Cluster } from './cluster.ts';
import { named, unusedName } from './names.ts';
import { ACK_HOLD, stepsOf } from './own.ts';
import {
  lastHandOver,
  POLICY_NAME,
  policyOf,
  scheduleOf,
  secondaryTurns,
  turnsOf,
  wallTime,
  type Turns,
} from './rotation.ts';

export interface Team {
  readonly turns: Turns;
  /** How long each step of the policy waits for an answer, such as `15m`. */
  readonly wait: string;
}

/**
 * Returns the rotation of the cluster's policy. Returns null if there is no policy, or if saving the setup's fields
 * would lose something that was written elsewhere.
 */
export function storedTeam({ policy, schedules }: Cluster, at: number): Team | null {
  const steps = stepsOf(policy);
  const wait = steps[0]?.wait;
  if (policy?.owner !== 'api' || steps.length > 2 || wait === undefined) return null;
  const [turns, second] = steps.map(({ notify = [], wait: own }) => {
    const schedule = notify.length === 1 && own === wait ? named(schedules, notify[0]) : undefined;
    return schedule?.owner === 'api' ? turnsOf(schedule.definition, at) : null;
  });
  if (!turns || steps.length !== Math.min(2, turns.people.length)) return null;
  const isInStep =
    second === undefined || JSON.stringify(second) === JSON.stringify(secondaryTurns(turns));
  return isInStep ? { turns, wait } : null;
}

/** Returns the rotation that the setup proposes at the instant `at`. The user has the first shift. */
export function newTeam({ me, people }: Cluster, at: number): Team {
  const location = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const names = [...new Set([me ?? [], people].flat().map(({ name }) => name))];
  const start = lastHandOver({ weekday: 1, time: '09:00' }, '1w', wallTime(at, location));
  return { turns: { people: names, shift: '1w', start, location }, wait: '15m' };
}

/** Returns the names of the primary and the secondary schedule: the names that the policy has, or else unused names. */
export function scheduleNames({
  people,
  policy,
  receivers,
  schedules,
}: Cluster): readonly string[] {
  return ['primary', 'secondary'].map(
    (wanted, i) =>
      stepsOf(policy)[i]?.notify?.[0] ??
      unusedName(wanted, [...people, ...receivers, ...schedules]),
  );
}

function policyName({ policies, policy }: Cluster): string {
  return policy?.name ?? unusedName(POLICY_NAME, policies);
}

/** Names the definitions that {@link saveTeam} writes, so that nobody changes a rotation of others unawares. */
export function savingText({ turns }: Team, names: readonly string[], cluster: Cluster): string {
  const schedules =
    turns.people.length > 1 ? `schedules ${names.join(' and ')}` : `schedule ${names[0]}`;
  const verb = cluster.policy === undefined ? 'creates' : 'changes';
  return `Saving ${verb} the policy ${policyName(cluster)} and the ${schedules}.`;
}

/** Saves the schedules and the policy. A team of one has no secondary schedule: its policy pages the person again. */
export async function saveTeam(
  { turns, wait }: Team,
  names: readonly string[],
  cluster: Cluster,
): Promise<void> {
  const { policy, progress, schedules } = cluster;
  const used = names.slice(0, Math.min(2, turns.people.length));
  for (const [i, name] of used.entries()) {
    const over = named(schedules, name) ?? null;
    const schedule = scheduleOf(i === 0 ? turns : secondaryTurns(turns));
    const keys = over?.definition ?? withSafeDefaults('schedules', {}, progress);
    await cluster.write('schedules', name, { ...keys, ...schedule }, over);
  }
  const keys =
    policy?.definition ?? withSafeDefaults('escalations', { ack_hold: ACK_HOLD }, progress);
  const definition = { ...keys, ...policyOf(used, wait) };
  await cluster.write('escalations', policyName(cluster), definition, policy ?? null);
  const spare = used.length === 1 ? named(schedules, names[1]) : undefined;
  // The server refuses to delete a schedule that another policy pages. The schedule then stays.
  if (spare !== undefined)
    await cluster.write('schedules', spare.name, null, spare).catch(() => null);
}
