/** The status of a monitor, which is the same on every member. */

import type { Monitor } from '#commands/config/config.ts';
import { lacksRules } from '#fold/sources/prometheus/definitions.ts';
import { membersOf } from '#state/config/placement.ts';
import type { State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import type { PollFailure } from '#state/tables/polls.ts';

interface MonitorStatus {
  /** The names of the members that poll the monitor. */
  readonly members: readonly string[];
  /**
   * Why the last poll failed, or null. If several members or rule groups fail, this is the problem that has lasted
   * longest.
   */
  readonly problem: string | null;
  readonly lastPollAt: number | null;
  readonly failingSince: number | null;
}

export function monitorStatus(
  state: State,
  monitor: Monitor,
  leader: string | null,
): MonitorStatus {
  const members = membersOf(monitor, { leader, pollers: state.facts.pollers });
  if (lacksRules(monitor)) {
    const problem = 'has no alerting rule: its rule_files match no file, or only files without one';
    return { members, problem, lastPollAt: null, failingSince: null };
  }
  const row = get(state.polls, monitor.name);
  const [failure] = row?.failures ?? [];
  return {
    members,
    problem: failure === undefined ? null : problemText(monitor, failure),
    lastPollAt: row?.polledAt ?? null,
    failingSince: failure?.since ?? null,
  };
}

function problemText({ pollFrom }: Monitor, { part, problem }: PollFailure): string {
  return pollFrom === 'all' ? `from ${part}: ${problem}` : problem;
}
