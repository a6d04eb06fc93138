/** The status of a monitor, which is the same on every member. */

import type { MonitorReport } from '#base/ports/status.ts';
import type { Monitor } from '#commands/config/config.ts';
import { lacksRules } from '#fold/sources/prometheus/definitions.ts';
import { membersOf } from '#state/config/placement.ts';
import { hasRule } from '#state/fold-rules.ts';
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

/**
 * Returns the status of a monitor. `local` is this member's own report. It is used until an upgrade is finalized,
 * because the log has no poll results before then.
 */
export function monitorStatus(
  state: State,
  monitor: Monitor,
  { leader, local }: { readonly leader: string | null; readonly local?: MonitorReport | undefined },
): MonitorStatus {
  const members = membersOf(monitor, { leader, pollers: state.facts.pollers });
  if (lacksRules(monitor)) {
    const problem = 'has no alerting rule: its rule_files match no file, or only files without one';
    return { members, problem, lastPollAt: null, failingSince: null };
  }
  if (!hasRule(state, 'pollResults')) {
    return { members, problem: local?.problem ?? null, lastPollAt: null, failingSince: null };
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
